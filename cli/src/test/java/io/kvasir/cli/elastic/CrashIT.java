package io.kvasir.cli.elastic;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.kvasir.model.partition.Partition;
import io.kvasir.node.replica.MergeSteps;
import io.kvasir.node.replica.MoveSteps;
import io.kvasir.node.replica.SplitSteps;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestInstance.Lifecycle;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Crash tests at every step of a split, move and merge. Each case crashes one participant: the
/// control plane leader, the partition leader, the destination node, the source node, or all nodes.
/// The operation must still complete, with the key space fully covered, each item stored once in
/// the right partition, and no leftovers.
///
/// The cases share one cluster, so each starts from the state that the previous one left.
@TestInstance(Lifecycle.PER_CLASS)
class CrashIT {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final boolean ALL = Boolean.getBoolean("kvasir.crashes.all");

    enum Injected {
        CONTROL_LEADER,
        LEADER,
        TARGET,
        SOURCE,
        ALL_NODES
    }

    record Case(Enum<?> step, Injected injected) {
        @Override
        public String toString() {
            return step.getDeclaringClass().getEnclosingClass().getSimpleName()
                    + " "
                    + step
                    + ", "
                    + injected;
        }
    }

    private record Move(Partition before, String from, String to) {}

    private ElasticCluster world;
    private SteadyCounters counters;

    @BeforeAll
    void start(@TempDir Path directory) throws Exception {
        world = new ElasticCluster(directory, 1, ElasticCluster.byOrderOnly());
        counters = new SteadyCounters(world.client());
        counters.create();
        world.awaitRest(1);
    }

    @AfterAll
    void close() throws Exception {
        if (counters != null) {
            counters.close();
        }
        if (world != null) {
            world.close();
        }
    }

    @BeforeEach
    void begin() {
        counters.start();
    }

    /// All cases with `-Dkvasir.crashes.all=true`; otherwise omits those that leave the same disk
    /// and log state as another.
    static List<Case> moves() {
        List<Case> cases = new ArrayList<>();
        for (MoveSteps.Step step : MoveSteps.Step.values()) {
            for (Injected injected : Injected.values()) {
                Case each = new Case(step, injected);
                if (ALL || !isLikeAnother(step, injected)) {
                    cases.add(each);
                }
            }
        }
        return chosen(cases);
    }

    private static boolean isLikeAnother(MoveSteps.Step step, Injected injected) {
        return switch (step) {
            // Equivalent to ADDING, ADDED, and a finished move.
            case JOINED, REMOVING, LEFT -> true;
            // The control plane learns of the replica, the new member and the new leader.
            case STORED, ADDING, HANDING ->
                    injected == Injected.SOURCE
                            || injected == Injected.ALL_NODES
                            || injected == Injected.CONTROL_LEADER;
            case ADDED -> injected == Injected.SOURCE || injected == Injected.ALL_NODES;
            case COPYING, HANDED -> injected == Injected.SOURCE;
            // The control plane knows only that a snapshot transfer has begun.
            case COPIED, INSTALLED ->
                    injected == Injected.SOURCE || injected == Injected.CONTROL_LEADER;
            case REMOVED -> injected == Injected.ALL_NODES;
            // The group has moved on; this step concerns only the old replica's node.
            case LEAVING -> injected != Injected.SOURCE && injected != Injected.CONTROL_LEADER;
            case UNLOGGED -> injected != Injected.SOURCE;
        };
    }

    static List<Case> splitsAndMerges() {
        List<Case> cases = new ArrayList<>();
        for (SplitSteps.Step step : SplitSteps.Step.values()) {
            if (ALL || isReported(step)) {
                cases.add(new Case(step, Injected.CONTROL_LEADER));
            }
            cases.add(new Case(step, Injected.LEADER));
        }
        for (MergeSteps.Step step : MergeSteps.Step.values()) {
            boolean isOnTheWay =
                    step != MergeSteps.Step.ABANDONED && step != MergeSteps.Step.UNSEALED;
            if (isOnTheWay && (ALL || isReported(step))) {
                cases.add(new Case(step, Injected.CONTROL_LEADER));
            }
        }
        return chosen(cases);
    }

    /// The control plane does not see the steps in between.
    private static boolean isReported(SplitSteps.Step step) {
        return step == SplitSteps.Step.APPLIED || step == SplitSteps.Step.CLEARED;
    }

    private static boolean isReported(MergeSteps.Step step) {
        return switch (step) {
            case BEGUN, SEALED, MERGED, RELEASED -> true;
            case ABSORBING, COPIED, ABSORBED, ABANDONED, UNSEALED -> false;
        };
    }

    /// The cases whose names match `-Dkvasir.crashes`.
    private static List<Case> chosen(List<Case> cases) {
        String pattern = System.getProperty("kvasir.crashes", ".*");
        return cases.stream().filter(each -> each.toString().matches(pattern)).toList();
    }

    @ParameterizedTest(allowZeroInvocations = true)
    @MethodSource("moves")
    void moveCompletesAfterCrash(Case at) throws Exception {
        splitOnce();
        boolean leads = at.step() == MoveSteps.Step.HANDING || at.step() == MoveSteps.Step.HANDED;
        Move move = begun(at.step(), leads);
        while (leads && !isHeldOnItsWay(move)) {
            world.gate().goOn();
            world.awaitRest(2);
            move = begun(at.step(), leads);
        }
        inject(at, move.before().id().value(), move.from(), move.to());
        requireOver(2);
        Set<String> after = new TreeSet<>(ElasticCluster.nodesOf(move.before()));
        after.remove(move.from());
        after.add(move.to());
        assertThat(ElasticCluster.nodesOf(world.map().getLast())).isEqualTo(after);
    }

    /// @param leads whether the leader is the replica to move
    private Move begun(Enum<?> step, boolean leads) {
        if (leads) {
            world.awaitLeaders();
        }
        // Its log starts at the split, so a joining replica needs a snapshot.
        Partition before = world.map().getLast();
        String leader = world.leader(before.id().value());
        String from =
                ElasticCluster.nodesOf(before).stream()
                        .filter(name -> name.equals(leader) == leads)
                        .findFirst()
                        .orElseThrow();
        String to =
                ElasticCluster.NODES.stream()
                        .filter(name -> !ElasticCluster.nodesOf(before).contains(name))
                        .findFirst()
                        .orElseThrow();
        world.gate().hold(step);
        world.client().admin().move(before.id().value(), from, to);
        return new Move(before, from, to);
    }

    /// A leader that loses an election meanwhile is removed without a leadership transfer.
    private boolean isHeldOnItsWay(Move move) {
        await().atMost(ElasticCluster.SETTLE_TIMEOUT)
                .pollInterval(Duration.ofMillis(5))
                .until(() ->
                        world.gate().isHeld() || !world.holds(move.from(), move.before().id()));
        return world.gate().isHeld();
    }

    @ParameterizedTest(allowZeroInvocations = true)
    @MethodSource("splitsAndMerges")
    void splitOrMergeCompletesAfterCrash(Case at) throws Exception {
        boolean isSplit = at.step() instanceof SplitSteps.Step;
        if (isSplit) {
            whole();
        } else {
            splitOnce();
        }
        long partition = world.map().getFirst().id().value();
        world.gate().hold(at.step());
        if (isSplit) {
            world.client().admin().split(partition, Optional.empty());
        } else {
            world.client().admin().merge(partition);
        }
        inject(at, partition, "", "");
        requireOver(isSplit ? 2 : 1);
    }

    private void whole() {
        if (world.map().size() > 1) {
            world.client().admin().merge(world.map().getFirst().id().value());
            world.awaitRest(1);
        }
    }

    private void splitOnce() {
        if (world.map().size() == 1) {
            world.client().admin().split(world.map().getFirst().id().value(), Optional.empty());
            world.awaitRest(2);
        }
    }

    /// Waits for the step and crashes the victim there; the others continue at once.
    private void inject(Case at, long partition, String from, String to) throws Exception {
        await().atMost(TIMEOUT)
                .pollInterval(Duration.ofMillis(5))
                .until(() -> world.gate().isHeld());
        if (at.injected() == Injected.CONTROL_LEADER) {
            String ended = world.crashControlLeader();
            world.gate().goOn();
            progress();
            world.startControl(ended);
            return;
        }
        Set<String> injected =
                switch (at.injected()) {
                    case LEADER -> Set.of(world.leader(partition));
                    case TARGET -> Set.of(to);
                    case SOURCE -> Set.of(from);
                    case ALL_NODES -> Set.copyOf(ElasticCluster.NODES);
                    case CONTROL_LEADER -> Set.of();
                };
        world.crash(injected);
        world.gate().goOn();
        if (at.injected() != Injected.ALL_NODES) {
            progress();
        }
        world.restart(injected);
    }

    /// Clients are served although a server is down.
    private void progress() {
        int before = counters.done();
        await().atMost(TIMEOUT)
                .pollInterval(Duration.ofMillis(5))
                .until(() -> counters.done() > before + 2 || counters.failure().isPresent());
    }

    private void requireOver(int partitions) throws Exception {
        progress();
        counters.stop();
        world.awaitRest(partitions);
        counters.requireExact();
        world.requireAlike();
    }
}
