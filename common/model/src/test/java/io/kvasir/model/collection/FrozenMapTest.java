package io.kvasir.model.collection;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.LinkedHashMap;
import java.util.Random;
import org.junit.jupiter.api.Test;

class FrozenMapTest {
    @Test
    void behavesLikeALinkedHashMapAtEverySize() {
        Random random = new Random(1);
        for (int puts = 0; puts < 60; puts++) {
            var expected = new LinkedHashMap<String, Integer>();
            var builder = new FrozenMap.Builder<Integer>(random.nextInt(4));
            for (int i = 0; i < puts; i++) {
                String name = "n" + random.nextInt(30);
                expected.put(name, i);
                builder.put(name, i);
            }
            FrozenMap<Integer> map = builder.build();
            assertThat(map)
                    .containsExactlyEntriesOf(expected)
                    .isEqualTo(expected)
                    .hasSameHashCodeAs(expected);
            assertThat(map.reversed()).containsExactlyEntriesOf(expected.reversed());
            for (int i = 0; i < 30; i++) {
                assertThat(map.get("n" + i)).isEqualTo(expected.get("n" + i));
            }
        }
    }

    @Test
    void cannotChangeOnceBuilt() {
        var builder = new FrozenMap.Builder<Integer>(1).put("a", 1);
        FrozenMap<Integer> map = builder.build();
        assertThatThrownBy(() -> builder.put("b", 2)).isInstanceOf(IllegalStateException.class);
        assertThatThrownBy(() -> map.remove("a")).isInstanceOf(UnsupportedOperationException.class);
        assertThatThrownBy(() -> map.replaceAll((name, value) -> 2))
                .isInstanceOf(UnsupportedOperationException.class);
        assertThat(FrozenMap.copyOf(map)).isSameAs(map);
    }
}
