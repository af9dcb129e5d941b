package io.kvasir.router.dynamodb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.TextFormat;
import io.grpc.Deadline;
import io.kvasir.access.audit.AuditLevel;
import io.kvasir.archive.store.Archives;
import io.kvasir.jobs.JobHandler;
import io.kvasir.jobs.Jobs;
import io.kvasir.jobs.Lease;
import io.kvasir.jobs.MemoryJobStore;
import io.kvasir.jobs.bulk.AbandonedUpdates;
import io.kvasir.jobs.bulk.BulkContext;
import io.kvasir.jobs.bulk.BulkJob;
import io.kvasir.jobs.bulk.BulkJobs;
import io.kvasir.jobs.bulk.SelectingRequest;
import io.kvasir.jobs.bulk.UpdateRules;
import io.kvasir.model.cluster.Level;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Item;
import io.kvasir.model.table.Table;
import io.kvasir.model.table.TableName;
import io.kvasir.model.table.managed.BulkBatch;
import io.kvasir.proto.ClusterCodec;
import io.kvasir.proto.v1.BulkOperation;
import io.kvasir.proto.v1.StartBulkDeleteRequest;
import io.kvasir.proto.v1.StartBulkUpdateRequest;
import io.kvasir.router.access.AccessControl;
import io.kvasir.router.access.BulkAccess;
import io.kvasir.router.access.Origin;
import io.kvasir.router.http.RemoteEnd;
import io.kvasir.routing.Caller;
import io.kvasir.routing.request.DataRequest;
import io.kvasir.routing.request.EncodedItem;
import io.kvasir.routing.request.PageOptions;
import io.kvasir.routing.request.PutItem;
import io.kvasir.routing.request.Scan;
import io.kvasir.routing.request.UpdateItem;
import io.kvasir.routing.request.WriteOptions;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests of bulk updates, and of selections through an index, under the policies of the user `ann`.
/// The table `orders` has the key `id`, and the index `ranks` by `team` and `pos` that projects
/// `v`.
class BulkUpdatesTest {
    private static final TableName NAME = new TableName("orders");
    private static final String ALL = "{Effect:'Allow',Action:'*',Resource:'*'}";
    private static final Caller CALLER = Caller.anonymous("test", Deadline.after(1, TimeUnit.DAYS));
    private static final String ADD = " update_expression:'ADD pos :n'" + value(":n", "n:'1000'");
    private static final String OF_RED =
            " index_name:'ranks' key_condition_expression:'team = :t'" + value(":t", "s:'red'");
    private static final String OF_ONE =
            " key_condition_expression:'id = :i'" + value(":i", "s:'1'");

    private record Mark(BulkBatch batch, CompletableFuture<?> outcome) {}

    private final Map<Item, Mark> marks = new HashMap<>();
    private boolean isOpen;
    private long nanos;
    private Level level = Level.OF_BUILD;
    private final Jobs jobs =
            new Jobs(new MemoryJobStore(), () -> Instant.EPOCH.plusNanos(nanos), () -> level);
    private int writes;

    /// Runs after each write, with its number. What it throws replaces the write's outcome.
    private IntConsumer afterWrite = _ -> {};

    @AutoClose private GuardedTable guarded;
    private MemoryCluster cluster;
    private AccessControl control;
    private BulkJobs bulk;
    private JobHandler handler;

    private final class Rules implements UpdateRules {
        @Override
        public void open(Table table, Lease lease) {
            isOpen = true;
        }

        @Override
        public boolean isOpen(Table table, Lease lease) {
            return isOpen;
        }

        @Override
        public void close(TableName table, Lease lease) {
            isOpen = false;
            marks.clear();
        }
    }

    @BeforeEach
    void start(@TempDir Path directory) {
        guarded = new GuardedTable(directory, AuditLevel.WRITES);
        guarded.grant(ALL);
        guarded.asRoot(
                "CreateTable",
                """
                TableName:'orders',BillingMode:'PAY_PER_REQUEST',KeySchema:[{AttributeName:'id',KeyType:'HASH'}],
                AttributeDefinitions:[{AttributeName:'id',AttributeType:'S'},{AttributeName:'team',AttributeType:'S'},{AttributeName:'pos',AttributeType:'N'}],
                GlobalSecondaryIndexes:[{IndexName:'ranks',Projection:{ProjectionType:'INCLUDE',NonKeyAttributes:['v']},
                  KeySchema:[{AttributeName:'team',KeyType:'HASH'},{AttributeName:'pos',KeyType:'RANGE'}]}]
                """);
        cluster = guarded.endpoint().cluster();
        control = guarded.control(cluster);
        bulk =
                new BulkJobs(
                        new BulkContext(
                                jobs,
                                this::execute,
                                this::execute,
                                new Rules(),
                                cluster,
                                Archives.NONE,
                                () -> nanos,
                                time -> nanos += time.toNanos()));
        handler = bulk.handler(owner -> BulkAccess.rights(Optional.of(control), owner));
        IntStream.range(0, 100).forEach(i -> store(item(i, i < 60 ? "red" : "blue", i)));
    }

    @SuppressWarnings("unchecked")
    private <R> CompletableFuture<R> execute(DataRequest<R> request, Caller caller) {
        if (!request.isWrite()) {
            return cluster.execute(request, caller);
        }
        var outcome =
                request instanceof UpdateItem update
                        ? once(update)
                        : cluster.execute(request, caller);
        return CompletableFuture.completedFuture(++writes)
                .thenAccept(afterWrite::accept)
                .thenCompose(_ -> (CompletableFuture<R>) outcome);
    }

    /// Stands for the marks of a partition.
    private CompletableFuture<?> once(UpdateItem update) {
        assertThat(isOpen).isTrue();
        BulkBatch batch = update.batch().orElseThrow();
        Mark mark =
                marks.computeIfAbsent(
                        update.key(), _ -> new Mark(batch, cluster.execute(update, CALLER)));
        return mark.batch.equals(batch)
                ? mark.outcome
                : CompletableFuture.failedFuture(
                        new RequestFailedException(ErrorCode.CONDITION_FAILED, "marked"));
    }

    @Test
    void interruptedUpdateOfAnIndexKeyChangesAndCountsEachItemOnce() {
        afterWrite =
                number -> {
                    if (number == 20 || number == 90) {
                        throw new RequestFailedException(ErrorCode.OUTCOME_UNKNOWN, "injected");
                    }
                };

        BulkOperation ended = finish(start(OF_RED + ADD));

        assertThat(ended.getKind()).isEqualTo(BulkOperation.Kind.UPDATE);
        assertThat(ended.getChangedItems()).isEqualTo(60);
        assertThat(ended.getSkippedItems()).isPositive().isEqualTo(ended.getReadItems() - 60);
        assertThat(items())
                .containsExactlyInAnyOrderElementsOf(
                        IntStream.range(0, 100)
                                .mapToObj(
                                        i -> i < 60 ? item(i, "red", i + 1000) : item(i, "blue", i))
                                .toList());
        assertThat(isOpen).isFalse();
    }

    @ParameterizedTest
    @ValueSource(strings = {"v = :v OR v = id", "(v = :v OR v = id)", "(v = id) OR (v = :v)"})
    void selectionIsCheckedAgainOnTheItem(String filter) {
        Item moved = item(1, "blue", 1);
        Item unindexed =
                Item.of("id", AttributeValue.of("2"))
                        .with("team", AttributeValue.of("red"))
                        .with("v", AttributeValue.of("x"));
        Item changed = item(3, "red", 3).with("v", AttributeValue.of("y"));
        afterWrite =
                number -> {
                    if (number == 1) {
                        List.of(moved, unindexed, changed).forEach(this::store);
                        guarded.asRoot("DeleteItem", "TableName:'orders',Key:{id:{S:'4'}}");
                    }
                };

        BulkOperation ended =
                finish(
                        start(
                                OF_RED
                                        + " update_expression:'SET done = :v' filter_expression:'"
                                        + filter
                                        + "'"
                                        + value(":v", "s:'x'")));

        assertThat(counts(ended)).isEqualTo("COMPLETED 56 4 0");
        assertThat(items()).hasSize(99).contains(moved, unindexed, changed);
    }

    @Test
    void deleteThroughAnIndexKeepsAnItemThatHasLeftIt() throws IOException {
        afterWrite = _ -> store(item(5, "blue", 5));
        var request = TextFormat.parse("table:'orders'" + OF_RED, StartBulkDeleteRequest.class);

        assertThat(counts(finish(bulk.startDelete(request, BulkAccess.owner(ann()), CALLER))))
                .isEqualTo("COMPLETED 59 1 0");
        assertThat(items()).hasSize(41).contains(item(5, "blue", 5));
    }

    @Test
    void updateCreatesNoItemAndContinuesAfterOneThatItDoesNotFit() {
        store(item(7, "red", 7).with("n", AttributeValue.of("text")));
        String add = " update_expression:'ADD n :n'" + value(":n", "n:'1'");
        assertThat(counts(finish(start("all_items:true dry_run:true" + add))))
                .isEqualTo("COMPLETED 100 0 0");
        assertThat(writes).isZero();
        afterWrite =
                number -> {
                    if (number == 1) {
                        String second =
                                items().get(1).get("id")
                                                instanceof AttributeValue.StringValue(String id)
                                        ? id
                                        : "";
                        guarded.asRoot(
                                "DeleteItem", "TableName:'orders',Key:{id:{S:'" + second + "'}}");
                    }
                };

        BulkOperation ended = finish(start("all_items:true" + add));

        assertThat(counts(ended)).isEqualTo("COMPLETED_WITH_ERRORS 98 1 1");
        assertThat(ended.getFirstFailure()).contains("incorrect data type");
        assertThat(items()).hasSize(99);
    }

    @Test
    void cancelledUpdateCompletesItsBatchAndLeavesTheRules() {
        BulkJob job = start("all_items:true" + ADD);
        afterWrite = _ -> bulk.cancel(bulk.find(job.id()).orElseThrow());

        assertThat(counts(finish(job))).isEqualTo("CANCELLED 16 0 0");
        assertThat(isOpen).isFalse();
    }

    @Test
    void listedUpdatesWithoutARunningJobAreClosedAlthoughOneCallFails() {
        String ended = finish(bulk.cancel(start("all_items:true" + ADD))).getId();
        String running = start("all_items:true" + ADD).id();
        String lost = "00000000000001-0123abcd";
        var listing = ClusterCodec.toWire(cluster.cached(NAME).orElseThrow()).toBuilder();
        listing.getManagedBuilder().addAllBulkUpdates(List.of(ended, running, lost));
        List<String> closed = new ArrayList<>();

        AbandonedUpdates.check(
                bulk,
                List.of(ClusterCodec.fromWire(listing.build())),
                (_, id) -> {
                    closed.add(id);
                    throw new RequestFailedException(ErrorCode.OUTCOME_UNKNOWN, "injected");
                });

        assertThat(closed).containsExactly(ended, lost);
    }

    @Test
    void updateThatHasLostItsMarksFailsInsteadOfRepeatingItsBatch() {
        afterWrite =
                number -> {
                    if (number == 16) {
                        isOpen = false;
                        throw new RequestFailedException(ErrorCode.OUTCOME_UNKNOWN, "injected");
                    }
                };

        assertThat(finish(start("all_items:true" + ADD)).getError())
                .contains("lost the record", "up to 16 more items");
        assertThat(writes).isEqualTo(16);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            textBlock =
                    """
                    update_expression:'REMOVE v' | all_items alone
                    all_items:true | update_expression must not be empty
                    all_items:true update_expression:'REMOVE id' | part of the key
                    all_items:true update_expression:'SET v = :absent' | not defined
                    all_items:true update_expression:'REMOVE v' index_name:'absent' | does not have the specified index
                    filter_expression:'attribute_not_exists(w)' update_expression:'REMOVE v' index_name:'ranks' | does not project
                    all_items:true update_expression:'SET pos = :s' expression_attribute_values{key:':s' value{s:'x'}} | Type mismatch
                    """)
    void invalidRequestStartsNoJob(String request, String error) {
        assertThatThrownBy(() -> start(request))
                .isInstanceOf(InvalidArgumentException.class)
                .hasMessageContaining(error);
        assertThat(bulk.list("")).isEmpty();
    }

    @Test
    void updatesAndIndexesWaitForLevel12() throws IOException {
        level = Level.MINIMUM;
        var delete = TextFormat.parse("table:'orders'" + OF_RED, StartBulkDeleteRequest.class);

        assertThatThrownBy(() -> start("all_items:true" + ADD)).hasMessageContaining("level 12");
        assertThatThrownBy(() -> bulk.startDelete(delete, BulkAccess.owner(ann()), CALLER))
                .hasMessageContaining("level 12");
    }

    @Test
    void updateNeedsWhatUpdateItemNeedsOnKeysAndAttributes() {
        guarded.grant(
                "{Effect:'Allow',Action:'dynamodb:UpdateItem',Resource:'*',Condition:{'ForAllValues:StringEquals':"
                        + "{'dynamodb:LeadingKeys':['1','red'],'dynamodb:Attributes':['id','team','pos']}}}");
        for (String denied :
                List.of(
                        "all_items:true" + ADD,
                        OF_RED + ADD,
                        OF_ONE + " update_expression:'SET pos = v'",
                        OF_ONE + ADD + " filter_expression:'attribute_exists(v)'")) {
            assertThatThrownBy(() -> start(denied)).hasMessageContaining("dynamodb:UpdateItem");
        }
        assertThatThrownBy(() -> start(OF_ONE + ADD + " filter_expression:'attribute_exists(pos)'"))
                .hasMessageContaining("dynamodb:Query");

        BulkJob own = start(OF_ONE + ADD);
        assertThat(counts(finish(own))).isEqualTo("COMPLETED 1 0 0");
        assertThat(BulkAccess.of(ann()).orElseThrow().mayDescribe(own)).isTrue();
    }

    @ParameterizedTest
    @CsvSource({
        "dynamodb:Query, table/orders/index/ranks",
        "kvasir:BulkUpdateItems, table/orders",
        "dynamodb:UpdateItem, table/orders"
    })
    void denyStopsARunningUpdateAndPreventsAnother(String action, String resource) {
        afterWrite =
                _ ->
                        guarded.grant(
                                ALL
                                        + ",{Effect:'Deny',Action:'"
                                        + action
                                        + "',Resource:'arn:aws:dynamodb:*:*:"
                                        + resource
                                        + "'}");

        assertThat(counts(finish(start(OF_RED + ADD)))).isEqualTo("FAILED 16 0 0");
        assertThat(isOpen).isFalse();
        assertThatThrownBy(() -> start(OF_RED + ADD)).hasMessageContaining(action);
    }

    @Test
    void startIsAudited() throws IOException {
        Caller ann = ann();
        BulkAccess.of(ann).orElseThrow().requireStart(SelectingRequest.of(request(OF_ONE + ADD)));
        ann.guard().end("OK");

        assertThat(guarded.auditLines().toString())
                .containsSubsequence(
                        "dynamodb:UpdateItem", "kvasir:BulkUpdateItems", "table/orders");
    }

    private Caller ann() {
        return CALLER.withGuard(
                control.begin(
                        new Origin("grpc", "test", new RemoteEnd("", true)), "ann-key", "NONE"));
    }

    private static String value(String placeholder, String value) {
        return " expression_attribute_values{key:'" + placeholder + "' value{" + value + "}}";
    }

    private static StartBulkUpdateRequest request(String fields) {
        try {
            return TextFormat.parse("table:'orders' " + fields, StartBulkUpdateRequest.class);
        } catch (TextFormat.ParseException e) {
            throw new AssertionError(e);
        }
    }

    private BulkJob start(String fields) {
        BulkAccess.of(ann()).orElseThrow().requireStart(SelectingRequest.of(request(fields)));
        return bulk.startUpdate(request(fields), BulkAccess.owner(ann()), CALLER);
    }

    /// Attempts are an hour apart.
    private BulkOperation finish(BulkJob job) {
        for (int attempt = 0; attempt < 10; attempt++) {
            jobs.due().forEach(due -> jobs.acquire(due).orElseThrow().run(handler));
            nanos += TimeUnit.HOURS.toNanos(1);
        }
        return bulk.find(job.id()).orElseThrow().description();
    }

    /// The state, and the items changed, skipped and failed.
    private static String counts(BulkOperation job) {
        return "%s %d %d %d"
                .formatted(
                        job.getState(),
                        job.getChangedItems(),
                        job.getSkippedItems(),
                        job.getFailedItems());
    }

    private static Item item(int id, String team, int position) {
        return Item.of("id", AttributeValue.of(Integer.toString(id)))
                .with("team", AttributeValue.of(team))
                .with("pos", AttributeValue.of(position))
                .with("v", AttributeValue.of("x"));
    }

    private void store(Item item) {
        cluster.put(new PutItem(NAME, EncodedItem.of(item), WriteOptions.DEFAULT), CALLER).join();
    }

    private List<Item> items() {
        return cluster.scan(new Scan(NAME, PageOptions.DEFAULT), CALLER).join().items().stream()
                .map(EncodedItem::item)
                .toList();
    }
}
