package io.kvasir.chaos.simulation.cluster;

import com.google.protobuf.ByteString;
import io.grpc.Context;
import io.kvasir.model.Bytes;
import io.kvasir.model.key.GlobalKey;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.node.partition.PartitionState;
import io.kvasir.node.partition.stream.ShardSpan;
import io.kvasir.node.replica.Replica;
import io.kvasir.node.service.StorageService;
import io.kvasir.proto.ItemCodec;
import io.kvasir.proto.internal.v1.Change;
import io.kvasir.proto.internal.v1.ChangeKind;
import io.kvasir.proto.internal.v1.PartitionRef;
import io.kvasir.proto.internal.v1.ReadChangesRequest;
import io.kvasir.proto.internal.v1.ReadChangesResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// A stream consumer that reads from the beginning, shard by shard and parents first, from any
/// available replica. It checks that each change starts from the item state that the previous
/// change produced.
public final class ShardReader {
    public static final int STREAM = 1;
    private static final Duration PAUSE_MAX = Duration.ofMillis(300);
    private static final int LIMIT_MAX = 20;
    private static final int SMALL_PAGE_BYTES_MAX = 1000;

    private final SimulatedNodes nodes;
    private final KeyspaceId table;
    private final Supplier<List<Replica>> serving;
    private final RandomGenerator random;
    private final Map<String, ShardSpan> shards = new TreeMap<>();

    /// For each shard, the version from which more changes may follow.
    private final Map<String, Long> next = new TreeMap<>();

    private final SequencedMap<Bytes, ByteString> items = new TreeMap<>();
    private final List<Change> received = new ArrayList<>();
    private final List<String> wrong = new ArrayList<>();

    /// @param serving the replicas that consider themselves leaders of serving partitions
    public ShardReader(
            SimulatedNodes nodes,
            KeyspaceId table,
            Supplier<List<Replica>> serving,
            RandomGenerator random) {
        this.nodes = nodes;
        this.table = table;
        this.serving = serving;
        this.random = random;
    }

    public void start() {
        nodes.simulation.scheduleNanos(
                random.nextLong(PAUSE_MAX.toNanos()),
                () -> {
                    round();
                    start();
                });
    }

    /// The items that result from the changes read so far.
    public SequencedMap<Bytes, ByteString> items() {
        return items;
    }

    /// The changes read so far, in the order in which a consumer gets them.
    public List<Change> received() {
        return received;
    }

    public List<String> wrong() {
        return wrong;
    }

    private void round() {
        for (Replica leader : serving.get()) {
            PartitionState state = leader.state();
            state.tables().rules(table).flatMap(rules -> rules.streams().stream(STREAM)).stream()
                    .flatMap(stream -> stream.shardsOf(state.range()).stream())
                    .forEach(shard -> shards.merge(shard.id(), shard, ShardReader::closed));
        }
        for (ShardSpan shard : List.copyOf(shards.values())) {
            boolean isNext = shard.parent().map(this::isRead).orElse(true);
            if (isNext && !isRead(shard.id())) {
                read(shard);
            }
        }
    }

    private static ShardSpan closed(ShardSpan one, ShardSpan other) {
        return one.isOpen() ? other : one;
    }

    private boolean isRead(String id) {
        ShardSpan shard = shards.get(id);
        return shard != null && !shard.isOpen() && next.getOrDefault(id, 0L) > shard.closed();
    }

    private void read(ShardSpan shard) {
        long from = next.getOrDefault(shard.id(), 0L);
        List<Change> changes = new ArrayList<>();
        long complete = Long.MAX_VALUE;
        Bytes key = shard.range().start();
        while (key != null) {
            Bytes at = key;
            Optional<PartitionState> current =
                    serving.get().stream()
                            .map(Replica::state)
                            .filter(state -> state.range().contains(at))
                            .findFirst();
            ReadChangesResponse response =
                    current.map(state -> request(state, shard, from)).orElse(null);
            if (response == null || response.hasError()) {
                return;
            }
            // The earlier keys may have come from a leader that has not yet seen a merge.
            response.getChangesList().stream()
                    .filter(change -> !hasResponse(shard, at, ItemCodec.fromWire(change.getKey())))
                    .forEach(changes::add);
            // More changes with the last change's version may be missing.
            complete =
                    Math.min(
                            complete,
                            response.getMore()
                                    ? response.getChangesList().getLast().getVersion() - 1
                                    : response.getCompleteTo());
            key = rest(current.orElseThrow().range(), shard.range());
        }
        long known = complete;
        changes.removeIf(change -> change.getVersion() > known);
        changes.sort(Comparator.comparingLong(Change::getVersion));
        changes.forEach(this::take);
        next.put(shard.id(), Math.max(from, known + 1));
    }

    /// @param rest the start of the shard's keys that no response has covered yet
    private static boolean hasResponse(ShardSpan shard, Bytes rest, Bytes key) {
        return shard.range().contains(key) && key.compareTo(rest) < 0;
    }

    /// The start of the rest of a shard, or null if nothing remains.
    private static @Nullable Bytes rest(KeyRange owned, KeyRange all) {
        Bytes end = owned.end();
        return end == null || !all.contains(end) ? null : end;
    }

    /// Sends the request synchronously on this thread; nothing in it blocks.
    private @Nullable ReadChangesResponse request(
            PartitionState owners, ShardSpan shard, long from) {
        String node = nodes.names.get(random.nextInt(nodes.names.size()));
        ReadChangesRequest request =
                ReadChangesRequest.newBuilder()
                        .setPartition(
                                PartitionRef.newBuilder()
                                        .setId(owners.partition().value())
                                        .setEpoch(owners.epoch().value()))
                        .setKeyspace(table.value())
                        .setStream(STREAM)
                        .setShard(shard.id())
                        .setFrom(from)
                        .setLimit(1 + random.nextInt(LIMIT_MAX))
                        .setBytesMax(
                                random.nextBoolean() ? 0 : 1 + random.nextInt(SMALL_PAGE_BYTES_MAX))
                        .build();
        StorageService service = nodes.service(node).orElse(null);
        ReadChangesResponse response = service == null ? null : send(node, service, request);
        // One TTL sweep gives the same version to more changes than a page may hold.
        while (service != null && response != null && endsInItsFirstVersion(response)) {
            List<Change> earlier = response.getChangesList();
            Change last = earlier.getLast();
            response =
                    send(
                            node,
                            service,
                            request.toBuilder()
                                    .setFrom(last.getVersion())
                                    .setAfterKey(last.getKey())
                                    .build());
            if (response != null) {
                response =
                        response.toBuilder()
                                .clearChanges()
                                .addAllChanges(earlier)
                                .addAllChanges(response.getChangesList())
                                .build();
            }
        }
        return response;
    }

    private static boolean endsInItsFirstVersion(ReadChangesResponse page) {
        return page.getMore()
                && page.getChanges(0).getVersion() == page.getChangesList().getLast().getVersion();
    }

    /// The deadline leaves no time to wait for pending writes, so that lagging replicas respond
    /// too.
    private @Nullable ReadChangesResponse send(
            String node, StorageService service, ReadChangesRequest request) {
        SimulatedHost host = nodes.network.host(node).orElseThrow();
        Context hurried =
                Context.current().withDeadline(host.deadline(Duration.ofNanos(1)), host.timer());
        Context before = hurried.attach();
        try {
            return SimulatedNodes.<ReadChangesRequest, ReadChangesResponse>invoke(
                            service::readChanges, request)
                    .getNow(null);
        } finally {
            hurried.detach(before);
        }
    }

    private void take(Change change) {
        received.add(change);
        Bytes key = ItemCodec.fromWire(change.getKey());
        @Nullable ByteString before = items.get(key);
        @Nullable ByteString reported = change.hasOldImage() ? change.getOldImage() : null;
        boolean isSame = before == null ? reported == null : before.equals(reported);
        ChangeKind kind =
                before == null
                        ? ChangeKind.INSERT
                        : change.hasNewImage() ? ChangeKind.MODIFY : ChangeKind.REMOVE;
        if (!isSame || kind != change.getKind() || !GlobalKey.keyspaceOf(key).equals(table)) {
            wrong.add(text(before) + " was to be changed, and not: " + change);
        }
        if (change.hasNewImage()) {
            items.put(key, change.getNewImage());
        } else {
            items.remove(key);
        }
        nodes.simulation.trace("changed " + change.getVersion() + key);
    }

    private static String text(@Nullable ByteString item) {
        return item == null ? "nothing" : ItemCodec.fromBytes(item).toString();
    }
}
