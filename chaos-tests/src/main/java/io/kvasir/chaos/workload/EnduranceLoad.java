package io.kvasir.chaos.workload;

import io.kvasir.archive.format.ArchiveKeys;
import io.kvasir.chaos.tls.Connections;
import io.kvasir.chaos.tls.Switchable;
import io.kvasir.client.ChangeGroup;
import io.kvasir.client.GetItem;
import io.kvasir.client.KvasirClient;
import io.kvasir.client.PutItem;
import io.kvasir.client.Scan;
import io.kvasir.client.TakenChange;
import io.kvasir.client.TransactWrite;
import io.kvasir.client.UpdateItem;
import io.kvasir.model.Bytes;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Item;
import io.kvasir.model.table.StreamSettings;
import io.kvasir.model.table.StreamView;
import io.kvasir.proto.v1.Backup;
import io.kvasir.proto.v1.BackupSetup;
import io.kvasir.proto.v1.ChangeSettingsRequest;
import io.kvasir.proto.v1.HealthReport;
import io.kvasir.proto.v1.ListBackupsRequest;
import io.kvasir.runtime.lifecycle.Polling;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/// Requests that can go on for ever without adding to the data, so that whatever still grows in a
/// server is a leak.
///
/// | table | requests | why it stays level |
/// |---|---|---|
/// | `Counters` | updates with tokens, transactions, reads, new connections | It has a fixed number of items, and tokens expire after ten minutes. |
/// | `Sessions` | puts of new items | TTL deletes each after a minute. |
/// | `Events` | puts, which a consumer group reads and recovery archives | It has a fixed number of items. Its changes stay for longer, but are few and small. |
///
/// A schedule backs up all three every two minutes, and keeps two backups of each.
public final class EnduranceLoad implements AutoCloseable {
    private static final String COUNTERS = "Counters";
    private static final String SESSIONS = "Sessions";
    private static final String EVENTS = "Events";
    private static final String EXPIRES = "expires";
    private static final int KEYS = 5_000;
    private static final int PAYLOAD_BYTES = 1_000;
    private static final int BACKUPS_KEPT = 2;
    private static final Duration BACKUP_PERIOD = Duration.ofMinutes(2);
    private static final Duration SESSION_LIFE = Duration.ofMinutes(1);
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final Duration SETTLE_TIMEOUT = Duration.ofMinutes(5);
    private static final Duration POLL = Duration.ofSeconds(2);

    private final List<String> endpoints;
    private final List<String> dynamoDbEndpoints;
    private final Connections connections;

    /// One for each machine, because a client keeps to the router that responds.
    private final List<Switchable<KvasirClient>> clients;

    private final AtomicLong increments = new AtomicLong();
    private final Set<String> unreadEvents = ConcurrentHashMap.newKeySet();
    private final ChangeGroup group;
    private final Thread reader = Thread.ofVirtual().name("endurance-stream").unstarted(this::read);

    public EnduranceLoad(
            List<String> endpoints, List<String> dynamoDbEndpoints, Connections connections) {
        this.endpoints = List.copyOf(endpoints);
        this.dynamoDbEndpoints = List.copyOf(dynamoDbEndpoints);
        this.connections = connections;
        this.clients = endpoints.stream().map(this::connect).toList();
        this.group = client().group(EVENTS, "endurance");
    }

    private Switchable<KvasirClient> connect(String endpoint) {
        return connections.client(
                KvasirClient.builder().endpoints(List.of(endpoint)).timeout(TIMEOUT));
    }

    private KvasirClient client() {
        return clients.getFirst().get();
    }

    /// Creates the tables, sets up backups, and starts reading the stream.
    ///
    /// @param archive a directory that all machines share
    public void prepare(Path archive) {
        client().createTable(COUNTERS, ItemPlace.SCHEMA);
        client().createTable(SESSIONS, ItemPlace.SCHEMA);
        client().updateExpiry(SESSIONS, Optional.of(EXPIRES));
        var stream = new StreamSettings(StreamView.NEW_IMAGE, /* retentionHours= */ 1);
        client().createTable(EVENTS, ItemPlace.SCHEMA, List.of(), Optional.of(stream));
        BackupSetup setup =
                client().admin().backupSetup().getSetup().toBuilder()
                        .setArchive("verify")
                        .setLocation("file:" + archive.toAbsolutePath())
                        .addKeys(ArchiveKeys.generate())
                        .build();
        client().admin().changeBackupSetup(setup);
        client().backups().enableRecovery(EVENTS, 1);
        String schedule = BACKUP_PERIOD.toMinutes() + "m=" + BACKUPS_KEPT;
        client().admin()
                .changeSettings(
                        ChangeSettingsRequest.newBuilder()
                                .putSet("backup-schedule", schedule)
                                .build());
        reader.start();
    }

    private void read() {
        group.run(batch -> {
            for (TakenChange each : batch.changes()) {
                unreadEvents.remove(String.valueOf(ItemPlace.shown(each.change().newItem())));
            }
        });
    }

    /// Sends the request with this number, or throws. The cases are percentages.
    public void send(int number) {
        SplittableRandom random = new SplittableRandom(number);
        int machine = random.nextInt(clients.size());
        KvasirClient client = clients.get(machine).get();
        int key = random.nextInt(KEYS);
        switch (Integer.valueOf(random.nextInt(100))) {
            case Integer n when n < 40 -> {
                byte[] payload = new byte[PAYLOAD_BYTES];
                random.nextBytes(payload);
                client.update(
                        increment(key).set("payload", AttributeValue.of(Bytes.ofOwned(payload))));
                increments.incrementAndGet();
            }
            case Integer n when n < 45 ->
                    client.transactWrite(
                            TransactWrite.of()
                                    .put(PutItem.into(SESSIONS, session(number + "-a")))
                                    .put(PutItem.into(SESSIONS, session(number + "-b"))));
            case Integer n when n < 55 -> client.put(PutItem.into(SESSIONS, session("" + number)));
            case Integer n when n < 58 -> {
                String event = "event-" + number;
                unreadEvents.add(event);
                client.put(
                        PutItem.into(EVENTS, new ItemPlace(EVENTS, "" + key % 100).holding(event)));
            }
            case Integer n when n < 78 -> client.get(GetItem.from(COUNTERS, counter(key)).strong());
            case Integer n when n < 98 -> client.get(GetItem.from(COUNTERS, counter(key)));
            case Integer n when n < 99 -> readOnNewGrpcConnection(machine, key);
            default -> readOnNewHttpsConnection(machine, key);
        }
    }

    private static Item counter(int key) {
        return new ItemPlace(COUNTERS, "counter-" + key).keyItem();
    }

    private static UpdateItem increment(int key) {
        return UpdateItem.in(COUNTERS, counter(key)).add(ItemPlace.COUNT, AttributeValue.of(1));
    }

    private static Item session(String name) {
        long expires = Instant.now().plus(SESSION_LIFE).getEpochSecond();
        return new ItemPlace(SESSIONS, name).keyItem().with(EXPIRES, AttributeValue.of(expires));
    }

    private void readOnNewGrpcConnection(int machine, int key) {
        try (Switchable<KvasirClient> once = connect(endpoints.get(machine))) {
            once.get().get(GetItem.from(COUNTERS, counter(key)));
        }
    }

    private void readOnNewHttpsConnection(int machine, int key) {
        String request =
                "{\"TableName\": \"%s\", \"Key\": %s}"
                        .formatted(COUNTERS, DynamoDbCaller.json(counter(key)));
        try (var once =
                new DynamoDbCaller(List.of(dynamoDbEndpoints.get(machine)), connections, TIMEOUT)) {
            if (once.call("GetItem", request) instanceof DynamoDbCaller.Response.Failed failed) {
                throw new IllegalStateException(failed.toString());
            }
        }
    }

    /// Checks that every feature has kept working to the end. Called after the last request.
    ///
    /// @return what is wrong
    public List<String> check() {
        var _ = Polling.until(() -> differences().isEmpty(), POLL, SETTLE_TIMEOUT);
        return differences();
    }

    private List<String> differences() {
        List<String> found = new ArrayList<>();
        long sum =
                client().pages(Scan.of(COUNTERS).strong())
                        .items()
                        .mapToLong(ItemPlace::counted)
                        .sum();
        if (sum != increments.get()) {
            found.add("the counters add up to %d, not %d".formatted(sum, increments.get()));
        }
        if (!unreadEvents.isEmpty()) {
            found.add("the consumer group has not received " + unreadEvents.size() + " changes");
        }
        // A scan hides expired items, but the table's size counts them until they are deleted.
        long sessions = client().tableSize(SESSIONS).orElseThrow().items();
        if (sessions > 0) {
            found.add(sessions + " expired items have not been deleted");
        }
        for (String table : List.of(COUNTERS, SESSIONS, EVENTS)) {
            List<Backup> backups =
                    client().backups()
                            .list(ListBackupsRequest.newBuilder().setTable(table).build());
            long dueMs = Instant.now().minus(BACKUP_PERIOD.multipliedBy(2)).toEpochMilli();
            if (backups.size() != BACKUPS_KEPT
                    || backups.stream().allMatch(backup -> backup.getTimeMs() < dueMs)) {
                found.add(
                        "%s should have %d recent backups, but has %s"
                                .formatted(
                                        table,
                                        BACKUPS_KEPT,
                                        backups.stream().map(Backup::getName).toList()));
            }
        }
        HealthReport health = client().admin().health();
        if (health.getVerdict() != HealthReport.Verdict.HEALTHY) {
            health.getProblemsList().forEach(problem -> found.add(problem.getReason()));
        }
        return found;
    }

    @Override
    public void close() {
        reader.interrupt();
        clients.forEach(Switchable::close);
    }
}
