package io.kvasir.control.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.model.key.KeySchema;
import io.kvasir.model.key.KeyType;
import io.kvasir.model.table.Table;
import io.kvasir.model.table.TableChange;
import io.kvasir.model.table.TableName;
import io.kvasir.model.table.TtlStatus;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class TtlChangesTest {
    private static final TableName NAME = new TableName("sessions");
    private ClusterState state = ClusterState.EMPTY;

    private Reply run(Command command) {
        Evaluation evaluation = Evaluator.evaluate(state, command);
        state = evaluation.after(state);
        return evaluation.reply();
    }

    private Reply create() {
        return run(
                new Command.CreateTable(
                        NAME, KeySchema.of("id", KeyType.S), "id", "", Instant.EPOCH));
    }

    private Reply expireBy(String attribute) {
        return run(
                new Command.UpdateTable(NAME, TableChange.ofTimeToLive(attribute), Instant.EPOCH));
    }

    private TableEntry entry() {
        return state.table(NAME).orElseThrow();
    }

    private void settle() {
        run(new Command.SettleRules(NAME, "id", entry().rulesVersion()));
    }

    @Test
    void ttlChangeIsPendingUntilAllPartitionsApplyIt() {
        create();
        expireBy("until");
        assertThat(entry().table().expiry()).isEqualTo(TtlStatus.ENABLING);
        assertThat(state.changingTables()).containsExactly(entry());
        run(new Command.SettleRules(NAME, "id", entry().rulesVersion() - 1));
        assertThat(entry().table().expiry()).isEqualTo(TtlStatus.ENABLING);
        settle();
        assertThat(entry().table().expiry()).isEqualTo(TtlStatus.ENABLED);
        assertThat(state.changingTables()).isEmpty();
        expireBy("");
        assertThat(entry().table().expiry()).isEqualTo(TtlStatus.DISABLING);
        settle();
        assertThat(entry().table().expiry()).isEqualTo(TtlStatus.DISABLED);
    }

    @Test
    void onlyDifferentAttributeCreatesNewRule() {
        create();
        expireBy("until");
        settle();
        TableEntry before = entry();
        expireBy("until");
        assertThat(entry()).isEqualTo(before);
        run(new Command.UpdateTable(NAME, returningExpired(), Instant.EPOCH));
        assertThat(entry().expirySince()).isEqualTo(before.expirySince());
        assertThat(entry().rulesVersion()).isGreaterThan(before.rulesVersion());
        expireBy("other");
        assertThat(entry().expirySince()).isEqualTo(entry().rulesVersion());
    }

    private static TableChange returningExpired() {
        return new TableChange(
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.of(true),
                Optional.empty(),
                new LinkedHashMap<>(),
                List.of());
    }

    /// The first release stored what it was told and let nothing expire.
    @Test
    void attributeSetBeforeTtlSupportMustBeSetAgain() {
        create();
        Table table = entry().table();
        Table old = table.with(TableChange.ofTimeToLive("until").appliedTo(table.settings()));
        state = state.replay(List.of(new StateRecord.TablePut(new TableEntry(old, ""))));
        run(new Command.UpdateTable(NAME, returningExpired(), Instant.EPOCH));
        assertThat(entry().table().expiry()).isEqualTo(TtlStatus.DISABLED);
        expireBy("until");
        assertThat(entry().table().expiry()).isEqualTo(TtlStatus.ENABLING);
    }
}
