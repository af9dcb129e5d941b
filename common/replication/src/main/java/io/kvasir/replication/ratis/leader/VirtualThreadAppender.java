package io.kvasir.replication.ratis.leader;

import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.leader.LogAppenderBase;
import org.apache.ratis.util.LifeCycle;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A log appender that runs on a virtual thread, because it mostly waits (decision 28). The
/// superclass's platform thread is never started; its state still decides `isRunning`.
abstract class VirtualThreadAppender extends LogAppenderBase {
    private static final Logger LOG = LoggerFactory.getLogger(VirtualThreadAppender.class);

    private static final long FAILURE_PAUSE_MILLIS = 250;

    private final Thread thread;

    /// Set by the first call of `start` or `stopAsync`. Ratis may call either more than once.
    private final AtomicBoolean claimed = new AtomicBoolean();

    private final CompletableFuture<LifeCycle.State> stopped = new CompletableFuture<>();

    VirtualThreadAppender(RaftServer.Division division, LeaderState leader, FollowerInfo follower) {
        super(division, leader, follower);
        thread = Thread.ofVirtual().name(toString()).unstarted(this::runUntilStopped);
    }

    @Override
    public void start() {
        if (claimed.compareAndSet(false, true)) {
            thread.start();
        }
    }

    /// @return completes when the thread has left `run`
    @Override
    public CompletableFuture<LifeCycle.State> stopAsync() {
        var _ = super.stopAsync();
        if (claimed.compareAndSet(false, true)) {
            stopped.complete(LifeCycle.State.CLOSED);
        } else {
            thread.interrupt();
        }
        return stopped;
    }

    /// Ratis would replace a failed appender. Its follower would then count as a new member
    /// forever, and one that is new would be made a voter without any appender.
    private void runUntilStopped() {
        try {
            while (isRunning()) {
                try {
                    run();
                } catch (IOException | RuntimeException | Error e) {
                    if (isRunning()) {
                        LOG.warn("{} failed; resuming it", this, e);
                        Thread.sleep(FAILURE_PAUSE_MILLIS);
                    }
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            var _ = super.stopAsync();
            stopped.complete(LifeCycle.State.CLOSED);
        }
    }
}
