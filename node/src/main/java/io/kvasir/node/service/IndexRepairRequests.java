package io.kvasir.node.service;

import io.kvasir.model.Bytes;
import io.kvasir.model.Limits;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.key.GlobalKey;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.node.partition.index.IndexRepairs;
import io.kvasir.node.partition.index.IndexRepairs.Repair;
import io.kvasir.node.proposer.Proposer;
import io.kvasir.node.proposer.SystemCommand;
import io.kvasir.node.replica.Replica;
import io.kvasir.node.store.Mutation;
import io.kvasir.proto.ItemCodec;
import io.kvasir.proto.internal.v1.ReindexRequest;
import io.kvasir.proto.internal.v1.ReindexResponse;
import io.kvasir.proto.internal.v1.ReindexedItem;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;

/// The handler of requests to send items to a global index again. It logs their [IndexRepairs].
final class IndexRepairRequests {
    private final Access access;

    IndexRepairRequests(Access access) {
        this.access = access;
    }

    CompletableFuture<ReindexResponse> reindex(ReindexRequest request, IncomingCall caller) {
        if (request.getItemsCount() == 0 || request.getItemsCount() > Limits.INDEX_REPAIRS_MAX) {
            throw new InvalidArgumentException(
                    "the request has %d items; it must have 1 to %d"
                            .formatted(request.getItemsCount(), Limits.INDEX_REPAIRS_MAX));
        }
        KeyspaceId table = new KeyspaceId(request.getKeyspace());
        KeyspaceId index = new KeyspaceId(request.getIndex());
        List<Repair> repairs =
                request.getItemsList().stream().map(item -> repair(table, index, item)).toList();
        List<KeyRange> ranges = repairs.stream().map(each -> Access.only(each.item())).toList();
        return access.leader(request.getPartition(), ranges, caller)
                .thenCompose(replica ->
                        log(replica.proposer(), table, index, repairs, caller.deadlineNanos())
                                .thenApplyAsync(
                                        isLogged -> {
                                            if (!isLogged) {
                                                access.requireUnchanged(
                                                        replica, request.getPartition(), ranges);
                                                throw failure(replica, table, index);
                                            }
                                            return ReindexResponse.getDefaultInstance();
                                        },
                                        caller.thread()));
    }

    private static Repair repair(KeyspaceId table, KeyspaceId index, ReindexedItem wire) {
        Bytes item = ItemCodec.fromWire(wire.getKey());
        Bytes entry = ItemCodec.fromWire(wire.getEntry());
        if (!GlobalKey.keyspaceRange(table).contains(item)) {
            throw new InvalidArgumentException("key is not in keyspace " + table);
        }
        if (!entry.isEmpty() && !GlobalKey.keyspaceRange(index).contains(entry)) {
            throw new InvalidArgumentException("entry is not in keyspace " + index);
        }
        return new Repair(item, entry);
    }

    /// @return whether the records are known to be committed
    /// @throws RejectedException if puts of the items would be rejected, because a disk is full or
    ///   an index lags
    static CompletableFuture<Boolean> log(
            Proposer proposer,
            KeyspaceId table,
            KeyspaceId index,
            List<Repair> repairs,
            long deadlineNanos) {
        proposer.admitAsPuts(repairs.stream().map(Repair::item).toList())
                .ifPresent(rejection -> {
                    throw new RejectedException(StorageErrors.of(rejection));
                });
        AtomicBoolean hasRecords = new AtomicBoolean();
        SystemCommand command =
                SystemCommand.exclusive((state, _, _) -> {
                    List<Mutation> records = IndexRepairs.records(state, table, index, repairs);
                    hasRecords.set(!records.isEmpty());
                    return records;
                });
        return proposer.submit(command, deadlineNanos).thenApply(done -> done && hasRecords.get());
    }

    private static RejectedException failure(Replica replica, KeyspaceId table, KeyspaceId index) {
        return IndexRepairs.isFed(replica.state(), table, index)
                ? new RejectedException(
                        ErrorCode.OUTCOME_UNKNOWN, "the repair is not known to be committed")
                : new RejectedException(ErrorCode.TABLE_NOT_FOUND, "the index was deleted");
    }
}
