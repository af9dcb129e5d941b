package io.kvasir.control.reconcile;

import io.kvasir.control.observed.GroupReport;
import io.kvasir.control.observed.NodeHealth;
import io.kvasir.control.placement.plan.ClusterSnapshot;
import io.kvasir.model.cluster.NodeId;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.partition.PartitionId;
import io.kvasir.proto.HealthReports;
import io.kvasir.proto.internal.v1.ScrubOrder;
import io.kvasir.proto.internal.v1.ScrubRecord;
import io.kvasir.proto.internal.v1.ScrubReport;
import io.kvasir.proto.v1.HealthProblem;
import io.kvasir.proto.v1.HealthReport;
import io.kvasir.proto.v1.Scrub;
import io.kvasir.proto.v1.ScrubPartitionsResponse;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/// The relay of scrub reports and operators' requests to the partitions' leaders.
public final class Scrubs {
    /// How long a scrub may stay incomplete before the cluster counts as degraded. That leaves time
    /// for many hourly retries, and for the other scrubs that the leader's node has to run.
    private static final Duration INCOMPLETE_MAX = Duration.ofDays(1);

    private final Map<NodeId, Map<Long, ScrubReport>> reports = new HashMap<>();
    private final Map<Long, ScrubRecord> latest = new HashMap<>();

    /// For each partition whose last scrub was incomplete, when the first scrub of that unbroken
    /// series of incomplete ones ended.
    private final Map<Long, Long> incompleteSinceMs = new HashMap<>();

    /// The `first_slice_min` of each request; 0 until the partition's leader has reported.
    private final Map<Long, Long> requested = new HashMap<>();

    /// Records a heartbeat's reports, and returns the orders for its response.
    public synchronized Map<Long, ScrubOrder> exchange(
            ClusterSnapshot snapshot, NodeId node, Map<Long, ScrubReport> reported) {
        reports.put(node, reported);
        Map<Long, ScrubOrder> orders = new HashMap<>();
        reported.forEach((id, report) -> {
            Optional<GroupReport> group = snapshot.group(new PartitionId(id));
            if (group.isEmpty() || !group.get().leader().equals(node)) {
                return;
            }
            ScrubRecord record = report.getRecord();
            latest.put(id, record);
            if (record.getLast().getResult() == Scrub.Result.INCOMPLETE) {
                incompleteSinceMs.putIfAbsent(id, record.getLast().getFinishedMs());
            } else {
                incompleteSinceMs.remove(id);
            }
            requested.replace(id, 0L, record.getSlice() + 1);
            requested.computeIfPresent(id, (_, min) -> min > record.getFirstSlice() ? min : null);
            if (record.getRunning() || requested.containsKey(id)) {
                var order =
                        ScrubOrder.newBuilder().setFirstSliceMin(requested.getOrDefault(id, 0L));
                group.get().members().stream()
                        .filter(member -> snapshot.health(member.node()) == NodeHealth.ALIVE)
                        .map(member -> reports.getOrDefault(member.node(), Map.of()).get(id))
                        .flatMap(Stream::ofNullable)
                        .forEach(order::addReports);
                orders.put(id, order.build());
            }
        });
        return orders;
    }

    /// @param wanted empty for all partitions
    public synchronized ScrubPartitionsResponse request(
            ClusterSnapshot snapshot, List<Long> wanted) {

        List<Long> ids = wanted.isEmpty() ? ids(snapshot).toList() : wanted;
        for (long id : ids) {
            if (snapshot.state().partition(new PartitionId(id)).isEmpty()) {
                throw new InvalidArgumentException("partition not found: p" + id);
            }
        }
        ids.forEach(each -> requested.put(each, 0L));
        return ScrubPartitionsResponse.newBuilder().addAllPartitions(ids).build();
    }

    public synchronized Scrub status(long id) {
        ScrubRecord record = latest.getOrDefault(id, ScrubRecord.getDefaultInstance());
        return record.getLast().toBuilder()
                .setPending(record.getRunning() || requested.containsKey(id))
                .build();
    }

    public synchronized Stream<HealthProblem> problems(ClusterSnapshot snapshot) {
        latest.keySet().removeIf(id -> snapshot.state().isGone(new PartitionId(id)));
        incompleteSinceMs.keySet().retainAll(latest.keySet());
        return Stream.concat(withoutMajority(snapshot), incomplete(snapshot));
    }

    /// Reports incomplete scrubs. Any restart can interrupt a scrub, so the cluster counts as
    /// degraded only once one has been incomplete for [#INCOMPLETE_MAX].
    private Stream<HealthProblem> incomplete(ClusterSnapshot snapshot) {
        long dueMs = snapshot.now().minus(INCOMPLETE_MAX).toEpochMilli();
        List<Long> overdue = ids(snapshot).filter(id -> isUnfinishedSince(id, dueMs)).toList();
        List<Long> named =
                overdue.isEmpty()
                        ? ids(snapshot).filter(incompleteSinceMs::containsKey).toList()
                        : overdue;
        if (named.isEmpty()) {
            return Stream.empty();
        }
        HealthProblem problem =
                HealthReports.degraded(
                        "scrub-incomplete",
                        HealthReports.named(
                                        "partition", named.stream().map(PartitionId::new).toList())
                                + " with an incomplete scrub"
                                + (overdue.isEmpty() ? "" : " for more than a day"),
                        "start all nodes and run `kvasir partition scrub`; if that does not help, check the logs and disks of the replicas' nodes");
        return Stream.of(
                overdue.isEmpty()
                        ? problem.toBuilder().setVerdict(HealthReport.Verdict.HEALTHY).build()
                        : problem);
    }

    private boolean isUnfinishedSince(long id, long ms) {
        ScrubRecord record = latest.getOrDefault(id, ScrubRecord.getDefaultInstance());
        return incompleteSinceMs.getOrDefault(id, ms) < ms
                || (record.getRunning() && record.getStartedMs() < ms);
    }

    private Stream<HealthProblem> withoutMajority(ClusterSnapshot snapshot) {
        List<PartitionId> split =
                ids(snapshot)
                        .filter(id -> status(id).getResult() == Scrub.Result.NO_MAJORITY)
                        .map(PartitionId::new)
                        .toList();
        return Stream.of(split)
                .filter(any -> !any.isEmpty())
                .map(all ->
                        HealthReports.degraded(
                                "scrub-no-majority",
                                HealthReports.named("partition", all)
                                        + " with corrupt or differing replicas, and no majority that agrees",
                                "start all nodes and run `kvasir partition scrub`; if that does not help, check the disks that `kvasir partitions` names, and restore the tables from a backup"));
    }

    private static Stream<Long> ids(ClusterSnapshot snapshot) {
        return snapshot.state().partitions().keySet().stream().map(PartitionId::value);
    }
}
