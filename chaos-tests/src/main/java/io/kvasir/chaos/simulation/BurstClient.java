package io.kvasir.chaos.simulation;

import io.kvasir.chaos.simulation.cluster.SimulatedNodes;
import io.kvasir.chaos.simulation.cluster.SimulatedRouter;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Item;
import io.kvasir.model.table.TableName;
import io.kvasir.routing.Caller;
import io.kvasir.routing.request.ByIndex;
import io.kvasir.routing.request.DataRequest;
import io.kvasir.routing.request.DeleteItem;
import io.kvasir.routing.request.EncodedItem;
import io.kvasir.routing.request.Page;
import io.kvasir.routing.request.PageOptions;
import io.kvasir.routing.request.PutItem;
import io.kvasir.routing.request.ReadOptions;
import io.kvasir.routing.request.Scan;
import io.kvasir.routing.request.WriteOptions;
import io.kvasir.routing.request.WriteReply;
import io.kvasir.testkit.simulation.Simulation;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/// A client of the routers' data plane. It writes several of its own items at once, so that routers
/// batch them, and then reads them strongly from the table or its global index. An item whose write
/// has failed is no longer used.
final class BurstClient {
    static final String KEY = "k";
    static final String GROUP = "g";

    private static final int ITEMS = 12;
    private static final int BURST_MAX = 8;
    private static final long PAUSE_NANOS_MAX = Duration.ofMillis(400).toNanos();
    private static final int FINAL_ATTEMPTS_MAX = 5;

    private final Simulation simulation;
    private final RandomGenerator random;
    private final String name;
    private final TableName table;
    private final String index;
    private final Supplier<SimulatedRouter> routers;
    private final Consumer<String> missed;

    /// The items known to be written, by key; empty means deleted.
    private final Map<String, Optional<Item>> written = new TreeMap<>();

    private int writes;
    private int readings;
    private boolean stopped;
    private boolean done;

    /// @param missed receives what a read failed to show
    BurstClient(
            Simulation simulation,
            String name,
            TableName table,
            String index,
            Supplier<SimulatedRouter> routers,
            Consumer<String> missed) {
        this.simulation = simulation;
        this.random = simulation.random(name);
        this.name = name;
        this.table = table;
        this.index = index;
        this.routers = routers;
        this.missed = missed;
    }

    void next() {
        done = stopped;
        if (!stopped) {
            simulation.scheduleNanos(random.nextLong(PAUSE_NANOS_MAX), this::burst);
        }
    }

    void stop() {
        stopped = true;
    }

    boolean isDone() {
        return done;
    }

    int readings() {
        return readings;
    }

    private void burst() {
        SimulatedRouter router = routers.get();
        var all = new CompletableFuture<?>[1 + random.nextInt(BURST_MAX)];
        for (int i = 0; i < all.length; i++) {
            List<String> known = List.copyOf(written.keySet());
            all[i] =
                    write(
                            router,
                            known.size() + i < ITEMS || known.isEmpty()
                                    ? name + "-" + writes
                                    : known.get(random.nextInt(known.size())));
        }
        simulation.when(
                CompletableFuture.allOf(all),
                _ -> simulation.when(read(routers.get(), random.nextBoolean()), _ -> next()));
    }

    private CompletableFuture<Void> write(SimulatedRouter router, String key) {
        Item keyed = Item.of(KEY, AttributeValue.of(key));
        Optional<Item> item =
                Optional.of(keyed.with(GROUP, AttributeValue.of("group" + writes++)))
                        .filter(_ -> random.nextInt(5) > 0);
        WriteOptions options =
                WriteOptions.DEFAULT.withClientRequestToken(
                        random.nextBoolean() ? name + "-" + writes : "");
        DataRequest<WriteReply> request =
                item.isPresent()
                        ? new PutItem(table, EncodedItem.of(item.get()), options)
                        : new DeleteItem(table, keyed, options);
        written.remove(key);
        return call(router, request)
                .thenAccept(reply -> reply.ifPresent(_ -> written.put(key, item)));
    }

    private <R> CompletableFuture<Optional<R>> call(
            SimulatedRouter router, DataRequest<R> request) {
        return router.call(
                deadline -> router.core.data().execute(request, Caller.anonymous(name, deadline)));
    }

    /// @return completes with whether the read succeeded
    private CompletableFuture<Boolean> read(SimulatedRouter router, boolean byIndex) {
        Scan scan =
                new Scan(
                        table,
                        Optional.of(new ByIndex(index, false)).filter(_ -> byIndex),
                        0,
                        1,
                        PageOptions.DEFAULT.withRead(ReadOptions.STRONG));
        return call(router, scan)
                .thenApply(page -> {
                    page.ifPresent(found -> judge(scan, found));
                    return page.isPresent();
                });
    }

    /// Another client's item may be found twice while it moves within the index.
    private void judge(Scan scan, Page page) {
        readings++;
        written.forEach((key, item) -> {
            List<Item> found =
                    page.items().stream()
                            .map(EncodedItem::item)
                            .filter(each -> AttributeValue.of(key).equals(each.get(KEY)))
                            .toList();
            if (!found.equals(item.stream().toList())) {
                missed.accept(
                        "%s shows %s of %s, and not %s"
                                .formatted(
                                        scan.index().map(ByIndex::index).orElse("the table"),
                                        found,
                                        key,
                                        item));
            }
        });
    }

    /// Reads the table through a router, which must succeed.
    void readAll(SimulatedRouter router) {
        for (int i = 0; i < FINAL_ATTEMPTS_MAX; i++) {
            if (simulation.await(read(router, false), SimulatedNodes.SOON)) {
                return;
            }
        }
        missed.accept("a router does not serve after recovery");
    }
}
