package io.kvasir.router.dynamodb;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.Deadline;
import io.kvasir.access.audit.AuditLevel;
import io.kvasir.archive.json.JsonFormat;
import io.kvasir.archive.json.JsonItems;
import io.kvasir.archive.store.Archive;
import io.kvasir.archive.store.Archives;
import io.kvasir.archive.store.MemoryObjectStore;
import io.kvasir.archive.store.ObjectStore;
import io.kvasir.jobs.JobHandler;
import io.kvasir.jobs.Jobs;
import io.kvasir.jobs.MemoryJobStore;
import io.kvasir.jobs.bulk.BulkContext;
import io.kvasir.jobs.bulk.BulkJob;
import io.kvasir.jobs.bulk.BulkJobs;
import io.kvasir.jobs.bulk.SelectingRequest;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.FailureCause;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.model.error.RequestFailure;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Item;
import io.kvasir.model.table.TableName;
import io.kvasir.proto.ItemCodec;
import io.kvasir.proto.internal.v1.BulkOwner;
import io.kvasir.proto.internal.v1.BulkPutRequest;
import io.kvasir.proto.v1.BulkOperation;
import io.kvasir.proto.v1.BulkOperation.State;
import io.kvasir.proto.v1.StartBulkDeleteRequest;
import io.kvasir.router.access.AccessControl;
import io.kvasir.router.access.BulkAccess;
import io.kvasir.router.access.Origin;
import io.kvasir.router.http.RemoteEnd;
import io.kvasir.routing.Caller;
import io.kvasir.routing.request.DataRequest;
import io.kvasir.routing.request.DeleteItem;
import io.kvasir.routing.request.EncodedItem;
import io.kvasir.routing.request.PageOptions;
import io.kvasir.routing.request.PutItem;
import io.kvasir.routing.request.Scan;
import io.kvasir.routing.request.WriteOptions;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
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
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests of bulk jobs under the policies of the user `ann`, in virtual time.
class BulkJobsTest {
    private static final TableName NAME = new TableName("tab");
    private static final String ALL = "{Effect:'Allow',Action:'*',Resource:'*'}";
    private static final String IF_NEW = ",ConditionExpression:'attribute_not_exists(a)'";
    private static final Caller CALLER = Caller.anonymous("test", Deadline.after(1, TimeUnit.DAYS));

    private final ObjectStore bucket = new MemoryObjectStore();
    private final Map<DataRequest<?>, CompletableFuture<?>> outcomesByToken = new HashMap<>();
    private final BulkPutRequest.Builder put =
            BulkPutRequest.newBuilder()
                    .setTable("tab")
                    .setInputBucket("main")
                    .setInputPrefix("in/")
                    .setOutputBucket("main")
                    .setOutputPrefix("out")
                    .setReportsErrors(true)
                    .setReportsConditions(true);
    private long nanos;
    private final Jobs jobs = new Jobs(new MemoryJobStore(), () -> Instant.EPOCH.plusNanos(nanos));
    private int writes;

    /// Runs after each write, with its number. What it throws replaces the write's outcome.
    private IntConsumer afterWrite = _ -> {};

    private Runnable whileSleeping = () -> {};

    @AutoClose private GuardedTable table;
    private MemoryCluster cluster;
    private AccessControl control;
    private BulkJobs bulk;
    private JobHandler handler;

    @BeforeEach
    void start(@TempDir Path directory) {
        table = new GuardedTable(directory, AuditLevel.WRITES);
        table.grant(ALL);
        cluster = table.endpoint().cluster();
        control = table.control(cluster);
        startRouter(Archives.of(new Archive("main", bucket, Optional.empty())));
    }

    private void startRouter(Archives archives) {
        bulk =
                new BulkJobs(
                        new BulkContext(
                                jobs,
                                this::execute,
                                null,
                                null,
                                cluster,
                                archives,
                                () -> nanos,
                                time -> {
                                    nanos += time.toNanos();
                                    if (time.isPositive()) {
                                        whileSleeping.run();
                                    }
                                }));
        handler = bulk.handler(owner -> BulkAccess.rights(Optional.of(control), owner));
    }

    @SuppressWarnings("unchecked")
    private <R> CompletableFuture<R> execute(DataRequest<R> request, Caller caller) {
        assertThat(caller.tableId()).isNotEmpty();
        if (!request.isWrite()) {
            return cluster.execute(request, caller);
        }
        WriteOptions options =
                request instanceof PutItem item ? item.options() : ((DeleteItem) request).options();
        assertThat(options.clientRequestToken()).isNotEmpty();
        var outcome =
                outcomesByToken.computeIfAbsent(request, _ -> cluster.execute(request, caller));
        return CompletableFuture.completedFuture(++writes)
                .thenAccept(afterWrite::accept)
                .thenCompose(_ -> (CompletableFuture<R>) outcome);
    }

    @ParameterizedTest
    @EnumSource(names = {"OUTCOME_UNKNOWN", "THROTTLED", "LIMIT_EXCEEDED"})
    void interruptedJobsApplyAndCountEachItemOnce(ErrorCode fault) throws IOException {
        afterWrite =
                number -> {
                    if (number % 71 == 0) {
                        throw new RequestFailedException(fault, "injected");
                    }
                };
        store("ann", 70, "old");
        input("in/1", IntStream.range(0, 100).mapToObj(i -> record("ann", i, "new") + IF_NEW));
        input("in/2", Stream.of("Item:{}", record("bob", 0, "new") + ",Condition:'a'"));

        assertThat(counts(finish(startPut()))).isEqualTo("COMPLETED_WITH_ERRORS 102 99 1 2");
        assertThat(output("condition-check-failures"))
                .singleElement()
                .asString()
                .contains("\"itemIndex\":70", "oldImage", "\"old\"");
        assertThat(output("errors"))
                .hasSize(2)
                .last()
                .asString()
                .contains("unknown member 'Condition'");
        assertThat(output("manifest"))
                .hasSize(2)
                .first()
                .asString()
                .contains("FULLY_PROCESSED", "[[0,99]]");

        assertThat(counts(finish(startDelete(filtered(delete(), "new")))))
                .isEqualTo("COMPLETED 100 99 0 0");
        assertThat(items()).containsExactly(item("ann", 70, "old"));
    }

    @Test
    void writeThatFitsNoLogEntryIsRejectedAndNotRetried() throws IOException {
        afterWrite =
                number -> {
                    if (number == 1) {
                        throw RequestFailure.of(ErrorCode.LIMIT_EXCEEDED, "any words")
                                .withCause(FailureCause.ENTRY_TOO_LARGE)
                                .toException();
                    }
                };
        input("in/1", IntStream.range(0, 3).mapToObj(i -> record("ann", i, "new")));

        assertThat(counts(finish(startPut()))).isEqualTo("COMPLETED_WITH_ERRORS 3 2 0 1");
        assertThat(writes).isEqualTo(3);
    }

    @Test
    void lastRecordOfAnItemWinsAndAnUnreadableObjectIsReported() throws IOException {
        input("in/1", Stream.of("x", "y", "x").map(value -> record("ann", 0, value)));
        bucket.put("in/2", new byte[] {0x1f, (byte) 0x8b, 8});
        bucket.put("in/3", new byte[0]);

        assertThat(counts(finish(startPut()))).isEqualTo("COMPLETED_WITH_ERRORS 4 3 0 1");
        assertThat(items()).containsExactly(item("ann", 0, "x"));
        assertThat(output("errors")).singleElement().asString().doesNotContain("itemIndex");
        assertThat(output("manifest"))
                .map(line -> line.contains("FULLY"))
                .containsExactly(true, false, true);
    }

    @Test
    void cancelledPutReportsExactlyWhatItWrote() throws IOException {
        input("in/1", IntStream.range(0, 200).mapToObj(i -> record("ann", i, "v") + IF_NEW));
        input("in/2", Stream.of(record("bob", 0, "v")));
        BulkJob job = startPut();
        atWrite(
                20,
                () ->
                        assertThat(bulk.cancel(job).description().getState())
                                .isEqualTo(State.CANCELLING));

        assertThat(counts(finish(job))).isEqualTo("CANCELLED 48 48 0 0");
        assertThat(items()).hasSize(48);
        assertThat(output("manifest").toString())
                .containsSubsequence("PARTIALLY_PROCESSED", "[[0,47]]", "NOT_PROCESSED");
    }

    @Test
    void cancellationEndsAJobThatCannotWriteAndAdmitsTheDoubt() {
        store("ann", 0, "v");
        BulkJob job = startDelete(ofKey("ann"));
        afterWrite =
                _ -> {
                    bulk.cancel(bulk.find(job.id()).orElseThrow());
                    throw new RequestFailedException(ErrorCode.OUTCOME_UNKNOWN, "injected");
                };
        assertThat(finish(job).getError())
                .startsWith("RequestCancelled")
                .contains("up to 1 more item than");
    }

    @Test
    void putDoesNotResumeInChangedInput() throws IOException {
        input("in/1", Stream.of(record("ann", 0, "v")));
        BulkJob job = startPut();
        atWrite(
                1,
                () -> {
                    throw new RequestFailedException(ErrorCode.UNAVAILABLE, "injected");
                });
        attempt();
        input("in/1", Stream.of(record("bob", 0, "v")));

        assertThat(finish(job).getError()).startsWith("ObjectModified");
        assertThat(output("manifest")).singleElement().asString().contains("NOT_AVAILABLE");
    }

    @ParameterizedTest
    @ValueSource(strings = {"PutItem", "BulkPutItems"})
    void putSkipsDeniedKeysAndHidesUnreadableItems(String action) throws IOException {
        store("ann", 0, "secret");
        table.grant(ALL + "," + denyKey(action, "bob") + "," + denyKey("GetItem", "ann"));
        input(
                "in/1",
                Stream.of(
                        record("ann", 0, "v") + IF_NEW,
                        record("bob", 0, "v"),
                        record("cy", 0, "v")));

        assertThat(counts(finish(startPut()))).isEqualTo("COMPLETED_WITH_ERRORS 3 1 1 1");
        assertThat(items()).doesNotContain(item("bob", 0, "v"));
        assertThat(output("").toString()).contains("not authorized").doesNotContain("secret");
    }

    @ParameterizedTest
    @ValueSource(strings = {"in/private", "out/*/errors/*"})
    void denialBelowAPrefixStopsAPut(String objects) throws IOException {
        table.grant(
                ALL
                        + ",{Effect:'Deny',Action:'s3:*',Resource:'arn:aws:s3:::main/"
                        + objects
                        + "'}");
        input("in/private", Stream.of(record("ann", 0, "v"), "Item:{}"));

        assertThat(finish(startPut()).getError()).startsWith("S3AccessDenied");
        assertThat(items()).isEmpty();
        assertThat(output("errors")).isEmpty();
    }

    @Test
    void reportNeedsPermissionAndStaysOutOfBackups() {
        table.grant(
                ALL + ",{Effect:'Deny',Action:'s3:PutObject',Resource:'arn:aws:s3:::main/out/*'}");
        assertThatThrownBy(this::startPut).hasMessageContaining("s3:PutObject");
        put.setOutputPrefix("x/../out");
        assertThatThrownBy(this::startPut).hasMessageContaining("'..'");
        put.setOutputPrefix("recovery");
        assertThatThrownBy(this::startPut).hasMessageContaining("reserved for backups");
    }

    @Test
    void deleteChecksItsFilterAgainAndKeepsItsRate() {
        IntStream.range(100, 300).forEach(i -> store("ann", i, "old"));
        store("bob", 0, "old");
        assertThat(counts(finish(startDelete(ofKey("ann").setDryRun(true)))))
                .isEqualTo("COMPLETED 200 200 0 0");
        atWrite(1, () -> store("ann", 105, "new"));

        BulkOperation ended =
                finish(startDelete(filtered(ofKey("ann"), "old").setMaxWriteUnits(100)));

        assertThat(counts(ended)).isEqualTo("COMPLETED 200 199 1 0");
        assertThat(items())
                .containsExactlyInAnyOrder(item("ann", 105, "new"), item("bob", 0, "old"));
        assertThat(ended.getEndTimeMs() - ended.getStartTimeMs()).isBetween(1900L, 2000L);
    }

    @Test
    void longestKeysFitTheJobsState() {
        IntStream.range(0, 600).forEach(i -> store("k".repeat(2048), i, "v"));
        assertThat(counts(finish(startDelete(delete().setAllItems(true)))))
                .isEqualTo("COMPLETED 600 600 0 0");
    }

    @Test
    void deleteNeedsAnExplicitSelection() {
        for (var request :
                List.of(
                        delete(),
                        delete().setFilterExpression(""),
                        ofKey("ann").setFilterExpression(""),
                        ofKey("ann").setAllItems(true),
                        filtered(delete(), "v").setKeyConditionExpression(""),
                        ofKey("ann").setMaxWriteUnits(-1),
                        delete().setFilterExpression("a = :missing"),
                        delete().setAllItems(true).setTable("kvasir.jobs"))) {
            assertThatThrownBy(() ->
                            bulk.startDelete(request.build(), BulkAccess.owner(CALLER), CALLER))
                    .isInstanceOf(InvalidArgumentException.class);
        }
    }

    @Test
    void confinedUserDeletesOnlyOwnKeysAndSeesOnlyOwnJobs() {
        table.grant(
                "{Effect:'Allow',Action:'dynamodb:DeleteItem',Resource:'@T',Condition:{'ForAllValues:StringEquals':{'dynamodb:LeadingKeys':'ann'}}}");
        for (var request :
                List.of(ofKey("bob"), delete().setAllItems(true), filtered(delete(), "v"))) {
            assertThatThrownBy(() -> startDelete(request))
                    .hasMessageContaining("dynamodb:DeleteItem");
        }
        for (var request : List.of(ofKey("ann").setDryRun(true), filtered(ofKey("ann"), "v"))) {
            assertThatThrownBy(() -> startDelete(request)).hasMessageContaining("dynamodb:Query");
        }
        var request = ofKey("ann").setClientRequestToken("same");
        BulkJob foreign = bulk.startDelete(request.build(), owner("root"), CALLER);
        BulkJob own = startDelete(request);

        assertThat(startDelete(request).id()).isEqualTo(own.id()).isNotEqualTo(foreign.id());
        assertThat(finish(own).getState()).isEqualTo(State.COMPLETED);
        access("ann-key").requireOn("CancelBulkOperation", own.id(), Optional.of(own));
        assertThatThrownBy(() ->
                        access("ann-key")
                                .requireOn(
                                        "CancelBulkOperation", foreign.id(), Optional.of(foreign)))
                .hasMessageContaining("not authorized");
        assertThatThrownBy(() -> BulkAccess.rights(Optional.empty(), owner("ann-key")))
                .hasMessageContaining("without the setting users");
    }

    @Test
    void aUserDoesNotOwnTheJobsOfARemovedNamesake() {
        table.grant(denyKey("PutItem", "bob"));
        BulkOwner removed = owner("ann-key").toBuilder().setAccessKeyId("removed-key").build();

        BulkJob job = bulk.startDelete(ofKey("ann").build(), removed, CALLER);

        assertThat(access("ann-key").mayDescribe(job)).isFalse();
    }

    @Test
    void revokedPermissionStopsARunningJob() {
        IntStream.range(0, 50).forEach(i -> store("ann", i, "v"));
        atWrite(1, () -> table.grant(ALL + "," + denyKey("DeleteItem", "ann")));

        BulkOperation ended = finish(startDelete(delete().setAllItems(true)));

        assertThat(counts(ended)).isEqualTo("FAILED 16 16 0 0");
        assertThat(ended.getError()).startsWith("DynamoDBAccessDenied");
    }

    @Test
    void jobDoesNotReachALaterTableOfTheSameName() {
        BulkJob job = startDelete(delete().setAllItems(true));
        cluster.create(NAME, cluster.delete(NAME, CALLER).join().keySchema(), CALLER).join();
        store("ann", 0, "v");

        assertThat(finish(job).getError()).startsWith("DynamoDBResourceNotFound");
        assertThat(items()).hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void pagesWithoutMatchesDoNotEnlargeTheBatchThatACancellationCompletes(int rate) {
        IntStream.range(100, 700).forEach(i -> store("ann", i, i < 400 ? "new" : "old"));
        BulkJob job = startDelete(filtered(ofKey("ann"), "old").setMaxWriteUnits(rate));
        atWrite(1, () -> bulk.cancel(job));

        BulkOperation ended = finish(job);

        assertThat(ended.getChangedItems()).isBetween(1L, rate == 0 ? 16L : 2L);
        assertThat(ended.getReadItems()).isEqualTo(300 + ended.getChangedItems());
        assertThat(items()).hasSize(600 - (int) ended.getChangedItems());
    }

    @Test
    void sleepingDeletesDoNotBlockOtherJobs() {
        List<BulkJob> started = new ArrayList<>();
        for (int i = 0; i < 6; i++) {
            store("key" + i, 0, "v");
            store("key" + i, 1, "v");
            started.add(startDelete(ofKey("key" + i).setMaxWriteUnits(10)));
        }
        var waiting = started.iterator();
        whileSleeping =
                () -> {
                    if (waiting.hasNext()) {
                        jobs.acquire(waiting.next().job()).orElseThrow().run(handler);
                    }
                };

        whileSleeping.run();

        assertThat(items()).isEmpty();
    }

    @Test
    void oneUsersDeletesLeaveRoomForOthers() {
        var first = ofKey("ann").setClientRequestToken("first");
        String id = startDelete(first).id();
        IntStream.range(1, 25).forEach(_ -> startDelete(ofKey("ann")));

        assertThatThrownBy(() -> startDelete(ofKey("ann"))).hasMessageContaining("25 bulk deletes");
        assertThat(startDelete(first).id()).isEqualTo(id);
        finish(bulk.startDelete(ofKey("bob").build(), owner("root"), CALLER));
        assertThat(finish(startDelete(ofKey("ann"))).getState()).isEqualTo(State.COMPLETED);
    }

    @Test
    void readsKeepTheRateToo() {
        IntStream.range(0, 1100).forEach(i -> store("ann", i, "v".repeat(400)));

        BulkOperation ended =
                finish(startDelete(ofKey("ann").setDryRun(true).setMaxWriteUnits(20)));

        assertThat(counts(ended)).isEqualTo("COMPLETED 1100 1100 0 0");
        assertThat(ended.getEndTimeMs() - ended.getStartTimeMs()).isBetween(5000L, 6000L);
    }

    @Test
    void uninterruptedPutFailsIfItsInputChanged() throws IOException {
        input("in/1", Stream.of(record("ann", 0, "v")));
        atWrite(
                1,
                () -> {
                    try {
                        input("in/1", Stream.of(record("bob", 0, "v")));
                    } catch (IOException e) {
                        throw new UncheckedIOException(e);
                    }
                });

        assertThat(finish(startPut()).getError()).startsWith("ObjectModified");
    }

    @Test
    void deniedObjectStopsAPutBeforeItWritesAndStaysUnnamed() throws IOException {
        table.grant(ALL + ",{Effect:'Deny',Action:'s3:*',Resource:'arn:aws:s3:::main/in/secret'}");
        input("in/1", Stream.of(record("ann", 0, "v")));
        input("in/secret", Stream.of(record("bob", 0, "v")));

        assertThat(finish(startPut()).getError())
                .startsWith("S3AccessDenied")
                .doesNotContain("secret");
        assertThat(items()).isEmpty();
        assertThat(output("manifest")).singleElement().asString().contains("in/1");
    }

    @Test
    void putEndsIfItsArchiveIsRemoved() {
        BulkJob job = startPut();
        startRouter(Archives.NONE);

        assertThat(finish(job).getError()).startsWith("S3NoSuchBucket");
    }

    @Test
    void putOutlastsRoutersWithStaleSettings() throws IOException {
        input("in/1", Stream.of(record("ann", 0, "v")));
        BulkJob job = startPut();
        JobHandler current = handler;
        table.grant(ALL + ",{Effect:'Deny',Action:'s3:*',Resource:'*'}");
        attempt();
        table.grant(ALL);
        startRouter(Archives.NONE);
        attempt();
        handler = current;

        assertThat(counts(finish(job))).isEqualTo("COMPLETED 1 1 0 0");
    }

    @ParameterizedTest
    @CsvSource({
        "_SUCCESS, COMPLETED 1 1 0 0",
        "day_$folder$, COMPLETED 1 1 0 0",
        "part-1.gz, COMPLETED_WITH_ERRORS 2 1 0 1"
    })
    void putSkipsEmptyMarkersButNotEmptyDataFiles(String empty, String expected)
            throws IOException {
        ByteArrayOutputStream compressed = new ByteArrayOutputStream();
        try (GZIPOutputStream out = new GZIPOutputStream(compressed)) {
            out.write(table.json(record("a", 1, "v")).getBytes(UTF_8));
        }
        bucket.put("in/" + empty, new byte[0]);
        bucket.put("in/part-0.gz", compressed.toByteArray());
        put.setCompression("GZIP");

        assertThat(counts(finish(startPut()))).isEqualTo(expected);
    }

    private void atWrite(int wanted, Runnable action) {
        afterWrite =
                number -> {
                    if (number == wanted) {
                        action.run();
                    }
                };
    }

    private static String denyKey(String action, String key) {
        return "{Effect:'Deny',Action:'dynamodb:%s',Resource:'@T',Condition:{'ForAnyValue:StringEquals':{'dynamodb:LeadingKeys':'%s'}}}"
                .formatted(action, key);
    }

    private BulkAccess access(String key) {
        return new BulkAccess(
                control.begin(new Origin("grpc", "test", new RemoteEnd("", true)), key, "NONE"));
    }

    private BulkOwner owner(String key) {
        return BulkAccess.owner(CALLER.withGuard(access(key).guard()));
    }

    private BulkJob startPut() {
        access("ann-key").requireStart(put.build());
        return bulk.startPut(put.build(), owner("ann-key"), CALLER);
    }

    private BulkJob startDelete(StartBulkDeleteRequest.Builder request) {
        access("ann-key").requireStart(SelectingRequest.of(request.build()));
        return bulk.startDelete(request.build(), owner("ann-key"), CALLER);
    }

    private static StartBulkDeleteRequest.Builder delete() {
        return StartBulkDeleteRequest.newBuilder().setTable("tab");
    }

    private static StartBulkDeleteRequest.Builder ofKey(String key) {
        return delete().setKeyConditionExpression("a = :a")
                .putExpressionAttributeValues(":a", ItemCodec.toWire(AttributeValue.of(key)));
    }

    private static StartBulkDeleteRequest.Builder filtered(
            StartBulkDeleteRequest.Builder request, String value) {
        return request.setFilterExpression("#k0 = :v")
                .putExpressionAttributeNames("#k0", "v")
                .putExpressionAttributeValues(":v", ItemCodec.toWire(AttributeValue.of(value)));
    }

    private void attempt() {
        jobs.due().forEach(job -> jobs.acquire(job).orElseThrow().run(handler));
        nanos += TimeUnit.MINUTES.toNanos(1);
    }

    private BulkOperation finish(BulkJob job) {
        IntStream.range(0, 20).forEach(_ -> attempt());
        return bulk.find(job.id()).orElseThrow().description();
    }

    /// The state, and the items read, changed, skipped and failed.
    private static String counts(BulkOperation job) {
        return "%s %d %d %d %d"
                .formatted(
                        job.getState(),
                        job.getReadItems(),
                        job.getChangedItems(),
                        job.getSkippedItems(),
                        job.getFailedItems());
    }

    private static Item item(String key, int number, String value) {
        return Item.of("a", AttributeValue.of(key))
                .with("b", AttributeValue.of("n" + number))
                .with("v", AttributeValue.of(value));
    }

    private static String record(String key, int number, String value) {
        return "Item:" + JsonItems.write(item(key, number, value), JsonFormat.DYNAMODB);
    }

    private void store(String key, int number, String value) {
        cluster.put(
                        new PutItem(
                                NAME,
                                EncodedItem.of(item(key, number, value)),
                                WriteOptions.DEFAULT),
                        CALLER)
                .join();
    }

    private List<Item> items() {
        return cluster.scan(new Scan(NAME, PageOptions.DEFAULT), CALLER).join().items().stream()
                .map(EncodedItem::item)
                .toList();
    }

    private void input(String key, Stream<String> records) throws IOException {
        bucket.put(key, records.map(table::json).collect(Collectors.joining("\n")).getBytes(UTF_8));
    }

    private List<String> output(String name) throws IOException {
        List<String> lines = new ArrayList<>();
        for (ObjectStore.Entry object : bucket.list("out/")) {
            if (object.key().contains(name)) {
                InputStream stored = bucket.open(object.key());
                try (InputStream in =
                        object.key().endsWith(".gz") ? new GZIPInputStream(stored) : stored) {
                    new String(in.readAllBytes(), UTF_8).lines().forEach(lines::add);
                }
            }
        }
        return lines;
    }
}
