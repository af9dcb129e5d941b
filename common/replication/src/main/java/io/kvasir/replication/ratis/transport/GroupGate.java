package io.kvasir.replication.ratis.transport;

import io.kvasir.model.Safeguard;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.Stream;
import org.apache.ratis.protocol.RaftGroupId;

/// A per-group lock that serializes append and election calls. Ratis checks a leader's term under
/// its own lock, but appends the entries only after releasing it. A vote granted in between would
/// not see the entries. They would still be acknowledged to the old leader and committed, although
/// the new leader, elected by that vote, lacks them.
public final class GroupGate {
    /// The number of lock stripes. Groups that share one wait for each other, which is harmless.
    private static final int LOCKS = 256;

    private final ReentrantLock[] locks =
            Stream.generate(ReentrantLock::new).limit(LOCKS).toArray(ReentrantLock[]::new);
    private final Duration timeout;

    /// @param timeout the longest wait for the lock, whose holder may be blocked on a stalled disk
    public GroupGate(Duration timeout) {
        this.timeout = timeout;
    }

    /// @return false, without running the call, if the wait for the lock timed out
    public boolean runExclusively(RaftGroupId group, Runnable call) {
        return runExclusively(group, call, timeout);
    }

    /// @return false, without running the call, if another thread holds the lock
    public boolean tryRunExclusively(RaftGroupId group, Runnable call) {
        return runExclusively(group, call, Duration.ZERO);
    }

    private boolean runExclusively(RaftGroupId group, Runnable call, Duration wait) {
        if (Safeguard.APPEND_GATE.isOff()) {
            call.run();
            return true;
        }
        ReentrantLock lock = locks[Math.floorMod(group.hashCode(), LOCKS)];
        try {
            if (!lock.tryLock(wait.toNanos(), TimeUnit.NANOSECONDS)) {
                return false;
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
        try {
            call.run();
            return true;
        } finally {
            lock.unlock();
        }
    }
}
