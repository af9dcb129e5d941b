package io.kvasir.node.assignment;

import static io.kvasir.node.assignment.ThreeMembers.A;
import static io.kvasir.node.assignment.ThreeMembers.B;
import static io.kvasir.node.assignment.ThreeMembers.C;
import static io.kvasir.node.assignment.ThreeMembers.following;
import static io.kvasir.node.assignment.ThreeMembers.held;
import static io.kvasir.node.assignment.ThreeMembers.leading;
import static io.kvasir.node.assignment.ThreeMembers.map;
import static io.kvasir.node.assignment.ThreeMembers.status;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.model.Bytes;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.model.partition.Epoch;
import io.kvasir.model.partition.Partition;
import io.kvasir.model.partition.PartitionId;
import io.kvasir.node.partition.PartitionState;
import io.kvasir.node.partition.SplitManifest;
import io.kvasir.node.partition.SplitManifest.Phase;
import io.kvasir.node.partition.TableRules;
import io.kvasir.replication.LogPosition;
import io.kvasir.replication.ReplicaStatus;
import io.kvasir.replication.ReplicaStatus.Role;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// Tests of the reconciler's actions during splits.
class SplitReconcilingTest {
    private static final long AGE = 1_000_000_000L;
    private static final long LONG_AGO = ReplicaPlanner.FORGOTTEN.toNanos();
    private static final PartitionId PARENT = new PartitionId(1);
    private static final PartitionId CHILD = new PartitionId(9);
    private static final KeyRange LEFT = new KeyRange(Bytes.EMPTY, Bytes.utf8("m"));
    private static final KeyRange RIGHT = new KeyRange(Bytes.utf8("m"), null);
    private final ReplicaPlanner reconciler = new ReplicaPlanner(A);

    @Test
    void splitsOnceAllMembersHaveCaughtUp() {
        SplitCommand command = new SplitCommand(CHILD, Epoch.FIRST, Optional.empty(), false);
        Desired wanted = desired(PARENT, Epoch.FIRST, KeyRange.ALL, Optional.of(command), null);
        PartitionState state = PartitionState.initial(PARENT, Epoch.FIRST, KeyRange.ALL);
        assertThat(plan(List.of(wanted), held(state, leading(10, 10))))
                .containsExactly(new Action.Split(PARENT, command));
        assertThat(plan(List.of(wanted), held(state, leading(10_000, 10)))).isEmpty();
    }

    @Test
    void doesNotRepeatCompletedSplit() {
        SplitCommand command = new SplitCommand(CHILD, Epoch.FIRST, Optional.empty(), false);
        Desired wanted = desired(PARENT, Epoch.FIRST, KeyRange.ALL, Optional.of(command), null);
        PartitionState state = PartitionState.initial(PARENT, Epoch.FIRST.next(), LEFT);
        assertThat(plan(List.of(wanted), held(state, leading(10, 10)))).isEmpty();
    }

    @Test
    void doesNotJoinChildWhileLocalParentHasYetToSplit() {
        Desired child = child();
        PartitionState behind = PartitionState.initial(PARENT, Epoch.FIRST, KeyRange.ALL);
        assertThat(plan(List.of(parent(), child), held(behind, following()))).isEmpty();
        PartitionState pending =
                PartitionState.initial(PARENT, Epoch.FIRST.next(), LEFT).with(manifest(Phase.SEED));
        assertThat(plan(List.of(parent(), child), held(pending, following()))).isEmpty();
    }

    @Test
    void joinsChildEmptyWhenNoParentCanCreateIt() {
        Desired child = child();
        assertThat(reconciler.plan(map(List.of(child)), AGE, new LinkedHashMap<>()))
                .containsExactly(new Action.Join(child.partition()));
        PartitionState done =
                PartitionState.initial(PARENT, Epoch.FIRST.next(), LEFT).with(manifest(Phase.DONE));
        assertThat(plan(List.of(parent(), child), held(done, following())))
                .containsExactly(new Action.Join(child.partition()));
    }

    @Test
    void keepsChildNotYetInPartitionMap() {
        SplitCommand command = new SplitCommand(CHILD, Epoch.FIRST, Optional.empty(), false);
        Desired parent = desired(PARENT, Epoch.FIRST, KeyRange.ALL, Optional.of(command), null);
        PartitionState child = PartitionState.initial(CHILD, Epoch.FIRST, RIGHT);
        SequencedMap<PartitionId, ActualReplica> held = held(child, forgotten());
        held.put(
                PARENT,
                new ActualReplica(
                        PartitionState.initial(PARENT, Epoch.FIRST.next(), LEFT),
                        Optional.of(following())));
        assertThat(reconciler.plan(map(List.of(parent)), AGE, held)).isEmpty();
    }

    @Test
    void removesLeaderlessMemberOnlyIfRecentlyReportedGone() {
        PartitionState child = PartitionState.initial(CHILD, Epoch.FIRST, RIGHT);
        SequencedMap<PartitionId, ActualReplica> held = held(child, forgotten());
        Set<PartitionId> gone = Set.of(CHILD);
        assertThat(reconciler.plan(map(List.of()), gone, LONG_AGO, held)).isEmpty();
        assertThat(reconciler.plan(map(List.of()), AGE, held))
                .as("it may be the last of its group")
                .isEmpty();
        assertThat(reconciler.plan(map(List.of()), gone, AGE, held))
                .containsExactly(new Action.Remove(CHILD));
    }

    @Test
    void removesReleasedReplica() {
        Partition elsewhere =
                new Partition(PARENT, Epoch.FIRST, KeyRange.ALL, List.of(B, C), Optional.empty());
        Desired wanted =
                new Desired(
                        elsewhere,
                        false,
                        Optional.empty(),
                        List.of(B, C),
                        List.of(),
                        Optional.empty(),
                        Optional.empty(),
                        Optional.empty(),
                        Optional.empty(),
                        /* released= */ true,
                        new LinkedHashMap<>());
        PartitionState state = PartitionState.initial(PARENT, Epoch.FIRST, KeyRange.ALL);
        assertThat(plan(List.of(wanted), held(state, following())))
                .containsExactly(new Action.Remove(PARENT));
        assertThat(reconciler.plan(map(List.of(wanted)), AGE, new LinkedHashMap<>())).isEmpty();
    }

    @Test
    void assignmentFromBeforeASplitBringsNoForeignTableBack() {
        SequencedMap<KeyspaceId, TableRules> rules = new LinkedHashMap<>();
        rules.put(new KeyspaceId(-1), new TableRules(1, Optional.empty()));
        Desired stale =
                new Desired(
                        new Partition(
                                PARENT,
                                Epoch.FIRST,
                                KeyRange.ALL,
                                List.of(A, B, C),
                                Optional.empty()),
                        false,
                        Optional.empty(),
                        List.of(A, B, C),
                        List.of(new KeyspaceId(-2)),
                        Optional.empty(),
                        Optional.empty(),
                        Optional.empty(),
                        Optional.empty(),
                        /* released= */ false,
                        rules);
        PartitionState whole = PartitionState.initial(PARENT, Epoch.FIRST, KeyRange.ALL);
        assertThat(plan(List.of(stale), held(whole, leading(10, 10)))).hasSize(2);
        assertThat(plan(List.of(stale), held(whole.in(Epoch.FIRST.next(), LEFT), leading(10, 10))))
                .isEmpty();
    }

    private List<Action> plan(
            List<Desired> desired, SequencedMap<PartitionId, ActualReplica> held) {
        return reconciler.plan(map(desired), AGE, held);
    }

    private static Desired parent() {
        return desired(PARENT, Epoch.FIRST.next(), LEFT, Optional.empty(), null);
    }

    private static Desired child() {
        return desired(
                CHILD,
                Epoch.FIRST,
                RIGHT,
                Optional.empty(),
                new Origin(PARENT, Epoch.FIRST.next()));
    }

    private static Desired desired(
            PartitionId id,
            Epoch epoch,
            KeyRange range,
            Optional<SplitCommand> split,
            @Nullable Origin origin) {
        return new Desired(
                new Partition(id, epoch, range, List.of(A, B, C), Optional.empty()),
                false,
                Optional.empty(),
                List.of(A, B, C),
                List.of(),
                split,
                Optional.ofNullable(origin),
                Optional.empty(),
                Optional.empty(),
                /* released= */ false,
                new LinkedHashMap<>());
    }

    private static SplitManifest manifest(Phase phase) {
        return new SplitManifest(
                CHILD,
                RIGHT,
                ThreeMembers.ALL,
                new LogPosition(1, 5),
                0,
                0,
                List.of(),
                new TreeMap<>(),
                phase);
    }

    private static ReplicaStatus forgotten() {
        return status(Role.CANDIDATE, LONG_AGO);
    }
}
