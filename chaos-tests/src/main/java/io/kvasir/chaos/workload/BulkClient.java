package io.kvasir.chaos.workload;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.kvasir.archive.store.ObjectStore;
import io.kvasir.archive.text.RecordCondition;
import io.kvasir.chaos.workload.DynamoDbCaller.Response;
import io.kvasir.chaos.workload.DynamoDbCaller.Response.Done;
import io.kvasir.client.BulkDelete;
import io.kvasir.client.ConditionFailedException;
import io.kvasir.client.Expression;
import io.kvasir.client.KvasirClient;
import io.kvasir.client.PutItem;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Item;
import io.kvasir.proto.v1.BulkOperation;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.zip.GZIPInputStream;

/// A client that fills a table with a bulk put, and empties it with bulk deletes while it takes
/// items out of their selection. Faults may delay a job, but neither fail it nor change its counts.
final class BulkClient implements AutoCloseable {
    private static final String PUTS = "bulk-puts";
    private static final String DELETES = "bulk-deletes";
    private static final int RECORDS = 1500;

    /// The first records meet an existing item, and the last record is invalid.
    private static final int EXISTING = 5;

    private static final int RESCUES = 40;
    private static final int DELETES_PER_SECOND = 200;
    private static final long PAUSE_SECONDS = 20;
    private static final Duration FINISH_TIMEOUT = Duration.ofMinutes(3);
    private static final String LOADED = "loaded";
    private static final String KEPT = "kept";

    private final String table;
    private final KvasirClient client;
    private final DynamoDbCaller caller;
    private final ObjectStore bucket;
    private final RandomGenerator random;
    private final Recorder recorder;
    private final Polling polling;
    private final Thread thread = Thread.ofVirtual().name("workload-bulk").unstarted(this::run);
    private final Map<Integer, Item> expected = new TreeMap<>();
    private final CountDownLatch finishing = new CountDownLatch(1);
    private String checker = PUTS;
    private int round;

    /// @param bucket the objects of the archive `verify`, which no fault makes unreachable
    BulkClient(
            String table,
            KvasirClient client,
            DynamoDbCaller caller,
            ObjectStore bucket,
            RandomGenerator random,
            Recorder recorder) {
        this.table = table;
        this.client = client;
        this.caller = caller;
        this.bucket = bucket;
        this.random = random;
        this.recorder = recorder;
        this.polling = new Polling(recorder);
    }

    void start() {
        recorder.compared(PUTS, 0, List.of());
        recorder.compared(DELETES, 0, List.of());
        thread.start();
    }

    /// Waits for the current round. Called after the last fault.
    void finish() throws InterruptedException {
        finishing.countDown();
        if (thread.isAlive() && !thread.join(FINISH_TIMEOUT)) {
            thread.interrupt();
            thread.join();
        }
    }

    private void run() {
        try {
            RecordCondition isNew =
                    new RecordCondition(
                            "attribute_not_exists(" + ItemPlace.KEY + ")", Map.of(), Map.of());
            String records =
                    IntStream.range(0, RECORDS)
                            .mapToObj(i -> isNew.written(item(i, LOADED)))
                            .collect(Collectors.joining("\n", "", "\n{}"));
            bucket.put("bulk/in/records", records.getBytes(UTF_8));
            do {
                round++;
                put();
                delete();
            } while (!finishing.await(PAUSE_SECONDS, TimeUnit.SECONDS));
        } catch (InterruptedException | IOException | RuntimeException e) {
            recorder.compared(
                    checker, 0, List.of("while waiting for " + polling.waitingFor() + ": " + e));
        }
    }

    private void put() throws InterruptedException, IOException {
        checker = PUTS;
        IntStream.range(0, RECORDS)
                .forEach(i -> expected.put(i, item(i, i < EXISTING ? KEPT : LOADED)));
        for (int i = 0; i < EXISTING; i++) {
            PutItem existing = PutItem.into(table, item(i, KEPT)).token("existing-" + round);
            polling.retry("a put", () -> client.put(existing));
        }
        String request =
                """
                {"ClientToken": "put-%2$d", "TableName": "%1$s", "MaxWriteRequestUnits": 1024,
                 "InputS3Configuration": {"S3Bucket": "verify", "S3KeyPrefix": "bulk/in/", "InputFormat": "DYNAMODB_JSON"},
                 "OutputS3Configuration": {"S3Bucket": "verify", "S3KeyPrefix": "bulk/%2$d/",
                  "OutputType": ["ERROR", "CONDITION_CHECK_FAILURE"]}}
                """
                        .formatted(table, round);
        Response started =
                polling.await(
                        "StartBulkPutItems",
                        () -> {
                            caller.changeRouter();
                            return caller.call("StartBulkPutItems", request);
                        },
                        Done.class::isInstance);
        String arn = ((Done) started).of("BulkOperationDescription").text("BulkOperationArn");
        check(arn.replaceFirst(".*/", ""), RECORDS - EXISTING, 1);
        List<Integer> reported = reportedIndexes();
        if (!reported.equals(
                IntStream.concat(IntStream.range(0, EXISTING), IntStream.of(RECORDS))
                        .boxed()
                        .toList())) {
            recorder.compared(PUTS, 0, List.of(arn + " reports the records " + reported));
        }
    }

    private List<Integer> reportedIndexes() throws IOException {
        List<Integer> indexes = new ArrayList<>();
        for (ObjectStore.Entry file : bucket.list("bulk/" + round + "/")) {
            if (file.key().endsWith(".gz")) {
                try (InputStream lines = new GZIPInputStream(bucket.open(file.key()))) {
                    Pattern.compile("\"itemIndex\":(\\d+)")
                            .matcher(new String(lines.readAllBytes(), UTF_8))
                            .results()
                            .forEach(index -> indexes.add(Integer.valueOf(index.group(1))));
                }
            }
        }
        return indexes;
    }

    /// An item whose update succeeded no longer matches the filter, so it must survive.
    private void delete() throws InterruptedException {
        checker = DELETES;
        BulkDelete loaded =
                BulkDelete.matching(
                        table, Expression.equalTo(ItemPlace.VALUE, AttributeValue.of(LOADED)));
        check(started(loaded.dryRun(), "count"), RECORDS - EXISTING, 0);
        String id = started(loaded.maxWriteUnits(DELETES_PER_SECOND), "loaded");
        expected.keySet().removeIf(i -> i >= EXISTING);
        for (int i : random.ints(RESCUES, EXISTING, RECORDS).toArray()) {
            if (polling.retry("an update", () -> isRescued(i))) {
                expected.put(i, item(i, KEPT));
            }
            Thread.sleep(1000L * RECORDS / DELETES_PER_SECOND / RESCUES);
        }
        int left = expected.size();
        check(id, RECORDS - left, 0);
        expected.clear();
        check(started(BulkDelete.allItems(table), "all"), left, 0);
    }

    private boolean isRescued(int number) {
        try {
            client.put(
                    PutItem.into(table, item(number, KEPT))
                            .onlyIfExists(ItemPlace.KEY)
                            .token("rescue-" + round));
            return true;
        } catch (ConditionFailedException e) {
            return false;
        }
    }

    private String started(BulkDelete request, String name) throws InterruptedException {
        return polling.retry(
                        "a bulk delete",
                        () -> client.bulk().delete(request.token(name + "-" + round)))
                .getId();
    }

    private void check(String id, long changed, long failed) throws InterruptedException {
        BulkOperation ended =
                polling.await(
                        "bulk operation " + id,
                        () -> client.bulk().describe(id),
                        each -> each.getEndTimeMs() > 0);
        List<Item> found =
                polling.retry("a scan of " + table, () -> StreamClient.items(table, client));
        List<String> wrong =
                new ArrayList<>(
                        ExportClient.differences(List.copyOf(expected.values()), found, List.of()));
        if (!ended.getError().isEmpty()
                || ended.getChangedItems() != changed
                || ended.getFailedItems() != failed) {
            wrong.addFirst(
                    "should count %d changed and %d failed items: %s"
                            .formatted(changed, failed, ended.toString().replace('\n', ' ')));
        }
        recorder.compared(
                checker,
                1,
                wrong.stream().map(each -> table + " after " + id + " " + each).toList());
    }

    private Item item(int number, String value) {
        return new ItemPlace(table, "item-" + number).holding(value);
    }

    @Override
    public void close() {
        thread.interrupt();
    }
}
