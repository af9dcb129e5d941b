package io.kvasir.control.reconcile;

import io.kvasir.control.health.ClockReading;
import io.kvasir.control.health.NodeReport;
import io.kvasir.control.health.Observed;
import io.kvasir.control.placement.plan.ClusterSnapshot;
import io.kvasir.model.cluster.NodeId;
import java.util.Arrays;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.LongStream;

/// The time that all of a cluster go by: the middle one of the clocks that its nodes tell. It is
/// right while most of them are. The control plane's own does not count: it may well be that of the
/// one machine which is wrong.
public final class ClusterTime {
    private ClusterTime() {}

    /// Nodes that have fallen silent count too, their clocks carried on by the leader's monotonic
    /// one. Of two in the middle it is the lesser: what is dated late is put right by the next
    /// answer, what is dated ahead stays so.
    ///
    /// A report that has waited seconds for an election would set the time back by as much. So of
    /// each node the last reading counts that came at once, and another only where there is none.
    ///
    /// @return milliseconds since 1970; empty while a new leader lacks such a reading of some node:
    ///   the few that came first may be those that are wrong
    public static OptionalLong of(ClusterSnapshot snapshot) {
        Observed observed = snapshot.observed();
        LongStream.Builder told = LongStream.builder();
        for (NodeId node : snapshot.state().nodes().keySet()) {
            Optional<ClockReading> prompt = observed.promptClock(node);
            if (prompt.isEmpty() && observed.isRecent(snapshot.nowNanos(), snapshot.silenceMax())) {
                return OptionalLong.empty();
            }
            prompt.or(() -> observed.report(node).flatMap(NodeReport::clock))
                    .ifPresent(reading -> told.add(reading.at(snapshot.nowNanos())));
        }
        long[] clocks = told.build().toArray();
        Arrays.sort(clocks);
        return clocks.length == 0
                ? OptionalLong.empty()
                : OptionalLong.of(clocks[(clocks.length - 1) / 2]);
    }
}
