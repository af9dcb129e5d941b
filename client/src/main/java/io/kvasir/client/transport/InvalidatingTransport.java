package io.kvasir.client.transport;

import io.grpc.Deadline;
import io.grpc.MethodDescriptor;
import io.kvasir.cache.ReplyCache;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.expression.partiql.Statement;
import io.kvasir.proto.ItemCodec;
import io.kvasir.proto.v1.BatchExecuteStatementRequest;
import io.kvasir.proto.v1.BatchWriteItemRequest;
import io.kvasir.proto.v1.CreateTableRequest;
import io.kvasir.proto.v1.DeleteItemRequest;
import io.kvasir.proto.v1.DeleteTableRequest;
import io.kvasir.proto.v1.ExecuteStatementRequest;
import io.kvasir.proto.v1.ExecuteTransactionRequest;
import io.kvasir.proto.v1.Item;
import io.kvasir.proto.v1.PutItemRequest;
import io.kvasir.proto.v1.TransactWriteAction;
import io.kvasir.proto.v1.TransactWriteRequest;
import io.kvasir.proto.v1.UpdateItemRequest;
import io.kvasir.proto.v1.UpdateTableRequest;
import io.kvasir.proto.v1.WatchRequest;
import io.kvasir.routing.rpc.CallResult;
import java.util.concurrent.CompletableFuture;

/// A transport that invalidates a cache after each attempt at a write, whatever its outcome, so
/// that a client reads its own writes.
public final class InvalidatingTransport implements Transport {
    private final Transport transport;
    private final ReplyCache cache;

    /// Closes both arguments when it is closed.
    public InvalidatingTransport(Transport transport, ReplyCache cache) {
        this.transport = transport;
        this.cache = cache;
    }

    @Override
    public <Q, R> CompletableFuture<CallResult<R>> send(
            MethodDescriptor<Q, R> method, Q request, Deadline deadline) {
        return transport
                .send(method, request, deadline)
                .whenComplete((result, bug) -> ended(request));
    }

    private void ended(Object request) {
        switch (request) {
            case PutItemRequest put -> invalidate(put.getTable(), put.getItem());
            case UpdateItemRequest update -> invalidate(update.getTable(), update.getKey());
            case DeleteItemRequest delete -> invalidate(delete.getTable(), delete.getKey());
            case BatchWriteItemRequest batch ->
                    batch.getWritesList()
                            .forEach(write ->
                                    invalidate(
                                            write.getTable(),
                                            write.hasPut() ? write.getPut() : write.getDelete()));
            case TransactWriteRequest transaction ->
                    transaction.getActionsList().forEach(this::invalidate);
            case ExecuteStatementRequest one -> invalidate(one.getStatement());
            case BatchExecuteStatementRequest batch ->
                    batch.getStatementsList().forEach(this::invalidate);
            case ExecuteTransactionRequest transaction ->
                    transaction.getStatementsList().forEach(this::invalidate);
            case CreateTableRequest create -> cache.invalidate(create.getTable());
            case UpdateTableRequest update -> cache.invalidate(update.getTable());
            case DeleteTableRequest delete -> cache.invalidate(delete.getTable());
            default -> {}
        }
    }

    private void invalidate(String table, Item item) {
        cache.invalidate(table, () -> ItemCodec.fromWire(item));
    }

    private void invalidate(TransactWriteAction action) {
        switch (action.getActionCase()) {
            case PUT -> ended(action.getPut());
            case UPDATE -> ended(action.getUpdate());
            case DELETE -> ended(action.getDelete());
            case CHECK, ACTION_NOT_SET -> {}
        }
    }

    private void invalidate(io.kvasir.proto.v1.Statement wire) {
        try {
            switch (Statement.parse(
                    wire.getText(),
                    wire.getParametersList().stream().map(ItemCodec::fromWire).toList())) {
                case Statement.Insert insert -> cache.invalidate(insert.table(), insert::item);
                case Statement.Update update -> cache.invalidate(update.table());
                case Statement.Delete delete -> cache.invalidate(delete.table());
                default -> {}
            }
        } catch (InvalidArgumentException rejected) {
            // The server has rejected it too.
        }
    }

    @Override
    public ChangeFeed watch(WatchRequest request) {
        return transport.watch(request);
    }

    @Override
    public void close() {
        cache.close();
        transport.close();
    }
}
