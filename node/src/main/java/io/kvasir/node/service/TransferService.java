package io.kvasir.node.service;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.kvasir.model.Bytes;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.model.partition.PartitionId;
import io.kvasir.node.assignment.ReplicaPlanner;
import io.kvasir.node.pacing.BackgroundPacer.Priority;
import io.kvasir.node.proposer.ClusterClock;
import io.kvasir.node.replica.ChangeLogQuota;
import io.kvasir.node.replica.MergeSteps;
import io.kvasir.node.replica.Replica;
import io.kvasir.node.replica.ReplicaExport;
import io.kvasir.node.replica.Replicas;
import io.kvasir.proto.internal.v1.PassFenceRequest;
import io.kvasir.proto.internal.v1.PassFenceResponse;
import io.kvasir.proto.internal.v1.PullReplicaRequest;
import io.kvasir.proto.internal.v1.PullSealedRequest;
import io.kvasir.proto.internal.v1.ReadClockRequest;
import io.kvasir.proto.internal.v1.ReadClockResponse;
import io.kvasir.proto.internal.v1.ReplicaChunk;
import io.kvasir.proto.internal.v1.ReplicaTransferGrpc;
import io.kvasir.proto.internal.v1.TrimChangesRequest;
import io.kvasir.proto.internal.v1.TrimChangesResponse;
import io.kvasir.replication.ReadIndexResult;
import io.kvasir.replication.ReplicaStatus;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/// The gRPC service for other nodes: snapshot transfers, a few at a time, ReadIndex and the time.
public final class TransferService extends ReplicaTransferGrpc.ReplicaTransferImplBase
        implements AutoCloseable {
    private static final int COPIES_MAX = 2;
    private static final long APPLIED_WAIT_NANOS_MAX = TimeUnit.SECONDS.toNanos(5);

    /// How long a transfer stays resumable after its receiver disconnects.
    private static final long RETURN_NANOS_MAX = TimeUnit.MINUTES.toNanos(1);

    private static final long PLACE_WAIT_MS_MAX = 200;
    private static final long RECEIVER_POLL_NANOS = 1_000_000;
    private static final long RECEIVER_STALL_NANOS_MAX = TimeUnit.SECONDS.toNanos(30);

    private final Replicas replicas;
    private final ClusterIdCheck cluster;
    private final ClusterClock clock;
    private final Throttle throttle;
    private final SealedExport merges;
    private final Semaphore places = new Semaphore(COPIES_MAX);

    /// The transfers in flight, by id.
    private final Map<Long, OutgoingSnapshot> outgoing = new ConcurrentHashMap<>();

    private final ExecutorService copies =
            Executors.newFixedThreadPool(
                    COPIES_MAX, Thread.ofPlatform().name("replica-export-", 0).factory());

    /// @param bytesPerSecond the limit for all transfers together
    /// @param mergeSteps notified when a partition is sealed
    public TransferService(
            Replicas replicas,
            ClusterIdCheck cluster,
            ClusterClock clock,
            long bytesPerSecond,
            MergeSteps mergeSteps) {
        this.replicas = replicas;
        this.cluster = cluster;
        this.clock = clock;
        this.throttle = new Throttle(bytesPerSecond);
        this.merges = new SealedExport(replicas, mergeSteps);
    }

    public boolean isSending() {
        return places.availablePermits() < COPIES_MAX;
    }

    public void setRate(long bytesPerSecond) {
        throttle.setRate(bytesPerSecond);
    }

    @Override
    public void passFence(PassFenceRequest request, StreamObserver<PassFenceResponse> observer) {
        if (rejectIfOtherCluster(request.getCluster(), observer)) {
            return;
        }
        Replica replica = replicas.get(new PartitionId(request.getPartition()));
        if (replica == null || !replica.leadership().ready()) {
            observer.onError(notLeading(request.getPartition(), "this node is not the leader"));
            return;
        }
        var _ =
                replica.log()
                        .readBarrier()
                        .thenAccept(result -> {
                            switch (result) {
                                case ReadIndexResult.Passed(long index) -> {
                                    observer.onNext(
                                            PassFenceResponse.newBuilder()
                                                    .setAppliedIndex(index)
                                                    .setTerm(replica.leadership().term())
                                                    .addAllLagging(
                                                            lagging(replica, request.getWithout()))
                                                    .build());
                                    observer.onCompleted();
                                }
                                case ReadIndexResult.Failed(String reason) ->
                                        observer.onError(
                                                notLeading(request.getPartition(), reason));
                            }
                        });
    }

    private static List<String> lagging(Replica leader, String without) {
        if (without.isEmpty()) {
            return List.of();
        }
        ReplicaStatus status = leader.status();
        List<String> lagging =
                status.followers().entrySet().stream()
                        .filter(each -> !ReplicaPlanner.isCaughtUp(each.getKey(), status))
                        .map(each -> each.getKey().node().value())
                        .filter(node -> !node.equals(without))
                        .toList();
        int members = status.members().size();
        return 2 * (members - 1 - lagging.size()) > members ? List.of() : lagging;
    }

    @Override
    public void trimChanges(
            TrimChangesRequest request, StreamObserver<TrimChangesResponse> observer) {
        if (rejectIfOtherCluster(request.getCluster(), observer)) {
            return;
        }
        Replica replica = replicas.get(new PartitionId(request.getPartition()));
        if (replica == null || !replica.leadership().ready()) {
            observer.onError(notLeading(request.getPartition(), "this node is not the leader"));
            return;
        }
        KeyspaceId table = new KeyspaceId(request.getKeyspace());
        var _ = ChangeLogQuota.trim(replica, table, request.getVersion());
        observer.onNext(TrimChangesResponse.getDefaultInstance());
        observer.onCompleted();
    }

    @Override
    public void readClock(ReadClockRequest request, StreamObserver<ReadClockResponse> observer) {
        if (!rejectIfOtherCluster(request.getCluster(), observer)) {
            observer.onNext(clock.reading());
            observer.onCompleted();
        }
    }

    private boolean rejectIfOtherCluster(long named, StreamObserver<?> observer) {
        Optional<String> unavailableReason = cluster.unavailableReason(named);
        unavailableReason.ifPresent(reason ->
                observer.onError(
                        Status.FAILED_PRECONDITION.withDescription(reason).asRuntimeException()));
        return unavailableReason.isPresent();
    }

    private static StatusRuntimeException notLeading(long partition, String reason) {
        return Status.FAILED_PRECONDITION
                .withDescription("partition " + partition + ": " + reason)
                .asRuntimeException();
    }

    @Override
    public void pullReplica(PullReplicaRequest request, StreamObserver<ReplicaChunk> observer) {
        if (rejectIfOtherCluster(request.getCluster(), observer)) {
            return;
        }
        Replica replica = replicas.get(new PartitionId(request.getPartition()));
        if (replica == null || replica.quarantine().isPresent()) {
            observer.onError(
                    Status.NOT_FOUND
                            .withDescription(
                                    "no healthy replica of partition "
                                            + request.getPartition()
                                            + " is here")
                            .asRuntimeException());
            return;
        }
        ServerCallStreamObserver<ReplicaChunk> receiver =
                (ServerCallStreamObserver<ReplicaChunk>) observer;
        if (request.getCopy() != 0) {
            resume(request, receiver);
        } else if (hasPlace()) {
            begin(replica, request, receiver);
        } else {
            observer.onError(
                    Status.RESOURCE_EXHAUSTED
                            .withDescription(
                                    COPIES_MAX
                                            + " snapshot transfers are in flight, which is the limit")
                            .asRuntimeException());
        }
    }

    private void resume(
            PullReplicaRequest request, ServerCallStreamObserver<ReplicaChunk> receiver) {
        OutgoingSnapshot snapshot = outgoing.get(request.getCopy());
        if (snapshot == null || !snapshot.resume(receiver, request.getChunksTaken())) {
            receiver.onError(
                    Status.NOT_FOUND
                            .withDescription(
                                    "snapshot transfer " + request.getCopy() + " has expired")
                            .asRuntimeException());
        }
    }

    /// Acquires a transfer slot, evicting transfers with a disconnected receiver if none is free.
    private boolean hasPlace() {
        if (places.tryAcquire()) {
            return true;
        }
        outgoing.values().forEach(OutgoingSnapshot::giveUpIfWaiting);
        try {
            return places.tryAcquire(PLACE_WAIT_MS_MAX, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    private void begin(
            Replica replica,
            PullReplicaRequest request,
            ServerCallStreamObserver<ReplicaChunk> receiver) {
        long id =
                request.getResumable()
                        ? ThreadLocalRandom.current().nextLong(1, Long.MAX_VALUE)
                        : 0;
        OutgoingSnapshot snapshot = new OutgoingSnapshot(id, receiver, RETURN_NANOS_MAX);
        try {
            copies.execute(() -> {
                if (id != 0) {
                    outgoing.put(id, snapshot);
                }
                try {
                    export(replica, request, snapshot);
                } finally {
                    outgoing.remove(id, snapshot);
                    places.release();
                }
            });
        } catch (RejectedExecutionException e) {
            places.release();
            receiver.onError(
                    Status.UNAVAILABLE
                            .withDescription("the node is stopping")
                            .asRuntimeException());
        }
    }

    /// Not throttled, because the data is small and the partition's clients are waiting.
    @Override
    public void pullSealed(PullSealedRequest request, StreamObserver<ReplicaChunk> observer) {
        if (!rejectIfOtherCluster(request.getPartition().getCluster(), observer)) {
            merges.respond(request, observer, TransferService::sendNow);
        }
    }

    private void export(Replica replica, PullReplicaRequest request, OutgoingSnapshot snapshot) {
        try {
            replica.applies(request.getAppliedIndexMin(), APPLIED_WAIT_NANOS_MAX).join();
            boolean reached =
                    ReplicaExport.run(
                            replica.store(),
                            request.getAppliedIndexMin(),
                            chunk -> {
                                double share = replicas.pacer().share(Priority.HIGH);
                                throttle.pass((long) (chunk.getSerializedSize() / share));
                                return snapshot.send(withMembership(chunk, replica));
                            });
            ServerCallStreamObserver<ReplicaChunk> receiver = snapshot.end();
            if (receiver.isCancelled()) {
                return;
            }
            if (reached) {
                receiver.onCompleted();
            } else {
                receiver.onError(
                        Status.FAILED_PRECONDITION
                                .withDescription(
                                        "index "
                                                + request.getAppliedIndexMin()
                                                + " is not applied here")
                                .asRuntimeException());
            }
        } catch (RuntimeException e) {
            ExportFailures.report(replica, snapshot.end(), e);
        }
    }

    private static ReplicaChunk withMembership(ReplicaChunk chunk, Replica replica) {
        if (!chunk.hasHeader()) {
            return chunk;
        }
        Bytes membership = replica.log().membershipAt(chunk.getHeader().getIndex());
        return chunk.toBuilder()
                .setHeader(
                        chunk.getHeader().toBuilder()
                                .setMembership(ByteString.copyFrom(membership.array())))
                .build();
    }

    /// @return false if the receiver is gone or stalled
    private static boolean sendNow(
            ServerCallStreamObserver<ReplicaChunk> observer, ReplicaChunk chunk) {
        long deadline = System.nanoTime() + RECEIVER_STALL_NANOS_MAX;
        while (!observer.isReady() && !observer.isCancelled()) {
            if (System.nanoTime() - deadline > 0) {
                return false;
            }
            LockSupport.parkNanos(RECEIVER_POLL_NANOS);
        }
        if (observer.isCancelled()) {
            return false;
        }
        observer.onNext(chunk);
        return true;
    }

    @Override
    public void close() {
        copies.shutdownNow();
        merges.close();
    }
}
