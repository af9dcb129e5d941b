package io.kvasir.node.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.model.Bytes;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Item;
import io.kvasir.model.key.GlobalKey;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.key.KeyType;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.model.partition.PartitionId;
import io.kvasir.node.partition.format.StoredItem;
import io.kvasir.node.store.Mutation;
import io.kvasir.node.store.PartitionStore;
import io.kvasir.node.store.Space;
import io.kvasir.node.store.rocksdb.RocksNodeStore;
import io.kvasir.proto.ItemCodec;
import io.kvasir.proto.KeyCandidates;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ItemSampleTest {
    @TempDir Path directory;

    @Test
    void findsTheKeyOfEveryKeyspaceWithoutReadingAllItems() {
        ItemSample sample = new ItemSample();
        try (RocksNodeStore stores =
                RocksNodeStore.open(
                        directory,
                        new RocksNodeStore.Config(16 << 20, 8 << 20, /* flushOnClose= */ false))) {
            PartitionStore store = stores.create(new PartitionId(1));
            for (int i = 0; i < 200; i++) {
                store.write(List.of(item(1, i, true), item(-1, i, false)));
            }
            store.write(List.of(item(2, 0, false)));
            sample.addStored(store, KeyRange.ALL);
        }

        assertThat(sample.byKeyspace().values())
                .extracting(keys -> keys.getItems() + " " + KeyCandidates.text(keys))
                .containsExactly("64 id:S", "64 id:S,at:N", "1 id:S|owner:S");
    }

    /// In every other item, `owner` equals the partition key.
    private static Mutation item(int keyspace, int number, boolean sorted) {
        AttributeValue at = AttributeValue.of(number);
        Item item =
                Item.of("id", AttributeValue.of("k" + number))
                        .with("at", at)
                        .with("owner", AttributeValue.of("k" + (number & ~1)));
        Bytes key =
                Space.ITEM.key(
                        GlobalKey.of(
                                new KeyspaceId(keyspace),
                                Bytes.utf8("k" + number),
                                sorted ? GlobalKey.ordered("at", KeyType.N, at) : Bytes.EMPTY));
        return new Mutation.Put(
                key, new StoredItem(1, 1, ItemCodec.fromWire(ItemCodec.toBytes(item))).encode(key));
    }
}
