package io.kvasir.migrate;

import io.kvasir.cli.terminal.Progress;
import io.kvasir.model.Plural;
import io.kvasir.model.item.AttributeValue.NumberValue;
import io.kvasir.model.item.Item;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/// A comparison of two tables that may take writes. It scans each side and looks up the keys in the
/// other, because their scan orders differ.
///
/// While another process replicates, a difference counts only if neither item changes while the
/// replication catches up. A key that does change is in the stream, and will be refreshed.
final class Verification {
    private static final int SUSPECTS_PER_SEGMENT_MAX = 2000;
    private static final int RECHECKS = 2;
    private static final int SHOWN_MAX = 100;
    private static final Duration POLL = Duration.ofMillis(200);

    /// TTL ignores times that are older.
    private static final Duration EXPIRY_AGE_MAX = Duration.ofDays(5 * 365);

    /// A difference, with a hash of both items instead of the items.
    private record Suspect(String kind, int hash) {}

    private final TableStore from;
    private final TableStore to;
    private final Optional<String> ttlAttribute;
    private final StateDirectory state;
    private final MigrateOptions options;
    private final AtomicLong scanned = new AtomicLong();
    private final AtomicLong compared = new AtomicLong();
    private final AtomicLong changing = new AtomicLong();
    private final AtomicLong different = new AtomicLong();
    private final Instant start = Instant.now();

    Verification(
            TableStore from,
            TableStore to,
            Optional<String> ttlAttribute,
            StateDirectory state,
            MigrateOptions options) {
        this.from = from;
        this.to = to;
        this.ttlAttribute = ttlAttribute;
        this.state = state;
        this.options = options;
    }

    String status(long estimate) {
        Duration elapsed = Duration.between(start, Instant.now());
        long items = scanned.get();
        return "verifying " + new Progress(items, items, 2 * estimate, elapsed).rendered();
    }

    /// Prints the differences and a summary.
    ///
    /// @param repair whether to add the keys that differ to the journal
    /// @return whether the tables are equal
    boolean run(boolean repair) {

        for (TableStore side : List.of(from, to)) {
            Tasks.forEachUpTo(options.segments, segment -> scan(side, segment, repair));
        }
        String queued = repair && different.get() > 0 ? " and are queued for repair" : "";
        String summary =
                "%s compared, %,d differ%s, %,d were changing"
                        .formatted(
                                Plural.grouped(compared.get(), "item"),
                                different.get(),
                                queued,
                                changing.get());
        options.print(from.name, summary);
        return different.get() == 0;
    }

    private void scan(TableStore side, int segment, boolean repair) {
        Map<Item, Suspect> suspects = new LinkedHashMap<>();
        Optional<Item> after = Optional.empty();
        do {
            after =
                    side.scanPage(
                            segment, options.segments, after, page -> lookUp(side, page, suspects));
            if (after.isEmpty() || suspects.size() >= SUSPECTS_PER_SEGMENT_MAX) {
                recheck(suspects);
                report(suspects, repair);
                suspects.clear();
            }
        } while (after.isPresent());
    }

    private void lookUp(TableStore side, List<Item> page, Map<Item, Suspect> suspects) {
        for (List<Item> batch : Tasks.batches(page, TableStore.GET_KEYS_MAX)) {
            Map<Item, Item> items = side.byKey(batch);
            Set<Item> keys = items.keySet();
            if (side.equals(from)) {
                suspects.putAll(compare(keys, items, to.get(keys)));
                compared.addAndGet(keys.size());
            } else {
                // The first scan has covered the keys that the source has.
                keys.removeAll(from.get(keys).keySet());
                suspects.putAll(compare(keys, Map.of(), items));
            }
            scanned.addAndGet(batch.size());
        }
    }

    private Map<Item, Suspect> compare(
            Collection<Item> keys, Map<Item, Item> sources, Map<Item, Item> copies) {
        Map<Item, Suspect> suspects = new LinkedHashMap<>();
        for (Item key : keys) {
            Item source = sources.get(key);
            Item copy = copies.get(key);
            if (!Objects.equals(source, copy)
                    && (isLive(source, ttlAttribute) || isLive(copy, ttlAttribute))) {
                String kind = copy == null ? "missing" : source == null ? "extra" : "altered";
                suspects.put(key, new Suspect(kind, Objects.hash(source, copy)));
            }
        }
        return suspects;
    }

    /// The two sides delete expired items at different times.
    static boolean isLive(@Nullable Item item, Optional<String> ttlAttribute) {
        if (item != null
                && ttlAttribute.map(item::get).orElse(null) instanceof NumberValue(var expiry)) {
            double age = Instant.now().getEpochSecond() - expiry.value().doubleValue();
            return age < 0 || age > EXPIRY_AGE_MAX.toSeconds();
        }
        return item != null;
    }

    private void recheck(Map<Item, Suspect> suspects) {
        for (int i = 0; i < RECHECKS && !suspects.isEmpty() && awaitReplication(); i++) {
            from.inBatches(List.copyOf(suspects.keySet()), keys -> recheck(keys, suspects));
        }
    }

    private void recheck(List<Item> keys, Map<Item, Suspect> suspects) {
        Map<Item, Suspect> now = compare(keys, from.get(keys), to.get(keys));
        for (Item key : keys) {
            if (!Objects.equals(suspects.get(key), now.get(key))) {
                suspects.remove(key);
                changing.addAndGet(now.containsKey(key) ? 1 : 0);
            }
        }
    }

    /// Waits until the destination has the changes made before this call.
    ///
    /// @return false if no process replicates
    private boolean awaitReplication() {
        Instant target = Instant.now().plus(options.quiet());
        try (var wait = options.waits.open()) {
            wait.on("`run` or `back` to apply the changes of " + from.name + ", for a second look");
            while (state.isLockedByAnotherProcess()) {
                state.reload();
                if (Instant.parse(state.get(StreamReader.APPLIED_UP_TO)).isAfter(target)) {
                    return true;
                }
                Tasks.sleep(POLL);
            }
        }
        return false;
    }

    private void report(Map<Item, Suspect> differences, boolean repair) {
        if (repair) {
            state.journal().add(differences.keySet(), Instant.now());
        }
        differences.forEach((key, difference) -> {
            if (different.incrementAndGet() <= SHOWN_MAX) {
                options.print(from.name, difference.kind() + " " + Journal.format(key));
            }
        });
    }
}
