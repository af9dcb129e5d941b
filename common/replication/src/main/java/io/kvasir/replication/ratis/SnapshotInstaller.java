package io.kvasir.replication.ratis;

import io.kvasir.model.partition.ReplicaId;
import io.kvasir.replication.GroupId;
import io.kvasir.replication.LogPosition;
import io.kvasir.replication.Member;
import io.kvasir.replication.ReplicationMetrics;
import java.io.IOException;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.server.protocol.TermIndex;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The snapshot installer for all groups of a process, with a limit on concurrent pulls. A leader
/// repeats its notification immediately after a failed pull, so a failure is reported only after a
/// backoff.
final class SnapshotInstaller {
    private static final Logger LOG = LoggerFactory.getLogger(SnapshotInstaller.class);
    private static final int PAUSE_DOUBLINGS_MAX = 5;
    private static final long CLOSE_WAIT_MILLIS = 5000;

    /// The replica whose state is to be replaced.
    interface Target {
        GroupId group();

        LogPosition install(Member source, LogPosition atLeast)
                throws IOException, InterruptedException;
    }

    private final Semaphore permits;
    private final Duration pause;
    private final FatalHandler fatal;
    private final ReplicationMetrics metrics;
    private final Set<Thread> running = ConcurrentHashMap.newKeySet();
    private final ConcurrentHashMap<GroupId, Integer> failures = new ConcurrentHashMap<>();
    private final ConcurrentHashMap<GroupId, Source> sources = new ConcurrentHashMap<>();
    private volatile boolean closed;

    /// The source of a snapshot.
    ///
    /// @param replaced opens when another replica becomes the leader
    private record Source(Member leader, CountDownLatch replaced) {}

    SnapshotInstaller(
            int installsMax, Duration pause, FatalHandler fatal, ReplicationMetrics metrics) {
        this.permits = new Semaphore(installsMax, true);
        this.pause = pause;
        this.fatal = fatal;
        this.metrics = metrics;
    }

    CompletableFuture<TermIndex> install(Target target, Member source, LogPosition atLeast) {
        CompletableFuture<TermIndex> done = new CompletableFuture<>();
        Source from = new Source(source, new CountDownLatch(1));
        sources.put(target.group(), from);
        Thread.Builder builder = Thread.ofPlatform().daemon().name("install-" + target.group());
        Thread thread = builder.unstarted(() -> run(target, from, atLeast, done));
        running.add(thread);
        thread.start();
        return done;
    }

    private void run(
            Target target, Source from, LogPosition atLeast, CompletableFuture<TermIndex> done) {
        try {
            if (closed) {
                throw new InterruptedException("closed");
            }
            done.complete(pull(target, from.leader(), atLeast));
        } catch (IOException e) {
            backoff(target.group(), from, e);
            done.completeExceptionally(e);
        } catch (InterruptedException e) {
            done.completeExceptionally(e);
        } catch (RuntimeException | Error e) {
            boolean requested = closed;
            // The replica's state is now unknown, so start no further installation. If one began
            // and failed, it would mark the log as intact again, as if this one had never been
            // attempted.
            closed = true;
            done.completeExceptionally(e);
            if (!requested) {
                fatal.fatal(target.group() + ": installing a snapshot failed", e);
            }
        } finally {
            running.remove(Thread.currentThread());
            sources.remove(target.group(), from);
        }
    }

    /// Ends the backoff when the leader changes, because the new one may be able to serve a
    /// snapshot.
    void leads(GroupId group, ReplicaId leader) {
        Source source = sources.get(group);
        if (source != null && !source.leader().replica().equals(leader)) {
            source.replaced().countDown();
        }
    }

    private TermIndex pull(Target target, Member source, LogPosition atLeast)
            throws IOException, InterruptedException {
        permits.acquire();
        long begun = System.nanoTime();
        boolean done = false;
        try {
            LOG.info(
                    "{}: pulling a snapshot from {}, at least {}", target.group(), source, atLeast);
            LogPosition position = target.install(source, atLeast);
            LOG.info("{}: installed a snapshot at {}", target.group(), position);
            failures.remove(target.group());
            done = true;
            return TermIndex.valueOf(position.term(), position.index());
        } finally {
            permits.release();
            metrics.installed(target.group(), done, System.nanoTime() - begun);
        }
    }

    private void backoff(GroupId group, Source from, IOException cause) {
        int failed = failures.merge(group, 1, Integer::sum);
        Duration backoff = pause.multipliedBy(1L << Math.min(failed - 1, PAUSE_DOUBLINGS_MAX));
        LOG.warn(
                "{}: snapshot pull failed {} times; retrying in {}", group, failed, backoff, cause);
        try {
            if (from.replaced().await(backoff.toNanos(), TimeUnit.NANOSECONDS)) {
                failures.remove(group);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /// Interrupts running installations and waits briefly for them to end.
    void close() {
        closed = true;
        for (Thread thread : running) {
            thread.interrupt();
        }
        try {
            for (Thread thread : running) {
                thread.join(CLOSE_WAIT_MILLIS);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
