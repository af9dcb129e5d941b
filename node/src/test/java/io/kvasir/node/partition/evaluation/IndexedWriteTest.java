package io.kvasir.node.partition.evaluation;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.model.Bytes;
import io.kvasir.model.cluster.Level;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.expression.Substitutions;
import io.kvasir.model.expression.UpdateExpression;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Item;
import io.kvasir.model.key.GlobalKey;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.key.KeySchema.KeyAttribute;
import io.kvasir.model.key.KeyType;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.model.table.Capacity;
import io.kvasir.model.table.Index;
import io.kvasir.model.table.IndexProjection;
import io.kvasir.model.table.IndexUnits;
import io.kvasir.node.partition.MemoryReplica;
import io.kvasir.node.partition.TableRules;
import io.kvasir.node.partition.command.WriteCommand;
import io.kvasir.node.partition.command.WriteCommand.Change;
import io.kvasir.node.partition.command.WriteCommand.RequestToken;
import io.kvasir.node.partition.command.WriteCommand.ReturnedAttributes;
import io.kvasir.node.partition.command.WriteOutcome;
import io.kvasir.node.partition.maintenance.Maintenance;
import io.kvasir.node.store.Space;
import io.kvasir.proto.ItemCodec;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/// Tests of writes to attributes that are keys of a global and a local index.
class IndexedWriteTest {
    private static final KeyspaceId TABLE = new KeyspaceId(0x50000000);
    private static final Bytes KEY = GlobalKey.of(TABLE, Bytes.utf8("p"), Bytes.utf8("s"));
    private static final String UNSUPPORTED =
            "The update expression attempted to update the secondary index key to unsupported type";

    private final MemoryReplica replica = new MemoryReplica(3, KeyRange.ALL);

    private static Index index(String name, Index.Scope scope, Index.State state) {
        KeyAttribute genre = new KeyAttribute("genre", KeyType.S);
        KeyAttribute year = new KeyAttribute("year", KeyType.N);
        return new Index(
                name,
                scope,
                1,
                TABLE,
                List.of(scope == Index.Scope.GLOBAL ? genre : new KeyAttribute("pk", KeyType.S)),
                List.of(scope == Index.Scope.GLOBAL ? year : genre),
                IndexProjection.ALL,
                Capacity.OnDemand.UNLIMITED,
                state);
    }

    private void indexed(Index... indexes) {
        replica.log(
                Maintenance.setRules(
                        replica.state,
                        TABLE,
                        new TableRules(1, Optional.empty(), List.of(indexes))));
    }

    private String write(Change change) {
        WriteCommand command =
                new WriteCommand(
                        KEY,
                        Optional.empty(),
                        change,
                        Optional.empty(),
                        ReturnedAttributes.NONE,
                        false,
                        true);
        WriteEvaluator.Evaluation evaluation =
                WriteEvaluator.evaluate(
                        command,
                        new EvaluationContext(
                                5, 0, replica.store::get, false, replica.state.tables()));
        if (evaluation.outcome() instanceof WriteOutcome.Failed failed) {
            assertThat(failed.code()).isEqualTo(ErrorCode.INVALID_ARGUMENT);
            assertThat(evaluation.mutations()).isEmpty();
            return failed.message();
        }
        replica.log(evaluation.mutations());
        return "";
    }

    private String put(Item item) {
        return write(new Change.Put(Bytes.ofOwned(ItemCodec.toBytes(item).toByteArray()), 10));
    }

    private String update(String expression) {
        return write(
                new Change.Update(
                        UpdateExpression.parse(expression).bind(Substitutions.none()),
                        Item.of("pk", AttributeValue.of("p"))));
    }

    @Test
    void rejectsPutWithInvalidIndexKey() {
        indexed(
                index("all", Index.Scope.GLOBAL, Index.State.ACTIVE),
                index("by-genre", Index.Scope.LOCAL, Index.State.ACTIVE));
        Item item = Item.of("genre", AttributeValue.of("jazz"));
        assertThat(put(item.with("year", AttributeValue.of("1959"))))
                .isEqualTo(
                        "One or more parameter values were invalid: Type mismatch for Index Key"
                                + " year Expected: N Actual: S IndexName: all");
        assertThat(put(item.with("genre", AttributeValue.of(""))))
                .isEqualTo(
                        "One or more parameter values are not valid. A value specified for a"
                                + " secondary index key is not supported. The AttributeValue for a"
                                + " key attribute cannot contain an empty string value. IndexName:"
                                + " all, IndexKey: genre");
        assertThat(put(item.with("genre", AttributeValue.of("g".repeat(1025)))))
                .isEqualTo(
                        "One or more parameter values were invalid: Size limit exceeded for Index"
                                + " Key genre Actual Size: 1025 bytes Max Size: 1024 bytes"
                                + " IndexName: by-genre");
        assertThat(put(item.with("year", AttributeValue.of(1959)))).isEmpty();
        assertThat(put(Item.of("other", AttributeValue.of(true)))).isEmpty();
    }

    @Test
    void repeatsTheIndexCostsToARetry() {
        indexed(index("all", Index.Scope.GLOBAL, Index.State.ACTIVE));
        Item item =
                Item.of("genre", AttributeValue.of("jazz")).with("year", AttributeValue.of(1959));
        var command =
                new WriteCommand(
                        KEY,
                        Optional.of(new RequestToken("t", 7)),
                        new Change.Put(Bytes.ofOwned(ItemCodec.toBytes(item).toByteArray()), 10),
                        Optional.empty(),
                        ReturnedAttributes.ALL_NEW,
                        false,
                        false);
        var context =
                new EvaluationContext(5, 0, replica.store::get, false, replica.state.tables());

        WriteEvaluator.Evaluation first = WriteEvaluator.evaluate(command, context);
        replica.log(first.mutations());

        assertThat(((WriteOutcome.Done) first.outcome()).indexes()).hasSize(1);
        assertThat(WriteEvaluator.evaluate(command, context).outcome()).isEqualTo(first.outcome());
    }

    @Test
    void storesNoIndexCostsBesideThePreviousRelease() {
        var done = new WriteOutcome.Done(1, 0, 10, Optional.empty());
        var costs = List.of(new IndexUnits("all", Index.Scope.GLOBAL, 1));

        assertThat(new TokenRecord(7, 9, done.costing(costs)).atLevel(new Level(11)))
                .isEqualTo(new TokenRecord(7, 9, done));
    }

    @Test
    void validatesIndexKeysOfUpdateResult() {
        indexed(index("all", Index.Scope.GLOBAL, Index.State.ACTIVE));
        put(
                Item.of("plays", AttributeValue.of(5))
                        .with("blank", AttributeValue.of(""))
                        .with("novel", AttributeValue.of("g".repeat(2049))));
        assertThat(update("SET genre = plays")).isEqualTo(UNSUPPORTED);
        assertThat(update("SET genre = blank"))
                .isEqualTo(
                        "One or more parameter values are not valid. The update expression"
                                + " attempted to update a secondary index key to a value that is not"
                                + " supported. The AttributeValue for a key attribute cannot contain"
                                + " an empty string value.");
        assertThat(update("SET genre = novel"))
                .isEqualTo(
                        "The update expression attempted to update the secondary index key beyond"
                                + " allowed size limits");
        assertThat(update("SET novel = plays")).isEmpty();
        assertThat(replica.keys(Space.ITEM)).containsExactly(KEY);
    }

    @Test
    void indexBeingCreatedRejectsNoWrite() {
        indexed(index("all", Index.Scope.GLOBAL, Index.State.CREATING));
        assertThat(put(Item.of("genre", AttributeValue.of(5)))).isEmpty();
        assertThat(update("SET genre = genre")).isEmpty();
    }
}
