package io.kvasir.control.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.model.Bytes;
import io.kvasir.model.cluster.ClusterId;
import io.kvasir.model.cluster.Level;
import io.kvasir.model.cluster.NodeId;
import io.kvasir.model.cluster.StorageId;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.partition.ReplicaId;
import io.kvasir.proto.internal.v1.MarkStateResponse;
import java.time.Instant;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class HistoryTest {
    private static final ClusterId CLUSTER = new ClusterId(7);

    private final Random random = new Random(1);
    private ClusterState state = ClusterState.EMPTY;
    private Instant now = Instant.ofEpochSecond(1_000_000);

    /// What a router has stored in the archive.
    private record Archived(long history, List<Long> markers) {
        static final Archived NONE = new Archived(0, List.of());
    }

    @Test
    void restartsClockStepsAndOutdatedListingsBeginNoHistory() {
        form(Level.OF_BUILD);
        Archived first = mark(Archived.NONE);
        Archived last = first;
        for (int i = 0; i < 100; i++) {
            change();
            now = now.plusSeconds(random.nextInt(-100_000, 100_000));
            last = mark(last);
            change();
            mark(first);
        }

        assertThat(mark(last).history()).isZero();
    }

    @Test
    void anUnchangedStateNeedsNoEntry() {
        form(Level.OF_BUILD);
        Archived archived = mark(Archived.NONE);
        long version = state.version();

        assertThat(mark(archived)).isEqualTo(archived);
        assertThat(state.version()).isEqualTo(version).isEqualTo(state.history().markedVersion());
    }

    @Test
    void aRevertBeginsOneHistoryEvenAfterItsVersionsHavePassedTheArchive() {
        form(Level.OF_BUILD);
        Archived before = mark(Archived.NONE);
        ClusterState snapshot = state;
        change();
        Archived abandoned = mark(before);
        state = snapshot;
        change();
        // A router that listed the archive earlier gets a marker of the same version.
        mark(before);
        change();

        assertThat(mark(abandoned).history()).isOne();
        assertThat(mark(mark(abandoned)).history()).isOne();
        assertThat(state.history().beganAtMs()).isEqualTo(now.toEpochMilli());
    }

    @Test
    void returningToTheAbandonedStateBeginsAnotherHistory() {
        form(Level.OF_BUILD);
        ClusterState early = state;
        Archived archived = Archived.NONE;
        for (int i = 0; i < 5; i++) {
            change();
            archived = mark(archived);
        }
        ClusterState late = state;
        state = early;
        archived = mark(archived);
        state = late;

        assertThat(mark(archived).history()).isEqualTo(2);
    }

    @Test
    void aRecoveryBeginsOneHistoryBecauseItCanHideARevert() {
        form(Level.OF_BUILD);
        ClusterState snapshot = state;
        Archived abandoned = mark(Archived.NONE);
        state = snapshot;
        Archived archived = mark(abandoned);
        state = ClusterState.EMPTY;
        run(new Command.BeginRecovery());
        form(Level.OF_BUILD);
        run(new Command.FinishRecovery(CLUSTER, 1000));

        assertThat(mark(archived).history()).isEqualTo(2);
        assertThat(mark(mark(archived)).history()).isEqualTo(2);
        assertThat(state.history().toWire().getRecovered()).isTrue();
    }

    @Test
    void anEarlierLevelStoresNothing() {
        form(Level.MINIMUM);
        mark(new Archived(1, List.of(5L)));

        assertThat(state.history()).isEqualTo(History.FIRST);
    }

    @Test
    void aRevertToAnEarlierLevelReportsTheHistoryThatTheUpgradeWillStore() {
        form(Level.MINIMUM);
        assertThat(response(Archived.NONE).getHistory()).isZero();
        ClusterState snapshot = state;
        run(new Command.RaiseLevel(Level.OF_BUILD, CLUSTER));
        Archived abandoned = mark(Archived.NONE);
        state = ClusterState.EMPTY;
        assertThat(response(abandoned)).isEqualTo(MarkStateResponse.getDefaultInstance());
        state = snapshot;

        assertThat(response(abandoned))
                .isEqualTo(
                        MarkStateResponse.newBuilder()
                                .setHistory(1)
                                .setBeganAtMs(now.toEpochMilli())
                                .setMapVersion(state.version())
                                .build());
        run(new Command.RaiseLevel(Level.OF_BUILD, CLUSTER));
        assertThat(mark(abandoned).history()).isOne();
    }

    private MarkStateResponse response(Archived archived) {
        mark(archived);
        return History.response(
                state, new Command.MarkState(archived.history, archived.markers, 0, now));
    }

    private Archived mark(Archived archived) {
        run(new Command.MarkState(archived.history, archived.markers, random.nextLong(), now));
        return new Archived(state.history().number(), List.of(state.history().markers().newest()));
    }

    private void change() {
        run(new Command.SetLeaderZone("zone"));
    }

    private void form(Level level) {
        run(new Command.RaiseLevel(level, CLUSTER));
        NodeId node = new NodeId("n1");
        var partition =
                new Command.NewPartition(
                        KeyRange.ALL, List.of(new ReplicaId(node, new StorageId("a1"))), node);
        run(new Command.CreatePartitions(List.of(partition), Instant.EPOCH));
    }

    /// Passes each entry and state through its stored form, as a restart does.
    private void run(Command command) {
        List<StateRecord> records = Evaluator.evaluate(state, command).records();
        if (!records.isEmpty()) {
            var entry =
                    StateCodec.entry(
                            Bytes.copyOf(StateCodec.entry(state.lastEntry().next(1), records)));
            state =
                    StateCodec.snapshot(
                            StateCodec.snapshot(state.apply(entry.stamp(), entry.records())));
        }
    }
}
