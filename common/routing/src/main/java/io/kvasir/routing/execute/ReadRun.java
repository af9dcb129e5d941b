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
import io.kvasir.routing.request.Consistency;
import io.kvasir.routing.request.ReadOptions;
import io.kvasir.routing.retry.RetryRules;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/// A run of key reads that share their options and projection.
public final class ReadRun extends KeyedRun<ReadRun.Read, ReadResponse> {
    record Read(int index, KeyRead read) implements KeyedRun.Pending {
        @Override
        public Bytes key() {
            return read.key();
        }

        /// The response can be an item of any size.
        @Override
        public long wireBytes() {
            return Limits.ITEM_BYTES_MAX;
        }
    }

    private final Execution execution;
    private final List<KeyRead> reads;
    private final ReadOutcome[] outcomes;
    private final CompletableFuture<List<ReadOutcome>> result = new CompletableFuture<>();

    ReadRun(Execution execution, List<KeyRead> reads, Deadline deadline) {
        super(execution, deadline);
        this.execution = execution;
        this.reads = reads;
        this.outcomes = new ReadOutcome[reads.size()];
    }

    CompletableFuture<List<ReadOutcome>> run() {
        List<Read> pending = new ArrayList<>(reads.size());
        for (int i = 0; i < reads.size(); i++) {
            pending.add(new Read(i, reads.get(i)));
        }
        start(pending);
        return result;
    }

    @Override
    protected CompletableFuture<Attempt<ReadResponse>> attempt(
            Partition partition, List<Read> reads, Deadline deadline, int failures) {
        KeyRead first = reads.getFirst().read();
        KeysRead.Builder keys = KeysRead.newBuilder();
        reads.forEach(read -> keys.addKeys(wire(read.key())));
        first.projection().ifPresent(keys::setProjection);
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
        for (int i = 0; i < reads.size(); i++) {
            StoredItem item = reply.getItems(i);
            if (item.hasThrottled()) {
                fail(reads.get(i), execution.calls().failure(item.getThrottled()));
                continue;
            }
            end(
                    reads.get(i),
                    item.getTableDeleted()
                            ? new ReadOutcome.Failed(
                                    RequestFailure.of(
                                            ErrorCode.TABLE_NOT_FOUND, "the table was deleted"))
                            : new ReadOutcome.Done(item, partition.id(), partition.epoch(), reply));
        }
        return Optional.empty();
    }

    @Override
    protected boolean mayRetry(Read read, RequestFailure failure) {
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
                        || options.session()
                                .requiresLeader(partition, execution.cache().map()::published);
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
