package io.kvasir.streams.group;

import io.kvasir.model.table.ChangeStream;
import io.kvasir.model.table.Table;
import io.kvasir.routing.Caller;
import io.kvasir.routing.DataPlane;
import io.kvasir.streams.ChangePage;
import io.kvasir.streams.ChangeStreams;
import io.kvasir.streams.Position;
import io.kvasir.streams.ReadChanges;
import io.kvasir.streams.Shard;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// A cache of shard listings that all groups in this process share. It also merges waits at the
/// same position into one read.
final class OpenShards {
    private static final Duration AGE_MAX = Duration.ofSeconds(1);
    private static final int STREAMS_MAX = 1000;

    private final ChangeStreams streams;
    private final InstantSource clock;
    private final ConcurrentHashMap<Stream, Listed> listed = new ConcurrentHashMap<>();
    private final ConcurrentHashMap<Place, CompletableFuture<ChangePage>> waits =
            new ConcurrentHashMap<>();

    private record Stream(String table, int number) {}

    private record Place(Stream stream, String shard, Position after) {}

    private record Listed(List<Shard> shards, Instant at) {}

    OpenShards(ChangeStreams streams, InstantSource clock) {
        this.streams = streams;
        this.clock = clock;
    }

    ChangeStreams streams() {
        return streams;
    }

    /// Parents before their children.
    List<Shard> list(Table table, ChangeStream stream, Caller caller) {
        Stream id = new Stream(table.id(), stream.number());
        Instant now = clock.instant();
        @Nullable Listed known = listed.get(id);
        if (known != null && known.at().plus(AGE_MAX).isAfter(now)) {
            return known.shards();
        }
        List<Shard> shards = DataPlane.await(streams.shards(table, stream, caller));
        if (listed.size() >= STREAMS_MAX) {
            listed.clear();
        }
        listed.put(id, new Listed(shards, now));
        return shards;
    }

    /// Invalidates the cached listing.
    void refresh(Table table, ChangeStream stream) {
        listed.remove(new Stream(table.id(), stream.number()));
    }

    /// Completes when a change arrives or the wait times out.
    CompletableFuture<?> await(ReadChanges request, Caller caller) {
        Place place =
                new Place(
                        new Stream(request.table().id(), request.stream().number()),
                        request.shard().id(),
                        request.after());
        CompletableFuture<ChangePage> wait = new CompletableFuture<>();
        @Nullable CompletableFuture<ChangePage> known = waits.putIfAbsent(place, wait);
        if (known != null) {
            return known;
        }
        var unused =
                streams.read(request, caller)
                        .whenComplete((page, thrown) -> {
                            waits.remove(place, wait);
                            if (thrown == null) {
                                wait.complete(page);
                            } else {
                                wait.completeExceptionally(thrown);
                            }
                        });
        return wait;
    }
}
