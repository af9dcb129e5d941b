package io.kvasir.node.service;

import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.key.GlobalKey;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.node.partition.PartitionState;
import io.kvasir.node.partition.TableRules;
import io.kvasir.node.replica.ChangeRing;
import io.kvasir.node.replica.ChangeRingPool;
import io.kvasir.node.replica.Replica;
import io.kvasir.proto.internal.v1.ChangedKeysPosition;
import io.kvasir.proto.internal.v1.ChangedKeysRequest;
import io.kvasir.proto.internal.v1.ChangedKeysResponse;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;

/// The handler of `ListChanged`, which caches poll.
final class ChangedKeys {
    private static final long RINGS_BYTES_MAX = 16L << 20;

    private final Access access;
    private final LongSupplier nanos;

    private final ChangeRingPool rings = new ChangeRingPool(RINGS_BYTES_MAX);

    ChangedKeys(Access access, LongSupplier nanos) {
        this.access = access;
        this.nanos = nanos;
    }

    CompletableFuture<ChangedKeysResponse> list(ChangedKeysRequest request, IncomingCall caller) {
        List<KeyRange> ranges =
                List.of(GlobalKey.keyspaceRange(new KeyspaceId(request.getKeyspace())));
        return access.leader(request.getPartition(), ranges, caller)
                .thenCompose(Access::afterBarrier)
                .thenApplyAsync(replica -> list(request, ranges, replica), caller.thread());
    }

    private ChangedKeysResponse list(
            ChangedKeysRequest request, List<KeyRange> ranges, Replica replica) {
        KeyspaceId keyspace = new KeyspaceId(request.getKeyspace());
        Optional<ChangeRing> ring =
                rings.ring(replica.partition(), replica.changeRings(), keyspace, nanos.getAsLong());
        PartitionState state = replica.state();
        access.requireUnchanged(replica, request.getPartition(), ranges);
        if (state.isDropped(keyspace)) {
            throw new RejectedException(ErrorCode.TABLE_NOT_FOUND, "the table was deleted");
        }
        ChangedKeysPosition now =
                ChangedKeysPosition.newBuilder()
                        .setPartition(replica.partition().value())
                        .setEpoch(state.epoch().value())
                        .setAppliedIndex(state.applied().index())
                        .setRulesVersion(
                                state.tables().rules(keyspace).map(TableRules::version).orElse(0L))
                        .build();
        ChangedKeysPosition after = request.getAfter();
        boolean comparable =
                after.getPartition() == now.getPartition()
                        && after.getEpoch() == now.getEpoch()
                        && after.getRulesVersion() == now.getRulesVersion();
        ChangedKeysResponse.Builder response = ChangedKeysResponse.newBuilder();
        boolean complete =
                ring.isPresent()
                        && ring.get()
                                .poll(
                                        comparable ? after.getAppliedIndex() : -1,
                                        now.getAppliedIndex(),
                                        response::addHashes);
        return response.setPosition(now)
                .setComplete(complete)
                .setExpirySeconds(replica.ttlSeconds())
                .build();
    }
}
