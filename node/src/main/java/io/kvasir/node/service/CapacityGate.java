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
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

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
        return charged(tickets, run, sent, response -> settle(request, response, tickets, mode));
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
        Set<KeyspaceMeter> open = eachKey ? Set.of() : new HashSet<>();
        List<Ticket> tickets = new ArrayList<>(keys.size());
        for (int i = 0; i < keys.size(); i++) {
            ByteString key = keys.get(i);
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
            throw new RejectedException(end(tickets, 0, tickets.size(), 0).orElseThrow());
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
        // Null if no caller is throttled. The response is then complete as it is.
        ReadResponse.Builder settled = anyThrottled(tickets) ? response.toBuilder() : null;
        int served = 0;
        int from = 0;
        for (int i = 0; i < ReadCallers.positions(request); i++) {
            int to = from + ReadCallers.at(request, i);
            int admitted = countAdmitted(tickets, from, to);
            double units = admitted == 0 ? 0 : units(request, response, served++, mode);
            Optional<StorageError> error = end(tickets, from, to, units);
            from = to;
            if (settled == null || error.isEmpty()) {
                continue;
            }
            if (admitted == 0) {
                settled.addItems(i, StoredItem.newBuilder().setThrottled(error.get()));
            } else {
                var throttle = PartialThrottle.newBuilder().setPosition(i).setAdmitted(admitted);
                settled.addPartialThrottles(throttle.setError(error.get()));
            }
        }
        return settled == null ? response : settled.build();
    }

    /// The cost of the result at a position, for each of its callers.
    private static double units(
            ReadRequest request, ReadResponse response, int position, ReadMode mode) {
        return Metering.isOmitted(request, response, position)
                ? 0
                : Metering.units(request, response, position, mode);
    }

    /// Ends the tickets of the callers that share one read.
    ///
    /// @param units the cost for each admitted caller; 0 refunds them
    /// @return the error for the throttled callers; empty if there are none
    private static Optional<StorageError> end(
            List<Ticket> tickets, int from, int to, double units) {
        Throttling throttling = null;
        for (int i = from; i < to; i++) {
            Ticket ticket = tickets.get(i);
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
        boolean isChanged = false;
        for (int i = 0; i < request.getOperationsCount(); i++) {
            WriteOperation operation = request.getOperations(i);
            KeyspaceMeter meter = meter(operation.getKey());
            tickets.add(meter.write().forItem(operation.getKey()));
            isChanged |=
                    tickets.getLast().isThrottled()
                            || (operation.getBlind() && meter.needsExactCost());
        }
        if (isChanged && countAdmitted(tickets) == 0) {
            return CompletableFuture.completedFuture(
                    settle(WriteResponse.getDefaultInstance(), tickets));
        }
        WriteRequest sent = isChanged ? admitted(request, tickets) : request;
        return charged(tickets, run, sent, response -> settle(response, tickets));
    }

    /// Returns the request without its throttled operations, and with exact costs where a limit
    /// needs them.
    private WriteRequest admitted(WriteRequest request, List<Ticket> tickets) {
        WriteRequest.Builder sent = request.toBuilder().clearOperations().clearReturnedBytesMax();
        for (int i = 0; i < tickets.size(); i++) {
            WriteOperation operation = request.getOperations(i);
            if (!tickets.get(i).isThrottled()) {
                sent.addOperations(
                        operation.getBlind() && meter(operation.getKey()).needsExactCost()
                                ? operation.toBuilder().setBlind(false).build()
                                : operation);
                ResponseSizes.limitLast(sent, ResponseSizes.returnedBytesMax(request, i));
            }
        }
        return sent.build();
    }

    private static WriteResponse settle(WriteResponse response, List<Ticket> tickets) {
        WriteResponse.Builder settled = null;
        int served = 0;
        for (int i = 0; i < tickets.size(); i++) {
            Ticket ticket = tickets.get(i);
            if (ticket.isThrottled()) {
                settled = settled == null ? response.toBuilder() : settled;
                settled.addResults(i, WriteResult.newBuilder().setError(error(ticket)));
                continue;
            }
            WriteResult result = response.getResults(served++);
            if (!result.hasError() || is(result.getError(), ErrorCode.CONDITION_FAILED)) {
                ticket.settle(
                        CapacityUnits.ofWrite(
                                result.getOldSizeBytes(), result.getNewSizeBytes(), false),
                        result.getIndexUnitsList());
            } else {
                ticket.refund(is(result.getError(), ErrorCode.THROTTLED));
            }
        }
        return settled == null ? response : settled.build();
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
        return charged(
                tickets,
                _ -> run.get(),
                request,
                response -> {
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

    /// Runs a request, and ends its tickets: with `settle`, or with a refund if it fails.
    private static <Q, R> CompletableFuture<R> charged(
            List<Ticket> tickets,
            Function<Q, CompletableFuture<R>> run,
            Q request,
            UnaryOperator<R> settle) {
        try {
            return run.apply(request)
                    .handle((response, failure) -> {
                        if (failure == null) {
                            return settle.apply(response);
                        }
                        refund(tickets, failure);
                        throw failure instanceof CompletionException wrapped
                                ? wrapped
                                : new CompletionException(failure);
                    });
        } catch (RuntimeException e) {
            refund(tickets, e);
            throw e;
        }
    }

    private static void refund(List<Ticket> tickets, Throwable failure) {
        boolean overloaded =
                Errors.cause(failure) instanceof RejectedException rejection
                        && is(rejection.error(), ErrorCode.THROTTLED);
        tickets.forEach(ticket -> ticket.refund(overloaded));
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
        return countAdmitted(tickets, 0, tickets.size());
    }

    private static int countAdmitted(List<Ticket> tickets, int from, int to) {
        int admitted = 0;
        for (int i = from; i < to; i++) {
            admitted += tickets.get(i).isThrottled() ? 0 : 1;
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
            int callers = countAdmitted(tickets, from, to);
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
