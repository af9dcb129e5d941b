package io.kvasir.jobs.region;

import io.kvasir.jobs.Lease;
import io.kvasir.model.Bytes;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.model.error.RequestFailure;
import io.kvasir.model.table.TableName;
import io.kvasir.proto.Errors;
import io.kvasir.proto.internal.v1.LinkState;
import io.kvasir.proto.internal.v1.PeerRoute;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The threads of a leased [Link]: one for each cursor, one for cuts, and the job's own for
/// checkpoints. A slow partition, cut or checkpoint therefore delays no other writes.
final class LinkWorker {
    private static final Logger LOG = LoggerFactory.getLogger(LinkWorker.class);

    /// Lets writes accumulate between pages, so that they share their calls and log entries.
    private static final Duration BATCH_PAUSE = Duration.ofMillis(40);

    private static final Duration RETRY_PAUSE = Duration.ofMillis(300);
    private static final Duration CUT_PERIOD = Duration.ofSeconds(10);
    private static final Duration CHECKPOINT_PERIOD = Duration.ofSeconds(3);

    private final Region region;
    private final Lease lease;
    private final Semaphore catchUps;
    private final Link link;
    private final PeerRoute route;
    private final Set<Bytes> running = ConcurrentHashMap.newKeySet();

    /// The current failures, by cursor; without a key, that of the cuts.
    private final Map<Optional<Bytes>, String> errors = new ConcurrentHashMap<>();

    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();

    /// @param catchUps limits the full pages that cursors read at a time, and so their memory
    LinkWorker(Region region, Lease lease, Link link, Semaphore catchUps) {
        this.region = region;
        this.lease = lease;
        this.link = link;
        this.route = link.route();
        this.catchUps = catchUps;
    }

    /// Runs until the link is idle, the lease is lost or the router stops.
    IdleLinks.Watch run(LinkMetrics.Meters meters, IdleLinks idle) throws InterruptedException {
        IdleLinks.Watch watch = idle.offer(link);
        try {
            var _ = threads.submit(this::cut);
            while (!watch.isPolled() || !errors.isEmpty()) {
                if (watch.hasEnded()) {
                    watch = idle.offer(link);
                }
                startCursors(meters);
                pause(CHECKPOINT_PERIOD);
                checkpoint();
            }
            return watch;
        } catch (InterruptedException | RuntimeException e) {
            watch.end();
            throw e;
        } finally {
            threads.shutdownNow();
        }
    }

    private void checkpoint() {
        String error = errors.values().stream().sorted().findFirst().orElse("");
        LinkState saved = lease.job().state(LinkState.parser());
        try {
            lease.checkpoint(link.state().toBuilder().setError(error).build());
        } catch (RequestFailedException e) {
            // Replication continues without the job table for as long as the lease lasts.
            lease.check();
            return;
        }
        if (error.isEmpty() != saved.getError().isEmpty()) {
            LOG.atLevel(error.isEmpty() ? org.slf4j.event.Level.INFO : org.slf4j.event.Level.WARN)
                    .log(
                            "Replication of table {} from {} {}",
                            route.getTable(),
                            route.getRegion(),
                            error.isEmpty() ? "has resumed" : "is interrupted: " + error);
        }
    }

    private void startCursors(LinkMetrics.Meters meters) {
        for (Bytes start : link.cursors()) {
            if (!threads.isShutdown() && running.add(start)) {
                var _ = threads.submit(() -> follow(start, meters));
            }
        }
    }

    private @Nullable Void follow(Bytes start, LinkMetrics.Meters meters)
            throws InterruptedException {
        PageWindow window = new PageWindow(catchUps, System::nanoTime);
        try {
            while (!threads.isShutdown()) {
                try {
                    Optional<Link.Progress> progress =
                            link.isCaughtUp(start)
                                    ? link.advance(start, 1)
                                    : window.run(pages -> link.advance(start, pages));
                    errors.remove(Optional.of(start));
                    if (progress.isEmpty()) {
                        break;
                    }
                    meters.add(progress.get());
                    startCursors(meters);
                    Thread.sleep(progress.get().more() ? Duration.ZERO : BATCH_PAUSE);
                } catch (RuntimeException e) {
                    failed(Optional.of(start), e);
                }
            }
            return null;
        } finally {
            running.remove(start);
        }
    }

    private @Nullable Void cut() throws InterruptedException {
        while (!threads.isShutdown()) {
            try {
                link.cut();
                errors.remove(Optional.<Bytes>empty());
                pause(CUT_PERIOD);
            } catch (RuntimeException e) {
                failed(Optional.empty(), e);
            }
        }
        return null;
    }

    private void failed(Optional<Bytes> cursor, RuntimeException e) throws InterruptedException {
        RequestFailure failure = Errors.of(e);
        // These occur briefly in every change of replicas.
        boolean isExpected =
                (failure.code() == ErrorCode.TABLE_IN_USE
                                || failure.code() == ErrorCode.TABLE_NOT_FOUND)
                        && link.lagMs() < Region.TIMEOUT.toMillis();
        if (!isExpected
                && errors.put(cursor, failure.message()) == null
                && !(e instanceof RequestFailedException)
                && !threads.isShutdown()) {
            LOG.error("Replication of table {} failed", route.getTable(), e);
        }
        Thread.sleep(RETRY_PAUSE);
    }

    private void pause(Duration period) throws InterruptedException {
        region.pause(new TableName(route.getTable()), period);
    }
}
