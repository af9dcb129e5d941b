package io.kvasir.control.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.model.cluster.ClusterId;
import io.kvasir.model.cluster.Level;
import io.kvasir.model.key.KeySchema;
import io.kvasir.model.key.KeySchema.KeyAttribute;
import io.kvasir.model.key.KeyType;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.model.table.Capacity;
import io.kvasir.model.table.Index;
import io.kvasir.model.table.IndexChange;
import io.kvasir.model.table.IndexProjection;
import io.kvasir.model.table.Table;
import io.kvasir.model.table.TableChange;
import io.kvasir.model.table.TableName;
import io.kvasir.model.table.TableSettings;
import io.kvasir.model.vector.DistanceFunction;
import io.kvasir.model.vector.VectorDefinition;
import io.kvasir.proto.IndexCodec;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class IndexChangesTest {
    private static final TableName NAME = new TableName("users");
    private ClusterState state = ClusterState.EMPTY;

    private static Index index(String name, Index.Scope scope, String partition, String... sort) {
        return new Index(
                name,
                scope,
                0,
                new KeyspaceId(0),
                List.of(new KeyAttribute(partition, KeyType.S)),
                List.of(sort).stream().map(each -> new KeyAttribute(each, KeyType.S)).toList(),
                IndexProjection.ALL,
                Capacity.OnDemand.UNLIMITED,
                Index.State.ACTIVE);
    }

    private static Index byMail() {
        return index("by-mail", Index.Scope.GLOBAL, "mail");
    }

    private Reply run(Command command) {
        Evaluation evaluation = Evaluator.evaluate(state, command);
        state = evaluation.after(state);
        return evaluation.reply();
    }

    private Reply create(Index... indexes) {
        return run(
                new Command.CreateTable(
                        NAME,
                        KeySchema.of("id", KeyType.S, "at", KeyType.S),
                        TableSettings.DEFAULT,
                        List.of(indexes),
                        Optional.empty(),
                        "id",
                        "",
                        Instant.EPOCH));
    }

    private Reply change(IndexChange... changes) {
        return run(
                new Command.UpdateTable(
                        NAME, TableChange.NONE.with(List.of(changes)), Instant.EPOCH));
    }

    private TableEntry entry() {
        return state.table(NAME).orElseThrow();
    }

    private Index only() {
        assertThat(entry().table().indexes()).hasSize(1);
        return entry().table().indexes().getFirst();
    }

    private void settle() {
        run(new Command.SettleRules(NAME, "id", entry().rulesVersion()));
    }

    private static void assertRejected(Reply reply, String message) {
        assertThat(reply)
                .isInstanceOfSatisfying(
                        Reply.Refused.class,
                        rejected -> assertThat(rejected.failure().message()).contains(message));
    }

    @Test
    void aTableWithIndexesServesOnceAllPartitionsKnowOfThem() {
        create(byMail(), index("by-city", Index.Scope.LOCAL, "id", "city"));
        TableEntry made = entry();
        assertThat(made.table().state()).isEqualTo(Table.State.CREATING);
        assertThat(state.changingTables()).containsExactly(made);
        assertThat(made.table().indexes()).extracting(Index::number).containsExactly(1, 2);
        Index global = made.table().indexes().getFirst();
        assertThat(global.keyspace()).isNotIn(new KeyspaceId(0), made.table().keyspace());
        assertThat(made.table().indexes().getLast().keyspace()).isEqualTo(made.table().keyspace());
        assertThat(made.ruledIndexes()).extracting(Index::state).containsOnly(Index.State.ACTIVE);
        settle();
        assertThat(entry().table().state()).isEqualTo(Table.State.ACTIVE);
        assertThat(entry().table().indexes())
                .extracting(Index::state)
                .containsOnly(Index.State.ACTIVE);
        assertThat(entry().rulesVersion()).isEqualTo(made.rulesVersion());
        assertThat(state.changingTables()).isEmpty();
    }

    @Test
    void aTableWithoutIndexesServesAtOnce() {
        create();
        assertThat(entry().table().state()).isEqualTo(Table.State.ACTIVE);
        assertThat(state.changingTables()).isEmpty();
    }

    /// Clients must not see the index as active while an invalid write may still be accepted.
    @Test
    void addedIndexIsBackfilledThenActiveOnPartitionsFirst() {
        create();
        change(new IndexChange.Create(byMail()));
        assertThat(entry().table().state()).isEqualTo(Table.State.ACTIVE);
        assertThat(only().state()).isEqualTo(Index.State.CREATING);
        assertThat(entry().ruledIndexes()).containsExactly(only());
        long filling = entry().rulesVersion();
        settle();
        assertThat(only().state()).isEqualTo(Index.State.CREATING);
        assertThat(entry().rulesVersion()).isEqualTo(filling + 1);
        assertThat(entry().ruledIndexes()).containsExactly(only().in(Index.State.ACTIVE));
        settle();
        assertThat(only().state()).isEqualTo(Index.State.ACTIVE);
        assertThat(state.changingTables()).isEmpty();
    }

    @Test
    void deletedIndexIsDroppedAfterWritesStopAndNumberIsNotReused() {
        create(byMail());
        settle();
        KeyspaceId keyspace = only().keyspace();
        change(new IndexChange.Delete("by-mail"));
        assertThat(only().state()).isEqualTo(Index.State.DELETING);
        assertThat(entry().ruledIndexes()).isEmpty();
        assertThat(entry().dropped()).isEmpty();
        run(new Command.ForgetIndex(NAME, "id", keyspace));
        assertThat(only().state()).isEqualTo(Index.State.DELETING);
        settle();
        assertThat(entry().dropped()).containsExactly(keyspace);
        assertThat(state.droppingTables()).containsExactly(entry());
        run(new Command.ForgetIndex(NAME, "id", keyspace));
        assertThat(entry().table().indexes()).isEmpty();
        assertThat(state.droppingTables()).isEmpty();
        change(new IndexChange.Create(byMail()));
        assertThat(only().number()).isEqualTo(2);
        assertThat(only().keyspace()).isNotEqualTo(keyspace);
    }

    @Test
    void aDeletedTableIsDroppedWithItsGlobalIndexes() {
        create(byMail(), index("by-city", Index.Scope.LOCAL, "id", "city"));
        settle();
        run(new Command.DeleteTable(NAME, Instant.EPOCH));
        assertThat(entry().dropped())
                .containsExactly(
                        entry().table().keyspace(),
                        entry().table().indexes().getFirst().keyspace());
    }

    @Test
    void allowsOneIndexChangeAtATimeAndDeletionDuringBackfill() {
        String message = "Only 1 online index can be created or deleted simultaneously per table";
        create(byMail());
        settle();
        IndexChange other = new IndexChange.Create(index("other", Index.Scope.GLOBAL, "x"));
        assertRejected(change(other, new IndexChange.Delete("by-mail")), message);
        change(other);
        assertRejected(change(new IndexChange.Delete("by-mail")), message);
        assertThat(change(new IndexChange.Delete("other"))).isInstanceOf(Reply.OfTable.class);
        assertRejected(change(new IndexChange.Delete("other")), "Index is being deleted");
        Capacity capacity = new Capacity.OnDemand(5, 6);
        change(new IndexChange.Update("by-mail", capacity));
        assertThat(entry().table().index("by-mail").orElseThrow().capacity()).isEqualTo(capacity);
    }

    @Test
    void rejectsInvalidIndexNamingIndexAndLimit() {
        assertRejected(create(index("a", Index.Scope.GLOBAL, "x")), "index name 'a' must have 3");
        assertRejected(create(byMail(), byMail()), "Duplicate index name: by-mail");
        assertRejected(
                create(index("five", Index.Scope.GLOBAL, "p", "a", "b", "c", "d", "e")),
                "index 'five' has 5 attributes in its sort key; it must have 0 to 4");
        assertRejected(
                create(index("twice", Index.Scope.GLOBAL, "a", "a")), "names an attribute twice");
        assertRejected(
                create(index("local", Index.Scope.LOCAL, "mail", "city")),
                "must have the table's partition key");
        List<Index> many =
                IntStream.range(0, 21)
                        .mapToObj(i -> index("index" + i, Index.Scope.GLOBAL, "x"))
                        .toList();
        assertRejected(create(many.toArray(Index[]::new)), "21 global indexes; the limit is 20");
        assertThat(state.tables()).isEmpty();

        create();
        assertRejected(
                change(new IndexChange.Create(index("local", Index.Scope.LOCAL, "id", "city"))),
                "local indexes can only be created with their table");
        assertRejected(change(new IndexChange.Delete("none")), "the specified index: none");
        Index number =
                new Index(
                        "by-at",
                        Index.Scope.GLOBAL,
                        0,
                        new KeyspaceId(0),
                        List.of(new KeyAttribute("at", KeyType.N)),
                        List.of(),
                        IndexProjection.include(Collections.nCopies(21, "x")),
                        Capacity.OnDemand.UNLIMITED,
                        Index.State.ACTIVE);
        assertRejected(
                change(new IndexChange.Create(number)),
                "key attribute 'at' has type N in one key and S in another");
        assertThat(entry().table().indexes()).isEmpty();
    }

    @Test
    void indexStateSurvivesSnapshot() {
        create(byMail());
        settle();
        change(new IndexChange.Create(index("other", Index.Scope.GLOBAL, "x", "y")));
        settle();
        ClusterState unmarked =
                state.replay(
                        List.of(
                                new StateRecord.ClusterPut(
                                        new ClusterMark(Level.OF_BUILD, new ClusterId(7)))));
        assertThat(StateCodec.snapshot(StateCodec.snapshot(unmarked))).isEqualTo(unmarked);
    }

    private static Index vectors(String name, String attribute, int dimensions) {
        return index(name, Index.Scope.GLOBAL, "mail")
                .with(
                        new VectorDefinition(
                                attribute, dimensions, DistanceFunction.COSINE, List.of()));
    }

    @Test
    void vectorIndexesMustAgreeWithOtherIndexes() {

        assertRejected(create(vectors("near", "id", 3)), "also a key or filter attribute");
        assertRejected(
                create(vectors("near", "e", 3), vectors("far", "e", 4)), "the same dimensions");
        create(vectors("near", "e", 3));
        assertThat(only().vector()).isEqualTo(vectors("near", "e", 3).vector());
    }

    /// An older server or region ignores the field `vector`.
    @Test
    void vectorIndexWithoutItsDefinitionIsNoValidIndex() {
        var wire = IndexCodec.toWire(vectors("near", "e", 3));

        assertThat(IndexCodec.fromWire(wire)).isEqualTo(vectors("near", "e", 3));
        assertRejected(
                create(IndexCodec.fromWire(wire.toBuilder().clearVector().build())),
                "has 0 attributes in its partition key");
    }
}
