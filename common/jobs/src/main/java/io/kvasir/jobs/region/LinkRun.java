package io.kvasir.jobs.region;

import io.kvasir.jobs.JobResult;
import io.kvasir.jobs.Lease;
import io.kvasir.jobs.SharedLease;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.proto.internal.v1.LinkState;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Semaphore;

/// The run of a link's job, which alternates between a [LinkWorker] and [IdleLinks].
record LinkRun(Region region, SharedLease shared, IdleLinks idleLinks, Semaphore catchUps) {
    /// Covers the age of the last cut.
    private static final Duration SETTLE_MARGIN = Duration.ofMinutes(2);

    private static final int HOURS_PER_CHECKPOINT = 24;

    /// Runs until the lease is lost or the router stops.
    JobResult run(Lease lease, LinkMetrics metrics) throws InterruptedException {
        LinkState state = lease.job().state(LinkState.parser());
        Link link = new Link(region, state);
        // In a stored state of an earlier release, the flag can be set beside a lag.
        if (state.getIdle() && state.getLagMs() == 0) {
            link.resume(lease.job().updated().toEpochMilli());
        }
        LinkMetrics.Meters meters = metrics.add(link);
        try {
            while (true) {
                IdleLinks.Watch watch =
                        new LinkWorker(region, lease, link, catchUps).run(meters, idleLinks);
                link.suspend();
                try {
                    idle(lease, link, watch);
                } catch (RequestFailedException e) {
                    // Replication continues without the job table for as long as the lease lasts.
                    lease.check();
                } finally {
                    watch.end();
                }
                watch.advanceLink();
                link.resume(watch.currentMs());
            }
        } finally {
            metrics.remove(link);
        }
    }

    /// Stored progress advances the settled version, which changes the table in every region. So it
    /// is stored once to settle the last writes, and then only daily.
    private void idle(Lease lease, Link link, IdleLinks.Watch watch) throws InterruptedException {
        var until =
                new SharedLease.Until(
                        watch.ended(), () -> watch.isOverdueAt(region.nowMs()), List.of());
        watch.advanceLink();
        Duration time = region.settlePeriod().plus(SETTLE_MARGIN);
        for (int hours = 0;
                shared.idle(lease, link.state().toBuilder().clearError().build(), time, until);
                hours++) {
            if (hours % HOURS_PER_CHECKPOINT == 0) {
                watch.advanceLink();
            }
            time = SharedLease.IDLE_MAX;
        }
    }
}
