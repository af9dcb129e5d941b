package io.kvasir.jobs.region;

import io.kvasir.model.error.RequestFailedException;
import io.kvasir.proto.internal.v1.PeerWatchRequest;
import io.kvasir.proto.internal.v1.PeerWatchResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A router's watch on the logs of all its idle links from one region, which share one long poll
/// and one cut. A link is idle once a cut shows that no region has written to its table since the
/// link was offered. Any doubt ends that, and the link then reads the log and reports errors
/// itself.
///
/// [#cut] and [#poll] may run concurrently.
public final class IdleLinks {
    private static final Logger LOG = LoggerFactory.getLogger(IdleLinks.class);

    /// A poll's cost grows with its links, so it waits longer for more of them.
    private static final long WAIT_MS_PER_LINK = 40;

    private static final long ROUND_TRIP_MS_MAX = 1_000;

    private final Region region;
    private final String peer;
    private final List<Watch> watches = new ArrayList<>();

    /// The watch on one link's log.
    public static final class Watch {
        private final Link link;
        private final long after;
        private final CountDownLatch ended = new CountDownLatch(1);

        /// The highest version that a cut has closed; 0 before the first.
        private volatile long idleTo;

        private volatile long currentMs;

        /// When the response to the current poll is overdue; 0 before the first poll.
        private volatile long overdueMs;

        private Watch(Link link, long after) {
            this.link = link;
            this.after = after;
        }

        /// Advances the link to the last cut.
        public void advanceLink() {
            link.skip(after, idleTo);
        }

        /// Whether the link can stop reading the log.
        boolean isPolled() {
            return overdueMs != 0 && !hasEnded();
        }

        boolean isOverdueAt(long nowMs) {
            return nowMs > overdueMs;
        }

        /// The last time at which the peer reported no change.
        long currentMs() {
            return currentMs;
        }

        CountDownLatch ended() {
            return ended;
        }

        boolean hasEnded() {
            return ended.getCount() == 0;
        }

        void end() {
            ended.countDown();
        }
    }

    public IdleLinks(Region region, String peer) {
        this.region = region;
        this.peer = peer;
    }

    /// Includes a link in the next cut. The watch has ended already unless the link is caught up.
    public synchronized Watch offer(Link link) {
        Watch watch = new Watch(link, link.caughtUpTo());
        if (watch.after == 0) {
            watch.end();
        } else {
            watches.add(watch);
        }
        return watch;
    }

    private synchronized List<Watch> open() {
        watches.removeIf(Watch::hasEnded);
        return List.copyOf(watches);
    }

    /// Cuts the logs of all offered links.
    public void cut() {
        List<Watch> all = open();
        var request = PeerWatchRequest.newBuilder().setCut(true).build();
        if (!all.isEmpty()) {
            check(all, request);
        }
    }

    /// Waits for a change in the log of any idle link.
    ///
    /// @return false if no link is idle
    boolean poll() {
        List<Watch> idle = open().stream().filter(watch -> watch.idleTo != 0).toList();
        if (idle.isEmpty()) {
            return false;
        }
        long waitMs =
                Math.clamp(
                        idle.size() * WAIT_MS_PER_LINK,
                        LocalPeer.LONG_POLL.toMillis(),
                        LocalPeer.WATCH_WAIT_MS_MAX);
        long overdueMs =
                region.nowMs() + waitMs + LocalPeer.WATCH_TIMEOUT.toMillis() + ROUND_TRIP_MS_MAX;
        idle.forEach(watch -> watch.overdueMs = overdueMs);
        check(idle, PeerWatchRequest.newBuilder().setWaitMs((int) waitMs).build());
        return true;
    }

    /// The second attempt goes to another router, so that the restart of one wakes no link.
    private void check(List<Watch> sent, PeerWatchRequest options) {
        if (!send(sent, options) && !send(sent, options.toBuilder().clearWaitMs().build())) {
            sent.forEach(Watch::end);
        }
    }

    /// Returns whether the peer responded.
    private boolean send(List<Watch> sent, PeerWatchRequest options) {
        PeerWatchRequest.Builder request = options.toBuilder();
        sent.forEach(watch ->
                request.addLogsBuilder()
                        .setRoute(watch.link.route())
                        .setAfter(Math.max(watch.after, watch.idleTo)));
        PeerWatchResponse response;
        try {
            response = region.peers().apply(peer).watchLogs(request.build());
        } catch (RequestFailedException e) {
            LOG.debug("Cannot watch the idle tables of region {}: {}", peer, e.getMessage());
            return false;
        }
        // A poll ends at the first change, before all partitions have responded.
        boolean isComplete = options.getCut() || !response.getIdleToList().contains(0L);
        long nowMs = region.nowMs();
        for (int i = 0; i < sent.size(); i++) {
            Watch watch = sent.get(i);
            if (response.getIdleTo(i) == 0) {
                watch.end();
            } else if (isComplete) {
                watch.currentMs = nowMs;
                if (options.getCut()) {
                    long known = watch.idleTo;
                    watch.idleTo = Math.max(known, response.getIdleTo(i));
                }
            }
        }
        return true;
    }
}
