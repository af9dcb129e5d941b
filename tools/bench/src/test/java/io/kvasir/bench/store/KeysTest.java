package io.kvasir.bench.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.model.Bytes;
import io.kvasir.model.key.GlobalKey;
import io.kvasir.model.key.KeyspaceId;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class KeysTest {
    @Test
    void ordersEveryKeyOnceAsKvasirStoresThem() {
        long[] keys = Keys.inHashOrder(500, 300);

        assertThat(keys).containsExactlyInAnyOrder(LongStream.range(500, 800).toArray());
        assertThat(
                        LongStream.of(keys)
                                .mapToObj(Keys::text)
                                .map(Bytes::utf8)
                                .map(key -> GlobalKey.itemCollection(new KeyspaceId(7), key)))
                .isSorted();
    }
}
