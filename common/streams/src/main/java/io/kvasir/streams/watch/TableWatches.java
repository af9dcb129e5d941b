package io.kvasir.streams.watch;

import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.model.table.ChangeStream;
import io.kvasir.model.table.Table;
import io.kvasir.model.table.TableName;
import io.kvasir.proto.Errors;
import io.kvasir.proto.v1.WatchRequest;
import io.kvasir.proto.v1.WatchStart;
import io.kvasir.routing.Caller;
import io.kvasir.routing.TableAdmin;
import io.kvasir.streams.ChangeStreams;
import io.kvasir.streams.Position;
import io.kvasir.streams.Shard;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.concurrent.CompletableFuture;

/// A factory for watches of tables' changes.
public final class TableWatches {
    private final BufferedPages buffered;
    private final ChangeStreams streams;
    private final TableAdmin tables;

    public TableWatches(ChangeStreams streams, TableAdmin tables) {
        this(streams, tables, BufferedPages.ofHeap());
    }

    TableWatches(ChangeStreams streams, TableAdmin tables, BufferedPages buffered) {
        this.buffered = buffered;
        this.streams = streams;
        this.tables = tables;
    }

    /// Completes with the requested watch, or fails like a read.
    public CompletableFuture<TableWatch> begin(WatchRequest request, Caller caller) {
        try {
            Optional<WatchPosition> known =
                    request.hasPosition()
                            ? Optional.of(WatchPosition.parse(request.getPosition()))
                            : Optional.empty();
            check(request);
            return table(new TableName(request.getTable()), caller)
                    .thenCompose(table -> begin(request, known, table, caller))
                    .exceptionallyCompose(
                            thrown -> CompletableFuture.failedFuture(toFailure(thrown)));
        } catch (RuntimeException e) {
            return CompletableFuture.failedFuture(toFailure(e));
        }
    }

    private static RuntimeException toFailure(Throwable thrown) {
        return Errors.of(Errors.cause(thrown)).toException();
    }

    private static void check(WatchRequest request) {
        switch (request.getFromCase()) {
            case POSITION -> {}
            case TIME_MS -> {
                if (request.getTimeMs() < 0) {
                    throw new InvalidArgumentException(
                            "time_ms is " + request.getTimeMs() + "; it must not be negative");
                }
            }
            case START -> {
                switch (request.getStart()) {
                    case NOW, BEGINNING -> {}
                    case WATCH_START_UNSPECIFIED, UNRECOGNIZED ->
                            throw new InvalidArgumentException(
                                    "start is "
                                            + request.getStartValue()
                                            + "; it must be NOW or"
                                            + " BEGINNING");
                }
            }
            case FROM_NOT_SET ->
                    throw new InvalidArgumentException(
                            "start, time_ms and position are missing; one of them is needed");
        }
    }

    /// The cached map may not have a new stream yet.
    private CompletableFuture<Table> table(TableName name, Caller caller) {
        return tables.serving(name, caller)
                .thenCompose(table ->
                        table.stream()
                                        .filter(each -> each.state() == ChangeStream.State.ENABLED)
                                        .isPresent()
                                ? CompletableFuture.completedFuture(table)
                                : tables.describe(name, caller));
    }

    private CompletableFuture<TableWatch> begin(
            WatchRequest request, Optional<WatchPosition> known, Table table, Caller caller) {
        ChangeStream stream =
                known.map(position -> streamOf(position, table)).orElseGet(() -> latest(table));
        return streams.latest(table, stream, caller)
                .thenApply(shards -> {
                    if (known.filter(each -> each.missesShardOf(shards.keySet())).isPresent()) {
                        throw new RequestFailedException(
                                ErrorCode.TRIMMED,
                                "the position is in a shard that is no longer retained");
                    }
                    WatchPosition from =
                            known.orElseGet(() -> start(request, table, stream, shards));
                    return new TableWatch(
                            streams,
                            buffered,
                            table,
                            stream,
                            from,
                            shards.keySet(),
                            () -> isOn(table, stream));
                });
    }

    private static ChangeStream streamOf(WatchPosition position, Table table) {
        if (!position.table().equals(table.id())) {
            throw new InvalidArgumentException(
                    "position belongs to a different table than the current " + table.name());
        }
        return table.streams().stream()
                .filter(stream -> stream.number() == position.stream())
                .findFirst()
                .orElseThrow(() ->
                        new RequestFailedException(
                                ErrorCode.TRIMMED,
                                "the stream that the position belongs to is no longer retained"));
    }

    private static ChangeStream latest(Table table) {
        ChangeStream stream =
                table.stream()
                        .orElseThrow(() ->
                                new RequestFailedException(
                                        ErrorCode.PRECONDITION_FAILED,
                                        "table "
                                                + table.name()
                                                + " has no change stream; enable one first"));
        if (stream.state() == ChangeStream.State.ENABLING) {
            throw new RequestFailedException(
                    ErrorCode.UNAVAILABLE,
                    "the stream of table "
                            + table.name()
                            + " is still being enabled; retry shortly");
        }
        return stream;
    }

    private static WatchPosition start(
            WatchRequest request,
            Table table,
            ChangeStream stream,
            SequencedMap<Shard, Position> shards) {
        return switch (request.getFromCase()) {
            case TIME_MS ->
                    new WatchPosition(
                            table.id(),
                            stream.number(),
                            completeTo(Instant.ofEpochMilli(request.getTimeMs())),
                            new LinkedHashMap<>());
            case START, POSITION, FROM_NOT_SET ->
                    request.getStart() == WatchStart.NOW
                            ? now(table, stream, shards)
                            : new WatchPosition(
                                    table.id(), stream.number(), 0, new LinkedHashMap<>());
        };
    }

    private static long completeTo(Instant time) {
        return Math.max(0, Position.at(time).version() - 1);
    }

    private static WatchPosition now(
            Table table, ChangeStream stream, SequencedMap<Shard, Position> shards) {
        if (!stream.state().isOn()) {
            throw new RequestFailedException(
                    ErrorCode.PRECONDITION_FAILED,
                    "the stream of table "
                            + table.name()
                            + " is disabled: there will be no more"
                            + " changes");
        }
        LinkedHashMap<String, Position> beyond = new LinkedHashMap<>();
        long complete = Long.MAX_VALUE;
        for (var each : shards.entrySet()) {
            if (each.getKey().isOpen()) {
                complete = Math.min(complete, each.getValue().version() - 1);
            }
            beyond.put(each.getKey().id(), each.getValue());
        }
        return new WatchPosition(
                table.id(), stream.number(), complete == Long.MAX_VALUE ? 0 : complete, beyond);
    }

    private CompletableFuture<Boolean> isOn(Table table, ChangeStream stream) {
        return tables.describe(
                        table.name(), Caller.anonymous("DescribeTable", TableWatch.deadline()))
                .thenApply(now ->
                        now.id().equals(table.id())
                                && now.streams().stream()
                                        .filter(each -> each.number() == stream.number())
                                        .anyMatch(each -> each.state().isOn()));
    }
}
