package io.kvasir.routing;

import io.grpc.Deadline;
import io.kvasir.model.Bytes;
import io.kvasir.model.Limits;
import io.kvasir.model.capacity.CapacityUnits;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.error.RequestFailure;
import io.kvasir.model.item.Item;
import io.kvasir.model.table.Table;
import io.kvasir.model.table.TableName;
import io.kvasir.model.table.TableUnits;
import io.kvasir.proto.StoredForm;
import io.kvasir.proto.internal.v1.Projection;
import io.kvasir.proto.internal.v1.WriteResult;
import io.kvasir.routing.control.TableCatalog;
import io.kvasir.routing.execute.Execution;
import io.kvasir.routing.execute.KeyRead;
import io.kvasir.routing.execute.KeyWrite;
import io.kvasir.routing.execute.KeyWriteOutcome;
import io.kvasir.routing.execute.ReadOutcome;
import io.kvasir.routing.limit.Allowance;
import io.kvasir.routing.prepare.Preparation;
import io.kvasir.routing.request.BatchGet;
import io.kvasir.routing.request.BatchGet.KeysOfTable;
import io.kvasir.routing.request.BatchGetReply;
import io.kvasir.routing.request.BatchGetReply.ItemsOfTable;
import io.kvasir.routing.request.BatchWrite;
import io.kvasir.routing.request.BatchWriteReply;
import io.kvasir.routing.request.EncodedItem;
import io.kvasir.routing.request.ReadOptions;
import io.kvasir.routing.request.ReplyInfo;
import io.kvasir.routing.rpc.Futures;
import io.kvasir.routing.session.SessionToken;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SequencedMap;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/// The executor of batch gets and batch writes. It scatters them over partitions and reports the
/// unprocessed entries. A batch fails as a whole only if it is invalid as a whole.
final class Batches {
    /// The encoding overhead of an item in a response.
    private static final int ENCODING_BYTES = 8;

    private static final int SMALL_ITEM_BYTES = 1024;

    private static final String DUPLICATES = "Provided list of item keys contains duplicates";

    private final TableCatalog catalog;
    private final Preparation preparation;
    private final Execution execution;

    Batches(TableCatalog catalog, Preparation preparation, Execution execution) {
        this.catalog = catalog;
        this.preparation = preparation;
        this.execution = execution;
    }

    CompletableFuture<BatchGetReply> get(BatchGet request, Caller caller) {
        int keys = request.keyCount();
        if (keys < 1 || keys > Limits.BATCH_GET_KEYS_MAX) {
            throw new InvalidArgumentException(
                    "A batch get has "
                            + keys
                            + " keys; it must have 1 to "
                            + Limits.BATCH_GET_KEYS_MAX);
        }
        return catalog.serving(request.parts(), KeysOfTable::table, caller.deadline())
                .thenCompose(tables -> get(request, tables, caller));
    }

    CompletableFuture<BatchWriteReply> write(BatchWrite request, Deadline deadline) {
        int writes = request.entries().size();
        if (writes < 1 || writes > Limits.BATCH_WRITE_OPERATIONS_MAX) {
            throw new InvalidArgumentException(
                    "A batch write has "
                            + writes
                            + " writes; it must have 1 to "
                            + Limits.BATCH_WRITE_OPERATIONS_MAX);
        }
        return catalog.serving(request.entries(), BatchWrite.Entry::table, deadline)
                .thenCompose(tables -> write(request, tables, deadline));
    }

    private CompletableFuture<BatchGetReply> get(
            BatchGet request, List<Table> tables, Caller caller) {
        Set<Bytes> seen = HashSet.newHashSet(request.keyCount());
        List<CompletableFuture<List<ReadOutcome>>> parts = new ArrayList<>();
        List<List<KeyRead>> prepared = new ArrayList<>();
        for (KeysOfTable keys : request.parts()) {
            Table table = tables.get(prepared.size());
            var projection = preparation.projection(table, keys.projection(), keys.substitutions());
            prepared.add(reads(table, keys, projection, seen, caller.allowance()));
        }
        Space space = new Space(request);
        int itemBytesMax = itemBytesMax(request, seen.size(), caller.allowance().partBytes());
        prepared.forEach(reads ->
                parts.add(
                        execution.read(
                                reads,
                                itemBytesMax,
                                item ->
                                        space.add(
                                                item.getSizeBytes(),
                                                item.getItem().size() + item.getOmittedBytes()),
                                caller.deadline())));
        return Futures.all(parts).thenApply(outcomes -> gathered(request, outcomes));
    }

    /// The limit of the first read of each key, with which all items fit into the response. If the
    /// items are probably larger, that read learns only their sizes.
    ///
    /// @param expectedBytes 0 if unknown
    private static int itemBytesMax(BatchGet request, int keys, int expectedBytes) {
        int share = Math.clamp(request.encodedBytesMax(), keys, Limits.BATCH_BYTES_MAX) / keys;
        if (expectedBytes == 0) {
            // Without a limit, these reads can share a call with single gets.
            return share >= Limits.ITEM_BYTES_MAX ? 0 : Integer.highestOneBit(share);
        }
        return expectedBytes <= share ? expectedBytes : Math.min(share, SMALL_ITEM_BYTES);
    }

    /// The space in the response to a batch get.
    private static final class Space {
        private final long encodedBytesMax;
        private long bytes;
        private long encodedBytes;

        Space(BatchGet request) {
            this.encodedBytesMax = request.encodedBytesMax();
        }

        /// Counts an item if it fits, as the first always does.
        synchronized boolean add(int sizeBytes, long itemBytes) {
            long encoded = itemBytes + ENCODING_BYTES;
            if (bytes > 0
                    && (bytes + sizeBytes > Limits.BATCH_BYTES_MAX
                            || encodedBytes + encoded > encodedBytesMax)) {
                return false;
            }
            bytes += sizeBytes;
            encodedBytes += encoded;
            return true;
        }
    }

    private List<KeyRead> reads(
            Table table,
            KeysOfTable keys,
            Optional<Projection> projection,
            Set<Bytes> seen,
            Allowance allowance) {
        List<KeyRead> reads = new ArrayList<>(keys.keys().size());
        ReadOptions options = preparation.options(keys.options()).withAllowance(allowance);
        for (Item key : keys.keys()) {
            KeyRead read = preparation.get(table, key, options, projection);
            if (!seen.add(read.key())) {
                throw new InvalidArgumentException(DUPLICATES);
            }
            reads.add(read);
        }
        return reads;
    }

    private static BatchGetReply gathered(BatchGet request, List<List<ReadOutcome>> outcomes) {
        List<ItemsOfTable> found = new ArrayList<>();
        List<KeysOfTable> unprocessed = new ArrayList<>();
        SessionToken session = SessionToken.NONE;
        long staleness = 0;
        double units = 0;
        Space space = new Space(request);
        for (int t = 0; t < outcomes.size(); t++) {
            KeysOfTable keys = request.parts().get(t);
            List<EncodedItem> items = new ArrayList<>(keys.keys().size());
            List<Item> rest = new ArrayList<>();
            double unitsOfTable = 0;
            for (int i = 0; i < outcomes.get(t).size(); i++) {
                switch (outcomes.get(t).get(i)) {
                    case ReadOutcome.Done done -> {
                        int size = done.item().getSizeBytes();
                        if (!space.add(size, StoredForm.plainBytes(done.item().getItem()))) {
                            rest.add(keys.keys().get(i));
                            continue;
                        }

                        if (done.item().getFound()) {
                            items.add(EncodedItem.of(done.item().getItem()));
                        }
                        unitsOfTable +=
                                CapacityUnits.ofRead(size, RoutedDataPlane.mode(keys.options()));
                        staleness = Math.max(staleness, done.stalenessMillis());
                        session = done.after(session);
                    }
                    case ReadOutcome.Failed failed -> {
                        requireTransient(failed.failure());
                        rest.add(keys.keys().get(i));
                    }
                }
            }
            units += unitsOfTable;
            found.add(new ItemsOfTable(keys.table(), items, unitsOfTable));
            if (!rest.isEmpty()) {
                unprocessed.add(keys.withKeys(rest));
            }
        }
        ReplyInfo info = new ReplyInfo(session, staleness, units);
        return new BatchGetReply(found, unprocessed, info, allThrottled(outcomes));
    }

    private static Optional<RequestFailure> allThrottled(List<List<ReadOutcome>> outcomes) {
        Optional<RequestFailure> first = Optional.empty();
        for (List<ReadOutcome> ofTable : outcomes) {
            for (ReadOutcome outcome : ofTable) {
                if (!(outcome instanceof ReadOutcome.Failed failed)
                        || failed.failure().code() != ErrorCode.THROTTLED) {
                    return Optional.empty();
                }
                first = first.or(() -> Optional.of(failed.failure()));
            }
        }
        return first;
    }

    private CompletableFuture<BatchWriteReply> write(
            BatchWrite request, List<Table> tables, Deadline deadline) {
        Set<Bytes> seen = new HashSet<>();
        List<KeyWrite> writes = new ArrayList<>(request.entries().size());
        long bytes = 0;
        for (BatchWrite.Entry entry : request.entries()) {
            Table table = tables.get(writes.size());
            KeyWrite write = preparation.write(table, entry, request);
            if (!seen.add(write.key())) {
                throw new InvalidArgumentException(DUPLICATES);
            }
            bytes += write.operation().getPut().getSizeBytes();
            writes.add(write);
        }
        if (bytes > Limits.BATCH_BYTES_MAX) {
            throw new InvalidArgumentException(
                    "A batch write has "
                            + bytes
                            + " bytes of items; the limit is "
                            + Limits.BATCH_BYTES_MAX);
        }
        return execution.write(writes, deadline).thenApply(outcomes -> gathered(request, outcomes));
    }

    private static BatchWriteReply gathered(BatchWrite request, List<KeyWriteOutcome> outcomes) {
        List<BatchWriteReply.Unprocessed> unprocessed = new ArrayList<>();
        SequencedMap<TableName, TableUnits> capacity = new LinkedHashMap<>();
        List<OptionalLong> collections = new ArrayList<>(outcomes.size());
        SessionToken session = SessionToken.NONE;
        double units = 0;
        for (int i = 0; i < outcomes.size(); i++) {
            BatchWrite.Entry entry = request.entries().get(i);
            switch (outcomes.get(i)) {
                case KeyWriteOutcome.Done done -> {
                    WriteResult result = done.result();
                    TableUnits cost = RoutedDataPlane.units(result);
                    units += cost.total();
                    capacity.merge(entry.table(), cost, TableUnits::plus);
                    collections.add(RoutedDataPlane.collectionBytes(result));
                    session = session.merge(done.session());
                }
                case KeyWriteOutcome.Failed failed -> {
                    unprocessed.add(new BatchWriteReply.Unprocessed(i, entry, failed.failure()));
                    collections.add(OptionalLong.empty());
                }
            }
        }
        return new BatchWriteReply(
                unprocessed, capacity, collections, new ReplyInfo(session, 0, units));
    }

    /// Fails the whole batch on an error that a retry cannot fix.
    private static void requireTransient(RequestFailure failure) {
        switch (failure.code()) {
            case UNAVAILABLE, DEADLINE_EXCEEDED, THROTTLED -> {}
            default -> throw failure.toException();
        }
    }
}
