package io.kvasir.jobs.region;

import io.kvasir.jobs.JobResult;
import io.kvasir.jobs.JobRunner;
import io.kvasir.jobs.Lease;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.model.table.TableName;
import io.kvasir.proto.internal.v1.PeerRoute;
import io.kvasir.routing.map.MapCache;
import io.micrometer.core.instrument.MeterRegistry;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The background work of global tables on one router. It creates a coordinator job for each
/// replica that appears in the map, and runs coordinators and links.
public final class RegionJobs implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(RegionJobs.class);
    private static final String COORDINATOR = "region-coordinator";
    private static final int JOBS_MAX = 10_000;
    private static final int CATCH_UPS_PER_PEER_MAX = 8;
    private static final Duration GOSSIP_PERIOD = Duration.ofSeconds(5);

    private final Region region;
    private final MapCache maps;
    private final Semaphore mapChanges = new Semaphore(1);
    private final Map<String, Semaphore> catchUps = new ConcurrentHashMap<>();
    private final Runnable unwatch;
    private final Thread watcher;

    public RegionJobs(Region region, MapCache maps, JobRunner runner, MeterRegistry registry) {
        this.region = region;
        this.maps = maps;
        LinkMetrics metrics = new LinkMetrics(registry);
        runner.register(
                Link.JOB,
                JOBS_MAX,
                lease -> new LinkWorker(region, lease, this::catchUps).run(metrics));
        runner.register(COORDINATOR, JOBS_MAX, this::coordinate);
        unwatch = maps.watch(_ -> mapChanges.release());
        watcher = Thread.ofVirtual().name("kvasir-regions").start(this::watch);
    }

    private Semaphore catchUps(String peer) {
        return catchUps.computeIfAbsent(peer, _ -> new Semaphore(CATCH_UPS_PER_PEER_MAX, true));
    }

    private JobResult coordinate(Lease lease) throws InterruptedException {
        PeerRoute replica = lease.job().state(PeerRoute.parser());
        Coordinator coordinator = new Coordinator(region, replica);
        TableName table = new TableName(replica.getTable());
        for (var before = region.tables().cached(table);
                coordinator.step();
                before = region.tables().cached(table)) {
            // A round that changed the table may have left more to do.
            region.pause(
                    table,
                    region.tables().cached(table).equals(before) ? GOSSIP_PERIOD : Duration.ZERO);
            lease.check();
        }
        return JobResult.DELETED;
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
        watcher.interrupt();
    }
}
