package io.kvasir.node.assignment;

import io.kvasir.model.cluster.DiskPressure;
import io.kvasir.model.cluster.NodeId;
import io.kvasir.model.partition.PartitionId;
import io.kvasir.model.partition.ReplicaId;
import io.kvasir.node.assignment.Action.TransferLeadership;
import io.kvasir.replication.Member;
import io.kvasir.replication.ReplicaStatus;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/// The schedule by which a node hands the leadership of its partitions to other nodes. Thread-safe.
///
/// A partition accepts no writes during a transfer, and its new leader starts with cold caches. If
/// a restarted node got all its leaderships back at once, many requests would be slow together. But
/// a node that is stopping, slow or out of disk space must give up its leaderships quickly. The
/// schedule therefore has two modes:
///
/// - *Normal*: it makes the transfers that the assignments ask for, one at a time, starting with
///   the partition that has the least load.
/// - *Hurried*: the control plane advises avoiding this node, or its disk is full. It chooses the
///   successors itself, and transfers up to 32 partitions at a time, starting with the busiest. For
///   a full disk, it does so only where a majority of the replicas has more space.
///
/// Invariants:
///
/// - This node begins transfers of the same partition at least 10 s apart, or 500 ms when hurried.
///   Each failure in a row doubles that pause, up to 16 times its length.
/// - In normal mode, a partition is handed over only after this node has led it for 2 s.
/// - In normal mode, this node hands another at most one partition with load every 1.5 s, so that
///   reports show the effect of each. If that node is *strained*, which means just started or slow
///   to respond, each such partition waits for up to 10 s.
///
/// Example: node B has restarted, and this node should return three partitions to it, with loads of
/// 0, 50 and 500 units per second. The idle one goes at once. The second follows when B is no
/// longer strained, or after 10 s. The third follows at least 1.5 s later, and waits again if the
/// second has made B strained.
public final class TransferSchedule {
    /// The pause between a partition's transfers. Each consecutive failure may block writes for
    /// about a second, and doubles it.
    private static final long PAUSE_NANOS = Duration.ofSeconds(10).toNanos();

    private static final long HURRIED_PAUSE_NANOS = Duration.ofMillis(500).toNanos();
    private static final int DOUBLINGS_MAX = 4;
    private static final int HURRIED_MAX = 32;

    /// The minimum time for which this node leads a partition before it hands it on. The previous
    /// leader may have given it away because it is stopping, and for a moment the control plane may
    /// still name that node as the preferred leader.
    private static final long LED_NANOS_MIN = Duration.ofSeconds(2).toNanos();

    /// The wait after the transfer of a partition with load, until reports show its effect.
    private static final long SETTLE_NANOS = Duration.ofMillis(1500).toNanos();

    /// The longest wait for a strained node. Its requests may be slow only because it is far from
    /// its followers, and then it would count as strained for ever.
    private static final long STRAINED_NANOS_MAX = Duration.ofSeconds(10).toNanos();

    /// A partition with fewer capacity units per second is idle.
    private static final double IDLE_UNITS = 1;

    /// The control plane's advice on nodes.
    ///
    /// @param avoided those that are slow or stopping
    /// @param strained those that have just started, or whose requests are slow
    public record Advice(Set<NodeId> avoided, Set<NodeId> strained) {}

    /// A partition that this node leads.
    ///
    /// @param units its load in capacity units per second
    /// @param busy whether another action is in flight, which excludes a transfer
    public record Led(PartitionId partition, ReplicaStatus status, double units, boolean busy) {}

    private record LastTransfer(long begunNanos, int failures) {}

    private record LeadingSince(long term, long sinceNanos) {}

    private final ReplicaId self;
    private final Supplier<DiskPressure> disk;
    private final Map<PartitionId, LastTransfer> last = new HashMap<>();
    private final Map<PartitionId, LeadingSince> since = new HashMap<>();
    private final Set<PartitionId> inFlight = new HashSet<>();

    /// How often each node was the first choice of a successor.
    private final Map<NodeId, Integer> chosen = new HashMap<>();

    /// When each node was last given a partition with load.
    private final Map<NodeId, Long> loadedNanos = new HashMap<>();

    /// Since when a partition with load has been waiting for each strained node.
    private final Map<NodeId, Long> strainedNanos = new HashMap<>();

    public TransferSchedule(ReplicaId self, Supplier<DiskPressure> disk) {
        this.self = self;
        this.disk = disk;
    }

    /// The transfers to begin now. Call in every round.
    ///
    /// @param preferred the transfers that the assignments ask for
    public synchronized List<TransferLeadership> due(
            List<Led> led, List<TransferLeadership> preferred, Advice advice, long nowNanos) {
        note(led, nowNanos);
        strainedNanos.keySet().retainAll(advice.strained());
        Comparator<Led> leastBusyFirst = Comparator.comparingDouble(Led::units);
        boolean avoided = advice.avoided().contains(self.node());
        DiskPressure own = disk.get();
        if (avoided || own.isAtLeast(DiskPressure.FULL)) {
            List<TransferLeadership> urgent =
                    hurried(
                            led.stream().sorted(leastBusyFirst.reversed()).toList(),
                            status ->
                                    successors(status, advice).stream()
                                            .filter(to ->
                                                    (avoided && isFit(to, status, advice))
                                                            || relieves(to, status, own))
                                            .findFirst(),
                            nowNanos);
            if (avoided || !urgent.isEmpty()) {
                return urgent;
            }
        }
        chosen.clear();
        if (!inFlight.isEmpty()) {
            return List.of();
        }
        Map<PartitionId, TransferLeadership> wanted =
                preferred.stream()
                        .collect(Collectors.toMap(TransferLeadership::partition, each -> each));
        for (Led each : led.stream().sorted(leastBusyFirst).toList()) {
            TransferLeadership transfer = wanted.get(each.partition());
            if (transfer != null && isDue(each, transfer.to().node(), advice, nowNanos)) {
                if (each.units() >= IDLE_UNITS) {
                    loadedNanos.put(transfer.to().node(), nowNanos);
                    strainedNanos.remove(transfer.to().node());
                }
                return List.of(transfer);
            }
        }
        return List.of();
    }

    private void note(List<Led> led, long nowNanos) {
        since.keySet().retainAll(led.stream().map(Led::partition).collect(Collectors.toSet()));
        for (Led each : led) {
            long term = each.status().leadership().term();
            since.merge(
                    each.partition(),
                    new LeadingSince(term, nowNanos),
                    (before, now) -> before.term() == term ? before : now);
        }
        last.values()
                .removeIf(one -> nowNanos - one.begunNanos() > PAUSE_NANOS << (DOUBLINGS_MAX + 1));
        loadedNanos.values().removeIf(at -> nowNanos - at >= SETTLE_NANOS);
    }

    private boolean isDue(Led led, NodeId to, Advice advice, long nowNanos) {
        LeadingSince leading = since.get(led.partition());
        return !led.busy()
                && leading != null
                && nowNanos - leading.sinceNanos() >= LED_NANOS_MIN
                && hasPaused(led.partition(), nowNanos)
                && (led.units() < IDLE_UNITS || takesLoad(to, advice, nowNanos));
    }

    private boolean takesLoad(NodeId to, Advice advice, long nowNanos) {
        return !loadedNanos.containsKey(to)
                && (!advice.strained().contains(to)
                        || nowNanos - strainedNanos.computeIfAbsent(to, _ -> nowNanos)
                                >= STRAINED_NANOS_MAX);
    }

    private List<TransferLeadership> hurried(
            List<Led> led, Function<ReplicaStatus, Optional<ReplicaId>> successor, long nowNanos) {
        List<TransferLeadership> due = new ArrayList<>();
        for (Led each : led) {
            if (inFlight.size() + due.size() < HURRIED_MAX
                    && !each.busy()
                    && hasPaused(each.partition(), HURRIED_PAUSE_NANOS, nowNanos)) {
                successor
                        .apply(each.status())
                        .ifPresent(to -> due.add(new TransferLeadership(each.partition(), to)));
            }
        }
        return due;
    }

    /// Whether this node's disk is full, and the successor is among a majority with more space.
    private static boolean relieves(ReplicaId successor, ReplicaStatus status, DiskPressure own) {
        Predicate<ReplicaId> better =
                each ->
                        !status.disk(each).isAtLeast(own)
                                && ReplicaPlanner.isCaughtUp(each, status);
        return own.isAtLeast(DiskPressure.FULL)
                && better.test(successor)
                && 2 * status.followers().keySet().stream().filter(better).count()
                        > status.members().size();
    }

    /// Whether the backoff after the partition's last transfer has elapsed.
    public synchronized boolean hasPaused(PartitionId partition, long nowNanos) {
        return hasPaused(partition, PAUSE_NANOS, nowNanos);
    }

    private boolean hasPaused(PartitionId partition, long pauseNanos, long nowNanos) {
        LastTransfer one = last.get(partition);
        return one == null
                || nowNanos - one.begunNanos()
                        >= pauseNanos << Math.min(one.failures(), DOUBLINGS_MAX);
    }

    /// The members that could lead immediately, the best first. Successive calls take turns among
    /// the nodes. Empty unless this replica leads and is ready, which a transfer requires.
    public synchronized List<ReplicaId> successors(ReplicaStatus status, Advice advice) {
        List<ReplicaId> successors =
                status.members().stream()
                        .map(Member::replica)
                        .filter(each -> status.leadership().ready() && !each.equals(self))
                        .filter(each -> ReplicaPlanner.isCaughtUp(each, status))
                        .sorted(
                                Comparator.comparing(
                                                (ReplicaId each) -> !isFit(each, status, advice))
                                        .thenComparing(
                                                each -> advice.strained().contains(each.node()))
                                        .thenComparing(each -> chosen.getOrDefault(each.node(), 0)))
                        .toList();
        if (!successors.isEmpty()) {
            chosen.merge(successors.getFirst().node(), 1, Integer::sum);
        }
        return successors;
    }

    /// Whether a successor would keep the leadership.
    private static boolean isFit(ReplicaId successor, ReplicaStatus status, Advice advice) {
        return !advice.avoided().contains(successor.node())
                && !status.disk(successor).isAtLeast(DiskPressure.FULL);
    }

    public synchronized void begun(PartitionId partition, long nowNanos) {
        inFlight.add(partition);
        last.compute(
                partition,
                (_, one) -> new LastTransfer(nowNanos, one == null ? 0 : one.failures()));
    }

    public synchronized void ended(PartitionId partition, boolean done) {
        inFlight.remove(partition);
        last.computeIfPresent(
                partition,
                (_, one) -> new LastTransfer(one.begunNanos(), done ? 0 : one.failures() + 1));
    }
}
