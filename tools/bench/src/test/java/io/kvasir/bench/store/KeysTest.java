package io.kvasir.bench.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.model.Bytes;
import io.kvasir.model.key.GlobalKey;
import io.kvasir.model.key.KeyspaceId;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class KeysTest {
    @Test
    void putsEvenAndOddKeysInOppositeHalvesOfHashRange() {
        List<String> texts = LongStream.range(0, 1000).mapToObj(Keys::inHalfByParity).toList();

        assertThat(texts).doesNotHaveDuplicates();
        for (int i = 0; i < texts.size(); i++) {
            Bytes stored = GlobalKey.itemCollection(new KeyspaceId(7), Bytes.utf8(texts.get(i)));
            assertThat(Byte.toUnsignedInt(stored.array()[GlobalKey.KEYSPACE_BYTES]) / 128)
                    .isEqualTo(i % 2);
        }
    }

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
