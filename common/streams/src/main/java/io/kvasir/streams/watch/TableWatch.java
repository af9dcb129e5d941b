package io.kvasir.streams.watch;

import io.grpc.Deadline;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.table.ChangeStream;
import io.kvasir.model.table.Table;
import io.kvasir.proto.Errors;
import io.kvasir.proto.StoredForm;
import io.kvasir.proto.internal.v1.RawItemChange;
import io.kvasir.proto.internal.v1.RawWatchResponse;
import io.kvasir.proto.v1.ItemChangeKind;
import io.kvasir.routing.Caller;
import io.kvasir.streams.Change;
import io.kvasir.streams.ChangePage;
import io.kvasir.streams.ChangeStreams;
import io.kvasir.streams.Position;
import io.kvasir.streams.ReadChanges;
import io.kvasir.streams.Shard;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A live subscription to a table's changes, shard by shard, parents before children. It does not
/// read ahead of demand: an idle shard is polled for one change, and the rest is fetched on
/// request.
public final class TableWatch implements AutoCloseable {
    static final int PAGE_CHANGES_MAX = 1000;
    static final int PAGE_BYTES_MAX = 128 * 1024;

    /// The maximum number of concurrent page fetches.
    private static final int PAGES_MAX = 4;

    /// The size at which a response takes no further page.
    private static final int BATCH_BYTES_MAX = 512 * 1024;

    private static final Duration WAIT = Duration.ofSeconds(10);
    private static final long CALL_SECONDS = 20;

    /// The idle time after which the client is sent the current position.
    static final Duration HEARTBEAT = Duration.ofSeconds(5);

    /// Nodes may not have reported the children of ended shards yet.
    private static final long LOOK_AGAIN_MILLIS = 250;

    private final ChangeStreams streams;
    private final BufferedPages buffered;
    private final Table table;
    private final ChangeStream stream;
    private final Supplier<CompletableFuture<Boolean>> isOn;

    /// All following fields are changed only by events on this queue.
    private final EventQueue events = new EventQueue();

    private final Map<String, WatchedShard> watchedShards = new LinkedHashMap<>();

    /// The last versions of the shards that were sent completely.
    private final Map<String, Long> finished = new LinkedHashMap<>();

    private WatchPosition position;

    /// Shards that may have changes available immediately.
    private final Deque<WatchedShard> due = new ArrayDeque<>();

    private final Deque<WatchedShard> filled = new ArrayDeque<>();
    private int reading;
    private boolean listing;
    private boolean over;
    private @Nullable Throwable failure;
    private @Nullable CompletableFuture<Optional<RawWatchResponse>> requested;

    /// The first response is sent immediately, so that the client has a position to resume from.
    private boolean heartbeatDue = true;

    /// Nothing was sent since the last heartbeat.
    private boolean isQuiet;

    /// @param isOn whether the stream may still get shards
    TableWatch(
            ChangeStreams streams,
            BufferedPages buffered,
            Table table,
            ChangeStream stream,
            WatchPosition from,
            Collection<Shard> shards,
            Supplier<CompletableFuture<Boolean>> isOn) {
        this.streams = streams;
        this.buffered = buffered;
        this.table = table;
        this.stream = stream;
        this.position = from;
        this.isOn = isOn;
        events.run(() -> {
            listed(shards, List.of());
            scheduleHeartbeat();
        });
    }

    /// The next changes, or a heartbeat without any; empty once the stream has ended and everything
    /// was sent. Only one call may be pending. It fails like a read that is not merely throttled,
    /// which also ends the watch.
    public CompletableFuture<Optional<RawWatchResponse>> next() {
        CompletableFuture<Optional<RawWatchResponse>> next = new CompletableFuture<>();
        events.run(() -> {
            requested = next;
            proceed();
        });
        return next;
    }

    @Override
    public void close() {
        events.run(() -> {
            over = true;
            watchedShards.clear();
            due.clear();
            filled.forEach(watched -> buffered.remove(watched.send()));
            filled.clear();
            requested = null;
        });
    }

    private void proceed() {
        CompletableFuture<Optional<RawWatchResponse>> reader = requested;
        if (reader == null) {
            return;
        }
        if (failure != null) {
            requested = null;
            reader.completeExceptionally(failure);
        } else if (!filled.isEmpty() || heartbeatDue) {
            requested = null;
            heartbeatDue = false;
            isQuiet = false;
            reader.complete(Optional.of(batch()));
        } else if (over) {
            requested = null;
            reader.complete(Optional.empty());
        } else {
            while (reading < PAGES_MAX && !due.isEmpty()) {
                fetch(due.remove());
            }
        }
    }

    private RawWatchResponse batch() {
        RawWatchResponse.Builder batch = RawWatchResponse.newBuilder();
        long bytes = 0;
        while (!filled.isEmpty() && bytes < BATCH_BYTES_MAX) {
            WatchedShard watched = filled.remove();
            ChangePage page = watched.send();
            buffered.remove(page);
            for (Change change : page.changes()) {
                RawItemChange wire = toWire(change);
                batch.addChanges(wire);
                bytes += wire.getSerializedSize();
            }
            advance(watched);
        }
        position = sent();
        return batch.setPosition(position.toBytes()).build();
    }

    private static RawItemChange toWire(Change change) {
        RawItemChange.Builder wire =
                RawItemChange.newBuilder()
                        .setKind(
                                switch (change.kind()) {
                                    case INSERT -> ItemChangeKind.INSERT;
                                    case MODIFY -> ItemChangeKind.MODIFY;
                                    case REMOVE -> ItemChangeKind.REMOVE;
                                })
                        .setKey(StoredForm.plain(change.key().bytes()))
                        .setExpired(change.expired())
                        .setVersion(change.position().version())
                        .setTimeMs(change.position().time().toEpochMilli());
        change.oldImage().ifPresent(item -> wire.setOldItem(StoredForm.plain(item.bytes())));
        change.newImage().ifPresent(item -> wire.setNewItem(StoredForm.plain(item.bytes())));
        return wire.build();
    }

    private WatchPosition sent() {
        long complete =
                watchedShards.values().stream()
                        .filter(WatchedShard::isStarted)
                        .mapToLong(WatchedShard::completeTo)
                        .min()
                        .orElseGet(() ->
                                finished.values().stream()
                                        .mapToLong(closed -> closed)
                                        .reduce(position.completeTo(), Math::max));
        finished.values().removeIf(closed -> closed <= complete);
        Position all = Position.behind(complete);
        LinkedHashMap<String, Position> beyond = new LinkedHashMap<>();
        finished.forEach((shard, closed) -> beyond.put(shard, Position.behind(closed)));
        for (WatchedShard watched : watchedShards.values()) {
            if (watched.isStarted() && watched.sent().compareTo(all) > 0) {
                beyond.put(watched.shard().id(), watched.sent());
            }
        }
        return new WatchPosition(table.id(), stream.number(), complete, beyond);
    }

    private void advance(WatchedShard watched) {
        if (watched.isEnded()) {
            list();
        } else if (watched.isFull()) {
            due.add(watched);
        } else {
            await(watched);
        }
    }

    private void fetch(WatchedShard watched) {
        reading++;
        read(watched, PAGE_CHANGES_MAX, PAGE_BYTES_MAX, Duration.ZERO, () -> reading--);
    }

    /// Polls for a single change, to bound memory: each reader may wait on many shards, and their
    /// results stay buffered until requested.
    private void await(WatchedShard watched) {
        read(watched, 1, 1, WAIT, () -> {});
    }

    private void read(
            WatchedShard watched, int changes, int bytes, Duration maxWait, Runnable ended) {
        var request =
                new ReadChanges(
                        table, stream, watched.shard(), watched.next(), changes, bytes, maxWait);
        var unused =
                streams.read(request, caller("ReadChanges"))
                        .whenComplete((page, thrown) ->
                                events.run(() -> {
                                    ended.run();
                                    if (over) {
                                        return;
                                    }
                                    if (page == null) {
                                        failed(watched, thrown);
                                    } else {
                                        received(watched, page);
                                    }
                                    proceed();
                                }));
    }

    /// Drops a page for which there is no memory. It is read again when the client is ready.
    private void received(WatchedShard watched, ChangePage page) {
        if (page.changes().isEmpty()) {
            watched.pass(page);
            advance(watched);
        } else if (buffered.add(page, requested != null)) {
            watched.keep(page);
            filled.add(watched);
        } else {
            due.add(watched);
        }
    }

    private void failed(WatchedShard watched, Throwable thrown) {
        if (Errors.of(Errors.cause(thrown)).code() == ErrorCode.THROTTLED) {
            later(
                    LOOK_AGAIN_MILLIS,
                    () -> {
                        due.add(watched);
                        proceed();
                    });
        } else {
            fail(thrown);
        }
    }

    private static Caller caller(String operation) {
        return Caller.anonymous(operation, deadline());
    }

    static Deadline deadline() {
        return Deadline.after(CALL_SECONDS, TimeUnit.SECONDS);
    }

    private void fail(Throwable thrown) {
        over = true;
        failure = thrown;
    }

    /// Lists the shards to find the successors of those that have ended.
    private void list() {
        if (listing) {
            return;
        }
        listing = true;
        List<WatchedShard> ended =
                watchedShards.values().stream().filter(WatchedShard::isEnded).toList();
        var unused =
                streams.shards(table, stream, caller("ListShards"))
                        .whenComplete((shards, thrown) ->
                                events.run(() -> {
                                    listing = false;
                                    if (over) {
                                        return;
                                    }
                                    if (shards == null) {
                                        fail(thrown);
                                    } else {
                                        ended.forEach(watched ->
                                                watchedShards.remove(watched.shard().id()));
                                        listed(shards, ended);
                                    }
                                    proceed();
                                }));
    }

    /// @param ended shards that were sent completely
    private void listed(Collection<Shard> shards, Collection<WatchedShard> ended) {
        Set<String> done = new HashSet<>();
        ended.forEach(watched -> done.add(watched.shard().id()));
        for (Shard shard : shards) {
            WatchedShard known = watchedShards.get(shard.id());
            if (known != null) {
                known.seen(shard);
            } else if (done.contains(shard.id()) || position.isBehind(shard)) {
                finished.put(shard.id(), shard.closed());
            } else if (!finished.containsKey(shard.id())) {
                watchedShards.put(shard.id(), new WatchedShard(shard, position.of(shard)));
            }
        }
        for (WatchedShard watched : List.copyOf(watchedShards.values())) {
            boolean isBlocked =
                    watched.shard().parent().filter(watchedShards::containsKey).isPresent();
            if (!watched.isStarted() && !isBlocked) {
                watched.start();
                due.add(watched);
            }
        }
        if (watchedShards.isEmpty()) {
            endOrLookAgain();
        } else if (watchedShards.values().stream().anyMatch(WatchedShard::isEnded)) {
            list();
        }
    }

    private void endOrLookAgain() {
        var unused =
                isOn.get()
                        .whenComplete((on, thrown) ->
                                events.run(() -> {
                                    if (over) {
                                        return;
                                    }
                                    if (on == null) {
                                        fail(thrown);
                                    } else if (on) {
                                        later(LOOK_AGAIN_MILLIS, this::list);
                                    } else {
                                        over = true;
                                    }
                                    proceed();
                                }));
    }

    private void scheduleHeartbeat() {
        later(
                HEARTBEAT.toMillis(),
                () -> {
                    heartbeatDue = isQuiet;
                    isQuiet = true;
                    proceed();
                    scheduleHeartbeat();
                });
    }

    private void later(long millis, Runnable event) {
        CompletableFuture.delayedExecutor(millis, TimeUnit.MILLISECONDS)
                .execute(() ->
                        events.run(() -> {
                            if (!over) {
                                event.run();
                            }
                        }));
    }
}
