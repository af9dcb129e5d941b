package io.kvasir.routing.node;

import io.grpc.Context;
import io.grpc.Deadline;
import io.kvasir.proto.internal.v1.WriteRequest;
import io.kvasir.proto.internal.v1.WriteResponse;
import io.kvasir.routing.rpc.BatchScope;
import io.kvasir.routing.rpc.CallResult;
import io.kvasir.routing.rpc.Timer;
import io.kvasir.routing.rpc.WriteManyCall.Ended;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/// A batcher of writes and transaction steps to one node, across its partitions (decision 38). At
/// low concurrency nothing waits. Under load there is one call at a time, carrying all writes that
/// waited when it began, and the node evaluates, syncs and replicates them together.
public final class NodeBatcher {
    /// The maximum of single-request calls in flight. With only one, a few callers would wait for
    /// each other and gain nothing.
    public static final int ALONE_MAX = 4;

    /// Requests whose deadlines differ by more than this are not batched, so each completes shortly
    /// after its own deadline at the latest.
    public static final long DEADLINE_SPREAD_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    /// Calls that take longer are not awaited, so a slow partition does not block others.
    static final long WAIT_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(10);

    /// A request of this size gains nothing from batching.
    static final int LARGE_BYTES = 64 << 10;

    /// A batch that reaches either limit is sent without waiting for earlier calls.
    static final int CALL_BYTES = 512 << 10;

    static final int CALL_REQUESTS = 256;

    private record Write(
            WriteRequest request,
            Deadline deadline,
            CompletableFuture<CallResult<WriteResponse>> result,
            AtomicBoolean awaited) {}

    private final WriteTarget node;
    private final Timer timer;

    private List<Write> waiting = new ArrayList<>();
    private int waitingBytes;

    /// The number of requests in awaited calls.
    private int inFlight;

    /// An awaited call carries several requests.
    private boolean shared;

    /// Incremented when the calls in flight are no longer awaited.
    private int generation;

    /// Incremented when the queue is drained, so that stale timers are ignored.
    private long turn;

    NodeBatcher(WriteTarget node, Timer timer) {
        this.node = node;
        this.timer = timer;
    }

    /// Writes from one `BatchScope` are sent together.
    CompletableFuture<CallResult<WriteResponse>> send(WriteRequest request, Deadline deadline) {
        int bytes = request.getSerializedSize();
        if (bytes >= LARGE_BYTES || !node.takesMany()) {
            return node.write(request, deadline);
        }
        Write write =
                new Write(
                        request,
                        deadline,
                        new CompletableFuture<>(),
                        new AtomicBoolean(!isCleanUp(request)));
        long mine;
        boolean isFirst;
        boolean isOpen;
        Call full;
        synchronized (this) {
            waiting.add(write);
            waitingBytes += bytes;
            mine = turn;
            isFirst = waiting.size() == 1;
            isOpen = isOpen();
            full = waitingBytes >= CALL_BYTES || waiting.size() >= CALL_REQUESTS ? take() : null;
        }
        if (full != null) {
            full.begin();
        } else if (isFirst && isOpen) {
            BatchScope.defer(() -> begin(mine));
        } else if (isFirst) {
            beginSoon(mine);
        }
        return write.result();
    }

    /// A caller's next request must not wait for the clean-up of its last transaction.
    private static boolean isCleanUp(WriteRequest request) {
        return request.getStep().hasResolve() || request.getStep().hasFinish();
    }

    private boolean isOpen() {
        return inFlight < ALONE_MAX && !shared;
    }

    private void beginSoon(long ofTurn) {
        try {
            timer.after(WAIT_NANOS_MAX, () -> begin(ofTurn));
        } catch (RejectedExecutionException closing) {
            begin(ofTurn);
        }
    }

    /// Sends the waiting writes, unless they were already sent.
    private void begin(long ofTurn) {
        Call call;
        synchronized (this) {
            if (ofTurn != turn || waiting.isEmpty()) {
                return;
            }
            call = take();
        }
        call.begin();
    }

    private Call take() {
        if (!isOpen()) {
            generation++;
            inFlight = 0;
        }
        Call call = new Call(waiting, generation);
        inFlight += call.awaited;
        shared = call.awaited > 1;
        waiting = new ArrayList<>();
        waitingBytes = 0;
        turn++;
        return call;
    }

    /// A batch of writes.
    private final class Call {
        private final List<Write> writes;
        private final int ofGeneration;
        private final int awaited;

        /// Guarded by the batcher.
        private int open;

        Call(List<Write> writes, int ofGeneration) {
            this.writes = writes;
            this.ofGeneration = ofGeneration;
            for (Write write : writes) {
                open += write.awaited().get() ? 1 : 0;
            }
            this.awaited = open;
        }

        /// Sends outside the triggering caller's gRPC context: when that ends, gRPC would cancel
        /// the other callers' writes too.
        void begin() {
            Context caller = Context.ROOT.attach();
            try {
                writes.sort(Comparator.comparing(Write::deadline));
                for (int from = 0; from < writes.size(); ) {
                    List<Write> alike = alike(writes.subList(from, writes.size()));
                    from += alike.size();
                    if (alike.size() == 1 && !alike.getFirst().request().hasStep()) {
                        sendAlone(alike.getFirst());
                    } else {
                        sendTogether(alike);
                    }
                }
            } finally {
                Context.ROOT.detach(caller);
            }
        }

        private void sendAlone(Write write) {
            var unused =
                    node.write(write.request(), write.deadline())
                            .thenAccept(result -> ended(write, result));
        }

        private void sendTogether(List<Write> alike) {
            node.writeMany(
                    alike.stream().map(Write::request).toList(),
                    alike.getLast().deadline(),
                    ended -> BatchScope.run(() -> ended.forEach(each -> ended(alike, each))));
        }

        private void ended(List<Write> alike, Ended ended) {
            Write write = alike.get(ended.position());
            if (ended.isWaiting()) {
                stopAwaiting(write);
            } else if (ended.result().isUnimplemented()) {
                sendAlone(write);
            } else {
                ended(write, ended.result());
            }
        }

        private void ended(Write write, CallResult<WriteResponse> result) {
            BatchScope.run(() -> {
                stopAwaiting(write);
                write.result().complete(result);
            });
        }

        private void stopAwaiting(Write write) {
            if (!write.awaited().getAndSet(false)) {
                return;
            }
            boolean isNextDue;
            long next;
            synchronized (NodeBatcher.this) {
                open--;
                if (ofGeneration == generation) {
                    inFlight--;
                    shared &= open > 0 || awaited == 1;
                }
                isNextDue = isOpen() && !waiting.isEmpty();
                next = turn;
            }
            if (isNextDue) {
                // After the responses, so that callers who send again at once join the next call.
                BatchScope.defer(() -> NodeBatcher.this.begin(next));
            }
        }
    }

    /// The longest prefix of writes that can share the deadline of its last one. An expired write
    /// stays alone, and so is not sent.
    private static List<Write> alike(List<Write> byDeadline) {
        Deadline first = byDeadline.getFirst().deadline();
        Deadline latest = first.offset(DEADLINE_SPREAD_NANOS, TimeUnit.NANOSECONDS);
        int count = 1;
        if (!first.isExpired()) {
            while (count < byDeadline.size() && byDeadline.get(count).deadline().isBefore(latest)) {
                count++;
            }
        }
        return byDeadline.subList(0, count);
    }
}
