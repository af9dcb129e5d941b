package io.kvasir.node.service;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.model.Bytes;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Item;
import io.kvasir.model.key.KeyRange;
import io.kvasir.node.partition.format.StoredItem;
import io.kvasir.node.store.Space;
import io.kvasir.node.store.StoreReader;
import io.kvasir.node.store.StoreReader.Tier;
import io.kvasir.proto.ItemCodec;
import io.kvasir.proto.internal.v1.KeysRead;
import io.kvasir.proto.internal.v1.RangeRead;
import io.kvasir.proto.internal.v1.ReadResponse;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ReaderTest {
    private static final int ITEMS = 300;

    private final Reader reader = new Reader(new ExpressionBinder());

    /// Holds items under the keys 0 to 299, all of them in memory.
    private static final class Store implements StoreReader {
        @Override
        public Lookup get(Bytes key, Tier tier) {
            return new Lookup.Found(value(key));
        }

        @Override
        public ScanEnd scan(KeyRange range, Direction direction, Tier tier, Visitor visitor) {
            boolean more = true;
            for (int i = 0; i < ITEMS && more; i++) {
                Bytes key = Space.ITEM.key(key(i));
                more = visitor.visit(key, value(key));
            }
            return ScanEnd.COMPLETE;
        }

        private static Bytes value(Bytes key) {
            Item item = Item.of("v", AttributeValue.of("x"));
            return new StoredItem(1, 2, ItemCodec.fromWire(ItemCodec.toBytes(item))).encode(key);
        }
    }

    private static Bytes key(int number) {
        return Bytes.ofHex("%04x".formatted(number));
    }

    private Optional<ReadResponse.Builder> page(int limit, Tier tier) {
        RangeRead read = RangeRead.newBuilder().setLimit(limit).build();
        return reader.range(new Store(), read, KeyRange.ALL, tier, Reader.Hidden.NONE);
    }

    /// As in DynamoDB, the item that exceeds the size limit is the page's last.
    @Test
    void endsPageWithItemThatReachesSizeLimit() {
        RangeRead read = RangeRead.newBuilder().setBytesMax(5).build();

        ReadResponse.Builder page =
                reader.range(new Store(), read, KeyRange.ALL, Tier.DISK, Reader.Hidden.NONE)
                        .orElseThrow();

        assertThat(page.getScannedCount()).isEqualTo(3);
        assertThat(page.getScannedBytes()).isEqualTo(6);
        assertThat(ItemCodec.fromWire(page.getLastKey())).isEqualTo(key(2));
    }

    private static KeysRead keys(int count) {
        KeysRead.Builder read = KeysRead.newBuilder();
        for (int i = 0; i < count; i++) {
            read.addKeys(ItemCodec.toWire(key(i)));
        }
        return read.build();
    }

    /// Cache reads run on a shared network thread.
    @Test
    void doesNotRunLargeReadsInCacheTier() {
        assertThat(page(20, Tier.CACHE).orElseThrow().getItemsCount()).isEqualTo(20);
        assertThat(page(0, Tier.CACHE)).isEmpty();
        assertThat(page(0, Tier.DISK).orElseThrow().getItemsCount()).isEqualTo(ITEMS);

        assertThat(Reader.isBrief(keys(20))).isTrue();
        assertThat(Reader.isBrief(keys(ITEMS))).isFalse();
    }
}
