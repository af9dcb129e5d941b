package io.kvasir.replication.ratis.leader;

import io.kvasir.replication.AppendResult;
import io.kvasir.replication.GroupId;
import io.kvasir.replication.LogPosition;
import io.kvasir.replication.Outcome;
import io.kvasir.replication.ReplicationMetrics;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// A tracker of in-flight appends. An append that never reached the log is rejected. One that did
/// is committed when it is applied locally. It is rejected once an entry of a later term is applied
/// without it, because terms never decrease. Its outcome is unknown after a timeout, or if a
/// snapshot skips its part of the log.
public final class PendingAppends {
    private static final int PENDING_MAX = 4096;

    /// An append that is neither applied nor lost after this time is stuck on a disk or a quorum.
    private static final long WAIT_NANOS_MAX = 30_000_000_000L;

    public static final class Append {
        private final long callId;
        private final long startNanos;
        private final CompletableFuture<AppendResult> future = new CompletableFuture<>();

        /// The term it was appended in; 0 before it is handed to the log.
        private volatile long term;

        /// The time when its leadership was lost or its log failed; 0 before that.
        private volatile long lostNanos;

        private Append(long callId, long startNanos) {
            this.callId = callId;
            this.startNanos = startNanos;
        }

        public long callId() {
            return callId;
        }

        public CompletableFuture<AppendResult> future() {
            return future;
        }

        /// From now on the entry may be in a log.
        public void handedOver(long inTerm) {
            term = inTerm;
        }

        private void lost(long nowNanos) {
            if (lostNanos == 0) {
                lostNanos = Math.max(1, nowNanos);
            }
        }
    }

    private final GroupId group;
    private final long lostWaitNanos;
    private final ReplicationMetrics metrics;
    private final ConcurrentHashMap<Long, Append> byCallId = new ConcurrentHashMap<>();

    /// The term of the last applied entry. Used only within turns.
    private long reachedTerm;

    public PendingAppends(GroupId group, long lostWaitNanos, ReplicationMetrics metrics) {
        this.group = group;
        this.lostWaitNanos = lostWaitNanos;
        this.metrics = metrics;
    }

    /// Returns null if too many appends are pending.
    public @Nullable Append begin(long callId, long nowNanos) {
        if (byCallId.size() >= PENDING_MAX) {
            return null;
        }
        Append append = new Append(callId, nowNanos);
        byCallId.put(callId, append);
        return append;
    }

    /// Records a failed append. If it was already handed to the log, its outcome stays open.
    public void failed(Append append, String reason, long nowNanos) {
        if (append.term == 0) {
            end(append, new AppendResult.Rejected(reason), nowNanos);
        } else {
            append.lost(nowNanos);
        }
    }

    /// Must not run concurrently with `handedOver`.
    public void leadershipLost(long nowNanos) {
        for (Append append : byCallId.values()) {
            if (append.term != 0) {
                append.lost(nowNanos);
            }
        }
    }

    public void applied(long callId, LogPosition position, Outcome outcome) {
        Append append = byCallId.get(callId);
        if (append != null) {
            end(append, new AppendResult.Committed(position, outcome), System.nanoTime());
        }
    }

    /// Records that an entry of this term was applied. Pending appends of earlier terms never will
    /// be.
    public void reachedTerm(long term) {
        // A replica that has applied a term appends in no earlier one.
        if (term == reachedTerm) {
            return;
        }
        reachedTerm = term;
        endAll(
                append -> append.term != 0 && append.term < term,
                append ->
                        new AppendResult.Rejected(
                                "term "
                                        + append.term
                                        + " ended without the entry; term "
                                        + term
                                        + " is applied"));
    }

    /// Records that a snapshot replaced the state. It may or may not contain the pending entries.
    public void replaced() {
        endAll(
                append -> append.term != 0,
                _ -> new AppendResult.Unknown("the state was replaced by a snapshot"));
    }

    /// Records that the disk hangs, so that this replica will not learn the outcomes in time.
    public void stalled() {
        endAll(
                append -> append.term != 0,
                _ -> new AppendResult.Unknown("the leader's disk hangs"));
    }

    public void tick(long nowNanos) {
        endAll(
                append ->
                        append.term != 0
                                && (append.lostNanos != 0
                                        ? nowNanos - append.lostNanos > lostWaitNanos
                                        : nowNanos - append.startNanos > WAIT_NANOS_MAX),
                _ -> new AppendResult.Unknown("timed out before the outcome was known"));
    }

    public void close() {
        endAll(
                _ -> true,
                append ->
                        append.term == 0
                                ? new AppendResult.Rejected("the replica was closed")
                                : new AppendResult.Unknown("the replica was closed"));
    }

    private void endAll(Predicate<Append> which, Function<Append, AppendResult> result) {
        if (byCallId.isEmpty()) {
            return;
        }
        List<Append> ended = new ArrayList<>();
        for (Append append : byCallId.values()) {
            if (which.test(append)) {
                ended.add(append);
            }
        }
        ended.sort((a, b) -> Long.compare(a.callId, b.callId));
        long now = System.nanoTime();
        for (Append append : ended) {
            end(append, result.apply(append), now);
        }
    }

    private void end(Append append, AppendResult result, long nowNanos) {
        if (byCallId.remove(append.callId, append)) {
            metrics.appendEnded(group, result, Math.max(0, nowNanos - append.startNanos));
            append.future.complete(result);
        }
    }
}
