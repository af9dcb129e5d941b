package io.kvasir.router.access;

import io.kvasir.model.Limits;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.model.table.Table;
import io.kvasir.model.table.TableName;
import io.kvasir.proto.Errors;
import io.kvasir.routing.Caller;
import io.kvasir.routing.DataPlane;
import io.kvasir.routing.Guard;
import io.kvasir.routing.request.BatchGet;
import io.kvasir.routing.request.BatchWrite;
import io.kvasir.routing.request.BatchWriteReply;
import io.kvasir.routing.request.ByIndex;
import io.kvasir.routing.request.DataRequest;
import io.kvasir.routing.request.DeleteItem;
import io.kvasir.routing.request.EncodedItem;
import io.kvasir.routing.request.GetItem;
import io.kvasir.routing.request.PutItem;
import io.kvasir.routing.request.Query;
import io.kvasir.routing.request.Scan;
import io.kvasir.routing.request.SearchVectors;
import io.kvasir.routing.request.TransactGet;
import io.kvasir.routing.request.TransactWrite;
import io.kvasir.routing.request.UpdateItem;
import io.kvasir.routing.request.WriteOptions;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Function;

/// A data plane that authorizes each request as a whole before any part of it runs. It stands above
/// the cache and above the merging of reads, so results are shared only between authorized callers.
@SuppressWarnings("ReferenceEquality") // Of `RequestGuard.PASSED`.
record AuthorizedDataPlane(DataPlane data, ItemPermissions permissions) implements DataPlane {
    @Override
    public <R> CompletableFuture<R> execute(DataRequest<R> request, Caller caller) {
        if (!(caller.guard() instanceof RequestGuard guard)) {
            return CompletableFuture.failedFuture(
                    new RequestFailedException(
                            ErrorCode.PERMISSION_DENIED,
                            caller.operation() + " has no authenticated caller"));
        }
        if (!guard.hasSeparateOutcomes()) {
            return execute(request, guard, caller);
        }
        RequestGuard part = guard.part();
        return execute(request, part, caller)
                .whenComplete((_, thrown) ->
                        part.end(
                                thrown == null
                                        ? Guard.DONE
                                        : Errors.of(Errors.cause(thrown)).code().name()));
    }

    private <R> CompletableFuture<R> execute(
            DataRequest<R> request, RequestGuard guard, Caller caller) {
        CompletableFuture<?> checked = new Checks(permissions, guard, caller).of(request);
        CompletableFuture<R> response =
                checked == RequestGuard.PASSED
                        ? start(request, caller)
                        : checked.exceptionally(
                                        thrown -> {
                                            throw Errors.of(Errors.cause(thrown)).toException();
                                        })
                                .thenCompose(_ -> start(request, caller));
        if (!(request instanceof BatchWrite batch)) {
            return response;
        }
        return response.thenApply(reply -> {
            if (reply instanceof BatchWriteReply written && !written.unprocessed().isEmpty()) {
                guard.end(batch, written);
            }
            return reply;
        });
    }

    private <R> CompletableFuture<R> start(DataRequest<R> request, Caller caller) {
        try {
            return data.execute(request, caller);
        } catch (RuntimeException | Error e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /// The checks of one request. Each completes normally if it passes.
    private record Checks(ItemPermissions permissions, RequestGuard guard, Caller caller) {
        /// The most parts that a valid batch or transaction can have.
        private static final int PARTS_MAX =
                Math.max(Limits.TRANSACTION_ACTIONS_MAX, Limits.BATCH_GET_KEYS_MAX);

        CompletableFuture<?> of(DataRequest<?> request) {
            try {
                return switch (request) {
                    case GetItem get -> get(get);
                    case PutItem put -> put(put);
                    case UpdateItem update -> update(update);
                    case DeleteItem delete -> delete(delete);
                    case Query query -> query(query);
                    case Scan scan -> scan(scan);
                    case SearchVectors search -> search(search);
                    case BatchGet batch -> each(batch.parts(), this::batchGet);
                    case BatchWrite batch -> batchWrite(batch);
                    case TransactGet transaction -> each(transaction.items(), this::get);
                    case TransactWrite transaction -> each(transaction.actions(), this::action);
                };
            } catch (RuntimeException | Error e) {
                return CompletableFuture.failedFuture(e);
            }
        }

        /// Stops at the first denial.
        <T> CompletableFuture<?> each(
                Collection<T> parts, Function<T, CompletableFuture<?>> check) {
            if (parts.size() > PARTS_MAX) {
                throw new InvalidArgumentException(
                        "the request has "
                                + parts.size()
                                + " tables or actions; the limit is "
                                + PARTS_MAX);
            }
            CompletableFuture<?> all = RequestGuard.PASSED;
            for (T part : parts) {
                all =
                        all == RequestGuard.PASSED
                                ? check.apply(part)
                                : all.thenCompose(_ -> check.apply(part));
            }
            return all;
        }

        CompletableFuture<?> get(GetItem get) {
            return read(
                    "dynamodb:GetItem",
                    Resource.of(get.table()),
                    (base, table) ->
                            permissions.get(
                                    base,
                                    table,
                                    List.of(get.key()),
                                    get.projection(),
                                    get.substitutions()));
        }

        CompletableFuture<?> batchGet(BatchGet.KeysOfTable get) {
            return read(
                    "dynamodb:BatchGetItem",
                    Resource.of(get.table()),
                    (base, table) ->
                            permissions.get(
                                    base,
                                    table,
                                    get.keys(),
                                    get.projection(),
                                    get.substitutions()));
        }

        CompletableFuture<?> query(Query query) {
            return read(
                    "dynamodb:Query",
                    Resource.of(query.table()).index(query.index().map(ByIndex::index)),
                    (base, table) -> permissions.query(base, table, query));
        }

        CompletableFuture<?> scan(Scan scan) {
            return read(
                    "dynamodb:Scan",
                    Resource.of(scan.table()).index(scan.index().map(ByIndex::index)),
                    (base, _) -> permissions.scan(base, scan));
        }

        CompletableFuture<?> search(SearchVectors search) {
            return read(
                    "dynamodb:SearchVectors",
                    Resource.of(search.table()).index(Optional.of(search.index())),
                    (base, table) -> permissions.search(base, table, search));
        }

        CompletableFuture<?> put(PutItem put) {
            return write(
                    guard.isStatement() ? "dynamodb:PartiQLInsert" : "dynamodb:PutItem",
                    put.table(),
                    List.of(put.item()),
                    "",
                    put.options());
        }

        CompletableFuture<?> update(UpdateItem update) {
            return write(
                    guard.isStatement() ? "dynamodb:PartiQLUpdate" : "dynamodb:UpdateItem",
                    update.table(),
                    List.of(EncodedItem.of(update.key())),
                    update.update(),
                    update.options());
        }

        CompletableFuture<?> delete(DeleteItem delete) {
            return write(
                    guard.isStatement() ? "dynamodb:PartiQLDelete" : "dynamodb:DeleteItem",
                    delete.table(),
                    List.of(EncodedItem.of(delete.key())),
                    "",
                    delete.options());
        }

        CompletableFuture<?> batchWrite(BatchWrite batch) {
            Map<TableName, List<EncodedItem>> items = new LinkedHashMap<>();
            for (BatchWrite.Entry entry : batch.entries()) {
                EncodedItem item =
                        switch (entry.write()) {
                            case BatchWrite.Write.Put put -> put.item();
                            case BatchWrite.Write.Delete delete -> EncodedItem.of(delete.key());
                        };
                items.computeIfAbsent(entry.table(), _ -> new ArrayList<>()).add(item);
            }
            return each(
                    items.entrySet(),
                    table ->
                            write(
                                    "dynamodb:BatchWriteItem",
                                    table.getKey(),
                                    table.getValue(),
                                    "",
                                    WriteOptions.DEFAULT));
        }

        CompletableFuture<?> action(TransactWrite.Action action) {
            return switch (action) {
                case TransactWrite.Action.Put put -> put(put.request());
                case TransactWrite.Action.Update update -> update(update.request());
                case TransactWrite.Action.Delete delete -> delete(delete.request());
                case TransactWrite.Action.Check check -> check(check);
            };
        }

        private CompletableFuture<?> check(TransactWrite.Action.Check check) {
            String action =
                    guard.isStatement() ? "dynamodb:PartiQLSelect" : "dynamodb:ConditionCheckItem";
            return guard.requireOnItems(
                    Permission.of(action, Resource.of(check.table())),
                    caller,
                    (base, table) -> permissions.check(base, table, check.key(), check.options()));
        }

        private CompletableFuture<?> read(
                String action, Resource resource, BiFunction<Permission, Table, Permission> exact) {
            return guard.isStatement()
                    ? guard.requireSelected(
                            Permission.of("dynamodb:PartiQLSelect", resource), caller, exact)
                    : guard.requireOnItems(
                            Permission.of(action, resource),
                            caller,
                            (base, table) -> List.of(exact.apply(base, table)));
        }

        private CompletableFuture<?> write(
                String action,
                TableName name,
                List<EncodedItem> items,
                String update,
                WriteOptions options) {
            return guard.requireOnItems(
                    Permission.of(action, Resource.of(name)),
                    caller,
                    (base, table) ->
                            permissions.write(
                                    base,
                                    table,
                                    items.stream().map(EncodedItem::item).toList(),
                                    update,
                                    options));
        }
    }
}
