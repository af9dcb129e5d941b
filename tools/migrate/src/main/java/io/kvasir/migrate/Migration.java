package io.kvasir.migrate;

import static io.kvasir.migrate.StateDirectory.io;

import io.kvasir.cli.terminal.Figures;
import io.kvasir.client.TableAlreadyExistsException;
import io.kvasir.client.TableDescription;
import io.kvasir.client.TableNotFoundException;
import io.kvasir.model.Plural;
import io.kvasir.model.table.StreamView;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/// The migration of one table. Each command can be repeated after a crash.
final class Migration implements AutoCloseable {
    private static final String PHASE = "phase";
    private static final String TABLES = "tables";
    private static final String VIEW = "view";
    private static final Duration LOCK_WAIT = Duration.ofSeconds(2);
    private static final Duration OUTAGE_MAX = Duration.ofMinutes(10);

    /// A wrong endpoint should fail soon.
    private static final Duration FIRST_REQUEST_MAX = Duration.ofSeconds(10);

    /// The phases, in order.
    private enum Phase {
        NEW("has not started; use `migrate run`"),
        COPYING("is still copying; `migrate run` reports when the copy is complete"),
        FOLLOWING("is not finished; use `migrate finish`"),
        SWITCHING("was interrupted in `migrate finish`; repeat that command"),
        FINISHED("is finished, and Kvasir has the current data; only `migrate back` can follow"),
        RETURNED("was undone by `migrate back --finish`; use a new state directory");

        private final String advice;

        Phase(String advice) {
            this.advice = advice;
        }
    }

    private final String name;
    private final Clients clients;
    private final MigrateOptions options;
    private final Retry retry;
    private final StateDirectory state;
    private final SourceTable source;
    private final TableStore dynamoDb;
    private final TableStore kvasir;
    private final DynamoDbFeed dynamoDbFeed;
    private final ChangeFeed kvasirFeed;
    private volatile Supplier<String> status = () -> "starting";
    private Optional<Drain> drain = Optional.empty();
    private Runnable commit = () -> {};

    Migration(String name, Clients clients, MigrateOptions options) {
        this.name = name;
        this.clients = clients;
        this.options = options;
        retry = new Retry(OUTAGE_MAX, options);
        state = new StateDirectory(options.state.resolve(name));
        source =
                new Retry(FIRST_REQUEST_MAX, options)
                        .call(() -> SourceTable.describe(clients.dynamoDb(), name));
        dynamoDb = new DynamoDbTable(clients.dynamoDb(), source, state::pace, retry);
        kvasir = new KvasirTable(clients.kvasir(), name, source.schema(), retry);
        dynamoDbFeed = new DynamoDbFeed(clients, name, options, retry);
        kvasirFeed = new KvasirFeed(clients.kvasir(), name, retry);
    }

    String status() {
        return name + ": " + status.get();
    }

    void plan() {
        Preflight preflight = new Preflight(source, clients, options);
        String destination = "will be created";
        try {
            destination =
                    isEmptyDestination()
                            ? "exists, and will be used with its own indexes"
                            : "exists with items or another key, so `migrate run` cannot start";
        } catch (TableNotFoundException expected) {
            preflight.checkKvasir();
        }
        status = () -> "checking permissions, and measuring the rate of writes";
        preflight.checkDynamoDb();
        print(
                new MigrationPlan(source, clients.dynamoDb(), options)
                        .render(destination, preflight.problems));
    }

    /// Copies the table and follows its changes, until `finish` takes over.
    void run(boolean enableStream) {
        lock(false, Phase.NEW, Phase.COPYING, Phase.FOLLOWING, Phase.SWITCHING);
        print("the source is " + source.description().tableArn());
        if (enableStream) {
            dynamoDbFeed.enable(StreamView.KEYS_ONLY);
        }
        StreamReader reader = new StreamReader(dynamoDbFeed, name, state, options);
        if (phase() == Phase.NEW) {
            reader.enabledStream();
            createDestination();
            StreamView view = source.streamView().orElse(StreamView.KEYS_ONLY);
            reader.startNow(Map.of(PHASE, Phase.COPYING, TABLES, identities(), VIEW, view)).run();
        }
        reader.resume();
        Replicator replicator = new Replicator(dynamoDb, kvasir, state, options);
        together(
                reader,
                replicator,
                reader::follow,
                () -> {
                    if (phase() == Phase.COPYING) {
                        long start = System.nanoTime();
                        long items = replicator.copy(source.description().itemCount());
                        state.save(Map.of(PHASE, Phase.FOLLOWING));
                        print(
                                "copied %s in %s"
                                        .formatted(
                                                Plural.grouped(items, "item"),
                                                Figures.millis(
                                                        (System.nanoTime() - start) / 1_000_000)));
                    }
                    print("following changes; next: `migrate verify`, then `migrate finish`");
                    replicator.refresh(state::isStopRequested, () -> false);
                });
        state.close();
        print("`migrate finish` has taken over");
    }

    private void createDestination() {
        try {
            retry.call(() -> clients.kvasir().createTable(name, source.schema(), source.indexes()));
        } catch (TableAlreadyExistsException e) {
            if (!isEmptyDestination()) {
                throw new MigrationException(
                        name
                                + " exists in Kvasir with items or another key; delete it, or pass the --state of its migration");
            }
        }
        retry.call(
                () -> clients.kvasir().describeTable(name),
                table -> table.state() != TableDescription.State.CREATING,
                _ -> "Kvasir to create " + name);
    }

    private boolean isEmptyDestination() {
        TableDescription destination = clients.kvasir().describeTable(name);
        if (destination.id().equals(source.description().tableId())) {
            throw new MigrationException(
                    name
                            + ": the source is Kvasir's own table; check --source-endpoint and AWS_ENDPOINT_URL_DYNAMODB");
        }
        return destination.keySchema().equals(source.schema())
                && kvasir.scan(0, 1, Optional.empty(), 1).items().isEmpty();
    }

    /// Checks what `finish` requires, before it takes over any table.
    void requireFinishable(boolean closeStream) {
        require(Phase.FOLLOWING, Phase.SWITCHING, Phase.FINISHED);
        if (phase() != Phase.FINISHED) {
            requireNoGap();
            if (closeStream && source.closeObstacle().isPresent()) {
                throw new MigrationException(name + ": " + source.closeObstacle().get());
            }
        }
    }

    /// Takes over from `run`, and applies DynamoDB's changes until no table is busy.
    void quiesce(Set<String> busy) {
        lock(true, Phase.FOLLOWING, Phase.SWITCHING, Phase.FINISHED);
        if (phase() == Phase.FINISHED) {
            busy.remove(name);
            return;
        }
        Optional<String> ttl = source.isGlobal() ? ttlAttribute() : Optional.empty();
        if (ttl.isPresent()) {
            // Without an old image, Kvasir's copy shows what was deleted.
            dynamoDbFeed.recognizeExpiry((key, old) ->
                    !Verification.isLive(
                            old.isPresent() ? old.get() : kvasir.get(List.of(key)).get(key), ttl));
        }
        quiesce(dynamoDbFeed, dynamoDb, kvasir, busy);
    }

    private void quiesce(ChangeFeed feed, TableStore from, TableStore to, Set<String> busy) {
        StreamReader reader = new StreamReader(feed, name, state, options);
        Replicator replicator = new Replicator(from, to, state, options);
        status = () -> replicator.status() + ", " + reader.status();
        drain =
                Optional.of(
                        new Drain(
                                name, reader, replicator, () -> compare(from, to, false), options));
        drain.get().awaitQuiet(busy);
        requireNoGap();
    }

    /// Empty if an earlier command has switched the table.
    Optional<Drain> drain() {
        return drain;
    }

    /// Enables the stream and TTL of the drained Kvasir table, and fixes where the way back starts.
    void prepareSwitch() {
        if (phase() != Phase.FINISHED) {
            status = () -> "waiting for Kvasir to enable its stream and TTL";
            state.save(Map.of(PHASE, Phase.SWITCHING));
            kvasirFeed.enable(StreamView.valueOf(state.get(VIEW)));
            Optional<String> ttl = ttlAttribute();
            if (ttl.isPresent()) {
                var client = clients.kvasir();
                retry.call(() ->
                        client.describeExpiry(name).attribute().isPresent()
                                ? name
                                : client.updateExpiry(name, ttl, true));
            }
            commit =
                    new StreamReader(kvasirFeed, name, state, options)
                            .startNow(Map.of(PHASE, Phase.FINISHED));
        }
    }

    /// Makes the Kvasir table the current one. It sends no request, so that a failure of either
    /// side cannot leave only some tables switched.
    void switchOver() {
        commit.run();
        print("finished; start the writers on Kvasir");
    }

    /// Applies Kvasir's changes to DynamoDB, until `back --finish` takes over.
    void back(boolean enableStream) {
        lock(false, Phase.FINISHED);
        if (enableStream) {
            kvasirFeed.enable(StreamView.KEYS_ONLY);
        }
        StreamReader reader = new StreamReader(kvasirFeed, name, state, options);
        reader.resume();
        Replicator replicator = new Replicator(kvasir, dynamoDb, state, options);
        print("applying Kvasir's changes to DynamoDB");
        together(
                reader,
                replicator,
                reader::follow,
                () -> replicator.refresh(state::isStopRequested, () -> false));
        state.close();
        print("`migrate back --finish` has taken over");
    }

    /// Checks what `back --finish` requires, before it takes over any table.
    void requireReturnable() {
        require(Phase.FINISHED, Phase.RETURNED);
        requireNoGap();
    }

    /// Takes over from `back`, and applies Kvasir's changes until no table is busy.
    void quiesceBack(Set<String> busy) {
        lock(true, Phase.FINISHED, Phase.RETURNED);
        if (phase() == Phase.RETURNED) {
            busy.remove(name);
        } else {
            quiesce(kvasirFeed, kvasir, dynamoDb, busy);
        }
    }

    void switchBack() {
        state.save(Map.of(PHASE, Phase.RETURNED));
        if (source.streamView().isEmpty()) {
            print(
                    "DynamoDB's stream is disabled. If it has consumers, first enable it and give them its new ARN: "
                            + source.enableStreamCommand(state.get(VIEW), options.sourceEndpoint));
        }
        print("moved back; start the writers on DynamoDB");
    }

    /// @return whether both sides are equal, with no gap left
    boolean verify(boolean repair) {
        require(
                Phase.FOLLOWING,
                Phase.SWITCHING,
                Phase.FINISHED,
                repair ? Phase.FINISHED : Phase.RETURNED);
        List<Path> gaps = state.gaps();
        boolean isEqual =
                phase() == Phase.FINISHED
                        ? compare(kvasir, dynamoDb, repair)
                        : compare(dynamoDb, kvasir, repair);
        if (repair) {
            gaps.forEach(gap -> io(() -> Files.deleteIfExists(gap)));
        }
        requireNoGap();
        return isEqual;
    }

    private boolean compare(TableStore from, TableStore to, boolean repair) {
        var verification = new Verification(from, to, ttlAttribute(), state, options);
        status = () -> verification.status(source.description().itemCount());
        return verification.run(repair);
    }

    private Optional<String> ttlAttribute() {
        return retry.call(() -> source.ttlAttribute(clients.dynamoDb()));
    }

    private void together(
            StreamReader reader, Replicator replicator, Runnable reading, Runnable writing) {
        status = () -> replicator.status() + ", " + reader.status();
        Tasks.forEach(List.of(reading, writing), 2, Runnable::run);
    }

    private void lock(boolean takeOver, Phase... allowed) {
        require(allowed);
        try (var wait = options.waits.open()) {
            wait.on("another migrate command to release " + name);
            state.lock(takeOver ? OUTAGE_MAX : LOCK_WAIT, takeOver);
        }
        require(allowed);
    }

    private void require(Phase... allowed) {
        if (!List.of(allowed).contains(phase())) {
            throw new MigrationException(
                    "the migration of " + name + " in " + options.state + " " + phase().advice);
        }
        if (phase() != Phase.NEW && !identities().equals(state.get(TABLES))) {
            throw new MigrationException(
                    options.state
                            + " is the state of "
                            + state.get(TABLES)
                            + ", but the tables are "
                            + identities());
        }
    }

    private void requireNoGap() {
        for (Path gap : state.gaps()) {
            throw new MigrationException(
                    name
                            + " may have missed changes: "
                            + io(() -> Files.readString(gap))
                            + ". Run `migrate verify --repair`.");
        }
    }

    private String identities() {
        return source.identity()
                + " and Kvasir table "
                + retry.call(() -> clients.kvasir().describeTable(name)).id();
    }

    private Phase phase() {
        return state.get(PHASE).isEmpty() ? Phase.NEW : Phase.valueOf(state.get(PHASE));
    }

    private void print(String message) {
        options.print(name, message);
    }

    @Override
    public void close() {
        state.close();
    }
}
