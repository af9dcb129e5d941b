package io.kvasir.jobs.region;

import io.kvasir.jobs.JobResult;
import io.kvasir.jobs.JobRunner;
import io.kvasir.jobs.Lease;
import io.kvasir.jobs.SharedLease;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.model.table.Table;
import io.kvasir.model.table.TableName;
import io.kvasir.proto.internal.v1.LinkState;
import io.kvasir.proto.internal.v1.PeerRoute;
import io.kvasir.routing.map.MapCache;
import io.micrometer.core.instrument.MeterRegistry;
import java.time.Duration;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The background work of global tables on one router. It creates a coordinator job for each
/// replica that appears in the map, and runs coordinators and links.
public final class RegionJobs implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(RegionJobs.class);
    private static final String COORDINATOR = "region-coordinator";
    private static final int JOBS_MAX = LocalPeer.WATCHED_LOGS_MAX;
    private static final int PAGES_PER_PEER_MAX = 8;
    private static final Duration GOSSIP_PERIOD = Duration.ofSeconds(5);
    private static final Duration IDLE_GOSSIP_PERIOD_MIN = Duration.ofMinutes(1);
    private static final Duration IDLE_CUT_PERIOD = Duration.ofSeconds(30);

    /// Limits the rate of polls while many links wake.
    private static final Duration IDLE_POLL_PAUSE = Duration.ofMillis(100);

    private final Region region;
    private final MapCache maps;
    private final Semaphore mapChanges = new Semaphore(1);
    private final SharedLease shared;
    private final Map<String, LinkRun> linksByPeer = new ConcurrentHashMap<>();
    private final Runnable unwatch;
    private final ExecutorService threads =
            Executors.newThreadPerTaskExecutor(
                    Thread.ofVirtual().name("kvasir-regions-", 0).factory());

    public RegionJobs(Region region, MapCache maps, JobRunner runner, MeterRegistry registry) {
        this.region = region;
        this.maps = maps;
        this.shared = runner.sharedLease();
        LinkMetrics metrics = new LinkMetrics(registry);
        runner.register(
                Link.JOB,
                JOBS_MAX,
                lease ->
                        linksByPeer
                                .computeIfAbsent(
                                        lease.job()
                                                .state(LinkState.parser())
                                                .getRoute()
                                                .getRegion(),
                                        this::startLinks)
                                .run(lease, metrics));
        runner.register(COORDINATOR, JOBS_MAX, this::coordinate);
        unwatch = maps.watch(_ -> mapChanges.release());
        threads.execute(this::watch);
    }

    private LinkRun startLinks(String peer) {
        IdleLinks idle = new IdleLinks(region, peer);
        repeat(() -> {
            idle.cut();
            return IDLE_CUT_PERIOD;
        });
        repeat(() -> idle.poll() ? IDLE_POLL_PAUSE : LocalPeer.LONG_POLL);
        return new LinkRun(region, shared, idle, new Semaphore(PAGES_PER_PEER_MAX, true));
    }

    /// @param step returns the pause after it
    private void repeat(Supplier<Duration> step) {
        var _ =
                threads.submit(() -> {
                    while (!threads.isShutdown()) {
                        try {
                            Thread.sleep(step.get());
                        } catch (RuntimeException e) {
                            LOG.error("Watching idle tables failed", e);
                            Thread.sleep(GOSSIP_PERIOD);
                        }
                    }
                    return true;
                });
    }

    private JobResult coordinate(Lease lease) throws InterruptedException {
        PeerRoute replica = lease.job().state(PeerRoute.parser());
        Coordinator coordinator = new Coordinator(region, replica);
        TableName table = new TableName(replica.getTable());
        Duration idlePeriod = IDLE_GOSSIP_PERIOD_MIN;
        while (true) {
            Optional<Table> before = region.tables().cached(table);
            if (!coordinator.step()) {
                return JobResult.DELETED;
            }
            // A round that changed the table may have left more to do.
            BooleanSupplier hasChanged = () -> !region.tables().cached(table).equals(before);
            if (coordinator.idleLinks().isEmpty()) {
                idlePeriod = IDLE_GOSSIP_PERIOD_MIN;
                region.pause(table, hasChanged.getAsBoolean() ? Duration.ZERO : GOSSIP_PERIOD);
            } else if (shared.idle(
                    lease,
                    replica,
                    idlePeriod,
                    new SharedLease.Until(
                            new CountDownLatch(1), hasChanged, coordinator.idleLinks()))) {
                idlePeriod =
                        Collections.min(List.of(idlePeriod.multipliedBy(2), SharedLease.IDLE_MAX));
            }
            lease.check();
        }
    }

    private void watch() {
        Set<PeerRoute> started = new HashSet<>();
        try {
            while (true) {
                mapChanges.acquire();
                mapChanges.drainPermits();
                try {
                    start(started);
                } catch (RequestFailedException e) {
                    LOG.debug("Cannot start replication yet: {}", e.getMessage());
                    mapChanges.release();
                }
                Thread.sleep(Coordinator.BUSY_PERIOD);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void start(Set<PeerRoute> started) {
        List<PeerRoute> replicas =
                maps.map().tables().stream()
                        .flatMap(table -> Coordinator.replica(table).stream())
                        .toList();
        started.retainAll(new HashSet<>(replicas));
        for (PeerRoute replica : replicas) {
            if (!started.contains(replica)) {
                var _ = region.jobs().create(COORDINATOR, replica.getFrom(), replica);
                started.add(replica);
            }
        }
    }

    @Override
    public void close() {
        unwatch.run();
        threads.shutdownNow();
    }
}
