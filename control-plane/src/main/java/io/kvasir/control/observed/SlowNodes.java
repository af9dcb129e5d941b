package io.kvasir.control.observed;

import io.kvasir.model.cluster.NodeId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The verdict on which nodes are much slower than their peers (decision 50). Immutable: each
/// verdict derives from the previous one and the latest reports.
public final class SlowNodes {
    public static final SlowNodes NONE = new SlowNodes(Map.of(), new TreeMap<>(), Set.of());

    /// An outlier exceeds both this delay and a multiple of the cluster's median.
    private static final long DELAY_MICROS_MIN = 25_000;

    /// A sync that takes longer than this counts even if the node has just started or is
    /// transferring a snapshot, which excuse shorter delays.
    private static final long HUNG_MICROS = 5_000_000;

    private static final int MEDIAN_FACTOR = 5;
    private static final long STRAIN_MICROS_MIN = 5_000;

    /// The score at which a node counts as slow. Each report in which the node is an outlier adds
    /// one to its score, and any other report subtracts one. A single long pause shows in at most
    /// two reports, so it is not enough.
    private static final int SLOW_SCORE = 4;

    /// How long a slow node must look healthy before it is used again. The time doubles with each
    /// relapse, because a node may look healthy only while it is avoided.
    private static final Duration PROBATION = Duration.ofSeconds(30);

    private static final int DOUBLINGS_MAX = 3;
    private static final Duration RELAPSES_KEPT = Duration.ofMinutes(10);
    private static final Duration STARTING = Duration.ofSeconds(15);
    private static final Duration COMPILING = Duration.ofMinutes(2);

    /// What is slow about a node.
    public enum Cause {
        PAUSES("pauses of its process delay requests by"),
        SYNCS("its disk syncs take"),
        LOSS("packet loss delays"),
        RESPONSES("other nodes see its responses delayed by");

        private final String finding;

        Cause(String finding) {
            this.finding = finding;
        }

        private boolean isExcusedBy(NodeDelays delays) {
            if (this == SYNCS && hangs(delays)) {
                return false;
            }
            return delays.uptime().compareTo(this == RESPONSES ? COMPILING : STARTING) < 0
                    || (delays.copying() && this != PAUSES);
        }
    }

    /// A node's measurement beside the usual one: a percentage of pings for `LOSS`, and otherwise
    /// milliseconds.
    public record Outlier(Cause cause, long value, long usual) {
        /// A clause for operators.
        public String describe() {
            return cause == Cause.LOSS
                    ? "%s %d%% of its pings (%d%% between other nodes)"
                            .formatted(cause.finding, value, usual)
                    : "%s %d ms (the median of all nodes is %d ms)"
                            .formatted(cause.finding, value, usual);
        }
    }

    /// @param reportNanos the arrival of the last report that was counted
    /// @param outlierNanos the last time that it was an outlier repeatedly
    /// @param episodes how often it has become slow recently
    private record Suspect(
            NodeId node,
            Outlier outlier,
            int score,
            boolean slow,
            int episodes,
            long reportNanos,
            long outlierNanos) {
        Suspect next(@Nullable Outlier found, long atNanos) {
            if (atNanos == reportNanos) {
                return this;
            }
            if (found == null) {
                long probation = PROBATION.toNanos() << Math.clamp(episodes - 1, 0, DOUBLINGS_MAX);
                boolean stays = slow && atNanos - outlierNanos < probation;
                return new Suspect(
                        node,
                        outlier,
                        Math.max(0, score - 1),
                        stays,
                        episodes,
                        atNanos,
                        outlierNanos);
            }
            int raised = Math.min(SLOW_SCORE, score + 1);
            boolean becomes = !slow && raised == SLOW_SCORE;
            return new Suspect(
                    node,
                    found,
                    raised,
                    slow || becomes,
                    episodes + (becomes ? 1 : 0),
                    atNanos,
                    score > 0 ? atNanos : outlierNanos);
        }

        boolean isCleared() {
            return score == 0
                    && (episodes == 0 || reportNanos - outlierNanos > RELAPSES_KEPT.toNanos());
        }
    }

    private final Map<NodeId, Suspect> suspects;
    private final SortedMap<NodeId, Outlier> slow;
    private final Set<NodeId> strained;

    private SlowNodes(
            Map<NodeId, Suspect> suspects, SortedMap<NodeId, Outlier> slow, Set<NodeId> strained) {
        this.suspects = suspects;
        this.slow = slow;
        this.strained = strained;
    }

    /// The slow nodes: always a minority of the live ones.
    public SortedMap<NodeId, Outlier> slow() {
        return slow;
    }

    /// The nodes that have just started, or whose requests are slow. Busy leaders wait for them.
    public Set<NodeId> strained() {
        return strained;
    }

    /// The next verdict. Call about once a second.
    ///
    /// @param alive the last report of each live node
    /// @param isNewLeader whether nodes may still know the verdict of an earlier leader
    public SlowNodes next(Collection<NodeReport> alive, boolean isNewLeader) {
        Map<NodeId, NodeDelays> all = new HashMap<>();
        alive.forEach(report -> report.delays().ifPresent(own -> all.put(report.node().id(), own)));
        Map<Cause, Map<NodeId, Outlier>> outliers = new EnumMap<>(Cause.class);
        for (Cause cause : Cause.values()) {
            outliers.put(cause, outliers(cause, all));
        }
        Map<NodeId, Suspect> next = new HashMap<>();
        for (NodeReport report : alive) {
            report.delays()
                    .flatMap(own -> judge(report, own, outliers, isNewLeader))
                    .filter(suspect -> !suspect.isCleared())
                    .ifPresent(suspect -> next.put(suspect.node(), suspect));
        }
        SortedMap<NodeId, Outlier> worst = new TreeMap<>();
        next.values().stream()
                .filter(Suspect::slow)
                .sorted(
                        Comparator.comparingInt((Suspect each) -> -each.score())
                                .thenComparing(each -> !hangs(all.get(each.node())))
                                .thenComparing(each -> !slow.containsKey(each.node()))
                                .thenComparing(Suspect::node))
                .limit(Math.max(0, alive.size() - 1) / 2)
                .forEach(each -> worst.put(each.node(), each.outlier()));
        return new SlowNodes(next, worst, strained(all));
    }

    private Optional<Suspect> judge(
            NodeReport report,
            NodeDelays own,
            Map<Cause, Map<NodeId, Outlier>> outliers,
            boolean isNewLeader) {
        NodeId node = report.node().id();
        Suspect known = suspects.get(node);
        Outlier found =
                outliers.values().stream()
                        .flatMap(byNode -> Optional.ofNullable(byNode.get(node)).stream())
                        .filter(each -> own.avoided() || !each.cause().isExcusedBy(own))
                        .findFirst()
                        .orElse(null);
        if (known == null && found != null) {
            int score = isNewLeader && own.avoided() ? SLOW_SCORE : 0;
            known =
                    new Suspect(
                            node, found, score, false, 0, report.atNanos() - 1, report.atNanos());
        }
        return Optional.ofNullable(known).map(suspect -> suspect.next(found, report.atNanos()));
    }

    private static Map<NodeId, Outlier> outliers(Cause cause, Map<NodeId, NodeDelays> all) {
        Map<NodeId, Long> delays = new HashMap<>();
        switch (cause) {
            case PAUSES -> all.forEach((node, own) -> delays.put(node, own.pauseMicros()));
            case SYNCS -> all.forEach((node, own) -> delays.put(node, own.syncMicros()));
            case LOSS -> {
                return PacketLoss.outliers(all);
            }
            case RESPONSES -> delays.putAll(seenByPeers(all));
        }
        long median = median(delays.values());
        Map<NodeId, Outlier> outliers = new HashMap<>();
        delays.forEach((node, micros) -> {
            if (isOutlier(micros, median)) {
                outliers.put(node, new Outlier(cause, micros / 1000, median / 1000));
            }
        });
        return outliers;
    }

    /// Returns each node's delay as its peers see it: the highest value that a majority of its
    /// observers reach, or 0 if it has fewer than two. One observer is not enough, because a node
    /// that is slow itself sees all its peers as slow.
    private static Map<NodeId, Long> seenByPeers(Map<NodeId, NodeDelays> all) {
        Map<NodeId, List<Long>> seen = new HashMap<>();
        all.keySet().forEach(node -> seen.put(node, new ArrayList<>()));
        for (NodeDelays observer : all.values()) {
            observer.peerMicros()
                    .forEach((peer, micros) ->
                            Optional.ofNullable(seen.get(peer))
                                    .ifPresent(list -> list.add(micros)));
        }
        Map<NodeId, Long> agreed = new HashMap<>();
        seen.forEach((node, views) -> {
            views.sort(null);
            agreed.put(node, views.size() < 2 ? 0 : views.get((views.size() - 1) / 2));
        });
        return agreed;
    }

    private static Set<NodeId> strained(Map<NodeId, NodeDelays> all) {
        long median =
                median(
                        all.values().stream()
                                .map(NodeDelays::requestMicros)
                                .filter(micros -> micros > 0)
                                .toList());
        return all.entrySet().stream()
                .filter(each ->
                        each.getValue().requestMicros() > 2 * median + STRAIN_MICROS_MIN
                                || each.getValue().uptime().compareTo(STARTING) < 0)
                .map(Map.Entry::getKey)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private static boolean hangs(@Nullable NodeDelays delays) {
        return delays != null && delays.syncMicros() > HUNG_MICROS;
    }

    private static boolean isOutlier(long micros, long median) {
        return micros > Math.max(DELAY_MICROS_MIN, MEDIAN_FACTOR * median);
    }

    /// The upper median, which at most a minority exceeds.
    private static long median(Collection<Long> values) {
        return values.stream().sorted().skip(values.size() / 2).findFirst().orElse(0L);
    }
}
