package io.kvasir.control.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.control.state.ClusterState;
import io.kvasir.control.state.Command;
import io.kvasir.control.state.Evaluator;
import io.kvasir.control.state.StateCodec;
import io.kvasir.control.state.StateRecord;
import io.kvasir.model.Bytes;
import io.kvasir.model.key.KeySchema;
import io.kvasir.model.key.KeyType;
import io.kvasir.model.table.TableName;
import io.kvasir.replication.LogPosition;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

class StoredStateTest {
    private static final TableName NAME = new TableName("Orders");

    private final StoredState stored = new StoredState(ClusterState.EMPTY);
    private ClusterState state = ClusterState.EMPTY;

    @Test
    void trustsADeletionOnlyIfALaterEntryProvesItCommitted() {
        create(NAME);
        assertThat(stored.result().presentTable(NAME)).isPresent();
        append(new Command.DeleteTable(NAME, Instant.EPOCH));
        assertThat(stored.result().presentTable(NAME)).isPresent();
        create(new TableName("Later"));
        assertThat(stored.result().presentTable(NAME)).isEmpty();
    }

    private void create(TableName name) {
        append(
                new Command.CreateTable(
                        name, KeySchema.of("id", KeyType.S), name.value(), "", Instant.EPOCH));
    }

    private void append(Command command) {
        List<StateRecord> records = Evaluator.evaluate(state, command).records();
        state = state.apply(state.lastEntry().next(1), records);
        stored.apply(
                new LogPosition(1, state.version()),
                Bytes.ofOwned(StateCodec.entry(state.lastEntry(), records)));
    }
}
