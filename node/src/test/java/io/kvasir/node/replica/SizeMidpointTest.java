package io.kvasir.node.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.model.Bytes;
import io.kvasir.model.key.GlobalKey;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.model.partition.PartitionId;
import io.kvasir.node.store.Mutation;
import io.kvasir.node.store.PartitionStore;
import io.kvasir.node.store.Space;
import io.kvasir.node.store.StoreReader;
import io.kvasir.node.store.rocksdb.RocksNodeStore;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SizeMidpointTest {
    private static final int ITEMS = 2_000;

    @TempDir Path directory;
    private int visited;

    @ParameterizedTest
    @CsvSource({"1, 0", "2048, 0", "1, 1000"})
    void halvesAnItemCollectionWithoutScanningIt(int partitionKeyBytes, int sortPrefixBytes) {
        List<Bytes> keys =
                IntStream.range(0, ITEMS)
                        .mapToObj(i ->
                                GlobalKey.of(
                                        new KeyspaceId(1),
                                        Bytes.utf8("p".repeat(partitionKeyBytes)),
                                        Bytes.utf8("s".repeat(sortPrefixBytes) + (10_000 + i))))
                        .toList();
        try (RocksNodeStore stores =
                RocksNodeStore.open(
                        directory,
                        new RocksNodeStore.Config(16 << 20, 8 << 20, /* flushOnClose= */ false))) {
            PartitionStore store = stores.create(new PartitionId(1));
            SplittableRandom random = new SplittableRandom(1);
            for (Bytes key : keys) {
                byte[] value = new byte[6_000];
                random.nextBytes(value);
                store.write(List.of(new Mutation.Put(Space.ITEM.key(key), Bytes.ofOwned(value))));
            }
            store.flush().join();

            Bytes middle = SizeMidpoint.of(counting(store), KeyRange.ALL).orElseThrow();

            assertThat(keys.indexOf(middle)).isBetween(ITEMS * 2 / 5, ITEMS * 3 / 5);
            assertThat(visited).isLessThan(100);
        }
    }

    private PartitionStore counting(PartitionStore store) {
        InvocationHandler handler =
                (_, method, arguments) -> {
                    if (arguments[arguments.length - 1] instanceof StoreReader.Visitor visitor) {
                        arguments[arguments.length - 1] =
                                (StoreReader.Visitor)
                                        (key, value) -> {
                                            visited++;
                                            return visitor.visit(key, value);
                                        };
                    }
                    return method.invoke(store, arguments);
                };
        return (PartitionStore)
                Proxy.newProxyInstance(
                        getClass().getClassLoader(),
                        new Class<?>[] {PartitionStore.class},
                        handler);
    }
}
