package io.kvasir.control.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.key.KeySchema;
import io.kvasir.model.key.KeyType;
import io.kvasir.model.table.ResourcePolicy;
import io.kvasir.model.table.ResourcePolicyChange;
import io.kvasir.model.table.StreamSettings;
import io.kvasir.model.table.StreamView;
import io.kvasir.model.table.Table;
import io.kvasir.model.table.TableChange;
import io.kvasir.model.table.TableName;
import io.kvasir.model.table.TableSettings;
import io.kvasir.proto.ClusterCodec;
import io.kvasir.proto.TableSettingsCodec;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;

class PolicyChangesTest {
    private static final TableName NAME = new TableName("People");
    private static final OptionalInt TABLE = OptionalInt.empty();
    private static final ResourcePolicy FIRST = new ResourcePolicy("first", "1");
    private static final ResourcePolicy SECOND = new ResourcePolicy("second", "2");

    private ClusterState state = ClusterState.EMPTY;

    private Optional<ErrorCode> run(Command command) {
        Evaluation evaluation = Evaluator.evaluate(state, command);
        state = evaluation.after(state);
        return evaluation.reply() instanceof Reply.Refused rejected
                ? Optional.of(rejected.failure().code())
                : Optional.empty();
    }

    private Optional<ErrorCode> create(TableName name, ResourcePolicy policy) {
        return run(
                new Command.CreateTable(
                        name,
                        KeySchema.of("id", KeyType.S),
                        TableSettings.DEFAULT.withResourcePolicy(Optional.ofNullable(policy)),
                        List.of(),
                        Optional.of(new StreamSettings(StreamView.KEYS_ONLY, 24)),
                        "id",
                        "",
                        Instant.EPOCH));
    }

    private Optional<ErrorCode> put(OptionalInt stream, ResourcePolicy policy, String expected) {
        var change =
                new ResourcePolicyChange(
                        stream, Optional.ofNullable(policy), Optional.ofNullable(expected));
        var wire =
                TableSettingsCodec.toWire(
                        NAME, TableChange.builder().resourcePolicy(change).build());
        return run(new Command.UpdateTable(NAME, TableSettingsCodec.fromWire(wire), Instant.EPOCH));
    }

    private Table table() {
        return ClusterCodec.fromWire(ClusterCodec.toWire(state.table(NAME).orElseThrow().table()));
    }

    @Test
    void changesOnlyTheExpectedRevision() {
        create(NAME, null);
        assertThat(put(TABLE, FIRST, "NO_POLICY")).isEmpty();
        assertThat(put(TABLE, FIRST, "NO_POLICY")).as("a retry").isEmpty();
        assertThat(put(TABLE, SECOND, "NO_POLICY")).contains(ErrorCode.PRECONDITION_FAILED);
        assertThat(put(TABLE, new ResourcePolicy("first", "3"), null)).isEmpty();
        assertThat(table().settings().resourcePolicy()).contains(FIRST);
        assertThat(put(TABLE, null, "1")).isEmpty();
        assertThat(table().settings().resourcePolicy()).isEmpty();
    }

    @Test
    void streamHasItsOwnPolicy() {
        create(NAME, FIRST);
        assertThat(put(OptionalInt.of(1), SECOND, "NO_POLICY")).isEmpty();
        assertThat(put(OptionalInt.of(2), SECOND, null)).contains(ErrorCode.INVALID_ARGUMENT);
        assertThat(table().settings().resourcePolicy()).contains(FIRST);
        assertThat(table().streams().getFirst().resourcePolicy()).contains(SECOND);
    }

    @Test
    void limitsTheTotalSize() {
        var large = new ResourcePolicy("x".repeat(ResourcePolicy.DOCUMENT_BYTES_MAX), "1");
        for (int i = 0; i < PolicyChanges.CLUSTER_BYTES_MAX / large.document().length(); i++) {
            assertThat(create(new TableName("table" + i), large)).isEmpty();
        }
        assertThat(create(NAME, large)).contains(ErrorCode.LIMIT_EXCEEDED);
    }
}
