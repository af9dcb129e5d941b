package io.kvasir.jobs.backup;

import com.google.protobuf.ByteString;
import io.grpc.Deadline;
import io.kvasir.model.Bytes;
import io.kvasir.model.Versions;
import io.kvasir.model.key.GlobalKey;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.proto.ItemCodec;
import io.kvasir.proto.Markers;
import io.kvasir.proto.internal.v1.ItemRecord;
import io.kvasir.proto.internal.v1.LoadOutcome;
import io.kvasir.proto.internal.v1.LogRecord;
import io.kvasir.proto.internal.v1.RewindFence;
import io.kvasir.routing.bulk.BulkStorage;
import io.kvasir.routing.bulk.Cut;
import io.kvasir.routing.bulk.LogPage;
import io.kvasir.routing.bulk.LogRead;
import io.kvasir.routing.bulk.Rewound;
import io.kvasir.routing.bulk.ScanPage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/// The partitions of one table, each of which can be set back to an earlier state.
final class RevertiblePartitions implements BulkStorage {
    static final KeyspaceId TABLE = new KeyspaceId(1);

    record State(List<LogRecord> log, long version, long since, Markers markers) {}

    final List<State> states = new ArrayList<>();

    /// Runs once, after the next read of items or changes.
    Runnable afterRead = () -> {};

    private final LongSupplier nowMs;

    RevertiblePartitions(int count, LongSupplier nowMs) {
        this.nowMs = nowMs;
        Stream.generate(() -> new State(List.of(), 0, 0, Markers.NONE))
                .limit(count)
                .forEach(states::add);
    }

    /// The item is its own key.
    void put(int partition, String item) {
        State state = advance(partition, 0);
        LogRecord.Builder change = LogRecord.newBuilder().setCommit(state.version);
        change.getStateBuilder()
                .setKey(ItemCodec.toWire(GlobalKey.of(TABLE, Bytes.utf8(item), Bytes.EMPTY)))
                .setItem(ByteString.copyFromUtf8(item));
        List<LogRecord> log = Stream.concat(state.log.stream(), Stream.of(change.build())).toList();
        states.set(partition, new State(log, state.version, state.since, state.markers));
    }

    private State advance(int partition, long versionMin) {
        State state = states.get(partition);
        long version =
                Math.max(
                        Math.max(versionMin, state.version + 1),
                        Versions.startOf(nowMs.getAsLong()));
        states.set(partition, new State(state.log, version, state.since, state.markers));
        return states.get(partition);
    }

    @Override
    public List<Cut> cut(KeyRange range, long closedMin, long rulesVersionMin, Deadline deadline) {
        List<Cut> cuts = new ArrayList<>();
        for (int i = 0; i < states.size(); i++) {
            State state = advance(i, closedMin);
            cuts.add(
                    new Cut(
                            range,
                            state.version,
                            state.version,
                            state.since,
                            false,
                            state.markers));
        }
        return cuts;
    }

    @Override
    public List<Cut> mark(KeyRange range, long version, long confirmed, Deadline deadline) {
        List<Cut> cuts = cut(range, version, 0, deadline);
        states.replaceAll(state ->
                new State(
                        state.log,
                        state.version,
                        state.since,
                        state.markers.confirming(confirmed).with(version)));
        return cuts;
    }

    @Override
    public Map<KeyspaceId, Long> cutIdle(
            Map<KeyspaceId, Long> positions, boolean areMarkers, Deadline deadline) {
        Long position = positions.get(TABLE);
        List<Cut> cuts = cut(KeyRange.ALL, 0, 0, deadline);
        return position == null
                        || changes().anyMatch(change -> change.getCommit() > position)
                        || (areMarkers
                                && !cuts.stream().allMatch(cut -> cut.markers().knows(position)))
                ? Map.of()
                : Map.of(TABLE, cuts.stream().mapToLong(Cut::closed).min().orElseThrow());
    }

    @Override
    public LogPage readLog(LogRead read, Deadline deadline) {
        List<LogRecord> records =
                changes().filter(change -> change.getCommit() > read.after()).toList();
        return afterRead(new LogPage(read.range(), records, read.until(), false));
    }

    @Override
    public ScanPage scan(KeyRange range, long above, boolean tombstones, Deadline deadline) {
        Map<Bytes, ItemRecord> items = new TreeMap<>();
        changes()
                .forEach(change ->
                        items.put(
                                ItemCodec.fromWire(change.getState().getKey()), change.getState()));
        return afterRead(new ScanPage(List.copyOf(items.values()), Optional.empty()));
    }

    private <T> T afterRead(T page) {
        Runnable action = afterRead;
        afterRead = () -> {};
        action.run();
        return page;
    }

    private Stream<LogRecord> changes() {
        return states.stream().flatMap(state -> state.log.stream());
    }

    @Override
    public Set<KeyspaceId> awaitChanges(
            Map<KeyspaceId, Long> positions, Duration waitMax, Deadline deadline) {
        throw new AssertionError();
    }

    @Override
    public Rewound rewind(RewindFence fence, List<ItemRecord> records, Deadline deadline) {
        throw new UnsupportedOperationException();
    }

    @Override
    public int fill(List<ItemRecord> records, Deadline deadline) {
        throw new AssertionError();
    }

    @Override
    public List<LoadOutcome> replicate(
            long generation, List<ItemRecord> records, Deadline deadline) {
        throw new AssertionError();
    }
}
