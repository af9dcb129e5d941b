package io.kvasir.node.service;

import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.kvasir.model.partition.Epoch;
import io.kvasir.model.partition.PartitionId;
import io.kvasir.node.partition.Merging.Sealed;
import io.kvasir.node.replica.MergeSteps;
import io.kvasir.node.replica.Replica;
import io.kvasir.node.replica.ReplicaExport;
import io.kvasir.node.replica.Replicas;
import io.kvasir.node.replica.SealedSource.Request;
import io.kvasir.node.replica.Seals;
import io.kvasir.proto.internal.v1.PullSealedRequest;
import io.kvasir.proto.internal.v1.ReplicaChunk;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/// The exporter of the snapshots for a merge: one while the partition serves, and one after it is
/// sealed. Exports run one at a time and are never queued. Everything that could delay the
/// partition's clients is checked before sealing.
final class SealedExport implements AutoCloseable {
    private final Replicas replicas;
    private final MergeSteps steps;
    private final AtomicBoolean busy = new AtomicBoolean();
    private final ExecutorService thread =
            Executors.newSingleThreadExecutor(
                    Thread.ofPlatform().name("sealed-export-", 0).factory());

    SealedExport(Replicas replicas, MergeSteps steps) {
        this.replicas = replicas;
        this.steps = steps;
    }

    /// @param send sends a chunk; returns false if the receiver is gone
    void respond(
            PullSealedRequest wire,
            StreamObserver<ReplicaChunk> observer,
            BiPredicate<ServerCallStreamObserver<ReplicaChunk>, ReplicaChunk> send) {
        Request request = request(wire);
        Replica replica = replicas.get(request.partition());
        Status rejection = rejection(replica, request);
        if (replica == null || rejection != null) {
            observer.onError(
                    (rejection == null ? Status.NOT_FOUND : rejection).asRuntimeException());
            return;
        }
        if (!busy.compareAndSet(false, true)) {
            observer.onError(
                    Status.RESOURCE_EXHAUSTED
                            .withDescription("another merge export is running on this node")
                            .asRuntimeException());
            return;
        }
        try {
            thread.execute(() -> {
                var receiver = (ServerCallStreamObserver<ReplicaChunk>) observer;
                boolean isSent;
                try {
                    isSent = export(replica, request, receiver, send);
                } finally {
                    // Free the exporter before completing the call. The receiver then requests the
                    // sealed snapshot at once, and would be rejected as busy.
                    busy.set(false);
                }
                if (isSent && !receiver.isCancelled()) {
                    receiver.onCompleted();
                }
            });
        } catch (RejectedExecutionException e) {
            busy.set(false);
            observer.onError(
                    Status.UNAVAILABLE
                            .withDescription("the node is stopping")
                            .asRuntimeException());
        }
    }

    private static Request request(PullSealedRequest wire) {
        return new Request(
                new PartitionId(wire.getPartition().getId()),
                new Epoch(wire.getPartition().getEpoch()),
                new Sealed(
                        new PartitionId(wire.getInto().getId()),
                        new Epoch(wire.getInto().getEpoch())),
                wire.getBytesMax(),
                wire.getAhead());
    }

    private static @Nullable Status rejection(@Nullable Replica replica, Request request) {
        if (replica == null || replica.quarantine().isPresent()) {
            return Status.NOT_FOUND.withDescription(
                    "no healthy replica of " + request.partition() + " is here");
        }
        if (Seals.isSealed(replica, request)) {
            return null;
        }
        if (!replica.leadership().ready()) {
            return Status.FAILED_PRECONDITION.withDescription(
                    "this node does not lead " + request.partition());
        }
        if (!replica.state().epoch().equals(request.epoch())) {
            return Status.FAILED_PRECONDITION.withDescription(
                    request.partition() + " is at epoch " + replica.state().epoch().value());
        }
        long bytes = replica.storedBytes() + replica.changeBytes();
        return bytes > request.bytesMax()
                ? Status.OUT_OF_RANGE.withDescription(
                        request.partition()
                                + " holds "
                                + bytes
                                + " bytes; the limit is "
                                + request.bytesMax())
                : null;
    }

    /// @return false if the receiver was sent an error
    private boolean export(
            Replica replica,
            Request request,
            ServerCallStreamObserver<ReplicaChunk> observer,
            BiPredicate<ServerCallStreamObserver<ReplicaChunk>, ReplicaChunk> send) {
        try {
            if (!request.ahead() && !Seals.seal(replica, request)) {
                observer.onError(
                        Status.FAILED_PRECONDITION
                                .withDescription(request.partition() + " could not be sealed")
                                .asRuntimeException());
                return false;
            }
            if (Seals.isSealed(replica, request)) {
                steps.reached(MergeSteps.Step.SEALED, request.partition());
            }
            ReplicaExport.run(replica.store(), 0, chunk -> send.test(observer, chunk));
            return true;
        } catch (RuntimeException e) {
            ExportFailures.report(replica, observer, e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            observer.onError(
                    Status.UNAVAILABLE
                            .withDescription("the node is stopping")
                            .asRuntimeException());
        }
        return false;
    }

    @Override
    public void close() {
        thread.shutdownNow();
    }
}
