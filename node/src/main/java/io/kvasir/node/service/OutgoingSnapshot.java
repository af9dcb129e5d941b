package io.kvasir.node.service;

import io.grpc.StatusRuntimeException;
import io.grpc.stub.ServerCallStreamObserver;
import io.kvasir.proto.internal.v1.ReplicaChunk;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.TimeUnit;

/// A resumable snapshot transfer to another node. If the connection breaks, it waits for the
/// receiver to reconnect and resumes; otherwise a large snapshot might never complete over an
/// unreliable link.
final class OutgoingSnapshot {
    /// Recent chunks are retained because they may have been in flight when the connection broke.
    /// gRPC's flow control allows up to 8 MB.
    private static final long KEPT_BYTES_MAX = 12 << 20;

    private static final long RECEIVER_POLL_MS = 1;
    private static final long RETURN_POLL_MS = 100;
    private static final long RECEIVER_STALL_NANOS_MAX = TimeUnit.SECONDS.toNanos(30);

    private final long id;
    private final long returnNanosMax;
    private final Deque<ReplicaChunk> kept = new ArrayDeque<>();
    private ServerCallStreamObserver<ReplicaChunk> receiver;

    /// The number of chunks sent to the receiver, or that it reported on reconnecting.
    private long sent;

    private long made;
    private long keptBytes;

    /// The number of reconnections.
    private int returns;

    private boolean isWaiting;
    private boolean isGivenUp;

    /// @param id 0 if the transfer is not resumable
    OutgoingSnapshot(
            long id, ServerCallStreamObserver<ReplicaChunk> receiver, long returnNanosMax) {
        this.id = id;
        this.receiver = receiver;
        this.returnNanosMax = returnNanosMax;
    }

    /// Blocks while the receiver is slow or disconnected.
    ///
    /// @return false if the receiver is permanently gone
    synchronized boolean send(ReplicaChunk chunk) {
        while (keptBytes > KEPT_BYTES_MAX) {
            keptBytes -= kept.remove().getSerializedSize();
        }
        kept.add(chunk.hasHeader() ? named(chunk) : chunk);
        keptBytes += kept.getLast().getSerializedSize();
        made++;
        try {
            return sendKept();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    private ReplicaChunk named(ReplicaChunk chunk) {
        return chunk.toBuilder().setHeader(chunk.getHeader().toBuilder().setCopy(id)).build();
    }

    private boolean sendKept() throws InterruptedException {
        while (sent < made) {
            if (isReady() && sendNext()) {
                sent++;
            } else if (id == 0 || !isBack()) {
                return false;
            }
        }
        return true;
    }

    /// @return false if the connection has broken since it was found ready
    private boolean sendNext() {
        try {
            receiver.onNext(
                    kept.stream().skip(kept.size() - (made - sent)).findFirst().orElseThrow());
            return true;
        } catch (StatusRuntimeException e) {
            if (!receiver.isCancelled()) {
                throw e;
            }
            return false;
        }
    }

    /// @return false if the receiver is gone or stalled
    private boolean isReady() throws InterruptedException {
        long since = System.nanoTime();
        int requested = returns;
        while (!receiver.isCancelled() && !receiver.isReady()) {
            if (returns == requested && System.nanoTime() - since > RECEIVER_STALL_NANOS_MAX) {
                return false;
            }
            wait(RECEIVER_POLL_MS);
        }
        return !receiver.isCancelled();
    }

    /// Waits for the receiver to reconnect or, if it was only paused, to read again.
    private boolean isBack() throws InterruptedException {
        int gone = returns;
        long since = System.nanoTime();
        isWaiting = true;
        while (!isGivenUp && returns == gone && (receiver.isCancelled() || !receiver.isReady())) {
            if (System.nanoTime() - since >= returnNanosMax) {
                isGivenUp = true;
            } else {
                wait(RETURN_POLL_MS);
            }
        }
        isWaiting = false;
        isGivenUp &= returns == gone;
        return !isGivenUp;
    }

    /// Resumes the transfer on a new connection.
    ///
    /// @param taken the number of chunks that the receiver has
    /// @return false if the remaining chunks are no longer available
    synchronized boolean resume(ServerCallStreamObserver<ReplicaChunk> observer, long taken) {
        if (isGivenUp || taken > made || taken < made - kept.size()) {
            return false;
        }
        receiver = observer;
        returns++;
        sent = taken;
        notifyAll();
        return true;
    }

    /// Frees the transfer slot if the receiver is currently disconnected.
    synchronized void giveUpIfWaiting() {
        isGivenUp |= isWaiting;
        notifyAll();
    }

    /// Stops sending and returns the receiver, which the caller must complete or fail.
    synchronized ServerCallStreamObserver<ReplicaChunk> end() {
        isGivenUp = true;
        return receiver;
    }
}
