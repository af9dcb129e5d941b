package io.kvasir.replication.ratis.leader;

import io.kvasir.model.partition.ReplicaId;
import io.kvasir.replication.Leadership;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A queue that orders leadership events from several Ratis threads and delivers them one at a
/// time. No lock is held during delivery: a thread that finds no delivery in progress drains the
/// queue.
public final class LeadershipTracker {
    private final ReplicaId self;
    private final Consumer<Leadership> listener;
    private final ArrayDeque<Leadership> undelivered = new ArrayDeque<>();
    private boolean delivering;
    private Leadership last = new Leadership(0, Optional.empty(), false);
    private long ledTerm;
    private long lostTerm;
    private volatile long readyTerm;
    private volatile @Nullable ReplicaId otherLeader;

    public LeadershipTracker(ReplicaId self, Consumer<Leadership> listener) {
        this.self = self;
        this.listener = listener;
    }

    /// The term in which this replica was last reported as the ready leader; 0 if it is not.
    public long readyTerm() {
        return readyTerm;
    }

    /// The latest known leader other than this replica.
    public Optional<ReplicaId> otherLeader() {
        return Optional.ofNullable(otherLeader);
    }

    public void known(long term, ReplicaId leader) {
        synchronized (this) {
            if (term < last.term()) {
                return;
            }
            if (leader.equals(self)) {
                ledTerm = term;
            } else {
                readyTerm = 0;
                otherLeader = leader;
            }
            put(new Leadership(term, Optional.of(leader), false));
        }
        deliver();
    }

    public void ready(long term) {
        synchronized (this) {
            if (term != ledTerm || term <= lostTerm || term < last.term()) {
                return;
            }
            readyTerm = term;
            put(new Leadership(term, Optional.of(self), true));
        }
        deliver();
    }

    /// This replica's leadership ended.
    public void lost() {
        synchronized (this) {
            lostTerm = ledTerm;
            readyTerm = 0;
            put(new Leadership(last.term(), Optional.empty(), false));
        }
        deliver();
    }

    private void put(Leadership next) {
        if (!next.equals(last)) {
            last = next;
            undelivered.add(next);
        }
    }

    private void deliver() {
        while (true) {
            Leadership next;
            synchronized (this) {
                if (delivering || undelivered.isEmpty()) {
                    return;
                }
                delivering = true;
                next = undelivered.remove();
            }
            try {
                listener.accept(next);
            } finally {
                synchronized (this) {
                    delivering = false;
                }
            }
        }
    }
}
