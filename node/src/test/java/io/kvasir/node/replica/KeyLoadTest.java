package io.kvasir.node.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.model.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import org.junit.jupiter.api.Test;

class KeyLoadTest {
    private final Random random = new Random(3);

    @Test
    void anEvenLoadIsHalved() {
        List<Bytes> keys = keys(1000, () -> random.nextInt(500));
        Bytes cut = KeyLoad.splitAdvice(keys).cut().orElseThrow();
        long below = keys.stream().filter(key -> key.compareTo(cut) < 0).count();
        assertThat(below).isBetween(450L, 550L);
    }

    @Test
    void splitsInMiddleOfHotRange() {
        List<Bytes> keys =
                keys(
                        1000,
                        () -> random.nextInt(10) == 0 ? random.nextInt(9000) : random.nextInt(100));
        Bytes cut = KeyLoad.splitAdvice(keys).cut().orElseThrow();
        assertThat(cut).isLessThan(key(100));
    }

    @Test
    void reportsHotItemAsReason() {
        List<Bytes> keys = keys(1000, () -> random.nextInt(10) == 0 ? random.nextInt(9000) : 4711);
        KeyLoad.SplitAdvice advice = KeyLoad.splitAdvice(keys);
        assertThat(advice.cut()).isEmpty();
        assertThat(advice.reason()).contains("one item takes 9").endsWith("cannot be split");
    }

    @Test
    void reportsSequentialKeysAsReason() {
        int[] next = new int[1];
        KeyLoad.SplitAdvice advice = KeyLoad.splitAdvice(keys(1000, () -> next[0]++));
        assertThat(advice.cut()).isEmpty();
        assertThat(advice.reason()).contains("the keys are sequential");
    }

    @Test
    void fewKeysAreInconclusive() {
        KeyLoad.SplitAdvice advice = KeyLoad.splitAdvice(keys(KeyLoad.KEYS_MIN - 1, () -> 1));
        assertThat(advice.cut()).isEmpty();
        assertThat(advice.reason()).isEmpty();
    }

    private interface KeyNumber {
        int next();
    }

    private static List<Bytes> keys(int count, KeyNumber number) {
        List<Bytes> keys = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            keys.add(key(number.next()));
        }
        return keys;
    }

    private static Bytes key(int number) {
        return Bytes.utf8(String.format(Locale.ROOT, "%06d", number));
    }
}
