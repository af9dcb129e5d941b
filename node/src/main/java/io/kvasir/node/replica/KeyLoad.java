package io.kvasir.node.replica;

import io.kvasir.model.Bytes;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// An analysis of recently requested keys that finds a split key to halve the load. Pure.
public final class KeyLoad {
    /// The minimum sample size.
    static final int KEYS_MIN = 200;

    /// A split that gives either half less than this share of the load is not worthwhile.
    private static final double SHARE_MIN = 0.2;

    /// Above this share of ascending consecutive keys, the access pattern counts as sequential.
    private static final double RISING_MAX = 0.9;

    private KeyLoad() {}

    /// A split key, or the reason not to split.
    ///
    /// @param cut the first key of the right half; empty if a split would not spread the load
    /// @param reason empty if there is a split key or the sample is too small
    public record SplitAdvice(Optional<Bytes> cut, String reason) {
        static SplitAdvice at(Bytes cut) {
            return new SplitAdvice(Optional.of(cut), "");
        }

        static SplitAdvice none(String reason) {
            return new SplitAdvice(Optional.empty(), reason);
        }
    }

    /// @param keys the requested keys, oldest first
    public static SplitAdvice splitAdvice(List<Bytes> keys) {
        if (keys.size() < KEYS_MIN) {
            return SplitAdvice.none("");
        }
        SequencedMap<Bytes, Integer> counts = new TreeMap<>();
        keys.forEach(key -> counts.merge(key, 1, Integer::sum));
        String rising = rising(keys, counts.size());
        if (rising != null) {
            return SplitAdvice.none(rising);
        }
        Bytes cut = fairest(counts, keys.size());
        if (cut != null) {
            return SplitAdvice.at(cut);
        }
        // The reason reaches callers who may not read the table, so it does not name the item.
        return SplitAdvice.none(
                String.format(
                        Locale.ROOT,
                        "one item takes %.0f %% of the load and cannot be split",
                        100.0 * Collections.max(counts.values()) / keys.size()));
    }

    private static @Nullable String rising(List<Bytes> keys, int distinct) {
        int rises = 0;
        for (int i = 1; i < keys.size(); i++) {
            rises += keys.get(i).compareTo(keys.get(i - 1)) > 0 ? 1 : 0;
        }
        boolean sequential =
                rises > RISING_MAX * (keys.size() - 1) && distinct > RISING_MAX * keys.size();
        return sequential
                ? "the keys are sequential: a new partition would soon take all of the" + " load"
                : null;
    }

    /// The key that splits the load most evenly; null if none gives each half enough.
    private static @Nullable Bytes fairest(SequencedMap<Bytes, Integer> counts, int all) {
        Bytes best = null;
        double bestShare = SHARE_MIN;
        int below = 0;
        for (Bytes key : new ArrayList<>(counts.keySet())) {
            double share = Math.min(below, all - below) / (double) all;
            if (share > bestShare) {
                best = key;
                bestShare = share;
            }
            below += counts.getOrDefault(key, 0);
        }
        return best;
    }
}
