package io.kvasir.chaos.workload;

import io.kvasir.chaos.tls.Connections;
import io.kvasir.client.KvasirClient;
import io.kvasir.client.KvasirException;
import io.kvasir.client.PageResult;
import io.kvasir.client.Scan;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Item;
import io.kvasir.proto.v1.TableReplica;
import io.kvasir.testkit.history.Action;
import io.kvasir.testkit.history.Result;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;

/// Clients in every region that put, delete and read the same keys of one global table.
public final class RegionWorkload implements AutoCloseable {
    private static final String PROBE = "probe-";
    private static final Duration ADMIN_TIMEOUT = Duration.ofSeconds(30);
    private static final Duration REPLICATION_TIMEOUT = Duration.ofMinutes(3);
    private static final Duration POLL = Duration.ofSeconds(1);
    private static final int INITIAL_OPERATIONS = 500;

    /// Keys go out of use, so that no later write hides an error.
    private static final int OPERATIONS_PER_KEY = 12;

    /// How many of the newest keys an operation chooses from. Few cause concurrent writes, and many
    /// cause writes that are a whole fault apart.
    private static final List<Integer> KEY_WINDOWS = List.of(4, 64, 1024);

    private final WorkloadPlan plan;
    private final String table;
    private final Recorder recorder;
    private final List<Region> regions = new ArrayList<>();
    private final AtomicLong operations = new AtomicLong();
    private final int clientsPerRegion;
    private final ClientThreads threads;

    private record Region(
            int number, String name, KvasirClient admin, AccessPath path, Recorder probes) {}

    /// @param endpoints the routers' gRPC addresses by region
    /// @param connections by region; they must not switch to TLS later
    public RegionWorkload(
            WorkloadPlan plan,
            SequencedMap<String, List<String>> endpoints,
            Map<String, Connections> connections,
            Recorder recorder) {
        this.plan = plan;
        this.table = plan.prefix() + "global";
        this.recorder = recorder;
        this.clientsPerRegion = Math.ceilDiv(plan.clients(), endpoints.size());
        this.threads =
                new ClientThreads(clientsPerRegion * endpoints.size(), plan.operationsPerSecond());
        endpoints.forEach((name, routers) -> {
            Connections own = Objects.requireNonNull(connections.get(name));
            KvasirClient admin =
                    own.client(KvasirClient.builder().endpoints(routers).timeout(ADMIN_TIMEOUT))
                            .get();
            KvasirClient.Builder client =
                    KvasirClient.builder().endpoints(routers).timeout(Workload.TIMEOUT);
            regions.add(
                    new Region(
                            regions.size(),
                            name,
                            admin,
                            new RouterPath(own.client(client), recorder),
                            new Recorder()));
        });
    }

    /// Creates the table in the first region, and adds the others while it has data and load.
    public void start() throws InterruptedException {
        Region first = regions.getFirst();
        first.admin().createTable(table, ItemPlace.SCHEMA);
        RandomGenerator random = plan.seed().random("initial items");
        for (int i = 0; i < INITIAL_OPERATIONS; i++) {
            operate(first, random);
        }
        startClients(first);
        for (Region region : regions.subList(1, regions.size())) {
            first.admin().replicas(table).add(region.name());
            if (!await(() -> isActive(region, first) && isActive(region, region))) {
                throw new IllegalStateException(
                        "the replica in "
                                + region.name()
                                + " did not become active: "
                                + first.admin().replicas(table).list());
            }
            startClients(region);
        }
    }

    private boolean isActive(Region replica, Region observer) {
        return observer.admin().replicas(table).list().getReplicasList().stream()
                .anyMatch(each ->
                        each.getRegion().equals(replica.name())
                                && each.getState() == TableReplica.State.ACTIVE);
    }

    private void startClients(Region region) {
        for (int i = 0; i < clientsPerRegion; i++) {
            RandomGenerator random = plan.seed().random(region.name() + "-" + i);
            threads.start(region.name(), random, () -> operate(region, random));
        }
        String probe = PROBE + region.name();
        threads.start(
                probe,
                plan.seed().random(probe),
                new ProbeClient(
                        new ItemPlace(table, probe),
                        region::path,
                        region.probes(),
                        () -> Probes.PAUSE));
    }

    private void operate(Region region, RandomGenerator random) {
        long number = operations.incrementAndGet();
        int window = KEY_WINDOWS.get(random.nextInt(KEY_WINDOWS.size()));
        String key = "key" + (number / OPERATIONS_PER_KEY - random.nextInt(window));
        Action action =
                switch (random.nextInt(5)) {
                    case 0, 1 -> new Action.Put(region.name() + "/" + number);
                    case 2 -> new Action.Delete();
                    default -> new Action.Read(Action.Consistency.STRONG);
                };
        long invoked = Recorder.now();
        Result result =
                region.path()
                        .perform(
                                new ItemPlace(table, key),
                                action,
                                new ClientSession(),
                                Optional.empty());
        recorder.operation(
                region.name(), region.name(), region.number(), key, action, invoked, result);
    }

    public void stop() throws InterruptedException {
        threads.stop();
    }

    /// A client of each region, which is closed with this workload.
    public SequencedMap<String, KvasirClient> clients() {
        SequencedMap<String, KvasirClient> clients = new LinkedHashMap<>();
        regions.forEach(region -> clients.put(region.name(), region.admin()));
        return clients;
    }

    public List<Recorder.Probe> probes(int region) {
        return regions.get(region).probes().probes();
    }

    /// Scans all regions until they are equal, or until the time is up.
    ///
    /// @return each region's values by key, from the last complete attempt; empty if there was none
    public List<Map<String, String>> readAtRest() throws InterruptedException {
        List<Map<String, String>> last = new ArrayList<>();
        var _ =
                await(() -> {
                    List<Map<String, String>> scanned = regions.stream().map(this::scan).toList();
                    last.clear();
                    last.addAll(scanned);
                    return scanned.stream().allMatch(scanned.getFirst()::equals);
                });
        return last;
    }

    private Map<String, String> scan(Region region) {
        Map<String, String> values = new TreeMap<>();
        for (PageResult page : region.admin().pages(Scan.of(table).strong())) {
            for (Item item : page.items()) {
                if (item.get(ItemPlace.KEY) instanceof AttributeValue.StringValue(String key)
                        && !key.startsWith(PROBE)) {
                    values.put(key, String.valueOf(ItemPlace.shown(Optional.of(item))));
                }
            }
        }
        return values;
    }

    private boolean await(BooleanSupplier condition) throws InterruptedException {
        long start = System.nanoTime();
        while (System.nanoTime() - start < REPLICATION_TIMEOUT.toNanos()) {
            try {
                if (condition.getAsBoolean()) {
                    return true;
                }
            } catch (KvasirException e) {
                recorder.failed("router", e.code(), e.reason());
            }
            Thread.sleep(POLL);
        }
        return false;
    }

    @Override
    public void close() {
        threads.close();
        for (Region region : regions) {
            region.path().close();
            region.admin().close();
        }
    }
}
