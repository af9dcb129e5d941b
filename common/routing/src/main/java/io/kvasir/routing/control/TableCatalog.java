package io.kvasir.routing.control;

import io.grpc.Deadline;
import io.grpc.MethodDescriptor;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.model.table.Table;
import io.kvasir.model.table.TableName;
import io.kvasir.proto.ClusterCodec;
import io.kvasir.proto.Errors;
import io.kvasir.proto.v1.DeleteTableRequest;
import io.kvasir.proto.v1.DescribeTableRequest;
import io.kvasir.proto.v1.TableResponse;
import io.kvasir.proto.v1.TablesGrpc;
import io.kvasir.routing.map.MapCache;
import io.kvasir.routing.rpc.Deadlines;
import io.kvasir.routing.rpc.Futures;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// A lookup of tables by name. It uses the map and falls back to the control plane, because a table
/// just created elsewhere may not be in the map yet. Concurrent misses share one call, and absence
/// is cached for a second.
public final class TableCatalog {
    private static final int MISSES_MAX = 256;
    private static final long LOOKUP_MILLIS_MAX = 2_000;
    private static final long ABSENT_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final MapCache cache;
    private final ControlPlaneClient controlPlane;
    private final LongSupplier nanoTime;
    private final ConcurrentHashMap<TableName, CompletableFuture<Table>> lookups =
            new ConcurrentHashMap<>();
    private final ConcurrentHashMap<TableName, Long> absentUntil = new ConcurrentHashMap<>();

    public TableCatalog(MapCache cache, ControlPlaneClient controlPlane, LongSupplier nanoTime) {
        this.cache = cache;
        this.controlPlane = controlPlane;
        this.nanoTime = nanoTime;
    }

    /// Returns a table that serves requests. Fails with TABLE_NOT_FOUND if it does not exist or
    /// does not serve, and with UNAVAILABLE if the lookup fails.
    public CompletableFuture<Table> serving(TableName name, Deadline deadline) {
        Table known = cached(name);
        if (known != null) {
            return CompletableFuture.completedFuture(known);
        }
        if (isAbsent(name)) {
            return CompletableFuture.failedFuture(notFound(name));
        }
        return describe(name, deadline)
                .thenApply(table -> {
                    if (!serves(table)) {
                        throw notServing(table);
                    }
                    return table;
                });
    }

    /// Like the other `serving`, with the table of each part of a request.
    public <P> CompletableFuture<List<Table>> serving(
            List<P> parts, Function<P, TableName> name, Deadline deadline) {
        List<Table> tables = new ArrayList<>(parts.size());
        for (P part : parts) {
            Table known = cached(name.apply(part));
            if (known == null) {
                return Futures.all(
                        parts.stream().map(each -> serving(name.apply(each), deadline)).toList());
            }
            tables.add(known);
        }
        return CompletableFuture.completedFuture(tables);
    }

    /// @return null unless the map has the table, and it serves requests
    public @Nullable Table cached(TableName name) {
        Table known = cache.map().table(name).orElse(null);
        return known != null && serves(known) ? known : null;
    }

    /// Reads a table from the control plane's leader, and leaves the cache unchanged.
    public CompletableFuture<Table> current(TableName name, Deadline deadline) {
        var request = DescribeTableRequest.newBuilder().setTable(name.value()).build();
        return controlPlane
                .call(TablesGrpc.getDescribeTableMethod(), request, false, deadline)
                .thenApply(reply -> ClusterCodec.fromWire(reply.getTable()));
    }

    /// Evicts a table that a storage node reports as deleted. The next request looks it up again.
    public void forget(TableName name) {
        cache.forgetTable(name);
    }

    /// Forwards a request to the control plane's leader and caches the table in its response.
    public <Q, R> CompletableFuture<R> call(
            MethodDescriptor<Q, R> method, Q request, Deadline deadline) {
        boolean write = AdminMethods.isWrite(method);
        return controlPlane
                .call(method, request, write, deadline)
                .thenApply(reply -> {
                    keep(request, reply);
                    return reply;
                });
    }

    private <Q, R> void keep(Q request, R reply) {
        if (request instanceof DeleteTableRequest deleted) {
            forget(new TableName(deleted.getTable()));
        } else if (reply instanceof TableResponse known) {
            learn(ClusterCodec.fromWire(known.getTable()));
        }
    }

    private CompletableFuture<Table> describe(TableName name, Deadline deadline) {
        if (lookups.size() >= MISSES_MAX) {
            return CompletableFuture.failedFuture(
                    new RequestFailedException(
                            ErrorCode.UNAVAILABLE,
                            "too many concurrent lookups of unknown tables; retry later"));
        }
        CompletableFuture<Table> mine = new CompletableFuture<>();
        @Nullable CompletableFuture<Table> other = lookups.putIfAbsent(name, mine);
        if (other != null) {
            return other;
        }
        Deadline until = Deadlines.within(LOOKUP_MILLIS_MAX, TimeUnit.MILLISECONDS, deadline);
        var request = DescribeTableRequest.newBuilder().setTable(name.value()).build();
        var unused =
                controlPlane
                        .call(TablesGrpc.getDescribeTableMethod(), request, false, until)
                        .whenComplete((reply, thrown) -> {
                            lookups.remove(name, mine);
                            if (thrown != null) {
                                missed(name, thrown);
                                mine.completeExceptionally(thrown);
                            } else {
                                Table table = ClusterCodec.fromWire(reply.getTable());
                                keep(table);
                                mine.complete(table);
                            }
                        });
        return mine;
    }

    private void missed(TableName name, Throwable thrown) {
        Throwable cause = Errors.cause(thrown);
        if (cause instanceof RequestFailedException failed
                && failed.code() == ErrorCode.TABLE_NOT_FOUND) {
            if (absentUntil.size() >= MISSES_MAX) {
                absentUntil.clear();
            }
            absentUntil.put(name, nanoTime.getAsLong() + ABSENT_NANOS);
        }
    }

    private boolean isAbsent(TableName name) {
        @Nullable Long until = absentUntil.get(name);
        if (until != null && until - nanoTime.getAsLong() <= 0) {
            absentUntil.remove(name, until);
            return false;
        }
        return until != null;
    }

    private void learn(Table table) {
        absentUntil.remove(table.name());
        keep(table);
    }

    /// Caches a table without its size, which would go stale.
    private void keep(Table table) {
        cache.learnTable(table.with(Optional.empty()));
    }

    private static boolean serves(Table table) {
        return table.state() == Table.State.ACTIVE || table.state() == Table.State.UPDATING;
    }

    /// The code is DynamoDB's for such a table, but "not found" would mislead a reader.
    private static RequestFailedException notServing(Table table) {
        String verb = table.managed().restoreSummary().isPresent() ? "restored" : "created";
        String reason =
                table.state() == Table.State.CREATING
                        ? verb + "; it serves requests once it is active"
                        : "deleted";
        return new RequestFailedException(
                ErrorCode.TABLE_NOT_FOUND, "table " + table.name() + " is being " + reason);
    }

    private static RequestFailedException notFound(TableName name) {
        return new RequestFailedException(
                ErrorCode.TABLE_NOT_FOUND,
                "Requested resource not found: Table: " + name + " not found");
    }
}
