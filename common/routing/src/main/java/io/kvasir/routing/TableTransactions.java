package io.kvasir.routing;

import com.dynatrace.hash4j.hashing.HashStream64;
import com.dynatrace.hash4j.hashing.Hashing;
import io.grpc.Deadline;
import io.kvasir.model.Bytes;
import io.kvasir.model.Limits;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.error.RequestFailure;
import io.kvasir.model.item.ItemSize;
import io.kvasir.model.table.Table;
import io.kvasir.proto.Fingerprint;
import io.kvasir.proto.ResponseSizes;
import io.kvasir.proto.internal.v1.TransactAction;
import io.kvasir.routing.control.TableCatalog;
import io.kvasir.routing.execute.KeyRead;
import io.kvasir.routing.execute.ReadOutcome;
import io.kvasir.routing.execute.step.StepPart;
import io.kvasir.routing.limit.Allowance;
import io.kvasir.routing.prepare.Preparation;
import io.kvasir.routing.request.EncodedItem;
import io.kvasir.routing.request.GetItem;
import io.kvasir.routing.request.ReadOptions;
import io.kvasir.routing.request.TransactGet;
import io.kvasir.routing.request.TransactGetReply;
import io.kvasir.routing.request.TransactGetReply.Found;
import io.kvasir.routing.request.TransactWrite;
import io.kvasir.routing.request.TransactionOutcome;
import io.kvasir.routing.transaction.Transaction;
import io.kvasir.routing.transaction.run.Transactions;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.LongStream;

/// The table-level entry point for transactions, which validates them before anything is sent.
final class TableTransactions {
    /// If an action's attributes exceed this limit, the next attempt has none.
    private static final int LIMITED_BYTES_MAX = 32 * 1024;

    private final TableCatalog catalog;
    private final Preparation preparation;
    private final Transactions transactions;

    TableTransactions(TableCatalog catalog, Preparation preparation, Transactions transactions) {
        this.catalog = catalog;
        this.preparation = preparation;
        this.transactions = transactions;
    }

    CompletableFuture<TransactionOutcome> write(TransactWrite request, Caller caller) {
        Deadline deadline = caller.deadline();
        requireCount(request.actions().size());
        return catalog.serving(request.actions(), TransactWrite.Action::table, deadline)
                .thenCompose(tables -> {
                    List<StepPart> parts = new ArrayList<>();
                    for (int i = 0; i < tables.size(); i++) {
                        parts.add(preparation.action(tables.get(i), request.actions().get(i)));
                    }
                    requireDistinct(parts, StepPart::key);
                    Optional<String> token =
                            Optional.of(request.clientRequestToken())
                                    .filter(text -> !text.isEmpty());
                    long fingerprint = fingerprint(parts);
                    return write(
                            parts,
                            limited ->
                                    transactions.write(
                                            new Transaction(limited, token, fingerprint), deadline),
                            caller.allowance(),
                            caller.allowance().partBytes());
                });
    }

    /// Reserves memory for the attributes that the actions can return. If one has more, a node
    /// cancels the transaction, and it runs again with a higher limit.
    ///
    /// @param bytesMax the limit for each action; 0 for none
    private static CompletableFuture<TransactionOutcome> write(
            List<StepPart> parts,
            Function<List<StepPart>, CompletableFuture<TransactionOutcome>> run,
            Allowance allowance,
            int bytesMax) {
        long returning = 0;
        for (StepPart part : parts) {
            returning +=
                    ResponseSizes.returnsItem(part.action().orElseThrow().getOperation()) ? 1 : 0;
        }
        if (returning == 0) {
            return run.apply(parts);
        }
        long taken = returning * (bytesMax == 0 ? Limits.ITEM_BYTES_MAX : bytesMax);
        Optional<RequestFailure> noMemory = allowance.take(taken);
        if (noMemory.isPresent()) {
            return CompletableFuture.completedFuture(new TransactionOutcome.Failed(noMemory.get()));
        }
        return run.apply(parts.stream().map(part -> limited(part, bytesMax)).toList())
                .thenCompose(outcome -> {
                    allowance.settle(taken, 0);
                    if (bytesMax > 0 && isTooLarge(outcome)) {
                        return write(
                                parts,
                                run,
                                allowance,
                                bytesMax < LIMITED_BYTES_MAX ? bytesMax * 8 : 0);
                    }
                    returnedBytes(outcome).forEach(bytes -> allowance.settle(0, bytes));
                    return CompletableFuture.completedFuture(outcome);
                });
    }

    private static StepPart limited(StepPart part, int bytesMax) {
        return new StepPart(
                part.key(),
                part.action()
                        .map(action -> action.toBuilder().setReturnedBytesMax(bytesMax).build()),
                part.bytes());
    }

    private static boolean isTooLarge(TransactionOutcome outcome) {
        return outcome instanceof TransactionOutcome.Canceled canceled
                && canceled.reasons().stream()
                        .anyMatch(reason -> reason.code().equals(Optional.of(ErrorCode.REJECTED)));
    }

    private static LongStream returnedBytes(TransactionOutcome outcome) {
        return switch (outcome) {
            case TransactionOutcome.Committed committed ->
                    committed.actions().stream()
                            .flatMap(action -> action.returned().stream())
                            .mapToLong(item -> item.bytes().size());
            case TransactionOutcome.Canceled canceled ->
                    canceled.reasons().stream()
                            .flatMap(reason -> reason.item().stream())
                            .mapToLong(ItemSize::of);
            case TransactionOutcome.Failed failed -> LongStream.empty();
        };
    }

    CompletableFuture<TransactGetReply> get(TransactGet request, Caller caller) {
        Deadline deadline = caller.deadline();
        requireCount(request.items().size());
        return catalog.serving(request.items(), GetItem::table, deadline)
                .thenCompose(tables -> {
                    List<KeyRead> reads = new ArrayList<>();
                    for (int i = 0; i < tables.size(); i++) {
                        reads.add(
                                read(tables.get(i), request.items().get(i))
                                        .with(caller.allowance()));
                    }
                    requireDistinct(reads, KeyRead::key);
                    return transactions.read(reads, deadline);
                })
                .thenApply(found ->
                        new TransactGetReply(
                                found.stream().map(TableTransactions::found).toList()));
    }

    private KeyRead read(Table table, GetItem item) {
        return preparation.get(
                table,
                new GetItem(
                        item.table(),
                        item.key(),
                        ReadOptions.STRONG,
                        item.projection(),
                        item.substitutions()));
    }

    private static Found found(ReadOutcome.Done done) {
        return new Found(
                done.item().getFound()
                        ? Optional.of(EncodedItem.of(done.item().getItem()))
                        : Optional.empty(),
                done.item().getSizeBytes());
    }

    private static void requireCount(int count) {
        if (count < 1 || count > Limits.TRANSACTION_ACTIONS_MAX) {
            throw new InvalidArgumentException(
                    "the transaction has "
                            + count
                            + " actions; it must have 1 to "
                            + Limits.TRANSACTION_ACTIONS_MAX);
        }
    }

    private static <P> void requireDistinct(List<P> parts, Function<P, Bytes> key) {
        Set<Bytes> seen = HashSet.newHashSet(parts.size());
        for (P part : parts) {
            if (!seen.add(key.apply(part))) {
                throw new InvalidArgumentException(
                        "Transaction request cannot include multiple operations on one item");
            }
        }
    }

    /// A deterministic hash of the whole request.
    private static long fingerprint(List<StepPart> parts) {
        HashStream64 hash = Hashing.xxh3_64().hashStream();
        for (StepPart part : parts) {
            TransactAction action = part.action().orElseThrow();
            hash.putLong(Fingerprint.of(action.getOperation())).putBoolean(action.getCheckOnly());
        }
        return hash.getAsLong();
    }
}
