package io.kvasir.control.reconcile;

import io.kvasir.control.health.ClockReading;
import io.kvasir.control.health.NodeReport;
import io.kvasir.control.health.Observed;
import io.kvasir.control.placement.plan.ClusterSnapshot;
import io.kvasir.model.cluster.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;

/// The cluster time: the median of the nodes' clocks, which is correct while most of them are. The
/// control plane's own clock is excluded, since it may be on the one machine that is wrong.
///
/// @param ms epoch milliseconds
/// @param lagMsMax how far `ms` may be behind because of delayed heartbeats
public record ClusterTime(long ms, int lagMsMax) {
    /// The deadline of a heartbeat.
    private static final int DELAY_MS_MAX = 3_000;

    /// Computes the median. Silent nodes count too, extrapolated by the leader's monotonic clock.
    /// Of two middle values it takes the lower: the next response corrects a time that is behind,
    /// but a timestamp in the future stays.
    ///
    /// A heartbeat delayed by an election would set the time back by that delay, so each node's
    /// last prompt reading is used, and another only if there is none.
    ///
    /// @return empty while a new leader lacks a prompt reading from some node, since the first few
    ///   to arrive may be the wrong ones
    public static Optional<ClusterTime> of(ClusterSnapshot snapshot) {
        Observed observed = snapshot.observed();
        List<ClusterTime> clocks = new ArrayList<>();
        for (NodeId node : snapshot.state().nodes().keySet()) {
            Optional<ClockReading> prompt = observed.promptClock(node);
            if (prompt.isEmpty() && observed.isRecent(snapshot.nowNanos(), snapshot.silenceMax())) {
                return Optional.empty();
            }
            int lagMsMax = prompt.isPresent() ? 0 : DELAY_MS_MAX;
            prompt.or(() -> observed.report(node).flatMap(NodeReport::clock))
                    .map(reading -> new ClusterTime(reading.at(snapshot.nowNanos()), lagMsMax))
                    .ifPresent(clocks::add);
        }
        if (clocks.isEmpty()) {
            return Optional.empty();
        }
        long earliest = median(clocks.stream().mapToLong(ClusterTime::ms));
        long latest = median(clocks.stream().mapToLong(clock -> clock.ms + clock.lagMsMax));
        return Optional.of(new ClusterTime(earliest, (int) (latest - earliest)));
    }

    private static long median(LongStream values) {
        long[] sorted = values.sorted().toArray();
        return sorted[(sorted.length - 1) / 2];
    }
}
