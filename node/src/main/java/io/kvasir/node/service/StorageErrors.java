package io.kvasir.node.service;

import io.kvasir.model.Limits;
import io.kvasir.model.cluster.NodeId;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.ErrorText;
import io.kvasir.model.error.Throttling;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.partition.Partition;
import io.kvasir.model.partition.ReplicaId;
import io.kvasir.node.partition.PartitionState;
import io.kvasir.node.partition.SplitManifest;
import io.kvasir.node.partition.command.WriteOutcome;
import io.kvasir.node.replica.Replica;
import io.kvasir.node.replica.Replicas;
import io.kvasir.proto.ClusterCodec;
import io.kvasir.proto.ThrottlingCodec;
import io.kvasir.proto.internal.v1.StorageError;
import io.kvasir.replication.Member;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Builders of request-level errors, including their leader and partition hints.
final class StorageErrors {
    private static final int PARTITIONS_MAX = 64;
    private static final long SEALED_PAUSE_MS = 20;

    private StorageErrors() {}

    static StorageError of(ErrorCode code, String message) {
        return StorageError.newBuilder()
                .setCode(code.number())
                .setMessage(ErrorText.message(message))
                .build();
    }

    static StorageError of(WriteOutcome.Failed failed) {
        return failed.throttling()
                .map(throttling -> throttled(throttling, failed.message()))
                .orElseGet(() ->
                        of(failed.code(), failed.message()).toBuilder()
                                .setCause(failed.cause().number())
                                .build());
    }

    static StorageError throttled(Throttling throttling, String message) {
        return StorageError.newBuilder()
                .setCode(ErrorCode.THROTTLED.number())
                .setMessage(message)
                .setRetryAfterMs(throttling.retryAfter().toMillis())
                .setThrottling(ThrottlingCodec.toWire(throttling))
                .build();
    }

    /// Returns the name of an error's code, or null for the default instance.
    static @Nullable String name(StorageError error) {
        return error.getCode() == 0 ? null : ErrorCode.of(error.getCode()).name();
    }

    static StorageError tooLarge(int returnedBytes) {
        return of(
                ErrorCode.REJECTED,
                "the router has reserved no memory for " + returnedBytes + " returned bytes");
    }

    static StorageError notLeader(Replica replica) {
        StorageError.Builder error =
                StorageError.newBuilder()
                        .setCode(ErrorCode.NOT_LEADER.number())
                        .setMessage("this node does not lead partition " + replica.partition());
        leader(replica).ifPresent(node -> error.setLeaderHint(node.value()));
        return error.build();
    }

    /// @param requested the requested key range
    static StorageError wrongPartition(Replicas replicas, KeyRange requested, String message) {
        StorageError.Builder error =
                StorageError.newBuilder()
                        .setCode(ErrorCode.WRONG_PARTITION.number())
                        .setMessage(message);
        owners(replicas, requested).stream()
                .limit(PARTITIONS_MAX)
                .forEach(partition -> error.addPartitions(ClusterCodec.toWire(partition)));
        return error.build();
    }

    /// Like the overload above, but always includes the addressed replica's partition, so that a
    /// caller with a newer map can see that this node lags.
    static StorageError wrongPartition(
            Replicas replicas, Replica replica, KeyRange requested, String message) {
        StorageError error = wrongPartition(replicas, requested, message);
        Partition own = descriptor(replica);
        boolean reported =
                error.getPartitionsList().stream()
                        .map(ClusterCodec::fromWire)
                        .anyMatch(each -> each.range().overlaps(own.range()));
        return reported ? error : error.toBuilder().addPartitions(ClusterCodec.toWire(own)).build();
    }

    /// The error for a partition that is being merged or has been. In the latter case it names the
    /// new owner of the keys.
    static StorageError sealed(Replicas replicas, Replica replica, KeyRange requested) {
        String message =
                "partition " + replica.partition() + " is being merged; the request had no effect";
        return owners(replicas, requested).isEmpty()
                ? StorageError.newBuilder()
                        .setCode(ErrorCode.REJECTED.number())
                        .setMessage(message)
                        .setRetryAfterMs(SEALED_PAUSE_MS)
                        .build()
                : wrongPartition(replicas, requested, message);
    }

    /// The partitions held here, plus split children that have yet to be created.
    private static List<Partition> owners(Replicas replicas, KeyRange requested) {
        List<Partition> owners = new ArrayList<>();
        for (Replica replica : replicas.all()) {
            // A sealed partition serves no requests and may have been merged long ago.
            if (replica.state().range().overlaps(requested) && !replica.state().isSealed()) {
                owners.add(descriptor(replica));
            }
            for (SplitManifest split : replica.state().pendingSplits()) {
                if (split.range().overlaps(requested) && replicas.get(split.child()) == null) {
                    owners.add(split.toPartition(leader(replica)));
                }
            }
        }
        owners.sort(Comparator.comparing(partition -> partition.range().start()));
        return withoutOverlaps(owners);
    }

    /// During a split, two descriptors can cover the same keys. The first one wins.
    private static List<Partition> withoutOverlaps(List<Partition> sorted) {
        List<Partition> apart = new ArrayList<>();
        for (Partition partition : sorted) {
            if (apart.isEmpty() || !apart.getLast().range().overlaps(partition.range())) {
                apart.add(partition);
            }
        }
        return apart;
    }

    private static Partition descriptor(Replica replica) {
        PartitionState state = replica.state();
        // During a move a group has one member more than its replication factor.
        List<ReplicaId> members =
                replica.status().members().stream()
                        .map(Member::replica)
                        .limit(Limits.REPLICAS_MAX)
                        .toList();
        return new Partition(
                state.partition(), state.epoch(), state.range(), members, leader(replica));
    }

    private static Optional<NodeId> leader(Replica replica) {
        return replica.leadership().leader().map(ReplicaId::node);
    }
}
