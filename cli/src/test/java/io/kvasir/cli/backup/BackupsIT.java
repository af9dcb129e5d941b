package io.kvasir.cli.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.kvasir.client.Backups;
import io.kvasir.client.BulkDelete;
import io.kvasir.client.DeleteItem;
import io.kvasir.client.Expression;
import io.kvasir.client.KvasirClient;
import io.kvasir.client.KvasirException;
import io.kvasir.client.PutItem;
import io.kvasir.client.Query;
import io.kvasir.client.Rewind;
import io.kvasir.client.Scan;
import io.kvasir.client.TableIndex;
import io.kvasir.client.TransactWrite;
import io.kvasir.client.UpdateItem;
import io.kvasir.embedded.EphemeralCluster;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Item;
import io.kvasir.model.key.GlobalKey;
import io.kvasir.model.key.KeySchema;
import io.kvasir.model.key.KeyType;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.model.table.TableChange;
import io.kvasir.proto.ItemCodec;
import io.kvasir.proto.v1.Backup;
import io.kvasir.proto.v1.BulkOperation;
import io.kvasir.proto.v1.CreateBackupRequest;
import io.kvasir.proto.v1.ItemDifference;
import io.kvasir.proto.v1.ListRecoverableTablesRequest;
import io.kvasir.proto.v1.RestoreItemsRequest;
import io.kvasir.proto.v1.RestoreItemsResponse;
import io.kvasir.proto.v1.RestoreSource;
import io.kvasir.proto.v1.RewindReport;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Backups and restores on a cluster with an encrypted archive.
class BackupsIT {
    private static final Duration TIMEOUT = Duration.ofSeconds(90);
    private static final KeySchema KEYS = KeySchema.of("id", KeyType.S, "line", KeyType.S);
    private static final int ACCOUNTS = 20;

    @TempDir static Path directory;
    private static String location;
    private static EphemeralCluster cluster;
    private static KvasirClient client;
    private static Backups backups;

    @BeforeAll
    static void start() throws IOException {
        location =
                "file:"
                        + directory.resolve("archive")
                        + "?key-file="
                        + Files.writeString(directory.resolve("key"), "5a".repeat(32));
        cluster = EphemeralCluster.builder().archive(location).start();
        client = connect(cluster);
        backups = client.backups();
    }

    @AfterAll
    static void stop() {
        client.close();
        cluster.close();
    }

    @Test
    void restoresWholeTransactionsThroughSplitAndMerge() throws Exception {
        createWithRecovery("Bank");
        IntStream.range(0, ACCOUNTS).forEach(i -> put("Bank", item("account-" + i, "", 0)));
        AtomicBoolean isDone = new AtomicBoolean();
        var transfers =
                CompletableFuture.runAsync(() -> transfer(isDone), Thread::startVirtualThread);
        try {
            int keyspace =
                    client.describeCluster().getTablesList().stream()
                            .filter(table -> table.getName().equals("Bank"))
                            .findFirst()
                            .orElseThrow()
                            .getKeyspace();
            long left = client.describeCluster().getPartitions(0).getPartition().getId();
            reshape(
                    2,
                    () ->
                            client.admin()
                                    .split(
                                            left,
                                            Optional.of(
                                                    GlobalKey.segmentRange(
                                                                    new KeyspaceId(keyspace), 1, 2)
                                                            .start())));
            Backup backup = backups.await(backups.create("Bank").getFirst().getId());
            reshape(1, () -> client.admin().merge(left));
            backups.restore(backup.getId(), "BankOfBackup");
            backups.restore("Bank", Instant.ofEpochMilli(backup.getTimeMs()), "BankAtTime");
        } finally {
            isDone.set(true);
        }
        transfers.get();

        List<Item> accounts = restored(client, "BankOfBackup");
        assertThat(accounts).hasSize(ACCOUNTS).isEqualTo(restored(client, "BankAtTime"));
        assertThat(
                        accounts.stream()
                                .mapToLong(item ->
                                        ((AttributeValue.NumberValue) item.get("n"))
                                                .value()
                                                .value()
                                                .longValue())
                                .sum())
                .isZero();
    }

    @Test
    void newClusterRestoresDeletedTableWithIndexesAndTags() {
        createWithRecovery(
                "Orders",
                TableIndex.global("global", "n", KeyType.N),
                TableIndex.local("local", "n", KeyType.N));
        client.updateTable("Orders", TableChange.builder().putTags(Map.of("team", "shop")).build());
        put("Orders", item("a", "1", 1));
        String backup = backups.create("Orders").getFirst().getId();
        put("Orders", item("a", "1", 2));
        backups.await(backup);
        put("Orders", item("a", "2", 3));
        client.deleteTable("Orders");
        await().atMost(TIMEOUT)
                .until(() ->
                        backups.listRecoverable(
                                        ListRecoverableTablesRequest.newBuilder()
                                                .setTable("Orders")
                                                .build())
                                .getFirst()
                                .getDeleted());
        await().atMost(TIMEOUT)
                .ignoreExceptions()
                .until(() -> client.createTable("Orders", KEYS) != null);

        try (EphemeralCluster other = EphemeralCluster.builder().archive(location).start();
                KvasirClient second = connect(other)) {
            second.backups()
                    .restore(RestoreSource.newBuilder().setTable("Orders").build(), "Orders");
            second.backups().restore(backup, "Earlier");

            assertThat(restored(second, "Earlier")).containsExactly(item("a", "1", 1));
            assertThat(restored(second, "Orders"))
                    .containsExactly(item("a", "1", 2), item("a", "2", 3));
            assertThat(second.describeTable("Orders").settings().tags())
                    .containsEntry("team", "shop");
            for (String index : List.of("global", "local")) {
                assertThat(second.pages(Scan.of("Orders").index(index).strong()).items())
                        .hasSize(2);
            }
            second.put(PutItem.into("Orders", item("b", "1", 4)));
        }
    }

    @Test
    void restoreByNameNeverTakesTheTableOfAnotherCluster() {
        createWithRecovery("Shared");
        put("Shared", item("own", "1", 1));
        try (EphemeralCluster other = EphemeralCluster.builder().archive(location).start();
                KvasirClient second = connect(other)) {
            second.createTable("Shared", KEYS);
            RestoreSource byName =
                    RestoreSource.newBuilder()
                            .setTable("Shared")
                            .setTimeMs(backups.describeRecovery("Shared").getWindows(0).getToMs())
                            .build();
            assertRejected(
                    ErrorCode.RECOVERY_UNAVAILABLE,
                    () -> second.backups().restore(byName, "Foreign"));
        }
    }

    @Test
    void recoveryThatIsSwitchedOnWithoutAPeriodKeeps35Days() {
        createWithRecovery("Switched");
        assertThat(backups.enableRecovery("Switched", 0).getDays()).isEqualTo(7);
        backups.disableRecovery("Switched");
        assertThat(backups.enableRecovery("Switched", 0).getDays()).isEqualTo(35);
    }

    @Test
    void writesAndDeletionSurviveAnArchiveOutage() throws IOException {
        Path obstacle =
                Files.createDirectories(directory.resolve("archive/recovery"))
                        .resolve(client.createTable("Photos", KEYS).id());
        Files.createFile(obstacle);
        backups.enableRecovery("Photos", 1);
        // Enough for several objects and checkpoints.
        List<Item> photos =
                IntStream.range(10, 40)
                        .mapToObj(i ->
                                key("a", "" + i)
                                        .with("data", AttributeValue.of("x".repeat(350_000))))
                        .toList();
        photos.forEach(photo -> put("Photos", photo));
        client.deleteTable("Photos");
        await().atMost(TIMEOUT)
                .until(() ->
                        backups.describeRecovery("Photos")
                                .getError()
                                .contains("archive I/O failed"));

        Files.delete(obstacle);
        await().atMost(TIMEOUT)
                .until(() ->
                        backups
                                .listRecoverable(
                                        ListRecoverableTablesRequest.newBuilder()
                                                .setTable("Photos")
                                                .build())
                                .stream()
                                .anyMatch(status -> status.getWindowsCount() > 0));
        backups.restore(RestoreSource.newBuilder().setTable("Photos").build(), "Album");

        assertThat(restored(client, "Album").equals(photos)).isTrue();
    }

    @Test
    void writesChosenItemsBack() {
        createWithRecovery("Carts");
        List<Item> before = List.of(item("a", "1", 1), item("a", "11", 1), item("a", "2", 1));
        before.forEach(item -> put("Carts", item));
        var request =
                RestoreItemsRequest.newBuilder()
                        .setTable("Carts")
                        .addKeys(ItemCodec.toWire(key("a", "1")));
        RestoreItemsResponse now = backups.restoreItems(request.build());
        assertThat(now.getUnchanged()).isEqualTo(1);
        assertThat(now.getDifferencesList()).isEmpty();
        put("Carts", item("a", "1", 2));
        client.delete(DeleteItem.from("Carts", key("a", "2")));
        put("Carts", item("a", "3", 2));
        put("Carts", item("b", "1", 2));
        request.addKeys(ItemCodec.toWire(Item.of("id", AttributeValue.of("a"))))
                .getSourceBuilder()
                .setTimeMs(now.getTimeMs());

        assertThat(backups.restoreItems(request.build()).getDifferencesList()).hasSize(3);
        assertThat(backups.restoreItems(request.setApply(true).build()).getDifferencesList())
                .hasSize(3)
                .allMatch(each -> each.getOutcome() == ItemDifference.Outcome.APPLIED);
        assertThat(client.pages(Scan.of("Carts").strong()).items())
                .hasSize(4)
                .containsAll(before)
                .contains(item("b", "1", 2));
        for (Instant time : List.of(Instant.EPOCH, Instant.now().plus(Duration.ofDays(1)))) {
            assertRejected(
                    ErrorCode.INVALID_RESTORE_TIME, () -> backups.restore("Carts", time, "Never"));
        }
    }

    @Test
    void writesLargeItemCollectionsBackInPages() {
        client.createTable("Pages", KEYS);
        AttributeValue large = AttributeValue.of("x".repeat(300_000));
        List<Item> before =
                IntStream.range(0, 12)
                        .mapToObj(i -> item("c" + i % 2, "" + i, 1).with("text", large))
                        .toList();
        before.forEach(item -> put("Pages", item));
        var request = RestoreItemsRequest.newBuilder().setTable("Pages").setApply(true);
        request.getSourceBuilder()
                .setBackupId(backups.await(backups.create("Pages").getFirst().getId()).getId());
        for (Item key :
                List.of(
                        Item.of("id", AttributeValue.of("c0")),
                        key("c1", "1"),
                        Item.of("id", AttributeValue.of("c1")))) {
            request.addKeys(ItemCodec.toWire(key));
        }
        before.forEach(item -> put("Pages", item.with("n", AttributeValue.of(2))));
        assertRejected(ErrorCode.LIMIT_EXCEEDED, () -> backups.restoreItems(request.build()));

        List<Integer> pages = new ArrayList<>();
        RestoreItemsResponse page;
        do {
            page = backups.restoreItems(request.setPaged(true).build());
            assertThat(page.getUnchanged()).isZero();
            pages.add(page.getDifferencesCount());
            request.setExclusiveStartKey(page.getLastEvaluatedKey());
        } while (page.hasLastEvaluatedKey());
        assertThat(pages).containsExactly(5, 5, 2);
        assertThat(client.pages(Scan.of("Pages").strong()).items())
                .containsExactlyInAnyOrderElementsOf(before);
    }

    @Test
    void rewindsOneTenantAndUndoesThat() {
        createWithRecovery("Tenants", TableIndex.global("global", "n", KeyType.N));
        client.updateExpiry("Tenants", Optional.of("until"));
        List<Item> good =
                List.of(
                        item("changed", "", 1),
                        item("deleted", "", 1),
                        item("joined", "", 2),
                        item("other", "", 2));
        good.forEach(item -> put("Tenants", item));
        put(
                "Tenants",
                item("expired", "", 1)
                        .with("until", AttributeValue.of(Instant.now().getEpochSecond() - 60)));
        Instant time = present("Tenants");
        List<Item> bad =
                List.of(
                        item("changed", "", 3),
                        item("joined", "", 1),
                        item("other", "", 3),
                        item("added", "", 1),
                        item("again", "", 1));
        bad.forEach(item -> put("Tenants", item));
        Stream.of("deleted", "expired")
                .forEach(id -> client.delete(DeleteItem.from("Tenants", key(id, ""))));
        Rewind rewind =
                Rewind.matching("Tenants", Expression.equalTo("n", AttributeValue.of(1))).to(time);

        RewindReport planned = ended(client.bulk().rewind(rewind.dryRun())).getRewind();
        assertThat(
                        List.of(
                                planned.getRevertedItems(),
                                planned.getRecreatedItems(),
                                planned.getDeletedItems()))
                .containsExactly(2L, 1L, 2L);
        assertThat(items("Tenants")).containsExactlyInAnyOrderElementsOf(bad);

        BulkOperation done = ended(client.bulk().rewind(rewind.token("once")));
        assertThat(done.getRewind()).isEqualTo(planned);
        assertThat(client.bulk().rewind(rewind.token("once")).getId()).isEqualTo(done.getId());
        assertThat(client.bulk().list()).allMatch(each -> each.getRewind().getExamplesCount() == 0);
        assertThat(items("Tenants"))
                .containsExactlyInAnyOrder(good.get(0), good.get(1), good.get(2), bad.get(2));
        assertThat(client.pages(Scan.of("Tenants").index("global").strong()).items()).hasSize(4);

        put("Tenants", item("joined", "", 2));
        put("Tenants", item("again", "", 5));
        client.delete(DeleteItem.from("Tenants", key("again", "")));
        BulkOperation undone = ended(client.bulk().undoRewind("Tenants", done.getId()));
        assertThat(undone.getRewind().getSkippedKeysList())
                .map(ItemCodec::fromWire)
                .containsExactlyInAnyOrder(key("joined", ""), key("again", ""));
        assertThat(items("Tenants"))
                .containsExactlyInAnyOrder(bad.get(0), good.get(2), bad.get(2), bad.get(3));
        assertRejected(
                ErrorCode.INVALID_ARGUMENT,
                () -> client.bulk().undoRewind("Tenants", undone.getId()));
    }

    @Test
    void rewindLeavesLaterWritesAloneAndIsUndoneAfterItsCancellation() {
        client.createTable("Paced", KEYS);
        List<Item> good =
                IntStream.range(0, 60).mapToObj(i -> item("a", "%02d".formatted(i), 1)).toList();
        good.forEach(item -> put("Paced", item));
        String backup = backups.await(backups.create("Paced").getFirst().getId()).getId();
        ended(client.bulk().delete(BulkDelete.allItems("Paced")));
        Rewind rewind = Rewind.of(Query.of("Paced", "id", AttributeValue.of("a"))).toBackup(backup);
        assertThat(ended(client.bulk().rewind(rewind.dryRun())).getChangedItems())
                .isEqualTo(good.size());

        BulkOperation slow = client.bulk().rewind(rewind.maxWriteUnits(2));
        await().atMost(TIMEOUT)
                .until(() -> client.bulk().describe(slow.getId()).getChangedItems() > 0);
        assertRejected(ErrorCode.BACKUP_IN_USE, () -> backups.delete(backup));
        assertRejected(ErrorCode.TABLE_IN_USE, () -> client.deleteTable("Paced"));
        assertRejected(
                ErrorCode.PRECONDITION_FAILED,
                () -> client.bulk().undoRewind("Paced", slow.getId()));
        client.bulk().cancel(slow.getId());
        BulkOperation cancelled =
                await().atMost(TIMEOUT)
                        .until(
                                () -> client.bulk().describe(slow.getId()),
                                each -> each.getEndTimeMs() > 0);
        assertThat(cancelled.getState()).isEqualTo(BulkOperation.State.CANCELLED);
        assertThat(cancelled.getSkippedItems()).isZero();
        assertThat(items("Paced")).isEqualTo(good.subList(0, (int) cancelled.getChangedItems()));
        ended(client.bulk().undoRewind("Paced", slow.getId()));
        assertThat(items("Paced")).isEmpty();
        backups.delete(cancelled.getRewind().getBackupId());
        assertRejected(
                ErrorCode.PRECONDITION_FAILED,
                () -> client.bulk().undoRewind("Paced", slow.getId()));

        BulkOperation started = client.bulk().rewind(rewind.maxWriteUnits(50));
        client.delete(DeleteItem.from("Paced", key("a", "58")));
        put("Paced", item("a", "59", 2));
        ended(started);
        assertThat(items("Paced"))
                .hasSize(59)
                .startsWith(good.subList(0, 58).toArray(Item[]::new))
                .endsWith(item("a", "59", 2));
    }

    @Test
    void rejectsCorruptObjectByNameAndDeletesTheBackup() throws IOException {
        client.createTable("Notes", KEYS);
        put("Notes", item("a", "1", 1));
        String id = backups.await(backups.create("Notes").getFirst().getId()).getId();
        Path object;
        try (Stream<Path> files = Files.list(directory.resolve("archive/backup-data/" + id))) {
            object = files.findFirst().orElseThrow();
        }
        Files.writeString(object, "x", StandardOpenOption.APPEND);

        assertRejected(ErrorCode.TABLE_ALREADY_EXISTS, () -> backups.restore(id, "Notes"));
        assertRejected(
                ErrorCode.RECOVERY_UNAVAILABLE,
                () -> backups.restore("Notes", Instant.now(), "Never"));
        assertRejected(
                ErrorCode.INVALID_ARGUMENT,
                () ->
                        backups.create(
                                CreateBackupRequest.newBuilder()
                                        .addTables("Notes")
                                        .setArchive("elsewhere")
                                        .build()));
        backups.restore(id, "Broken");
        assertThatThrownBy(() -> backups.awaitRestore("Broken"))
                .hasMessageContaining(object.getFileName() + " is corrupt");
        await().atMost(TIMEOUT).until(() -> !client.listTables().contains("Broken"));

        backups.delete(id);
        assertRejected(ErrorCode.BACKUP_NOT_FOUND, () -> backups.describe(id));
        await().atMost(TIMEOUT).until(() -> Files.notExists(object));
    }

    private static BulkOperation ended(BulkOperation started) {
        return client.bulk().await(started.getId());
    }

    private static List<Item> items(String table) {
        return client.pages(Scan.of(table).strong()).items().toList();
    }

    /// Returns a time after all writes so far, and before all later ones.
    private static Instant present(String table) {
        var request =
                RestoreItemsRequest.newBuilder()
                        .setTable(table)
                        .addKeys(ItemCodec.toWire(key("any", "")));
        return Instant.ofEpochMilli(backups.restoreItems(request.build()).getTimeMs());
    }

    private static void transfer(AtomicBoolean isDone) {
        for (int i = 0; !isDone.get(); i++) {
            try {
                client.transactWrite(
                        TransactWrite.of()
                                .update(
                                        UpdateItem.in("Bank", key("account-" + i % ACCOUNTS, ""))
                                                .add("n", AttributeValue.of(i)))
                                .update(
                                        UpdateItem.in(
                                                        "Bank",
                                                        key("account-" + (i + 7) % ACCOUNTS, ""))
                                                .add("n", AttributeValue.of(-i))));
            } catch (KvasirException e) {
                assertThat(e.code()).isNotIn(ErrorCode.INVALID_ARGUMENT, ErrorCode.INTERNAL);
            }
        }
    }

    private static void reshape(int partitions, Runnable command) {
        await().atMost(TIMEOUT)
                .ignoreExceptionsInstanceOf(KvasirException.class)
                .until(() -> {
                    if (client.describeCluster().getPartitionsCount() == partitions) {
                        return true;
                    }
                    command.run();
                    return false;
                });
    }

    private static void createWithRecovery(String table, TableIndex... indexes) {
        client.createTable(table, KEYS, List.of(indexes));
        backups.enableRecovery(table, 7);
        await().atMost(TIMEOUT).until(() -> backups.describeRecovery(table).getWindowsCount() > 0);
    }

    private static List<Item> restored(KvasirClient in, String table) {
        in.backups().awaitRestore(table);
        return in.pages(Scan.of(table).strong()).items().toList();
    }

    private static void assertRejected(ErrorCode code, Runnable call) {
        assertThatThrownBy(call::run)
                .isInstanceOfSatisfying(
                        KvasirException.class,
                        e -> assertThat(e.code()).as(e.getMessage()).isEqualTo(code));
    }

    private static KvasirClient connect(EphemeralCluster to) {
        return KvasirClient.builder()
                .endpoints(List.of(to.grpcEndpoint()))
                .timeout(TIMEOUT)
                .build();
    }

    private static void put(String table, Item item) {
        client.put(PutItem.into(table, item));
    }

    private static Item key(String id, String line) {
        return Item.of("id", AttributeValue.of(id)).with("line", AttributeValue.of("line" + line));
    }

    private static Item item(String id, String line, long n) {
        return key(id, line).with("n", AttributeValue.of(n));
    }
}
