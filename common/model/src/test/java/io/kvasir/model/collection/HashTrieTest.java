package io.kvasir.model.collection;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class HashTrieTest {
    private int hashed;

    private final class Key {
        private final int id;
        private final int hash;

        Key(int id, int hash) {
            this.id = id;
            this.hash = hash;
        }

        @Override
        public boolean equals(Object other) {
            return other instanceof Key key && id == key.id;
        }

        @Override
        public int hashCode() {
            hashed++;
            return hash;
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 300})
    void agreesWithHashMapInEveryVersion(int hashCodes) {
        Random random = new Random(1);
        List<HashTrie<Key, Integer>> tries = new ArrayList<>();
        List<Map<Key, Integer>> models = new ArrayList<>();
        List<Key> keys =
                IntStream.range(0, 150).mapToObj(id -> new Key(id, id % hashCodes)).toList();
        HashTrie<Key, Integer> trie = HashTrie.empty();
        for (int step = 0; step < 600; step++) {
            Map<Key, Integer> model = step == 0 ? new HashMap<>() : new HashMap<>(models.getLast());
            Key key = keys.get(random.nextInt(keys.size()));
            int value = random.nextInt(3);
            trie = value == 0 ? trie.without(key) : trie.with(key, value);
            model.compute(key, (same, old) -> value == 0 ? null : value);
            tries.add(trie);
            models.add(model);

            int then = random.nextInt(tries.size());
            List<Key> changed =
                    keys.stream()
                            .filter(each ->
                                    !Objects.equals(model.get(each), models.get(then).get(each)))
                            .toList();
            assertThat(trie).isEqualTo(model).hasSameHashCodeAs(model);
            assertThat(trie.changedSince(tries.get(then)))
                    .containsExactlyInAnyOrderElementsOf(changed);
            assertThat(tries.get(then).changedSince(trie))
                    .containsExactlyInAnyOrderElementsOf(changed);
            assertThat(trie.equals(tries.get(then))).isEqualTo(changed.isEmpty());
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void findsAChangeWithoutVisitingOtherKeys(boolean highBits) {
        HashTrie<Key, Integer> before = HashTrie.empty();
        for (int id = 1; id <= 10_000; id++) {
            before = before.with(new Key(id, highBits ? Integer.reverse(id) : id), id);
        }
        hashed = 0;
        Key added = new Key(0, 0);
        assertThat(before.with(added, 0).changedSince(before)).containsExactly(added);
        assertThat(hashed).isLessThan(100);
    }
}
