package io.kvasir.node.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.model.Bytes;
import io.kvasir.model.key.GlobalKey;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.model.partition.Epoch;
import io.kvasir.model.partition.PartitionId;
import io.kvasir.model.table.StreamView;
import io.kvasir.node.partition.PartitionState;
import io.kvasir.node.partition.TableRules;
import io.kvasir.node.partition.TableStreams;
import io.kvasir.node.partition.log.Entry;
import io.kvasir.node.partition.stream.ChangeRecord;
import io.kvasir.node.partition.stream.StreamRule;
import io.kvasir.node.store.Mutation;
import io.kvasir.replication.LogPosition;
import io.kvasir.runtime.time.Timers;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ChangeLogEndsTest {
    private static final KeyspaceId TABLE = KeyspaceId.ofCounter(1);
    private static final KeyspaceId OTHER = KeyspaceId.ofCounter(2);
    private static final TableRules STREAMED =
            new TableRules(1, Optional.empty())
                    .with(
                            new TableStreams(
                                    List.of(
                                            new StreamRule(
                                                    1, StreamView.KEYS_ONLY, 24, false, List.of())),
                                    0));
    private static final Timers AT_ONCE =
            new Timers() {
                @Override
                public <T> void completeAsync(CompletableFuture<T> future, T value) {
                    future.complete(value);
                }
            };

    private final ChangeLogEnds ends = new ChangeLogEnds();
    private PartitionState state =
            PartitionState.initial(new PartitionId(1), Epoch.FIRST, KeyRange.ALL);
    private CompletableFuture<Boolean> reader;
    private int checks;

    @BeforeEach
    void startReader() {
        apply(STREAMED.mutation(TABLE));
        reader =
                ends.passes(
                        TABLE,
                        state.hybridTime(),
                        () -> {
                            checks++;
                            return state;
                        },
                        Long.MAX_VALUE,
                        AT_ONCE);
        checks = 0;
        assertThat(reader).isNotDone();
    }

    @Test
    void checksReaderOnlyForChangesOfItsTable() {
        apply(STREAMED.mutation(OTHER));
        apply(change(OTHER));
        assertThat(checks).isZero();

        apply(change(TABLE));
        assertThat(reader).isCompletedWithValue(true);
    }

    @Test
    void wakesReaderWhenLastTableIsDropped() {
        apply(new Mutation.Delete(TableRules.key(TABLE)));
        assertThat(reader).isCompletedWithValue(true);
    }

    @Test
    void wakesReaderInNewEpoch() {
        apply(state.in(new Epoch(9), KeyRange.ALL).descriptorMutation());
        assertThat(reader).isCompletedWithValue(true);
    }

    @Test
    void wakesReaderAfterSnapshot() {
        state = state.asOf(100);
        ends.installed(state);
        assertThat(reader).isCompletedWithValue(true);
    }

    private Mutation change(KeyspaceId table) {
        Bytes key = GlobalKey.of(table, Bytes.utf8("k"), Bytes.EMPTY);
        return new ChangeRecord(key, state.hybridTime() + 1, List.of()).mutation();
    }

    private void apply(Mutation mutation) {
        PartitionState before = state;
        long next = state.hybridTime() + 1;
        Entry entry = new Entry(1, next, next - 1, state.epoch(), next, List.of(mutation));
        state = state.after(new LogPosition(1, next), entry, _ -> 0);
        ends.applied(before, state, entry.mutations());
    }
}
