package io.kvasir.chaos.simulation;

import io.kvasir.cache.KeyConditions;
import io.kvasir.cache.ReplyCache;
import io.kvasir.cache.ReplyCache.Hit;
import io.kvasir.cache.Token;
import io.kvasir.chaos.simulation.SimulatedCache.Found;
import io.kvasir.chaos.workload.CacheHistory;
import io.kvasir.model.Bytes;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.expression.KeyCondition;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.AttributeValue.StringValue;
import io.kvasir.model.item.Item;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.key.KeySchema;
import io.kvasir.model.key.KeyType;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.model.table.ItemKeys;
import io.kvasir.model.table.Table;
import io.kvasir.model.table.TableName;
import io.kvasir.node.partition.command.WriteCommand.Change;
import io.kvasir.node.partition.command.WriteOutcome;
import io.kvasir.node.replica.Replica;
import io.kvasir.proto.ExpressionCache;
import io.kvasir.testkit.Seed;
import io.kvasir.testkit.checker.Verdict;
import io.kvasir.testkit.history.Result;
import io.kvasir.testkit.history.Stamp;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// A simulation of caches of items and of query pages. A writer bypasses them while partitions
/// split and merge, leaders change and responses are reordered. No hit may miss a write older than
/// its stated age, and at rest every hit must equal a strong read. Deterministic for a given seed.
public final class CacheRun extends ClusterRun {
    static final Table TABLE =
            new Table(
                    new TableName("cached"),
                    "id",
                    KeyspaceId.ofCounter(1),
                    KeySchema.of("pk", KeyType.S, "sk", KeyType.S),
                    Table.State.ACTIVE,
                    Instant.EPOCH);

    private static final String CHECKED = "caches";
    private static final int COLLECTIONS = 3;
    private static final int ITEMS_EACH = 3;
    private static final int CACHES = 2;
    private static final int CHILDREN_MAX = 6;
    private static final int ROUNDS = 2;
    private static final int STEPS = 6;
    private static final int STEP_MS_MAX = 800;
    private static final int DELETE_ONE_IN = 6;
    private static final Duration WRITE_PAUSE_MAX = Duration.ofMillis(150);
    private static final Duration READ_PAUSE_MAX = Duration.ofMillis(20);
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    /// An item, or without a sort key a whole collection.
    record Target(String pk, Optional<String> sk) {
        Item key() {
            return Item.of("pk", AttributeValue.of(pk))
                    .with("sk", AttributeValue.of(sk.orElseThrow()));
        }

        private KeyCondition condition() {
            return KeyConditions.bind(
                    new ExpressionCache(),
                    "pk = :pk",
                    Map.of(),
                    Map.of(":pk", AttributeValue.of(pk)));
        }

        KeyRange range() {
            if (sk.isEmpty()) {
                return condition().range(TABLE);
            }
            Bytes key = ItemKeys.ofKey(TABLE, key());
            return new KeyRange(key, key.successor());
        }

        @Nullable Token token(ReplyCache cache, long boundNanos) {
            String table = TABLE.name().value();
            return sk.isEmpty()
                    ? cache.tokenForQuery(table, "", this::condition, boundNanos)
                    : cache.tokenForItem(table, key(), boundNanos);
        }

        /// The names of the items that it covers.
        List<String> names() {
            return sk.map(one -> List.of(pk + "/" + one))
                    .orElseGet(() ->
                            IntStream.range(0, ITEMS_EACH).mapToObj(i -> pk + "/" + i).toList());
        }
    }

    private final SimulatedMerges merges;
    private final CacheHistory history = new CacheHistory();
    private final List<SimulatedCache> caches = new ArrayList<>();
    private final List<Target> items = new ArrayList<>();
    private final List<Target> targets = new ArrayList<>();
    private final List<String> unequal = new ArrayList<>();
    private int compared;
    private int writes;
    private boolean writing;

    public CacheRun(Seed seed) {
        super(
                new SimulatedNodes(seed, PartitionRun.ROUGH, true, "a", "b", "c"),
                seed.random("caches"),
                CHILDREN_MAX);
        merges = new SimulatedMerges(nodes);
        for (int collection = 0; collection < COLLECTIONS; collection++) {
            targets.add(new Target("c" + collection, Optional.empty()));
            for (int item = 0; item < ITEMS_EACH; item++) {
                items.add(new Target("c" + collection, Optional.of(Integer.toString(item))));
            }
        }
        targets.addAll(items);
    }

    /// Runs the simulation and checks the staleness of all hits. Call only once.
    public Verdict play() {
        every(Duration.ofSeconds(1), merges::settle);
        for (int i = 0; i < CACHES; i++) {
            SimulatedCache cache = new SimulatedCache(i, nodes);
            caches.add(cache);
            repeat(READ_PAUSE_MAX, () -> true, () -> read(cache, pick(targets)));
        }
        writing = true;
        repeat(WRITE_PAUSE_MAX, () -> writing, this::write);
        for (int i = 0; i < ROUNDS * STEPS; i++) {
            disturb();
            nodes.simulation.runFor(Duration.ofMillis(random.nextInt(STEP_MS_MAX)));
        }
        writing = false;
        recover();
        nodes.simulation.runFor(TIMEOUT);
        await(merges::isWhole, "the partitions do not cover all keys");
        caches.forEach(cache -> targets.forEach(target -> compare(cache, target)));
        return history.check(CHECKED);
    }

    /// Whether the hits at rest equalled strong reads. Call after `play`.
    public Verdict atRest() {
        return unequal.isEmpty()
                ? new Verdict.Holds(compared)
                : new Verdict.Violated("at rest, a hit differs from a strong read", unequal);
    }

    private void compare(SimulatedCache cache, Target target) {
        List<Found> strong = new ArrayList<>();
        long before = nodes.simulation.nanoTime();
        cache.readStrongly(target.range(), new TreeMap<>(), strong::add);
        await(() -> !strong.isEmpty(), "a strong read did not complete");
        // A write with an unknown outcome may have been applied just before the strong read.
        long read = nodes.simulation.nanoTime();
        while (nodes.simulation.nanoTime() - before < SimulatedNodes.SOON.toNanos()) {
            Optional<Hit<Found>> hit =
                    read(cache, target)
                            .filter(each ->
                                    nodes.simulation.nanoTime()
                                                    - Duration.ofMillis(each.ageMillis()).toNanos()
                                            > read);
            if (hit.isPresent()) {
                compared++;
                if (!hit.get().value().equals(strong.getFirst())) {
                    unequal.add(
                            target
                                    + ": cached "
                                    + hit.get().value()
                                    + ", stored "
                                    + strong.getFirst());
                }
                return;
            }
            nodes.simulation.runFor(READ_PAUSE_MAX);
        }
        throw new AssertionError("the cache does not serve " + target + " after recovery");
    }

    private Optional<Hit<Found>> read(SimulatedCache cache, Target target) {
        long now = nodes.simulation.nanoTime();
        Optional<Hit<Found>> hit = cache.read(target);
        hit.ifPresent(each -> {
            nodes.simulation.trace(target + " " + each);
            history.hit(CHECKED, target.names(), each.value().values(), now, now, each.ageMillis());
        });
        return hit;
    }

    private void disturb() {
        String node = randomNode();
        switch (random.nextInt(12)) {
            case 0, 1, 2 -> {
                merges.note();
                split(pick(items).range().start());
            }
            case 3, 4, 5 -> merges.begin(random);
            case 6 -> crashOrRestart(node);
            case 7 -> nodes.cluster.isolate(node);
            case 8, 9 -> elect(node);
            default -> recover();
        }
    }

    @Override
    List<Replica> serving() {
        return merges.serving();
    }

    private Target pick(List<Target> from) {
        return from.get(random.nextInt(from.size()));
    }

    private void write() {
        Target target = pick(items);
        Bytes key = target.range().start();
        String name = target.names().getFirst();
        @Nullable String value = random.nextInt(DELETE_ONE_IN) == 0 ? null : "v" + ++writes;
        Change change =
                value == null
                        ? new Change.Delete()
                        : put(
                                Item.of("name", AttributeValue.of(name))
                                        .with("value", AttributeValue.of(value)));
        long invoked = nodes.simulation.nanoTime();
        leader(key)
                .ifPresent(replica -> {
                    CompletableFuture<Result> result = new CompletableFuture<>();
                    var _ =
                            result.thenAccept(ended ->
                                    history.write(
                                            name,
                                            value,
                                            invoked,
                                            nodes.simulation.nanoTime(),
                                            ended));
                    nodes.simulation.schedule(
                            TIMEOUT, () -> result.complete(new Result.Unknown("no response")));
                    nodes.simulation.when(
                            replica.proposer()
                                    .submit(
                                            List.of(plainWrite(key, change)),
                                            invoked + TIMEOUT.toNanos()),
                            reply -> result.complete(result(reply.outcomes().getFirst())));
                });
    }

    private static Result result(WriteOutcome outcome) {
        return switch (outcome) {
            case WriteOutcome.Done _ -> new Result.Written(Stamp.NONE);
            case WriteOutcome.Failed failed
                    when failed.code().effect() == ErrorCode.Effect.UNKNOWN ->
                    new Result.Unknown(failed.message());
            case WriteOutcome.Failed _, WriteOutcome.Conflicted _ ->
                    new Result.Rejected("rejected");
        };
    }

    /// Adds a stored item to the values by name.
    static void add(Item item, Map<String, String> values) {
        if (item.get("name") instanceof StringValue(String name)
                && item.get("value") instanceof StringValue(String value)) {
            values.put(name, value);
        }
    }
}
