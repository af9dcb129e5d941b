package io.kvasir.streams;

import io.grpc.Deadline;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.model.key.GlobalKey;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.table.ChangeStream;
import io.kvasir.model.table.Table;
import io.kvasir.proto.internal.v1.ListShardsRequest;
import io.kvasir.proto.internal.v1.ReadChangesRequest;
import io.kvasir.routing.Caller;
import io.kvasir.routing.execute.stream.StreamCalls;
import io.kvasir.routing.limit.Allowance;
import java.util.List;
import java.util.SequencedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/// A `ChangeStreams` that reads from the partitions that hold each shard's keys.
final class RoutedChangeStreams implements ChangeStreams {
    /// A tenth of the caller's time is reserved for returning an empty page.
    private static final int PROBE_ONE_IN = 10;

    private final StreamCalls calls;
    private final Tails tails;

    RoutedChangeStreams(StreamCalls calls, LongSupplier nanoTime) {
        this.calls = calls;
        this.tails = new Tails(this::page, nanoTime);
    }

    @Override
    public CompletableFuture<List<Shard>> shards(Table table, ChangeStream stream, Caller caller) {
        return latest(table, stream, caller).thenApply(shards -> List.copyOf(shards.keySet()));
    }

    @Override
    public CompletableFuture<SequencedMap<Shard, Position>> latest(
            Table table, ChangeStream stream, Caller caller) {
        return latest(table, stream, GlobalKey.keyspaceRange(table.keyspace()), caller);
    }

    @Override
    public CompletableFuture<Position> latest(
            Table table, ChangeStream stream, Shard shard, Caller caller) {
        if (!shard.isOpen()) {
            return CompletableFuture.completedFuture(Position.behind(shard.closed()));
        }
        return latest(table, stream, shard.range(), caller)
                .thenApply(shards ->
                        shards.entrySet().stream()
                                .filter(each -> each.getKey().id().equals(shard.id()))
                                .findFirst()
                                .orElseThrow(() -> gone(shard))
                                .getValue());
    }

    private static RequestFailedException gone(Shard shard) {
        return new RequestFailedException(
                ErrorCode.TRIMMED, "The stream no longer retains shard " + shard.id());
    }

    private CompletableFuture<SequencedMap<Shard, Position>> latest(
            Table table, ChangeStream stream, KeyRange keys, Caller caller) {
        ListShardsRequest request =
                ListShardsRequest.newBuilder()
                        .setKeyspace(table.keyspace().value())
                        .setStream(stream.number())
                        .build();
        return calls.shards(keys, request, caller.deadline()).thenApply(Shards::join);
    }

    @Override
    public CompletableFuture<ChangePage> read(ReadChanges request, Caller caller) {
        if (request.limit() < 1 || request.bytesMax() < 1) {
            return CompletableFuture.failedFuture(
                    new InvalidArgumentException(
                            "a page of changes is limited to "
                                    + request.limit()
                                    + " changes and "
                                    + request.bytesMax()
                                    + " bytes; both limits must be at least 1"));
        }
        return tails.read(
                request,
                caller.deadline(),
                (own, deadline) -> page(own, new ChangeMerge(own), caller.allowance(), deadline));
    }

    /// Reads a page that all readers of a tail share.
    private CompletableFuture<ChangePage> page(ReadChanges request, Deadline deadline) {
        return page(request, new ChangeMerge(request), Allowance.UNLIMITED, deadline);
    }

    private CompletableFuture<ChangePage> page(
            ReadChanges request, ChangeMerge page, Allowance allowance, Deadline deadline) {
        if (page.finished().isPresent()) {
            return CompletableFuture.completedFuture(page.finished().get());
        }
        int partitions = calls.partitions(request.shard().range());
        ReadChangesRequest.Builder next =
                page.next(partitions)
                        .setKeyspace(request.table().keyspace().value())
                        .setStream(request.stream().number())
                        .setShard(request.shard().id());
        if (partitions == 1) {
            // An open shard lies in one partition, and a closed shard needs no wait.
            next.setWaitMs(waitMillis(request, deadline));
        }
        return calls.changes(request.shard().range(), next.build(), allowance, deadline)
                .thenCompose(responses -> {
                    page.take(responses);
                    return page(request, page, allowance, deadline);
                });
    }

    private static int waitMillis(ReadChanges request, Deadline deadline) {
        long left = deadline.timeRemaining(TimeUnit.MILLISECONDS);
        long wait = Math.min(request.maxWait().toMillis(), left - left / PROBE_ONE_IN);
        return Math.clamp(wait, 0, Integer.MAX_VALUE);
    }
}
