package io.kvasir.chaos.simulation;

import io.kvasir.cache.KeyConditions;
import io.kvasir.cache.ReplyCache;
import io.kvasir.cache.ReplyCache.Hit;
import io.kvasir.cache.Token;
import io.kvasir.chaos.simulation.SimulatedCache.Found;
import io.kvasir.chaos.simulation.cluster.ClusterScenario;
import io.kvasir.chaos.simulation.cluster.FaultPlan;
import io.kvasir.chaos.simulation.cluster.SimulatedNodes;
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
import io.kvasir.proto.ExpressionCache;
import io.kvasir.testkit.Seed;
import io.kvasir.testkit.checker.Verdict;
import io.kvasir.testkit.history.Result;
import io.kvasir.testkit.history.Stamp;
import io.kvasir.testkit.simulation.Simulation;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// A simulation of caches of items and of query pages. A writer bypasses them while partitions
/// split and merge, leaders change and responses are reordered. No hit may miss a write older than
/// its stated age, and at rest every hit must equal a strong read.
final class CacheRun extends ClusterScenario {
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
    private static final int STEPS = 12;
    private static final int STEP_MS_MAX = 800;
    private static final int DELETE_ONE_IN = 6;
    private static final Duration WRITE_PAUSE_MAX = Duration.ofMillis(150);
    private static final Duration READ_PAUSE_MAX = Duration.ofMillis(20);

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

    private final CacheHistory history = new CacheHistory();
    private final List<SimulatedCache> caches = new ArrayList<>();
    private final List<Target> items = new ArrayList<>();
    private final List<Target> targets = new ArrayList<>();
    private final List<String> unequal = new ArrayList<>();
    private int compared;
    private int writes;

    CacheRun(Seed seed) {
        super(new SimulatedNodes(new Simulation(seed)), "caches", CHILDREN_MAX);

        for (int collection = 0; collection < COLLECTIONS; collection++) {
            targets.add(new Target("c" + collection, Optional.empty()));
            for (int item = 0; item < ITEMS_EACH; item++) {
                items.add(new Target("c" + collection, Optional.of(Integer.toString(item))));
            }
        }
        targets.addAll(items);
    }

    @Override
    protected FaultPlan faults() {
        return new FaultPlan(nodes.names, 1, STEPS)
                .add(3, _ -> controlPlane.split(pick(items).range().start()))
                .add(3, _ -> controlPlane.merge())
                .add(1, this::crashOrRestart)
                .add(1, nodes.cluster::isolate)
                .add(2, this::elect)
                .add(2, _ -> heal());
    }

    @Override
    protected void start() {
        every(Duration.ofSeconds(1), controlPlane::abortMerges);
        for (int i = 0; i < CACHES; i++) {
            SimulatedCache cache = new SimulatedCache(i, nodes, controlPlane.staleRouter());
            caches.add(cache);
            repeat(READ_PAUSE_MAX, () -> true, () -> read(cache, pick(targets)));
        }
        repeat(WRITE_PAUSE_MAX, this::isFaulty, this::write);
    }

    @Override
    protected void afterFault(int step) {
        pause(STEP_MS_MAX);
    }

    @Override
    protected void settle() {
        simulation.runFor(TIMEOUT);
        awaitAllKeysServed();
    }

    @Override
    protected void check(Map<String, Verdict> verdicts) {
        caches.forEach(cache -> targets.forEach(target -> compare(cache, target)));
        verdicts.put("staleness-bound", history.check(CHECKED));
        verdicts.put(
                "cache-equality",
                unequal.isEmpty()
                        ? new Verdict.Holds(compared)
                        : new Verdict.Violated(
                                "at rest, a hit differs from a strong read", unequal));
    }

    private void compare(SimulatedCache cache, Target target) {
        List<Found> strong = new ArrayList<>();
        long before = simulation.nanoTime();
        cache.readStrongly(target.range(), strong::add);
        await(() -> !strong.isEmpty(), "a strong read did not complete");
        // A write with an unknown outcome may have been applied just before the strong read.
        long read = simulation.nanoTime();
        while (simulation.nanoTime() - before < SimulatedNodes.SOON.toNanos()) {
            Optional<Hit<Found>> hit =
                    read(cache, target)
                            .filter(each ->
                                    simulation.nanoTime()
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
            simulation.runFor(READ_PAUSE_MAX);
        }
        throw new AssertionError("the cache does not serve " + target + " after recovery");
    }

    private Optional<Hit<Found>> read(SimulatedCache cache, Target target) {
        long now = simulation.nanoTime();
        Optional<Hit<Found>> hit = cache.read(target);
        hit.ifPresent(each -> {
            simulation.trace(target + " " + each);
            history.hit(CHECKED, target.names(), each.value().values(), now, now, each.ageMillis());
        });
        return hit;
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
        long invoked = simulation.nanoTime();
        CompletableFuture<Result> result = new CompletableFuture<>();
        if (submit(plainWrite(key, change), outcome -> result.complete(result(outcome)))) {
            simulation.schedule(TIMEOUT, () -> result.complete(new Result.Unknown("no response")));
            var _ =
                    result.thenAccept(ended ->
                            history.write(name, value, invoked, simulation.nanoTime(), ended));
        }
    }

    private static Result result(WriteOutcome outcome) {
        return switch (outcome) {
            case WriteOutcome.Done _ -> new Result.Written(Stamp.NONE);
            case WriteOutcome.Failed failed
                    when failed.code().effect() == ErrorCode.Effect.UNKNOWN ->
                    new Result.Unknown(failed.message());
            case WriteOutcome.Failed _, WriteOutcome.Conflicted _, WriteOutcome.TooLarge _ ->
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
