package io.kvasir.router.limit;

import io.kvasir.model.Limits;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.RequestFailure;
import io.kvasir.model.table.TableName;
import io.kvasir.proto.Errors;
import io.kvasir.router.limit.RequestCosts.Shape;
import io.kvasir.router.limit.ResponseBudget.Reservation;
import io.kvasir.routing.Caller;
import io.kvasir.routing.limit.Allowance;
import io.kvasir.routing.request.BatchGet;
import io.kvasir.routing.request.BatchWrite;
import io.kvasir.routing.request.DataRequest;
import io.kvasir.routing.request.DeleteItem;
import io.kvasir.routing.request.PutItem;
import io.kvasir.routing.request.ReadRequest;
import io.kvasir.routing.request.ReturnValues;
import io.kvasir.routing.request.TransactGet;
import io.kvasir.routing.request.TransactWrite;
import io.kvasir.routing.request.TransactionOutcome;
import io.kvasir.routing.request.UpdateItem;
import io.kvasir.routing.request.WriteOptions;
import io.kvasir.streams.ChangePage;
import io.kvasir.streams.ReadChanges;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The runner of requests within memory from the [ResponseBudget]. Thread-safe.
///
/// 1. A request reserves what similar requests have lately needed, if that is available. Up to 4 KB
///    are free, so a request for a small item takes no shared lock.
/// 2. It runs with an [Allowance], so nodes return no more than is reserved. If they report more,
///    the reservation grows, without waiting.
/// 3. If it cannot grow, the request ends without effect and releases all that it holds. It then
///    waits for the size that it now knows, and starts again.
///
/// After five seconds of this, or half of its time, the request is throttled.
///
/// Example: a table's items have 200 bytes, so each batch of 100 keys reserves 512 bytes per key.
/// Then 100 batches arrive for items of 300 KB. All learn the sizes. The first grows to 16 MB and
/// fetches those items. The others release what they hold, and follow as its memory becomes free.
final class ReservedRequests {
    static final Duration WAIT_MAX = Duration.ofSeconds(5);

    /// The limit on requests in flight bounds the responses of this size.
    static final int FREE_BYTES = 4096;

    private static final int PART_BYTES_MIN = 512;

    /// A transaction starts with more, because one larger item makes all of it run again.
    private static final int TRANSACTION_BYTES_MIN = 64 * 1024;

    /// An item is in memory as received and as encoded. Further copies last only while a thread
    /// works on them.
    private static final int COPIES = 2;

    /// Statements and failed conditions also decode their items into objects.
    private static final int DECODED_COPIES = 8;

    private static final Set<String> STATEMENTS =
            Set.of("ExecuteStatement", "BatchExecuteStatement", "ExecuteTransaction");

    /// Clients choose the shapes, so all are forgotten above this count.
    private static final int SHAPES_MAX = 4096;

    /// The share of an expected size that is forgotten with each smaller response.
    private static final int DECAY_ONE_IN = 32;

    private final ResponseBudget budget;

    /// The recent maximum of a part's size. Shapes whose parts fit their first limit are absent.
    private final Map<Shape, Integer> partSizes = new ConcurrentHashMap<>();

    /// @param parts the number of results that are in memory together
    /// @param bytesMax the most that all parts need
    private record Demand(Shape shape, int parts, long bytesMax, boolean isWrite) {
        int partBytesMin() {
            int shared = isWrite ? TRANSACTION_BYTES_MIN : FREE_BYTES;
            return Math.clamp(Integer.highestOneBit(shared / parts), PART_BYTES_MIN, FREE_BYTES);
        }

        int partBytes(int expected) {
            int share =
                    shape.type() == TransactGet.class
                            ? Integer.highestOneBit(2 * Limits.TRANSACTION_BYTES_MAX / parts)
                            : Integer.MAX_VALUE;
            return Math.min(Allowance.limitFor(expected), share);
        }

        long bytes(int partBytes) {
            return Math.min((long) parts * partBytes, bytesMax);
        }
    }

    ReservedRequests(ResponseBudget budget) {
        this.budget = budget;
    }

    <T> CompletableFuture<T> run(
            DataRequest<T> request, Caller caller, Function<Caller, CompletableFuture<T>> start) {
        int parts = parts(request);
        List<TableName> tables = parts == 0 ? List.of() : request.tables();
        if (tables.isEmpty()) {
            return start.apply(caller);
        }
        long bytesMax =
                request instanceof BatchGet batch
                        ? Math.min(batch.encodedBytesMax(), Limits.BATCH_BYTES_MAX) * 17 / 16
                        : Long.MAX_VALUE;
        Shape shape = Shape.of(tables.getFirst(), request);
        return run(new Demand(shape, parts, bytesMax, request.isWrite()), true, caller, start);
    }

    CompletableFuture<ChangePage> run(
            ReadChanges request,
            Caller caller,
            Function<Caller, CompletableFuture<ChangePage>> start) {
        Shape shape =
                new Shape(
                        request.table().name(),
                        ReadChanges.class,
                        Optional.empty(),
                        Integer.highestOneBit(request.limit()));
        // A long poll must not hold memory while it waits for changes.
        return run(
                new Demand(shape, 1, Long.MAX_VALUE, false),
                request.maxWait().isZero(),
                caller,
                start);
    }

    private static int parts(DataRequest<?> request) {
        return switch (request) {
            case BatchGet batch -> batch.keyCount();
            // The first of its two passes is kept for the comparison.
            case TransactGet transaction -> 2 * transaction.items().size();
            case ReadRequest<?> _ -> 1;
            case PutItem put -> parts(put.options());
            case UpdateItem update -> parts(update.options());
            case DeleteItem delete -> parts(delete.options());
            case TransactWrite transaction -> {
                int parts = 0;
                for (TransactWrite.Action action : transaction.actions()) {
                    parts += parts(action.options());
                }
                yield parts;
            }
            case BatchWrite _ -> 0;
        };
    }

    private static int parts(WriteOptions write) {
        return write.returnValues() != ReturnValues.NONE || write.returnItemOnConditionFailure()
                ? 1
                : 0;
    }

    private <T> CompletableFuture<T> run(
            Demand demand,
            boolean predicts,
            Caller caller,
            Function<Caller, CompletableFuture<T>> start) {
        if (caller.allowance() instanceof Reservation reservation && !reservation.isClosed()) {
            return new Run<>(demand, reservation, caller, start).begin(predicts);
        }
        // A read that belongs to no API request, such as a watch's. The stages that depend on the
        // result run before its memory is released.
        Reservation own = budget.open();
        CompletableFuture<T> result = new CompletableFuture<>();
        var _ =
                new Run<>(demand, own, caller, start)
                        .begin(predicts)
                        .whenComplete((reply, thrown) -> {
                            var _ =
                                    thrown == null
                                            ? result.complete(reply)
                                            : result.completeExceptionally(thrown);
                            own.close();
                        });
        return result;
    }

    private void learn(Demand demand, long partBytes) {
        if (partBytes <= demand.partBytesMin()
                && (partSizes.isEmpty() || !partSizes.containsKey(demand.shape))) {
            return;
        }
        if (partSizes.size() > SHAPES_MAX) {
            partSizes.clear();
        }
        partSizes.compute(
                demand.shape,
                (_, old) -> {
                    int next =
                            (int) Math.max(partBytes, old == null ? 0 : old - old / DECAY_ONE_IN);
                    return next <= demand.partBytesMin() ? null : next;
                });
    }

    /// One request with all its attempts.
    private final class Run<T> {
        private final Demand demand;
        private final Reservation reservation;
        private final Caller caller;
        private final Function<Caller, CompletableFuture<T>> start;
        private final int copies;

        /// The time until the deadline at which the request stops waiting; 0 before it first waits.
        private long leftNanosMin;

        Run(
                Demand demand,
                Reservation reservation,
                Caller caller,
                Function<Caller, CompletableFuture<T>> start) {
            this.demand = demand;
            this.reservation = reservation;
            this.caller = caller;
            this.start = start;
            this.copies =
                    demand.isWrite || STATEMENTS.contains(caller.operation())
                            ? DECODED_COPIES
                            : COPIES;
        }

        CompletableFuture<T> begin(boolean predicts) {
            Integer expected =
                    !predicts || partSizes.isEmpty() ? null : partSizes.get(demand.shape);
            if (expected != null && tryReserve(demand.partBytes(expected))) {
                return attempt(
                        demand.partBytes(expected), demand.bytes(demand.partBytes(expected)));
            }
            // The results may well be small, so no request waits for a prediction.
            int least = demand.partBytesMin();
            return tryReserve(least)
                    ? attempt(least, demand.bytes(least))
                    : awaitMemory(least, demand.bytes(least));
        }

        private boolean tryReserve(int partBytes) {
            long cost = cost(demand.bytes(partBytes));
            return cost == 0 || reservation.tryGrow(cost);
        }

        private long cost(long bytes) {
            return bytes <= FREE_BYTES ? 0 : bytes * copies;
        }

        private CompletableFuture<T> awaitMemory(int partBytes, long bytes) {
            long left = caller.deadline().timeRemaining(TimeUnit.NANOSECONDS);
            if (leftNanosMin == 0) {
                leftNanosMin = Math.max(1, left - Math.min(left / 2, WAIT_MAX.toNanos()));
            }
            return reservation
                    .grow(cost(bytes), caller, left - leftNanosMin)
                    .thenCompose(isReserved ->
                            isReserved && !caller.isGone().getAsBoolean()
                                    ? attempt(partBytes, bytes)
                                    : CompletableFuture.failedFuture(
                                            budget.throttled().toException()));
        }

        /// @param bytes reserved already
        private CompletableFuture<T> attempt(int partBytes, long bytes) {
            Attempt attempt = new Attempt(partBytes, bytes);
            CompletableFuture<T> ended = start.apply(caller.withAllowance(attempt));
            return ended.handle((reply, thrown) ->
                            attempt.end(!demand.isWrite || isThrottled(reply, thrown)))
                    .thenCompose(needed ->
                            needed == 0 ? ended : awaitMemory(attempt.nextPartBytes(), needed));
        }

        /// Whether a write is known to have had no effect. After an attempt with an unknown
        /// outcome, it never fails as throttled.
        private static boolean isThrottled(@Nullable Object reply, @Nullable Throwable thrown) {
            RequestFailure failure =
                    thrown != null
                            ? Errors.of(Errors.cause(thrown))
                            : reply instanceof TransactionOutcome.Failed failed
                                    ? failed.failure()
                                    : null;
            return failure != null && failure.code() == ErrorCode.THROTTLED;
        }

        private final class Attempt implements Allowance {
            private final int partBytes;
            private long reservedBytes;
            private long usedBytes;
            private long missingBytes;
            private long largestMissing;
            private long receivedBytes;
            private long largestReceived;
            private int received;
            private boolean isEnded;

            Attempt(int partBytes, long reservedBytes) {
                this.partBytes = partBytes;
                this.reservedBytes = reservedBytes;
            }

            @Override
            public int partBytes() {
                return partBytes;
            }

            @Override
            public synchronized Optional<RequestFailure> take(long bytes) {
                long total = usedBytes + bytes;
                long more = cost(total) - cost(reservedBytes);
                // Once a part has failed, fetching the others is wasted work.
                if (isEnded || missingBytes > 0 || (more > 0 && !reservation.tryGrow(more))) {
                    missingBytes += bytes;
                    largestMissing = Math.max(largestMissing, bytes);
                    return Optional.of(budget.throttled());
                }
                usedBytes = total;
                reservedBytes = Math.max(reservedBytes, total);
                return Optional.empty();
            }

            @Override
            public synchronized void settle(long takenBytes, long bytes) {
                usedBytes += bytes - takenBytes;
                receivedBytes += bytes;
                largestReceived = Math.max(largestReceived, bytes);
                received += bytes > 0 ? 1 : 0;
                if (!isEnded && usedBytes > reservedBytes) {
                    reserve(usedBytes);
                }
            }

            @Override
            public synchronized void release(long takenBytes) {
                usedBytes -= takenBytes;
                if (!isEnded) {
                    reserve(usedBytes);
                }
            }

            private void reserve(long bytes) {
                long difference = cost(bytes) - cost(reservedBytes);
                reservedBytes = bytes;
                if (difference != 0) {
                    reservation.change(difference);
                }
            }

            /// Keeps only the memory of the result.
            ///
            /// @return the bytes with which to start again; 0 if the result stands
            synchronized long end(boolean mayRepeat) {
                isEnded = true;
                if (missingBytes > 0 && mayRepeat) {
                    long needed =
                            Math.max(usedBytes + missingBytes, reservedBytes + reservedBytes / 4);
                    reserve(0);
                    return needed;
                }
                reserve(receivedBytes);
                // A write whose condition holds says nothing about the size of its items.
                if (received > 0 || !demand.isWrite) {
                    // A few large items among many small ones are cheaper to read twice.
                    learn(
                            demand,
                            Math.min(largestReceived, 4 * receivedBytes / Math.max(1, received)));
                }
                return 0;
            }

            /// Spares a single result a further round trip.
            synchronized int nextPartBytes() {
                return demand.parts == 1 ? (int) Math.max(partBytes, largestMissing) : partBytes;
            }
        }
    }
}
