package io.kvasir.testkit.cluster;

import com.google.protobuf.ByteString;
import io.kvasir.model.Bytes;
import io.kvasir.model.cluster.NodeId;
import io.kvasir.model.key.GlobalKey;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.table.ChangeStream;
import io.kvasir.model.table.StreamView;
import io.kvasir.proto.ClusterCodec;
import io.kvasir.proto.ItemCodec;
import io.kvasir.proto.internal.v1.Change;
import io.kvasir.proto.internal.v1.ListShardsResponse;
import io.kvasir.proto.internal.v1.ReadChangesRequest;
import io.kvasir.proto.internal.v1.ReadChangesResponse;
import io.kvasir.proto.internal.v1.Shard;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/// The change stream of the fake cluster's table: the changes and shards that nodes report. A
/// partition split also splits its shard.
public final class FakeStream {
    public static final ChangeStream STREAM =
            new ChangeStream(
                    1,
                    Instant.EPOCH,
                    StreamView.NEW_IMAGE,
                    ChangeStream.State.ENABLED,
                    24,
                    Optional.empty());

    private static final Comparator<Place> ORDER =
            Comparator.comparingLong(Place::version).thenComparing(Place::key);

    private final TreeMap<Place, Change> changes = new TreeMap<>(ORDER);
    private final List<Shard> shards = new ArrayList<>();
    private final Map<NodeId, Long> applied = new HashMap<>();
    private final AtomicInteger reads = new AtomicInteger();
    private final AtomicInteger waiting = new AtomicInteger();
    private long version = 100;
    private long trimmedTo;
    private long closedShardsTrimmedTo;

    private record Place(long version, Bytes key) {}

    FakeStream() {
        KeyRange all = GlobalKey.keyspaceRange(FakeCluster.TABLE.keyspace());
        shards.add(shard("s1", "", all, version));
    }

    private static Shard shard(String id, String parent, KeyRange range, long opened) {
        Shard.Builder shard =
                Shard.newBuilder()
                        .setId(id)
                        .setParent(parent)
                        .setStart(ItemCodec.toWire(range.start()))
                        .setOpened(opened);
        Bytes end = range.end();
        return (end == null ? shard : shard.setEnd(ItemCodec.toWire(end))).build();
    }

    /// Records one write that changes these items.
    ///
    /// @return the version of the write
    public synchronized long change(Map<Bytes, ByteString> items) {
        version++;
        items.forEach((key, item) ->
                changes.put(
                        new Place(version, key),
                        Change.newBuilder()
                                .setKey(ItemCodec.toWire(key))
                                .setVersion(version)
                                .setKind(io.kvasir.proto.internal.v1.ChangeKind.INSERT)
                                .setKeyAttributes(item)
                                .setNewImage(item)
                                .build()));
        notifyAll();
        return version;
    }

    /// Returns the retained changes, ordered by version and key.
    public synchronized List<Change> changes() {
        return List.copyOf(changes.values());
    }

    /// Returns the number of requests for changes that nodes received.
    public int reads() {
        return reads.get();
    }

    /// Returns the number of calls that are waiting at nodes for a change.
    public int waiting() {
        return waiting.get();
    }

    /// Makes the node lag: it serves no version after `upTo` until this is called again.
    public synchronized void apply(FakeNode node, long upTo) {
        applied.put(node.id(), upTo);
        notifyAll();
    }

    /// Removes the changes before version `to`.
    public synchronized void trim(long to) {
        trimmedTo = to;
        changes.headMap(new Place(to, Bytes.EMPTY)).clear();
    }

    /// Stops listing the closed shards, as nodes do once these are past the retention.
    public synchronized void trimClosedShards() {
        closedShardsTrimmedTo = version;
    }

    synchronized void split(Bytes at) {
        version++;
        for (Shard shard : List.copyOf(shards)) {
            KeyRange range = ClusterCodec.range(shard.getStart(), shard.getEnd());
            if (shard.getClosed() == 0 && range.contains(at) && !range.start().equals(at)) {
                int place = shards.indexOf(shard);
                shards.set(place, shard.toBuilder().setClosed(version).build());
                KeyRange left = new KeyRange(range.start(), at);
                KeyRange right = new KeyRange(at, range.end());
                shards.add(shard("s" + (shards.size() + 1), shard.getId(), left, version));
                shards.add(shard("s" + (shards.size() + 1), shard.getId(), right, version));
            }
        }
        notifyAll();
    }

    synchronized ListShardsResponse list(KeyRange owned) {
        ListShardsResponse.Builder reply = ListShardsResponse.newBuilder().setVersion(version);
        shards.stream()
                .filter(shard ->
                        shard.getClosed() == 0 || shard.getClosed() > closedShardsTrimmedTo)
                .filter(shard ->
                        owned.overlaps(ClusterCodec.range(shard.getStart(), shard.getEnd())))
                .forEach(reply::addShards);
        return reply.build();
    }

    synchronized ReadChangesResponse read(NodeId node, KeyRange owned, ReadChangesRequest request)
            throws InterruptedException {
        reads.incrementAndGet();
        long until = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(request.getWaitMs());
        ReadChangesResponse reply = page(node, owned, request);
        while (reply.getChangesCount() == 0 && reply.getShard().getClosed() == 0) {
            long left = TimeUnit.NANOSECONDS.toMillis(until - System.nanoTime());
            if (left <= 0) {
                break;
            }
            waiting.incrementAndGet();
            try {
                wait(left);
            } finally {
                waiting.decrementAndGet();
            }
            reply = page(node, owned, request);
        }
        return reply;
    }

    private ReadChangesResponse page(NodeId node, KeyRange owned, ReadChangesRequest request) {
        long upTo = applied.getOrDefault(node, version);
        Shard shard =
                shards.stream()
                        .filter(each -> each.getId().equals(request.getShard()))
                        .findFirst()
                        .orElseThrow();
        KeyRange keys = ClusterCodec.range(shard.getStart(), shard.getEnd());
        ReadChangesResponse.Builder reply =
                ReadChangesResponse.newBuilder()
                        .setShard(shard)
                        .setTrimmedTo(trimmedTo)
                        .setCompleteTo(upTo);
        long bytes = 0;
        Bytes after = ItemCodec.fromWire(request.getAfterKey());
        for (var each : changes.tailMap(new Place(request.getFrom(), after), false).entrySet()) {
            Place place = each.getKey();
            boolean within = place.version() > shard.getOpened() && place.version() <= upTo;
            boolean before = shard.getClosed() == 0 || place.version() <= shard.getClosed();
            if (!within || !before || !keys.contains(place.key()) || !owned.contains(place.key())) {
                continue;
            }
            if (reply.getChangesCount() == request.getLimit() || bytes >= request.getBytesMax()) {
                return reply.setMore(true).build();
            }
            reply.addChanges(each.getValue());
            bytes += each.getValue().getSerializedSize();
        }
        return reply.build();
    }
}
