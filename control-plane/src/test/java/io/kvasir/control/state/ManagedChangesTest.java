package io.kvasir.control.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import com.google.protobuf.ByteString;
import com.google.protobuf.TextFormat;
import io.kvasir.model.cluster.ClusterId;
import io.kvasir.model.cluster.Level;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.key.KeySchema;
import io.kvasir.model.key.KeyType;
import io.kvasir.model.table.Table;
import io.kvasir.model.table.TableChange;
import io.kvasir.model.table.TableName;
import io.kvasir.model.table.TableSettings;
import io.kvasir.model.table.managed.ManagedState;
import io.kvasir.model.table.managed.RestoreSummary;
import io.kvasir.proto.ClusterCodec;
import io.kvasir.proto.internal.v1.ClusterConfig;
import io.kvasir.proto.internal.v1.ConfigDocument;
import io.kvasir.proto.internal.v1.ManagedChange;
import io.kvasir.proto.internal.v1.TableRules;
import io.kvasir.proto.internal.v1.WriteMode;
import io.kvasir.runtime.config.ClusterSecrets;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ManagedChangesTest {
    private static final TableName NAME = new TableName("orders");
    private static final Instant NOW = Instant.ofEpochSecond(1_800_000_000);
    private static final String RECOVERY = "enable_recovery{days:7 archive:'main'}";

    private ClusterState state =
            ClusterState.EMPTY.replay(
                    List.of(
                            new StateRecord.ClusterPut(
                                    new ClusterMark(Level.OF_BUILD, new ClusterId(7)))));

    @Test
    void filledTableIsActiveOnlyOnceAllPartitionsRejectTheFill() {
        ManagedState filling =
                ManagedState.NONE
                        .withFill("job")
                        .withRestoreSummary(
                                new RestoreSummary("source", "1", Optional.of("backup"), NOW));
        create(filling);
        settle();
        assertThat(rules().getWriteMode()).isEqualTo(WriteMode.WRITE_MODE_FILLING);
        assertThat(change(RECOVERY)).contains(ErrorCode.TABLE_IN_USE);

        change("finish_fill:true");
        assertThat(table().state()).isEqualTo(Table.State.CREATING);
        settle();
        assertThat(create(filling)).isEmpty();
        assertThat(table().state()).isEqualTo(Table.State.ACTIVE);
        assertThat(rules().getWriteMode()).isEqualTo(WriteMode.WRITE_MODE_OPEN);
    }

    @Test
    void deletedTableWithRecoveryIsFrozenUntilItIsReleased() {
        create(ManagedState.NONE);
        change(RECOVERY);
        settle();
        run(new Command.UpdateTable(NAME, TableChange.ofTimeToLive("expires"), NOW));
        run(new Command.DeleteTable(NAME, NOW));

        assertThat(rules().getWriteMode()).isEqualTo(WriteMode.WRITE_MODE_FROZEN);
        assertThat(rules().hasLog()).isTrue();
        assertThat(state.changingTables())
                .hasSize(1)
                .isEqualTo(state.catalog().expiredAt(Instant.MAX));
        settle();
        assertThat(state.droppingTables()).isEmpty();

        change("release:true");
        assertThat(state.droppingTables()).hasSize(1);
        assertThat(state.changingTables()).as("it must not be opened again").isEmpty();
    }

    @Test
    void defaultRecoveryYieldsToATablesOwnChoice() {
        String byDefault = "default_recovery{days:3 archive:'main'}";
        create(ManagedState.NONE);
        change("disable_recovery:true");
        assertThat(table().managed())
                .as("nothing is recorded before a setup")
                .isEqualTo(ManagedState.NONE);
        change(byDefault);
        assertThat(table().managed().recovery().orElseThrow().days()).isEqualTo(3);

        var secrets =
                ConfigDocument.newBuilder()
                        .setVersion(1)
                        .putEntries(ClusterSecrets.BACKUP, ByteString.EMPTY);
        var config = HeldConfig.of(ClusterConfig.newBuilder().setSecrets(secrets).build());
        state = state.apply(state.lastEntry().next(1), List.of(new StateRecord.ConfigPut(config)));
        change("disable_recovery:true");
        change(byDefault);
        assertThat(table().managed().recovery()).isEmpty();

        change(RECOVERY);
        change(byDefault);
        assertThat(table().managed().recovery().orElseThrow().days()).isEqualTo(7);
    }

    @Test
    void delayedRequestDoesNotListAnEndedBulkUpdateAgain() {
        create(ManagedState.NONE);
        String open = "open_bulk_update{id:'a' rules_version:0}";
        assertThat(change(open)).isEmpty();
        assertThat(change(open)).as("a retry").isEmpty();
        assertThat(rules().getBulkUpdatesList()).containsExactly("a");

        change("close_bulk_update:'a'");
        assertThat(change(open)).contains(ErrorCode.PRECONDITION_FAILED);
        assertThat(rules().getBulkUpdatesList()).isEmpty();
        assertThat(rules().getVersion()).isEqualTo(2);
    }

    @Test
    void holdsRecordOldImagesAndPreventDeletion() {
        create(ManagedState.NONE);
        List.of("hold:'a'", "hold:'a'", "hold:'b'", "release_hold:'a'").forEach(this::change);
        assertThat(rules().getLog().getOldImages()).isTrue();
        assertThat(run(new Command.DeleteTable(NAME, NOW))).contains(ErrorCode.TABLE_IN_USE);

        change("release_hold:'b'");
        assertThat(rules().hasLog()).isFalse();
        run(new Command.DeleteTable(NAME, NOW));
        assertThat(state.droppingTables()).hasSize(1);
    }

    @Test
    void replicationIsComparedAndSetAndAppliedOncePartitionsHaveIt() {
        create(ManagedState.NONE);
        change("replication{revision:1 origin:3}");
        assertThat(change("replication{revision:1 origin:4}"))
                .contains(ErrorCode.PRECONDITION_FAILED);
        change("replication{revision:2 origin:3 state:'members'}");
        assertThat(table().managed().replication().orElseThrow().appliedRevision()).isZero();
        settle();
        assertThat(table().managed().replication().orElseThrow().appliedRevision()).isEqualTo(2);

        assertThat(change("strong_replicas{wanted{region:'a'}}"))
                .contains(ErrorCode.INVALID_ARGUMENT);
        assertThat(run(new Command.DeleteTable(NAME, NOW))).contains(ErrorCode.TABLE_IN_USE);
        assertThat(change("delete:true table_id:'earlier'")).contains(ErrorCode.TABLE_NOT_FOUND);
        assertThat(change("delete:true")).isEmpty();
    }

    /// Returns the rejection, if any. Every state must survive its encoding.
    private Optional<ErrorCode> run(Command command) {
        Evaluation evaluation = Evaluator.evaluate(state, command);
        state = evaluation.after(state);
        if (evaluation.reply() instanceof Reply.Refused(var failure)) {
            return Optional.of(failure.code());
        }
        assertThat(ClusterCodec.fromWire(ClusterCodec.toWire(table()))).isEqualTo(table());
        return Optional.empty();
    }

    private Optional<ErrorCode> create(ManagedState managed) {
        return run(
                new Command.CreateTable(
                        NAME,
                        KeySchema.of("id", KeyType.S),
                        TableSettings.DEFAULT,
                        List.of(),
                        Optional.empty(),
                        "id",
                        managed.fill().orElse(""),
                        NOW,
                        managed));
    }

    private Optional<ErrorCode> change(String text) {
        ManagedChange.Builder change = ManagedChange.newBuilder().setTableId("id");
        assertThatCode(() -> TextFormat.merge(text, change)).doesNotThrowAnyException();
        return run(
                new Command.ChangeManaged(
                        new Command.UpdateTable(NAME, TableChange.NONE, NOW), change.build()));
    }

    private void settle() {
        run(new Command.SettleRules(NAME, "id", rules().getVersion()));
    }

    private Table table() {
        return state.table(NAME).orElseThrow().table();
    }

    private TableRules rules() {
        return TableRulesCodec.toWire(state.table(NAME).orElseThrow()).getRules();
    }
}
