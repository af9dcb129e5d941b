package io.kvasir.routing.execute;

import com.google.protobuf.ByteString;
import io.grpc.Deadline;
import io.kvasir.model.Bytes;
import io.kvasir.model.Limits;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.RequestFailure;
import io.kvasir.model.partition.Partition;
import io.kvasir.proto.ItemCodec;
import io.kvasir.proto.internal.v1.KeysRead;
import io.kvasir.proto.internal.v1.ReadRequest;
import io.kvasir.proto.internal.v1.ReadResponse;
import io.kvasir.proto.internal.v1.StoredItem;
import io.kvasir.routing.execute.call.Attempt;
import io.kvasir.routing.execute.call.AttemptTimeouts;
import io.kvasir.routing.limit.PartAllowance;
import io.kvasir.routing.request.Consistency;
import io.kvasir.routing.request.ReadOptions;
import io.kvasir.routing.retry.RetryRules;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/// A run of key reads that share their options. Items that a node omits as too large for the
/// [Allowance] are read by a further run.
public final class ReadRun extends KeyedRun<ReadRun.Read, ReadResponse> {
    record Read(int index, KeyRead read, PartAllowance memory) implements KeyedRun.Pending {
        @Override
        public Bytes key() {
            return read.key();
        }

        /// Without a limit, the response can be an item of any size. A node of 0.6.0 ignores the
        /// limit, so a retry does not rely on it.
        @Override
        public long wireBytes() {
            return memory.bytesMax() == 0 || memory.hasFailed()
                    ? Limits.ITEM_BYTES_MAX
                    : memory.bytesMax();
        }
    }

    private static final RequestFailure UNWANTED =
            RequestFailure.of(ErrorCode.THROTTLED, "the response has no space for the item");

    private final Execution execution;
    private final List<Read> reads;
    private final Predicate<StoredItem> isWanted;
    private final Deadline deadline;
    private final ReadOutcome[] outcomes;
    private final CompletableFuture<List<ReadOutcome>> result = new CompletableFuture<>();

    /// @param itemBytesMax the limit of the first attempt; 0 for none
    /// @param isWanted tests each item once. If it is false, an omitted item is not read again
    static ReadRun of(
            Execution execution,
            List<KeyRead> reads,
            int itemBytesMax,
            Predicate<StoredItem> isWanted,
            Deadline deadline) {
        List<Read> pending = new ArrayList<>(reads.size());
        for (int i = 0; i < reads.size(); i++) {
            KeyRead read = reads.get(i);
            pending.add(
                    new Read(i, read, new PartAllowance(read.options().allowance(), itemBytesMax)));
        }
        return new ReadRun(execution, pending, isWanted, deadline);
    }

    private ReadRun(
            Execution execution,
            List<Read> reads,
            Predicate<StoredItem> isWanted,
            Deadline deadline) {
        super(execution, deadline);
        this.execution = execution;
        this.reads = reads;
        this.isWanted = isWanted;
        this.deadline = deadline;
        this.outcomes = new ReadOutcome[reads.size()];
    }

    CompletableFuture<List<ReadOutcome>> run() {
        boolean isAnyFailed = false;
        for (int i = 0; i < reads.size(); i++) {
            Optional<RequestFailure> noMemory = reads.get(i).memory().take();
            if (noMemory.isPresent()) {
                outcomes[i] = new ReadOutcome.Failed(noMemory.get());
                isAnyFailed = true;
            }
        }
        start(
                isAnyFailed
                        ? reads.stream().filter(read -> outcomes[read.index()] == null).toList()
                        : reads);
        return result;
    }

    @Override
    protected CompletableFuture<Attempt<ReadResponse>> attempt(
            Partition partition, List<Read> reads, Deadline deadline, int failures) {
        KeyRead first = reads.getFirst().read();
        KeysRead.Builder keys = KeysRead.newBuilder();
        for (int i = 0; i < reads.size(); i++) {
            Read read = reads.get(i);
            keys.addKeys(wire(read.key()))
                    .setItemBytesMax(Math.max(keys.getItemBytesMax(), read.memory().bytesMax()));
        }
        if (first.projection().isPresent()) {
            keys.setProjection(first.projection().get());
        }
        ReadRequest request =
                of(execution, partition, first.options())
                        .setKeys(keys)
                        .setAdmission(first.admission())
                        .build();
        return execution
                .calls()
                .read(
                        partition,
                        request,
                        AttemptTimeouts.of(execution.timeouts().keys(), failures, deadline),
                        failures);
    }

    @Override
    protected Optional<Retry<Read>> settle(
            Partition partition, ReadResponse reply, List<Read> reads) {
        if (reply.getItemsCount() != reads.size()) {
            throw new IllegalStateException(
                    reads.size()
                            + " reads got a response with an item count of "
                            + reply.getItemsCount());
        }
        List<Read> omitted = new ArrayList<>(0);
        for (int i = 0; i < reads.size(); i++) {
            StoredItem item = reply.getItems(i);
            if (item.hasThrottled()) {
                fail(reads.get(i), execution.calls().failure(item.getThrottled()));
                continue;
            }
            boolean wanted = isWanted.test(item);
            if (item.getOmittedBytes() > 0) {
                reads.get(i).memory().omitted(item.getOmittedBytes());
                if (wanted) {
                    omitted.add(reads.get(i));
                } else {
                    fail(reads.get(i), UNWANTED);
                }
                continue;
            }
            reads.get(i).memory().received(item.getItem().size());
            end(
                    reads.get(i),
                    item.getTableDeleted()
                            ? new ReadOutcome.Failed(
                                    RequestFailure.of(
                                            ErrorCode.TABLE_NOT_FOUND, "the table was deleted"))
                            : new ReadOutcome.Done(item, partition.id(), partition.epoch(), reply));
        }
        if (!omitted.isEmpty()) {
            readAgain(omitted);
        }
        return Optional.empty();
    }

    private void readAgain(List<Read> omitted) {
        List<Read> again = new ArrayList<>(omitted.size());
        omitted.forEach(read -> again.add(new Read(again.size(), read.read(), read.memory())));
        var unused =
                new ReadRun(execution, again, item -> true, deadline)
                        .run()
                        .thenAccept(ended -> {
                            for (int i = 0; i < omitted.size(); i++) {
                                end(omitted.get(i), ended.get(i));
                            }
                        });
    }

    /// A request has one projection, whereas each item of a read transaction has its own.
    @Override
    protected boolean canShareRequest(Read one, Read other) {
        return one.read().projection().equals(other.read().projection());
    }

    @Override
    protected boolean mayRetry(Read read, RequestFailure failure) {
        read.memory().failed();
        return RetryRules.mayRetryRead(failure);
    }

    @Override
    protected void fail(Read read, RequestFailure failure) {
        end(read, new ReadOutcome.Failed(failure));
    }

    @Override
    protected void finish() {
        result.complete(Arrays.asList(outcomes));
    }

    private void end(Read read, ReadOutcome outcome) {
        if (outcomes[read.index()] == null) {
            outcomes[read.index()] = outcome;
            ended();
        }
    }

    /// Starts a read request for the partition with the given options.
    public static ReadRequest.Builder of(
            Execution execution, Partition partition, ReadOptions options) {
        boolean strong =
                options.consistency() == Consistency.STRONG
                        || (!options.session().isEmpty()
                                && options.session()
                                        .requiresLeader(
                                                partition, execution.cache().map()::published));
        return ReadRequest.newBuilder()
                .setPartition(execution.calls().ref(partition))
                .setWithExpired(options.withExpired())
                .setExpiryAttribute(options.expiryAttribute())
                .setConsistency(
                        strong
                                ? io.kvasir.proto.v1.Consistency.STRONG
                                : io.kvasir.proto.v1.Consistency.EVENTUAL)
                .setAppliedIndexMin(strong ? 0 : options.session().appliedIndexMin(partition.id()));
    }

    static ByteString wire(Bytes key) {
        return ItemCodec.toWire(key);
    }
}
