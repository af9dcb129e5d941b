package io.kvasir.chaos.workload;

import io.kvasir.archive.store.ObjectStore;
import io.kvasir.chaos.tls.Connections;
import io.kvasir.chaos.tls.Switchable;
import io.kvasir.client.KvasirClient;
import io.kvasir.client.KvasirException;
import io.kvasir.client.TableAlreadyExistsException;
import io.kvasir.client.transport.Credentials;
import io.kvasir.model.key.KeySchema;
import io.kvasir.model.table.StreamSettings;
import io.kvasir.model.table.StreamView;
import io.kvasir.routing.RoutingCore;
import io.kvasir.testkit.Seed;
import io.kvasir.testkit.history.Action;
import io.kvasir.testkit.history.FinalItem;
import io.kvasir.testkit.history.Result;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/// All clients of a run, and the tables that they use.
public final class Workload implements AutoCloseable {
    /// The request timeout, short enough that a client does not block for a whole fault.
    static final Duration TIMEOUT = Duration.ofSeconds(4);

    private static final Duration FINAL_TIMEOUT = Duration.ofSeconds(20);
    private static final Duration SETUP_TIMEOUT = Duration.ofSeconds(60);
    private static final Duration UNHEALTHY_TIMEOUT = Duration.ofMillis(500);
    private static final Duration MONITOR_PAUSE = Duration.ofSeconds(2);
    private static final int KEYS_PER_TABLE = 8;
    private static final int OTHER_CLIENTS = 8;

    /// The other tables exercise blind writes.
    private static final int TABLES_WITH_STREAM = 2;

    private static final int LAST_ATTEMPTS_MAX = 6;

    private final WorkloadPlan plan;
    private final List<String> endpoints;
    private final List<String> dynamoDbEndpoints;
    private final Connections connections;
    private final RoutingCore core;
    private final Recorder recorder;
    private final Switchable<KvasirClient> client;
    private final List<String> tables = new ArrayList<>();
    private final String dataTable;
    private final String collectionTable;
    private final String cachedTable;
    private final String expiringTable;
    private final String indexedTable;
    private final List<AccessPath> paths = new ArrayList<>();
    private final List<DynamoDbCaller> callers = new ArrayList<>();
    private final ClientThreads threads;
    private final KeyPool keys;
    private final ListKeys lists;
    private final Probes probes;
    private final BankClient bank;
    private final BackupClient backups;
    private final ThrottleClient throttled;
    private final CollectionClient collections;
    private final DocumentClient documents;
    private final VisibilityClient visibility;
    private final DataSetClient dataSet;
    private final TtlClient expiring;
    private final IndexClient indexed;
    private final SizeReader sizes;
    private final CacheClients cached;
    private Optional<StreamClient> streams = Optional.empty();
    private Optional<RecoveryFileClient> recoveryFiles = Optional.empty();
    private Optional<BulkClient> bulk = Optional.empty();
    private Optional<BulkUpdateClient> bulkUpdates = Optional.empty();
    private final List<RewindClient> rewinds = new ArrayList<>();
    private Optional<LockoutClient> lockout = Optional.empty();
    private Optional<GroupClient> group = Optional.empty();
    private Optional<TriggerClient> trigger = Optional.empty();
    private final List<ClientStep> optionalSteps = new ArrayList<>();

    /// @param endpoints the routers' gRPC addresses
    /// @param dynamoDbEndpoints the routers' DynamoDB addresses; if empty, that API is not used
    /// @param core the routing core of a direct client; owned by the caller
    public Workload(
            WorkloadPlan plan,
            List<String> endpoints,
            List<String> dynamoDbEndpoints,
            Connections connections,
            RoutingCore core,
            Recorder recorder) {
        this.plan = plan;
        this.threads =
                new ClientThreads(
                        plan.clients() + plan.transactionClients() + OTHER_CLIENTS,
                        plan.operationsPerSecond());
        this.endpoints = List.copyOf(endpoints);
        this.dynamoDbEndpoints = List.copyOf(dynamoDbEndpoints);
        this.connections = connections;
        this.core = core;
        this.recorder = recorder;
        this.client = connect(FINAL_TIMEOUT);
        for (int i = 1; i <= plan.tables(); i++) {
            tables.add(plan.prefix() + i);
        }
        this.dataTable = plan.prefix() + "data";
        this.collectionTable = plan.prefix() + "collections";
        this.cachedTable = plan.prefix() + "cached";
        this.expiringTable = plan.prefix() + "expiring";
        this.indexedTable = plan.prefix() + "indexed";
        this.keys = new KeyPool(tables, KEYS_PER_TABLE);
        this.lists = new ListKeys(tables);
        this.probes = new Probes(tables, core::map, threads);
        this.bank = new BankClient(tables, core.data(), random("bank"), recorder, timeout());
        this.backups =
                new BackupClient(tables, connect(FINAL_TIMEOUT), random("backups"), recorder);
        this.throttled =
                new ThrottleClient(
                        plan.prefix() + "limited-", core.data(), random("throttles"), recorder);
        this.collections =
                new CollectionClient(
                        collectionTable, connect(TIMEOUT), random("collections"), recorder);
        this.documents =
                new DocumentClient(
                        plan.prefix() + "documents",
                        connect(TIMEOUT),
                        random("documents"),
                        recorder);
        this.visibility = visibilityClient();
        this.dataSet = dataSetClient();
        this.expiring =
                new TtlClient(expiringTable, connect(FINAL_TIMEOUT), random("expiry"), recorder);
        this.indexed = new IndexClient(indexedTable, connect(TIMEOUT), random("indexes"), recorder);
        this.sizes = new SizeReader(core.tables(), client, recorder);
        this.cached =
                new CacheClients(
                        cachedTable,
                        KvasirClient.builder().endpoints(endpoints).timeout(TIMEOUT),
                        connections,
                        core,
                        recorder);
    }

    private VisibilityClient visibilityClient() {
        return new VisibilityClient(
                documents.table(),
                endpoints.stream().map(each -> connect(List.of(each), TIMEOUT)).toList(),
                recorder);
    }

    private DataSetClient dataSetClient() {
        return new DataSetClient(
                dataTable,
                new DataSet(plan.seed().fork("data"), plan.items()),
                connect(FINAL_TIMEOUT),
                random("data"),
                recorder);
    }

    private RandomGenerator random(String part) {
        return plan.seed().fork("workload").random(part);
    }

    private static long timeout() {
        return TIMEOUT.toMillis();
    }

    private Switchable<KvasirClient> connect(Duration timeout) {
        return connect(endpoints, timeout);
    }

    private Switchable<KvasirClient> connect(List<String> routers, Duration timeout) {
        return connections.client(
                KvasirClient.builder().endpoints(routers).timeout(timeout).withoutTokens());
    }

    /// Creates the tables, the accounts and the data set. Called before the first fault.
    public void prepare() throws InterruptedException {

        int streamed = Math.min(TABLES_WITH_STREAM, tables.size());
        StreamSettings stream = new StreamSettings(StreamView.NEW_AND_OLD_IMAGES);
        for (String table : tables.subList(0, streamed)) {
            create(table, ItemPlace.SCHEMA, Optional.of(stream));
        }
        for (String table : tables.subList(streamed, tables.size())) {
            create(table, ItemPlace.SCHEMA);
        }
        streams =
                Optional.of(tables.subList(0, streamed))
                        .filter(some -> !some.isEmpty())
                        .map(this::streamClient);
        create(collectionTable, CollectionClient.SCHEMA);
        create(documents.table(), ItemPlace.SCHEMA);
        create(dataTable, ItemPlace.SCHEMA);
        create(cachedTable, CacheClients.SCHEMA);
        cached.open(client.get());

        create(expiringTable, ItemPlace.SCHEMA);
        expiring.open();
        indexed.open();

        bank.open();
        throttled.tables().forEach(table -> create(table, ItemPlace.SCHEMA));
        throttled.open(client.get());
        dataSet.load();
    }

    /// Gives the cluster these users, and adds the clients that replace keys and that must be
    /// locked out. Needs `cluster-config`.
    ///
    /// @param consoles the HTTP ports of the control planes
    public void prepareUsers(String file, List<URI> consoles) {
        List<DynamoDbCaller> routers =
                dynamoDbEndpoints.stream()
                        .map(each -> new DynamoDbCaller(List.of(each), connections, TIMEOUT))
                        .toList();
        callers.addAll(routers);
        var rotation = new KeyRotationClient(client.get().admin(), endpoints, routers, recorder);
        rotation.open(file);
        optionalSteps.add(rotation);
        String table = plan.prefix() + "lockout";
        try (var admin = new DynamoDbCaller(dynamoDbEndpoints, connections, FINAL_TIMEOUT)) {
            AccessClient.createTable(admin, table);
        }
        lockout = Optional.of(new LockoutClient(table, connections, TIMEOUT, recorder));
        lockout.get().addAll(endpoints, dynamoDbEndpoints, consoles, rotation.removedKey());
        optionalSteps.add(lockout.get());
    }

    private void prepareRewinds() {
        for (boolean hasRecovery : List.of(true, false)) {
            String table = plan.prefix() + (hasRecovery ? "rewind-time" : "rewind-backup");
            create(table, ItemPlace.SCHEMA);
            rewinds.add(
                    new RewindClient(
                            table,
                            hasRecovery,
                            client.get(),
                            random("rewind " + hasRecovery),
                            recorder));
        }
    }

    /// Adds the checks of a backup schedule. Needs `cluster-config`.
    public void prepareSchedule() {
        backups.useSchedule();
    }

    /// Adds the clients of policies, queues, consumer groups, triggers, exports, bulk jobs and
    /// monitoring. Called after [#prepare].
    public void prepareAllFeatures(
            Credentials tenant, Runnable scrapeMetrics, String webhookHost, ObjectStore archive) {
        String table = plan.prefix() + "access";
        AccessClient access =
                new AccessClient(table, dynamoDb(Optional.of(tenant)), random("access"), recorder);
        optionalSteps.add(
                new SessionClient(
                        dynamoDb(Optional.of(tenant)),
                        new AccessClient(
                                table, dynamoDb(Optional.empty()), random("sessions"), recorder),
                        recorder));
        var admin = new DynamoDbCaller(dynamoDbEndpoints, connections, FINAL_TIMEOUT);
        callers.add(admin);
        access.open(admin);
        backups.exportThrough(admin);
        create(plan.prefix() + "bulk", ItemPlace.SCHEMA);
        bulk =
                Optional.of(
                        new BulkClient(
                                plan.prefix() + "bulk",
                                client.get(),
                                dynamoDb(),
                                archive,
                                random("bulk"),
                                recorder));
        String updated = plan.prefix() + "bulk-updates";
        client.get().createTable(updated, ItemPlace.SCHEMA, List.of(BulkUpdateClient.INDEX));
        bulkUpdates =
                Optional.of(
                        new BulkUpdateClient(
                                updated, client.get(), random("bulk updates"), recorder));
        prepareRewinds();
        QueueClient queue = new QueueClient(plan.prefix() + "queue", client.get(), recorder);
        queue.open();
        RandomGenerator writes = random("queue writes");
        RandomGenerator reads = random("queue reads");
        optionalSteps.addAll(
                List.<ClientStep>of(access, () -> queue.write(writes), () -> queue.read(reads)));
        optionalSteps.add(() -> monitor(scrapeMetrics));
        optionalSteps.add(new LoadClient(client.get(), recorder));
        group = Optional.of(new GroupClient(tables.getFirst(), client.get(), recorder));
        optionalSteps.addAll(group.get().steps());
        trigger =
                Optional.of(
                        new TriggerClient(
                                tables.getFirst(),
                                client.get(),
                                webhookHost,
                                random("webhook"),
                                recorder));
    }

    private void monitor(Runnable scrapeMetrics) throws InterruptedException {
        scrapeMetrics.run();
        try {
            var _ = client.get().admin().health();
        } catch (KvasirException e) {
            recorder.failed("health", e.code(), e.reason());
        }
        Thread.sleep(MONITOR_PAUSE);
    }

    /// A line for the log.
    ///
    /// @throws IllegalStateException if a client failed for a reason unrelated to the cluster
    public String progress() {
        threads.requireRunning();
        return "%d operations, %d partitions; backups are at: %.200s"
                .formatted(
                        recorder.events().size(),
                        core.map().partitions().size(),
                        backups.waitingFor());
    }

    private StreamClient streamClient(List<String> streamed) {
        RandomGenerator own = random("streams");
        List<StreamAccessPath> readers = new ArrayList<>();
        readers.add(new DirectStreamPath(core, own, recorder, TIMEOUT));
        if (!dynamoDbEndpoints.isEmpty()) {
            readers.add(new DynamoDbStreamPath(dynamoDb(), own));
        }
        return new StreamClient(streamed, readers, own, recorder);
    }

    private void create(String table, KeySchema schema) {
        create(table, schema, Optional.empty());
    }

    private void create(String table, KeySchema schema, Optional<StreamSettings> stream) {
        try {
            client.get().createTable(table, schema, List.of(), stream);
        } catch (TableAlreadyExistsException e) {
            throw new IllegalStateException(
                    "table " + table + " already exists, possibly from another run", e);
        }
    }

    /// Deletes the tables that `prepare` created.
    public void removeTables() {
        tables.forEach(client.get()::deleteTable);
        throttled.tables().forEach(client.get()::deleteTable);
        client.get().deleteTable(collectionTable);
        client.get().deleteTable(documents.table());
        client.get().deleteTable(dataTable);
        client.get().deleteTable(cachedTable);

        client.get().deleteTable(expiringTable);
        client.get().deleteTable(indexedTable);
    }

    /// Starts all clients; they run until `stop`.
    public void start() {
        Seed seed = plan.seed().fork("clients");
        for (int i = 0; i < plan.clients(); i++) {
            RandomGenerator own = seed.random("item-" + i);
            threads.start("item-" + i, own, itemClient(i, own));
        }
        if (!dynamoDbEndpoints.isEmpty()) {
            RandomGenerator own = seed.random("lists");
            threads.start(
                    "tables",
                    seed.random("tables"),
                    new TableClient(plan.prefix() + "life-", dynamoDb(), recorder));
            threads.start(
                    "lists", own, new DynamoDbListClient(1500, dynamoDb(), lists, own, recorder));
        }
        for (int i = 0; i < plan.transactionClients(); i++) {
            RandomGenerator own = seed.random("transactions-" + i);
            threads.start(
                    "transactions-" + i,
                    own,
                    new TransactionClient(1000 + i, core.data(), lists, own, recorder, timeout()));
        }
        probes.places().forEach(place -> startProbe(place, seed.random(place.table())));
        AccessPath shared = new DirectPath(core.data(), timeout(), recorder);
        RandomGenerator hot = seed.random("hot key");
        threads.start("hot-key", hot, new HotKeyClient(3000, shared, keys, hot, recorder));
        threads.start("bank", seed.random("bank pauses"), bank);
        threads.start("throttles", seed.random("throttle pauses"), throttled);
        threads.start("documents", seed.random("document pauses"), documents);
        if (endpoints.size() > 1) {
            threads.start("visibility", seed.random("visibility pauses"), visibility);
        }
        threads.start("data", seed.random("data pauses"), dataSet);
        threads.start("collections", seed.random("collection pauses"), collections);
        List<ClientStep> caching = cached.steps(seed::random);
        for (int i = 0; i < caching.size(); i++) {
            threads.start("caches-" + i, seed.random("cache pauses " + i), caching.get(i));
        }

        threads.start("expiry", seed.random("expiry pauses"), expiring);
        threads.start("indexes", seed.random("index pauses"), indexed);

        streams.ifPresent(
                readers -> threads.start("streams", seed.random("stream pauses"), readers));
        for (int i = 0; i < optionalSteps.size(); i++) {
            threads.start("feature-" + i, seed.random("feature pauses " + i), optionalSteps.get(i));
        }
    }

    /// A probe retries its writes with tokens, as a client does by default. While latency is
    /// measured it has the default timeout too, so that a slow request is no error.
    private void startProbe(ItemPlace place, RandomGenerator random) {
        AccessPath hurried = probePath(KvasirClient.builder().timeout(TIMEOUT));
        AccessPath patient = probePath(KvasirClient.builder());
        Supplier<AccessPath> path = () -> probes.isMeasuring() ? patient : hurried;
        threads.start("probe", random, new ProbeClient(place, path, recorder, probes::pause));
    }

    private AccessPath probePath(KvasirClient.Builder builder) {
        AccessPath path =
                new RouterPath(connections.client(builder.endpoints(endpoints)), recorder);
        paths.add(path);
        return path;
    }

    public Probes probes() {
        return probes;
    }

    /// Adds the client that sets up backups and rotates their key. Needs `cluster-config`.
    ///
    /// @param archive the routers' directory of the archive `verify`
    public void prepareBackupSetup(Path archive, Path recoveryFile) {
        String table = plan.prefix() + "archived";
        create(table, ItemPlace.SCHEMA);
        recoveryFiles =
                Optional.of(
                        new RecoveryFileClient(
                                table, archive, recoveryFile, connect(SETUP_TIMEOUT), recorder));
    }

    /// Starts backing up and restoring the bank, and any bulk jobs. All routers must have an
    /// archive.
    public void startBackups() {
        backups.start();
        recoveryFiles.ifPresent(RecoveryFileClient::start);
        bulk.ifPresent(BulkClient::start);
        bulkUpdates.ifPresent(BulkUpdateClient::start);
        rewinds.forEach(RewindClient::start);
    }

    /// Completes the current restore and bulk jobs. Called after `stop`, when all servers run.
    public void finishBackups() throws InterruptedException {
        if (bulk.isPresent()) {
            bulk.get().finish();
        }
        if (bulkUpdates.isPresent()) {
            bulkUpdates.get().finish();
        }
        for (RewindClient rewind : rewinds) {
            rewind.finish();
        }
        backups.finish();
        if (recoveryFiles.isPresent()) {
            recoveryFiles.get().finish();
        }
    }

    private ClientStep itemClient(int number, RandomGenerator random) {
        boolean byDynamoDb = number % 4 == 1 && !dynamoDbEndpoints.isEmpty();
        if (byDynamoDb && number > 4) {
            return new DynamoDbBatchClient(number, dynamoDb(), keys, random, recorder);
        }
        AccessPath path =
                switch (number % 4) {
                    case 2 -> new DirectPath(core.data(), timeout(), recorder);
                    case 3 -> new NodePath(core::map, connections, random, timeout(), recorder);
                    default ->
                            byDynamoDb
                                    ? new DynamoDbPath(dynamoDb(), random)
                                    : new RouterPath(connect(TIMEOUT), recorder);
                };
        paths.add(path);
        return new ItemClient(number, path, keys, random, recorder);
    }

    private DynamoDbCaller dynamoDb() {
        return dynamoDb(connections.user());
    }

    private DynamoDbCaller dynamoDb(Optional<Credentials> user) {
        DynamoDbCaller caller = new DynamoDbCaller(dynamoDbEndpoints, connections, TIMEOUT, user);
        callers.add(caller);
        return caller;
    }

    /// Waits for every client to finish its current step.
    ///
    /// @throws IllegalStateException if a client failed for a reason unrelated to the cluster
    public void stop() throws InterruptedException {
        threads.stop();
    }

    /// The final state after the run.
    ///
    /// @param items the single items that could be read
    /// @param unread the other data that could not be read, by the checker that needs it
    public record LastReading(List<FinalItem> items, SequencedMap<String, String> unread) {}

    /// Performs the final strong reads of every key, list, account and collection.
    ///
    /// @param whole whether the cluster is healthy; if not, nothing is waited for, because lost
    ///   data would be retried for hours
    public LastReading readAll(boolean whole) throws InterruptedException {
        Duration timeout = whole ? FINAL_TIMEOUT : UNHEALTHY_TIMEOUT;
        int attempts = whole ? LAST_ATTEMPTS_MAX : 1;
        SequencedMap<String, String> unread = new LinkedHashMap<>();
        List<FinalItem> items = readItems(timeout);
        // Reading resolves the locks of in-flight transactions; a list that is still locked is read
        // again.
        TransactionClient reader =
                new TransactionClient(
                        2000, core.data(), lists, random("last"), recorder, timeout.toMillis());
        for (ItemPlace place : lists.all()) {
            if (!isRead(attempts, () -> reader.read(new LinkedHashSet<>(List.of(place))))) {
                unread.put("serializability", place + " could not be read at the end");
            }
        }
        if (!isRead(attempts, bank::readAll)) {
            unread.put("bank-sum", "the accounts could not be read at the end");
        }
        if (!isRead(attempts, dataSet::readAll)) {
            unread.put("data-set", "the data set could not be read at the end");
        }
        if (!isRead(attempts, documents::read)) {
            unread.put(DocumentClient.CHECKER, "the document could not be read at the end");
        }
        for (String collection : collections.all()) {
            if (!isRead(attempts, () -> collections.read(collection))) {
                unread.put("page-completeness", collection + " could not be read at the end");
                if (!whole) {
                    break;
                }
            }
        }
        cached.finish(whole, !dynamoDbEndpoints.isEmpty());
        if (whole) {
            readAtRest(unread);
        } else {
            unread.put("counts", "the cluster has not recovered");
            unread.put(IndexEquality.CHECKER, "the cluster has not recovered");
            unread.put(StreamOrder.CHECKER, "the cluster has not recovered");
        }
        return new LastReading(items, unread);
    }

    /// Reads the data that converges only after writes have stopped.
    private void readAtRest(SequencedMap<String, String> unread) throws InterruptedException {
        if (!expiring.readAll()) {
            unread.put("expiry", "items that expire could not be read at the end");
        }
        if (!indexed.readAll(client.get())) {
            unread.put(IndexEquality.CHECKER, "not all indexes could be read at the end");
        }
        if (streams.isPresent() && !streams.get().readAll(client.get())) {
            unread.put(StreamOrder.CHECKER, "not all streams could be read at the end");
        }
        var changes = streams.flatMap(readers -> readers.finalChanges(tables.getFirst()));
        if (group.isPresent() && changes.isPresent()) {
            group.get().finish(changes.get());
            trigger.orElseThrow().finish(changes.get());
        }
        List<String> counted = new ArrayList<>(tables);
        counted.addAll(List.of(collectionTable, dataTable, documents.table()));
        for (String table : counted) {
            if (!sizes.read(table)) {
                unread.put("counts", table + " could not be read at the end");
            }
        }
    }

    private List<FinalItem> readItems(Duration timeout) {
        DirectPath path = new DirectPath(core.data(), timeout.toMillis(), recorder);
        List<FinalItem> found = new ArrayList<>();
        for (ItemPlace place : keys.all()) {
            Result result =
                    path.perform(
                            place,
                            new Action.Read(Action.Consistency.STRONG),
                            new ClientSession(),
                            Optional.empty());
            if (result instanceof Result.Seen(String value, var stamp, _)) {
                found.add(new FinalItem(place.table() + "/" + place.key(), value, stamp));
            }
        }
        return found;
    }

    private static boolean isRead(int attempts, BooleanSupplier reading) {
        for (int i = 0; i < attempts; i++) {
            if (reading.getAsBoolean()) {
                return true;
            }
        }
        return false;
    }

    public long bankTotal() {
        return BankClient.ACCOUNTS * BankClient.OPENING;
    }

    @Override
    public void close() {
        threads.close();
        lockout.ifPresent(LockoutClient::close);
        group.ifPresent(GroupClient::close);
        trigger.ifPresent(TriggerClient::close);
        paths.forEach(AccessPath::close);
        callers.forEach(DynamoDbCaller::close);
        backups.close();
        recoveryFiles.ifPresent(RecoveryFileClient::close);
        bulk.ifPresent(BulkClient::close);
        bulkUpdates.ifPresent(BulkUpdateClient::close);
        rewinds.forEach(RewindClient::close);
        collections.close();
        documents.close();
        visibility.close();
        dataSet.close();
        expiring.close();
        indexed.close();
        cached.close();
        client.close();
    }
}
