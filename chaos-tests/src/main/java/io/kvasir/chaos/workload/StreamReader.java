package io.kvasir.chaos.workload;

import io.kvasir.chaos.workload.StreamAccessPath.Page;
import io.kvasir.chaos.workload.StreamAccessPath.StreamUnavailable;
import java.math.BigInteger;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// A reader that follows all shards of one table's stream from the beginning, starting each shard
/// after its parent is exhausted.
final class StreamReader {
    private static final int STEPS_PER_LOOK = 50;

    /// A simulated restart keeps only the position of the last change received.
    private static final int STEPS_PER_RESTART = 30;

    private final String table;
    private final StreamAccessPath path;
    private final RandomGenerator random;
    private final Consumer<StreamedChange> listener;
    private final Map<String, Reading> shards = new LinkedHashMap<>();
    private int steps;

    private static final class Reading {
        private final Optional<String> parent;
        private Optional<BigInteger> last = Optional.empty();
        private @Nullable String iterator;
        private boolean isOver;

        Reading(Optional<String> parent) {
            this.parent = parent;
        }
    }

    StreamReader(
            String table,
            StreamAccessPath path,
            RandomGenerator random,
            Consumer<StreamedChange> listener) {
        this.table = table;
        this.path = path;
        this.random = random;
        this.listener = listener;
    }

    String table() {
        return table;
    }

    String name() {
        return "a reader (" + path.name() + ") of " + table;
    }

    /// Reads one page of one shard.
    void step() throws StreamUnavailable {
        if (steps++ % STEPS_PER_LOOK == 0 || shards.isEmpty()) {
            look();
        }
        if (random.nextInt(STEPS_PER_RESTART) == 0) {
            shards.values().forEach(shard -> shard.iterator = null);
        }
        List<String> readable = readable();
        if (!readable.isEmpty()) {
            var _ = read(readable.get(random.nextInt(readable.size())));
        }
    }

    /// Reads all currently available changes.
    void catchUp() throws StreamUnavailable {
        look();
        boolean hasMore = true;
        while (hasMore) {
            hasMore = false;
            for (String shard : readable()) {
                hasMore |= read(shard);
            }
        }
    }

    private void look() throws StreamUnavailable {
        for (StreamAccessPath.Part shard : path.shards(table)) {
            shards.computeIfAbsent(shard.id(), absent -> new Reading(shard.parent()));
        }
    }

    private List<String> readable() {
        return shards.entrySet().stream()
                .filter(each -> !each.getValue().isOver)
                .filter(each ->
                        each.getValue()
                                .parent
                                .map(shards::get)
                                .map(parent -> parent.isOver)
                                .orElse(true))
                .map(Map.Entry::getKey)
                .toList();
    }

    /// @return whether there may be more: changes were returned, or the shard ended
    private boolean read(String name) throws StreamUnavailable {
        Reading shard = Objects.requireNonNull(shards.get(name));
        String from = shard.iterator;
        if (from == null) {
            from = path.iterator(table, name, shard.last);
        }
        // If the read fails, the iterator may have expired.
        shard.iterator = null;
        Page page = path.read(table, name, from);
        for (StreamedChange change : page.changes()) {
            listener.accept(change);
            shard.last = Optional.of(change.sequence());
        }
        shard.iterator = page.next().orElse(null);
        shard.isOver = page.next().isEmpty();
        if (shard.isOver) {
            look();
        }
        return shard.isOver || !page.changes().isEmpty();
    }
}
