package io.kvasir.chaos.simulation.feature;

import io.kvasir.model.item.Item;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/// The time within which a request must have seen an item, and what TTL hides meanwhile.
///
/// @param isStrong whether a transaction counts from its commit, before its locks are resolved
/// @param mustHideMs an item that has expired by this time must appear absent
/// @param mayHideMs an item that has expired by this time may appear absent
record Window(long fromNanos, long toNanos, boolean isStrong, long mustHideMs, long mayHideMs) {
    /// The rounding of the cluster time.
    static final long CLOCK_ERROR_MS = 10;

    /// The slack that a staleness bound does not cover: message latency and rounding.
    private static final long IN_FLIGHT_MS = 5;

    private static final long NEVER = Long.MIN_VALUE;

    /// The window of a write or a strong read.
    static Window strong(FeatureRun run, SimulatedTable table, Moment begun, Moment ended) {
        return of(run, table, begun.nanos(), true, begun, ended);
    }

    static Window eventual(
            FeatureRun run, SimulatedTable table, Moment begun, Moment ended, long stalenessMs) {
        long fromNanos = begun.nanos() - Duration.ofMillis(stalenessMs + IN_FLIGHT_MS).toNanos();
        return of(run, table, fromNanos, false, begun, ended);
    }

    /// No wrong clock may hide an item early, but a slow one may hide it late.
    private static Window of(
            FeatureRun run,
            SimulatedTable table,
            long fromNanos,
            boolean isStrong,
            Moment begun,
            Moment ended) {
        boolean mustHide =
                table.ttlSince().filter(since -> since.nanos() < fromNanos).isPresent()
                        && !run.mix.has(SimulatedFault.WRONG_MACHINE_CLOCK);
        return new Window(
                fromNanos,
                ended.nanos(),
                isStrong,
                mustHide ? begun.ms() - run.clocks.behindMsMax() - CLOCK_ERROR_MS : NEVER,
                table.has(Feature.TTL) ? ended.ms() + CLOCK_ERROR_MS : NEVER);
    }

    /// @param withExpired whether the request asks for expired items too
    Window showingExpired(boolean withExpired) {
        return withExpired ? new Window(fromNanos, toNanos, isStrong, NEVER, NEVER) : this;
    }

    /// The window of a read that need not hide expired items.
    Window hidingOptional() {
        return new Window(fromNanos, toNanos, isStrong, NEVER, mayHideMs);
    }

    /// The window of a read that may lag by any time.
    Window unbounded() {
        return new Window(0, toNanos, false, mustHideMs, mayHideMs);
    }

    Window at(long nanos) {
        return new Window(nanos, nanos, isStrong, mustHideMs, mayHideMs);
    }

    boolean contains(long nanos) {
        return fromNanos <= nanos && nanos <= toNanos;
    }

    /// The ways in which a stored item may appear.
    List<Optional<Item>> views(Optional<Item> stored) {
        if (stored.isEmpty() || !SimulatedTable.isExpired(stored.get(), mayHideMs)) {
            return List.of(stored);
        }
        return SimulatedTable.isExpired(stored.get(), mustHideMs)
                ? List.of(Optional.empty())
                : List.of(stored, Optional.empty());
    }
}
