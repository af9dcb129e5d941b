package io.kvasir.node.service;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.kvasir.model.Bytes;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Item;
import io.kvasir.model.key.KeyRange;
import io.kvasir.node.partition.format.StoredItem;
import io.kvasir.node.store.Space;
import io.kvasir.node.store.StoreReader;
import io.kvasir.node.store.StoreReader.Tier;
import io.kvasir.proto.ItemCodec;
import io.kvasir.proto.internal.v1.Expression;
import io.kvasir.proto.internal.v1.KeysRead;
import io.kvasir.proto.internal.v1.Projection;
import io.kvasir.proto.internal.v1.RangeRead;
import io.kvasir.proto.internal.v1.ReadResponse;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ReaderTest {
    private static final int ITEMS = 300;

    private final Reader reader = new Reader(new ExpressionBinder());

    /// Holds items under the keys 0 to 299, all of them in memory.
    private record Store(ByteString item) implements StoreReader {
        Store() {
            this(ItemCodec.toBytes(Item.of("v", AttributeValue.of("x"))));
        }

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

        private Bytes value(Bytes key) {
            return new StoredItem(1, 2, ItemCodec.fromWire(item)).encode(key);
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

    @Test
    void decodesNoLargeItemInCacheTier() {
        Store store =
                new Store(ItemCodec.toBytes(Item.of("v", AttributeValue.of("x".repeat(140_000)))));
        assertThat(projected(store, Tier.CACHE)).allMatch(Optional::isEmpty);
        assertThat(projected(store, Tier.DISK)).allMatch(Optional::isPresent);
        assertThat(reader.keys(store, keys(1), Tier.CACHE, Reader.Hidden.NONE, _ -> {}))
                .isPresent();
    }

    @Test
    void hiddenItemShowsOnlyItsVersion() {
        var response =
                reader.keys(new Store(), keys(1), Tier.DISK, (_, _) -> true, _ -> {}).orElseThrow();

        assertThat(response.getItems(0))
                .isEqualTo(
                        io.kvasir.proto.internal.v1.StoredItem.newBuilder().setVersion(1).build());
    }

    @Test
    void decodesOnlyNamedAttributes() {
        Item shown = Item.of("w", AttributeValue.of(2)).with("v", AttributeValue.of(1));
        var undecodable = io.kvasir.proto.v1.AttributeValue.newBuilder().setN("x").build();
        var item =
                ItemCodec.toWire(shown.with("tested", AttributeValue.of(1))).toBuilder()
                        .putAttributes("other", undecodable);

        assertThat(projected(new Store(item.build().toByteString()), Tier.CACHE))
                .map(response -> response.orElseThrow().getItems(0).getItem())
                .containsOnly(ItemCodec.toBytes(shown));
    }

    /// Reads one item by key, and one in a filtered page.
    private List<Optional<ReadResponse.Builder>> projected(Store store, Tier tier) {
        Projection projection = Projection.newBuilder().setExpression("w, v").build();
        KeysRead key = keys(1).toBuilder().setProjection(projection).build();
        RangeRead page =
                RangeRead.newBuilder()
                        .setLimit(1)
                        .setProjection(projection)
                        .setFilter(Expression.newBuilder().setText("tested = v"))
                        .build();
        return List.of(
                reader.keys(store, key, tier, Reader.Hidden.NONE, _ -> {}),
                reader.range(store, page, KeyRange.ALL, tier, Reader.Hidden.NONE));
    }
}
