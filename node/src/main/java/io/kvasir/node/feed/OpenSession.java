package io.kvasir.node.feed;

import io.kvasir.model.partition.Epoch;
import io.kvasir.node.partition.FeedProgress;
import java.util.concurrent.atomic.AtomicInteger;

/// A leader's state of the feed session that it has opened. Its progress is ahead of the last
/// checkpoint, and is lost when the session ends.
final class OpenSession {
    final Epoch epoch;
    final long term;
    final Delivery delivery;

    /// The progress of the whole index except its slow parts.
    volatile FeedProgress progress;

    /// When the backfill's current round began: some existing items, then the changes made
    /// meanwhile.
    volatile long roundBegunNanos;

    /// The number of turns in a row that were repeated with a corrected partition map.
    final AtomicInteger redirections = new AtomicInteger();

    private volatile boolean isEnded;

    OpenSession(Epoch epoch, long term, Delivery delivery, FeedProgress progress, long nowNanos) {
        this.epoch = epoch;
        this.term = term;
        this.delivery = delivery;
        this.progress = progress;
        this.roundBegunNanos = nowNanos;
    }

    /// Whether turns may still run in this session.
    boolean isValidFor(FedIndex fed) {
        return !isEnded
                && epoch.equals(fed.state().epoch())
                && fed.stored()
                        .map(FeedProgress::ttlAttribute)
                        .orElse("")
                        .equals(progress.ttlAttribute());
    }

    boolean isEnded() {
        return isEnded;
    }

    void end() {
        isEnded = true;
    }
}
