package io.kvasir.control.reconcile;

import io.kvasir.control.observed.ClockReading;
import io.kvasir.control.observed.NodeReport;
import io.kvasir.control.observed.Observed;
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
    /// Computes the median. Silent nodes count too, extrapolated by the leader's monotonic clock.
    /// Of two middle values it takes the lower: the next response corrects a time that is behind,
    /// but a timestamp in the future stays.
    ///
    /// A reading is behind by its heartbeat's delay, which takes seconds during an election. Each
    /// node's last prompt reading is therefore used, and another only if there is none. The median
    /// of the readings' upper bounds limits the remaining error.
    ///
    /// @return empty while a new leader lacks a prompt reading from some node, since the first few
    ///   to arrive may be the wrong ones
    public static Optional<ClusterTime> of(ClusterSnapshot snapshot) {
        Observed observed = snapshot.observed();
        List<ClockReading> clocks = new ArrayList<>();
        for (NodeId node : snapshot.state().nodes().keySet()) {
            Optional<ClockReading> prompt = observed.promptClock(node);
            if (prompt.isEmpty() && observed.isRecent(snapshot.nowNanos(), snapshot.silenceMax())) {
                return Optional.empty();
            }
            prompt.or(() -> observed.report(node).flatMap(NodeReport::clock))
                    .ifPresent(clocks::add);
        }
        if (clocks.isEmpty()) {
            return Optional.empty();
        }
        long now = snapshot.nowNanos();
        long earliest = median(clocks.stream().mapToLong(clock -> clock.at(now)));
        long latest = median(clocks.stream().mapToLong(clock -> clock.at(now) + clock.lagMsMax()));
        return Optional.of(new ClusterTime(earliest, (int) (latest - earliest)));
    }

    private static long median(LongStream values) {
        long[] sorted = values.sorted().toArray();
        return sorted[(sorted.length - 1) / 2];
    }
}
