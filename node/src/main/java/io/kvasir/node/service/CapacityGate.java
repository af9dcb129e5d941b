package io.kvasir.node.service;

import com.google.protobuf.ByteString;
import io.kvasir.model.capacity.CapacityUnits;
import io.kvasir.model.capacity.ReadMode;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.error.Throttling;
import io.kvasir.model.key.GlobalKey;
import io.kvasir.node.capacity.CapacityMeters;
import io.kvasir.node.capacity.KeyspaceMeter;
import io.kvasir.node.capacity.Ticket;
import io.kvasir.node.partition.command.FeedStep;
import io.kvasir.node.partition.index.IndexEntry;
import io.kvasir.proto.Errors;
import io.kvasir.proto.ReadCallers;
import io.kvasir.proto.ResponseSizes;
import io.kvasir.proto.internal.v1.PartialThrottle;
import io.kvasir.proto.internal.v1.ReadAdmission;
import io.kvasir.proto.internal.v1.ReadRequest;
import io.kvasir.proto.internal.v1.ReadResponse;
import io.kvasir.proto.internal.v1.StorageError;
import io.kvasir.proto.internal.v1.StoredItem;
import io.kvasir.proto.internal.v1.TransactAction;
import io.kvasir.proto.internal.v1.TransactActionResult;
import io.kvasir.proto.internal.v1.TransactRequest;
import io.kvasir.proto.internal.v1.TransactResponse;
import io.kvasir.proto.internal.v1.WriteOperation;
import io.kvasir.proto.internal.v1.WriteRequest;
import io.kvasir.proto.internal.v1.WriteResponse;
import io.kvasir.proto.internal.v1.WriteResult;
import io.kvasir.proto.v1.Consistency;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Admission control by throughput limits. It removes the throttled operations from a request, runs
/// the rest, and charges their cost. One request can carry operations of several callers and
/// tables, so each operation is admitted by itself.
final class CapacityGate {
    /// The most reads that one request can represent.
    private static final int CALLERS_MAX = 1000;

    private final CapacityMeters meters;

    CapacityGate(CapacityMeters meters) {
        this.meters = meters;
    }

    /// @throws RejectedException if the request is throttled as a whole
    CompletableFuture<ReadResponse> read(
            ReadRequest request, Function<ReadRequest, CompletableFuture<ReadResponse>> run) {
        ReadMode mode =
                request.getConsistency() == Consistency.STRONG
                        ? ReadMode.STRONG
                        : ReadMode.EVENTUAL;
        List<Ticket> tickets = admit(request, keyByCaller(request), CapacityUnits.ofRead(0, mode));
        ReadRequest sent = anyThrottled(tickets) ? admitted(request, tickets) : request;
        return refundingOnFailure(tickets, () -> run.apply(sent))
                .thenApply(response -> settle(request, response, tickets, mode));
    }

    /// Returns each key, or the start of the range, once for each of its callers.
    private static List<ByteString> keyByCaller(ReadRequest request) {
        List<ByteString> keys =
                request.hasRange()
                        ? List.of(request.getRange().getStart())
                        : request.getKeys().getKeysList();
        if (request.getCallersCount() == 0) {
            return keys;
        }
        long sum = request.getCallersList().stream().mapToLong(Integer::toUnsignedLong).sum();
        if (request.getCallersCount() != keys.size()
                || request.getCallersList().contains(0)
                || sum > CALLERS_MAX) {
            throw new InvalidArgumentException(
                    ("callers has %d counts with a sum of %d; it must have %d positive counts with"
                                    + " a sum of at most %d")
                            .formatted(request.getCallersCount(), sum, keys.size(), CALLERS_MAX));
        }
        List<ByteString> repeated = new ArrayList<>((int) sum);
        for (int i = 0; i < keys.size(); i++) {
            repeated.addAll(Collections.nCopies(request.getCallers(i), keys.get(i)));
        }
        return repeated;
    }

    private List<Ticket> admit(ReadRequest request, List<ByteString> keys, double units) {
        ReadAdmission admission = request.getAdmission();
        boolean continues = admission == ReadAdmission.CONTINUATION;
        boolean eachKey = admission == ReadAdmission.EACH_KEY || request.hasRange();
        Set<KeyspaceMeter> open = new HashSet<>();
        List<Ticket> tickets = new ArrayList<>(keys.size());
        for (ByteString key : keys) {
            KeyspaceMeter meter = meter(key);
            Ticket ticket = meter.read(units, continues || open.contains(meter));
            if (!eachKey && !ticket.isThrottled()) {
                open.add(meter);
            }
            tickets.add(continues ? ticket : named(ticket, request, key));
        }
        boolean reportsEach =
                request.hasRange()
                        ? countAdmitted(tickets) > 0
                        : eachKey || admission == ReadAdmission.EACH_TABLE;
        if (reportsEach || !anyThrottled(tickets)) {
            return tickets;
        }
        if (open.isEmpty()) {
            throw new RejectedException(end(tickets, 0).orElseThrow());
        }
        // Admit the throttled keys after all. This caller does not understand errors for single
        // keys, and would mistake a throttled key for a missing item. Rejecting the whole request
        // instead would throttle its other tables too.
        for (int i = 0; i < keys.size(); i++) {
            if (tickets.get(i).isThrottled()) {
                tickets.set(i, meter(keys.get(i)).read(units, true).forItem(keys.get(i)));
            }
        }
        return tickets;
    }

    private static Ticket named(Ticket ticket, ReadRequest request, ByteString key) {
        return request.hasRange()
                ? ticket.forRange(key, request.getRange().getEnd())
                : ticket.forItem(key);
    }

    private static ReadResponse settle(
            ReadRequest request, ReadResponse response, List<Ticket> tickets, ReadMode mode) {
        Iterator<StoredItem> read = response.getItemsList().iterator();
        List<StoredItem> items = new ArrayList<>(ReadCallers.positions(request));
        List<PartialThrottle> partial = new ArrayList<>(0);
        int served = 0;
        int from = 0;
        for (int i = 0; i < ReadCallers.positions(request); i++) {
            List<Ticket> callers = tickets.subList(from, from + ReadCallers.at(request, i));
            from += callers.size();
            int admitted = countAdmitted(callers);
            if (admitted == 0) {
                items.add(
                        StoredItem.newBuilder()
                                .setThrottled(end(callers, 0).orElseThrow())
                                .build());
                continue;
            }
            double units;
            if (request.hasRange()) {
                units = CapacityUnits.ofPage(response.getScannedBytes(), mode);
            } else {
                items.add(read.next());
                units = CapacityUnits.ofRead(items.getLast().getSizeBytes(), mode);
            }
            Optional<StorageError> error =
                    end(callers, Metering.isOmitted(request, response, served++) ? 0 : units);
            if (error.isPresent()) {
                var throttle = PartialThrottle.newBuilder().setPosition(i).setAdmitted(admitted);
                partial.add(throttle.setError(error.get()).build());
            }
        }
        if (!anyThrottled(tickets)) {
            return response;
        }
        ReadResponse.Builder settled = response.toBuilder().addAllPartialThrottles(partial);
        return (request.hasRange() ? settled : settled.clearItems().addAllItems(items)).build();
    }

    /// Ends the tickets of the callers that share one read.
    ///
    /// @param units the cost for each admitted caller; 0 refunds them
    /// @return the error for the throttled callers; empty if there are none
    private static Optional<StorageError> end(List<Ticket> callers, double units) {
        Throttling throttling = null;
        for (Ticket ticket : callers) {
            if (ticket.isThrottled()) {
                throttling = ticket.countThrottled();
            } else if (units == 0) {
                ticket.refund(false);
            } else {
                ticket.settle(units, List.of());
            }
        }
        return Optional.ofNullable(throttling).map(CapacityGate::error);
    }

    CompletableFuture<WriteResponse> write(
            WriteRequest request, Function<WriteRequest, CompletableFuture<WriteResponse>> run) {
        List<Ticket> tickets = new ArrayList<>(request.getOperationsCount());
        List<WriteOperation> admitted = new ArrayList<>(request.getOperationsCount());
        for (WriteOperation operation : request.getOperationsList()) {
            KeyspaceMeter meter = meter(operation.getKey());
            tickets.add(meter.write().forItem(operation.getKey()));
            if (!tickets.getLast().isThrottled()) {
                admitted.add(
                        operation.getBlind() && meter.needsExactCost()
                                ? operation.toBuilder().setBlind(false).build()
                                : operation);
            }
        }
        if (admitted.isEmpty() && !tickets.isEmpty()) {
            return CompletableFuture.completedFuture(
                    settle(WriteResponse.getDefaultInstance(), tickets));
        }
        WriteRequest sent =
                admitted.equals(request.getOperationsList())
                        ? request
                        : withOperations(request, admitted, tickets);
        return refundingOnFailure(tickets, () -> run.apply(sent))
                .thenApply(response -> settle(response, tickets));
    }

    private static WriteRequest withOperations(
            WriteRequest request, List<WriteOperation> admitted, List<Ticket> tickets) {
        WriteRequest.Builder sent = request.toBuilder().clearOperations().clearReturnedBytesMax();
        for (int i = 0; i < tickets.size(); i++) {
            if (!tickets.get(i).isThrottled()) {
                sent.addReturnedBytesMax(ResponseSizes.returnedBytesMax(request, i));
            }
        }
        return sent.addAllOperations(admitted).build();
    }

    private static WriteResponse settle(WriteResponse response, List<Ticket> tickets) {
        Iterator<WriteResult> written = response.getResultsList().iterator();
        List<WriteResult> results = new ArrayList<>(tickets.size());
        for (Ticket ticket : tickets) {
            if (ticket.isThrottled()) {
                results.add(WriteResult.newBuilder().setError(error(ticket)).build());
                continue;
            }
            WriteResult result = written.next();
            results.add(result);
            if (!result.hasError() || is(result.getError(), ErrorCode.CONDITION_FAILED)) {
                ticket.settle(
                        CapacityUnits.ofWrite(
                                result.getOldSizeBytes(), result.getNewSizeBytes(), false),
                        result.getIndexUnitsList());
            } else {
                ticket.refund(is(result.getError(), ErrorCode.THROTTLED));
            }
        }
        return results.size() == response.getResultsCount()
                ? response
                : response.toBuilder().clearResults().addAllResults(results).build();
    }

    /// Only the steps that evaluate actions are charged. The steps that end a transaction are never
    /// throttled.
    ///
    /// @throws RejectedException if any action is throttled
    CompletableFuture<TransactResponse> transact(
            TransactRequest request, Supplier<CompletableFuture<TransactResponse>> run) {
        List<TransactAction> actions = Steps.actionsOf(request);
        List<Ticket> tickets = new ArrayList<>(actions.size());
        for (TransactAction action : actions) {
            Ticket ticket =
                    meter(action.getOperation().getKey())
                            .transact(request.getTransaction().getAttempt())
                            .forItem(action.getOperation().getKey());
            if (ticket.isThrottled()) {
                tickets.forEach(earlier -> earlier.refund(false));
                throw new RejectedException(error(ticket));
            }
            tickets.add(ticket);
        }
        return refundingOnFailure(tickets, run)
                .thenApply(response -> {
                    settle(response, tickets);
                    return response;
                });
    }

    private static void settle(TransactResponse response, List<Ticket> tickets) {
        if (response.getActionsCount() != tickets.size()) {
            tickets.forEach(each -> each.refund(is(response.getError(), ErrorCode.THROTTLED)));
            return;
        }
        for (int i = 0; i < tickets.size(); i++) {
            TransactActionResult result = response.getActions(i);
            tickets.get(i)
                    .settle(
                            CapacityUnits.ofWrite(
                                    result.getOldSizeBytes(), result.getNewSizeBytes(), true),
                            result.getIndexUnitsList());
        }
    }

    /// Counts the entries that a global index has received.
    void delivered(FeedStep step) {
        KeyspaceMeter meter = meters.of(step.index().value());
        step.deletes().forEach(meter::sampleDelivered);
        double units = step.deletes().size() * CapacityUnits.ofWrite(0, 0, false);
        for (IndexEntry entry : step.puts()) {
            units += CapacityUnits.ofWrite(0, entry.sizeBytes(), false);
            meter.sampleDelivered(entry.key());
        }
        meter.countDelivered(units);
    }

    private static <T> CompletableFuture<T> refundingOnFailure(
            List<Ticket> tickets, Supplier<CompletableFuture<T>> run) {
        try {
            return run.get().whenComplete((_, failure) -> refund(tickets, failure));
        } catch (RuntimeException e) {
            refund(tickets, e);
            throw e;
        }
    }

    private static void refund(List<Ticket> tickets, @Nullable Throwable failure) {
        if (failure != null) {
            boolean overloaded =
                    Errors.cause(failure) instanceof RejectedException rejection
                            && is(rejection.error(), ErrorCode.THROTTLED);
            tickets.forEach(ticket -> ticket.refund(overloaded));
        }
    }

    /// The start of a range can be shorter than a keyspace id, and is then padded with zeros.
    private KeyspaceMeter meter(ByteString key) {
        int keyspace = 0;
        for (int i = 0; i < GlobalKey.KEYSPACE_BYTES; i++) {
            keyspace = keyspace << Byte.SIZE | (i < key.size() ? key.byteAt(i) & 0xFF : 0);
        }
        return meters.of(keyspace);
    }

    private static boolean anyThrottled(List<Ticket> tickets) {
        return countAdmitted(tickets) < tickets.size();
    }

    private static int countAdmitted(List<Ticket> tickets) {
        int admitted = 0;
        for (Ticket ticket : tickets) {
            admitted += ticket.isThrottled() ? 0 : 1;
        }
        return admitted;
    }

    /// Returns the request without its throttled callers, and without keys that have no other.
    private static ReadRequest admitted(ReadRequest request, List<Ticket> tickets) {
        ReadRequest.Builder admitted = request.toBuilder().clearCallers();
        if (request.hasRange()) {
            return admitted.addCallers(countAdmitted(tickets)).build();
        }
        admitted.getKeysBuilder().clearKeys();
        int from = 0;
        for (int i = 0; i < request.getKeys().getKeysCount(); i++) {
            int to = from + ReadCallers.at(request, i);
            int callers = countAdmitted(tickets.subList(from, to));
            if (callers > 0) {
                admitted.addCallers(callers).getKeysBuilder().addKeys(request.getKeys().getKeys(i));
            }
            from = to;
        }
        return admitted.build();
    }

    private static boolean is(StorageError error, ErrorCode code) {
        return error.getCode() == code.number();
    }

    /// Ends a throttled ticket.
    private static StorageError error(Ticket ticket) {
        return error(ticket.countThrottled());
    }

    private static StorageError error(Throttling throttling) {
        return StorageErrors.throttled(
                throttling,
                (throttling.cause() == Throttling.Cause.PROVISIONED_CAPACITY
                                ? "the provisioned capacity of "
                                : "the on-demand maximum of ")
                        + throttling.limit()
                        + (throttling.kind() == Throttling.Kind.READ ? " read" : " write")
                        + " units per second is exceeded; the request had no effect");
    }
}
