package io.kvasir.node.app;

import io.kvasir.replication.AppendResult;
import io.kvasir.replication.GroupId;
import io.kvasir.replication.ReadIndexResult;
import io.kvasir.replication.ReplicationMetrics;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.DistributionSummary;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import java.util.concurrent.TimeUnit;

/// Raft metrics aggregated over all partitions.
final class RaftMetrics implements ReplicationMetrics {
    private final Timer committed;
    private final Counter rejected;
    private final Counter unknown;
    private final Timer barriers;
    private final Counter barriersFailed;
    private final Counter barriersVoted;
    private final DistributionSummary barrierCalls;
    private final DistributionSummary heartbeats;
    private final DistributionSummary coalescedAppends;
    private final Timer applies;
    private final Counter appliedBytes;
    private final Timer syncs;
    private final DistributionSummary syncedLogs;
    private final Timer flushes;
    private final Timer installs;
    private final Counter installsFailed;
    private final Counter stepDowns;
    private volatile long syncNanos;

    RaftMetrics(MeterRegistry registry) {
        committed = histogram(registry, "kvasir.raft.append", "From append to commit and apply");
        rejected = registry.counter("kvasir.raft.append.refused");
        unknown = registry.counter("kvasir.raft.append.unknown");
        barriers = histogram(registry, "kvasir.raft.read.fence", "Latency of successful ReadIndex");
        barriersFailed = registry.counter("kvasir.raft.read.fence.failed");
        barriersVoted =
                Counter.builder("kvasir.raft.read.fence.voted")
                        .description("Reads that the forwarding machine's vote confirmed")
                        .register(registry);
        barrierCalls =
                DistributionSummary.builder("kvasir.raft.read.fence.calls")
                        .description("Reads that shared one ReadIndex round")
                        .register(registry);
        coalescedAppends =
                DistributionSummary.builder("kvasir.raft.append.coalesced")
                        .description("Append requests coalesced into one message to a node")
                        .register(registry);
        heartbeats =
                DistributionSummary.builder("kvasir.raft.heartbeats")
                        .description("Heartbeats coalesced into one message to a node")
                        .register(registry);
        applies = Timer.builder("kvasir.raft.apply").register(registry);
        appliedBytes =
                Counter.builder("kvasir.raft.applied.bytes")
                        .description("Bytes of log entries applied")
                        .register(registry);
        syncs =
                histogram(
                        registry, "kvasir.raft.log.sync", "Time to sync appended entries to disk");
        syncedLogs =
                DistributionSummary.builder("kvasir.raft.log.sync.logs")
                        .description("Logs synced in one group commit")
                        .register(registry);
        flushes = histogram(registry, "kvasir.raft.flush", "Flushes of a partition's store");
        installs = histogram(registry, "kvasir.raft.install", "Snapshots pulled from another node");
        installsFailed = registry.counter("kvasir.raft.install.failed");
        stepDowns = registry.counter("kvasir.raft.watchdog.step.downs");
    }

    private static Timer histogram(MeterRegistry registry, String name, String description) {
        return Timer.builder(name)
                .description(description)
                .publishPercentileHistogram()
                .register(registry);
    }

    @Override
    public void appendEnded(GroupId group, AppendResult result, long nanos) {
        switch (result) {
            case AppendResult.Committed _ -> committed.record(nanos, TimeUnit.NANOSECONDS);
            case AppendResult.Rejected _ -> rejected.increment();
            case AppendResult.Unknown _ -> unknown.increment();
        }
    }

    @Override
    public void barrierEnded(GroupId group, ReadIndexResult result, long nanos) {
        switch (result) {
            case ReadIndexResult.Passed _ -> barriers.record(nanos, TimeUnit.NANOSECONDS);
            case ReadIndexResult.Failed _ -> barriersFailed.increment();
        }
    }

    @Override
    public void barrierRound(GroupId group, int calls) {
        barrierCalls.record(calls);
    }

    @Override
    public void barrierVoted(GroupId group) {
        barriersVoted.increment();
    }

    @Override
    public void heartbeatsSent(int groups) {
        heartbeats.record(groups);
    }

    @Override
    public void appendsSent(int requests) {
        coalescedAppends.record(requests);
    }

    @Override
    public void entryApplied(GroupId group, int bytes, long nanos) {
        applies.record(nanos, TimeUnit.NANOSECONDS);
        appliedBytes.increment(bytes);
    }

    @Override
    public void logsSynced(int logs, long nanos) {
        syncs.record(nanos, TimeUnit.NANOSECONDS);
        syncedLogs.record(logs);
        syncNanos = nanos;
    }

    /// The duration of the latest log sync.
    long syncNanos() {
        return syncNanos;
    }

    @Override
    public void flushed(GroupId group, long nanos) {
        flushes.record(nanos, TimeUnit.NANOSECONDS);
    }

    @Override
    public void installed(GroupId group, boolean done, long nanos) {
        if (done) {
            installs.record(nanos, TimeUnit.NANOSECONDS);
        } else {
            installsFailed.increment();
        }
    }

    @Override
    public void steppedDown(GroupId group, long silentNanos) {
        stepDowns.increment();
    }
}
