package io.kvasir.control.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.fail;

import io.grpc.Context;
import io.kvasir.control.state.ClusterMark;
import io.kvasir.control.state.ClusterState;
import io.kvasir.control.state.Command;
import io.kvasir.control.state.EntryStamp;
import io.kvasir.control.state.Evaluator;
import io.kvasir.control.state.StateRecord;
import io.kvasir.control.state.TableEntry;
import io.kvasir.model.cluster.ClusterId;
import io.kvasir.model.cluster.Level;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.model.key.KeySchema;
import io.kvasir.model.key.KeyType;
import io.kvasir.model.table.StreamChange;
import io.kvasir.model.table.StreamSettings;
import io.kvasir.model.table.StreamView;
import io.kvasir.model.table.Table;
import io.kvasir.model.table.TableChange;
import io.kvasir.model.table.TableName;
import io.kvasir.model.table.TableSettings;
import io.kvasir.model.table.TableSize;
import io.kvasir.model.table.TtlStatus;
import io.kvasir.runtime.time.Timers;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.FutureTask;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;

class TableWaitsTest {
    private static final TableName NAME = new TableName("orders");

    private static ClusterState at(Level level) {
        return ClusterState.EMPTY.apply(
                new EntryStamp(1, 1),
                List.of(new StateRecord.ClusterPut(new ClusterMark(level, new ClusterId(7)))));
    }

    private static ClusterState after(ClusterState state, Command command) {
        return Evaluator.evaluate(state, command).after(state);
    }

    private static ClusterState enablingStream() {
        Command create =
                new Command.CreateTable(
                        NAME,
                        KeySchema.of("id", KeyType.S),
                        TableSettings.DEFAULT,
                        List.of(),
                        Optional.empty(),
                        "id",
                        "",
                        Instant.EPOCH);
        StreamChange enable = new StreamChange.Enable(new StreamSettings(StreamView.KEYS_ONLY));
        return after(
                after(at(Level.OF_BUILD), create),
                new Command.UpdateTable(NAME, TableChange.NONE.with(enable), Instant.EPOCH));
    }

    @Test
    void streamThatIsUnconfirmedAtTheDeadlineIsAnUnknownOutcome() {
        ClusterState state = enablingStream();
        Table table = state.table(NAME).orElseThrow().table();
        TableWaits waits = new TableWaits(() -> state, Timers.SYSTEM);
        try (ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
                var call = Context.current().withDeadlineAfter(20, TimeUnit.MILLISECONDS, timer)) {
            assertThatExceptionOfType(RequestFailedException.class)
                    .isThrownBy(() -> call.call(() -> waits.awaitStream(table)))
                    .withMessageContaining("orders is still ENABLING")
                    .matches(failed -> failed.code() == ErrorCode.OUTCOME_UNKNOWN);
        }
    }

    @Test
    void deletingTheTableEndsTheWaitForItsStream() throws Exception {
        Table table = enablingStream().table(NAME).orElseThrow().table();
        ClusterState deleted =
                after(enablingStream(), new Command.DeleteTable(NAME, Instant.EPOCH));
        for (ClusterState state : List.of(deleted, at(Level.OF_BUILD))) {
            assertThat(new TableWaits(() -> state, Timers.SYSTEM).awaitStream(table).state())
                    .isEqualTo(Table.State.DELETING);
        }
    }

    private static ClusterState enablingTimeToLive() {
        return after(
                enablingStream(),
                new Command.UpdateTable(NAME, TableChange.ofTimeToLive("until"), Instant.EPOCH));
    }

    @Test
    void waitsUntilTimeToLiveIsEnabledOnASmallTable() throws Exception {
        AtomicReference<ClusterState> state = new AtomicReference<>(enablingTimeToLive());
        TableEntry entry = state.get().table(NAME).orElseThrow();
        TableWaits waits = new TableWaits(state::get, Timers.SYSTEM);
        FutureTask<Table> call = new FutureTask<>(() -> waits.awaitTimeToLive(entry.table()));
        Thread caller = Thread.ofVirtual().start(call);
        while (!call.isDone() && caller.getState() != Thread.State.TIMED_WAITING) {
            Thread.onSpinWait();
        }
        state.set(
                after(
                        state.get(),
                        new Command.SettleRules(NAME, entry.table().id(), entry.rulesVersion())));
        waits.changed();
        assertThat(call.get(60, TimeUnit.SECONDS).expiry()).isEqualTo(TtlStatus.ENABLED);
    }

    @Test
    void doesNotWaitForTheTimeToLiveBackfillOfALargeTable() throws Exception {
        Table large =
                enablingTimeToLive()
                        .table(NAME)
                        .orElseThrow()
                        .table()
                        .with(Optional.of(new TableSize(TableWaits.TTL_ITEMS_MAX + 1, 1 << 20)));
        TableWaits waits = new TableWaits(() -> fail("waited for a state change"), Timers.SYSTEM);
        assertThat(waits.awaitTimeToLive(large).expiry()).isEqualTo(TtlStatus.ENABLING);
    }

    @Test
    void unconfirmedTimeToLiveIsReportedAsEnablingAtTheDeadline() throws Exception {
        ClusterState state = enablingTimeToLive();
        Table table = state.table(NAME).orElseThrow().table();
        TableWaits waits = new TableWaits(() -> state, Timers.SYSTEM);
        try (ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
                var call = Context.current().withDeadlineAfter(20, TimeUnit.MILLISECONDS, timer)) {
            assertThat(call.call(() -> waits.awaitTimeToLive(table)).expiry())
                    .isEqualTo(TtlStatus.ENABLING);
        }
    }

    /// `kvasir dev` reports ready, and the first command creates a table with an index.
    @Test
    void waitsForNewClusterToReachTheMinimumLevel() throws Exception {
        AtomicReference<ClusterState> state = new AtomicReference<>(ClusterState.EMPTY);
        TableWaits waits = new TableWaits(state::get, Timers.SYSTEM);
        FutureTask<Boolean> requested =
                new FutureTask<>(() -> {
                    waits.awaitLevel();
                    return state.get().level().has(Level.MINIMUM);
                });
        Thread requesting = Thread.ofVirtual().start(requested);
        while (requesting.getState() != Thread.State.TIMED_WAITING) {
            Thread.onSpinWait();
        }
        state.set(at(Level.MINIMUM));
        waits.changed();
        assertThat(requested.get(60, TimeUnit.SECONDS)).isTrue();
    }
}
