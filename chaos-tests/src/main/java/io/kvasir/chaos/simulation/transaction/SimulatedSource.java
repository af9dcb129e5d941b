package io.kvasir.chaos.simulation.transaction;

import io.grpc.Deadline;
import io.kvasir.jobs.backup.LiveTable;
import io.kvasir.jobs.backup.SourceTables;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.model.key.GlobalKey;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.node.partition.BulkRules;
import io.kvasir.node.partition.TableRules;
import io.kvasir.node.partition.bulk.Cuts;
import io.kvasir.node.partition.bulk.LogPages;
import io.kvasir.node.partition.bulk.LogTrims;
import io.kvasir.node.partition.bulk.ScanPages;
import io.kvasir.node.partition.format.RangeData;
import io.kvasir.node.partition.maintenance.Maintenance;
import io.kvasir.node.partition.stream.ChangeRecord;
import io.kvasir.proto.ItemCodec;
import io.kvasir.proto.internal.v1.ItemRecord;
import io.kvasir.proto.internal.v1.LoadOutcome;
import io.kvasir.proto.internal.v1.LogRule;
import io.kvasir.proto.internal.v1.ReadLogResponse;
import io.kvasir.proto.internal.v1.WriteMode;
import io.kvasir.proto.v1.Table;
import io.kvasir.proto.v1.TableState;
import io.kvasir.routing.Caller;
import io.kvasir.routing.bulk.BulkStorage;
import io.kvasir.routing.bulk.Cut;
import io.kvasir.routing.bulk.LogPage;
import io.kvasir.routing.bulk.LogRead;
import io.kvasir.routing.bulk.ScanPage;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;

/// The control plane and storage that backups see. A blocking call runs the simulation until it can
/// return, and partitions receive new rules one by one.
final class SimulatedSource implements SourceTables, BulkStorage {
    private static final int RETENTION_SECONDS = 600;
    private static final long CALL_NANOS = 13 * SimulatedWorld.SECONDS;
    private static final long RULES_NANOS_MAX = 300 * SimulatedWorld.MILLIS;
    private static final int SCAN_PAGE_ITEMS = 2;

    private final SimulatedWorld world;
    private final SimulatedMap map;
    private final Runnable delay;
    private final TreeMap<String, LiveTable> tables = new TreeMap<>();

    /// @param delay lets time pass in a worker's call, and may pause or kill the worker
    SimulatedSource(SimulatedWorld world, SimulatedMap map, Runnable delay) {
        this.world = world;
        this.map = map;
        this.delay = delay;
        distributeRules();
    }

    void put(LiveTable table) {
        tables.put(table.definition().getName(), table);
    }

    private void distributeRules() {
        SimulatedPartition partition = map.all().get(world.random().nextInt(map.all().size()));
        for (LiveTable table : tables.values()) {
            KeyspaceId keyspace = new KeyspaceId(table.definition().getKeyspace());
            if (partition.isLeading() && !hasRules(partition, keyspace, table.rulesVersion())) {
                partition.fence(0, state -> Maintenance.setRules(state, keyspace, rules(table)));
            }
            long due =
                    LogTrims.due(partition.state(), partition.reader(), keyspace, world.wallMs());
            if (partition.isLeading() && due > 0) {
                partition.fence(0, state -> LogTrims.trim(state, keyspace, due));
                partition.fence(
                        0,
                        _ -> List.of(RangeData.deletion(ChangeRecord.between(keyspace, 0, due))));
            }
        }
        world.after(world.between(1, RULES_NANOS_MAX), this::distributeRules);
    }

    private static boolean hasRules(SimulatedPartition partition, KeyspaceId table, long version) {
        return partition
                .state()
                .tables()
                .rules(table)
                .filter(rules -> rules.version() >= version)
                .isPresent();
    }

    private static TableRules rules(LiveTable table) {
        LogRule log =
                LogRule.newBuilder()
                        .setRetentionSeconds(RETENTION_SECONDS)
                        .setOldImages(!table.holds().isEmpty())
                        .build();
        return new TableRules(table.rulesVersion(), Optional.empty())
                .with(
                        new BulkRules(
                                Optional.of(log)
                                        .filter(_ -> table.days() > 0 || log.getOldImages()),
                                Optional.empty(),
                                table.definition().getState() == TableState.DELETING
                                        ? WriteMode.WRITE_MODE_FROZEN
                                        : WriteMode.WRITE_MODE_OPEN));
    }

    @Override
    public Optional<LiveTable> find(String name) {
        return Optional.ofNullable(tables.get(name));
    }

    @Override
    public Optional<LiveTable> describe(String name, Caller caller) {
        return find(name);
    }

    @Override
    public LiveTable hold(Table table, String backupId, Caller caller) {
        change(table, holds -> holds.add(backupId));
        return find(table.getName()).orElseThrow();
    }

    @Override
    public void releaseHold(Table table, String backupId, Caller caller) {
        change(table, holds -> holds.remove(backupId));
        delay.run();
    }

    void delete(Table table) {
        change(table.toBuilder().setState(TableState.DELETING).build(), _ -> {});
    }

    private void change(Table table, Consumer<List<String>> change) {
        find(table.getName())
                .ifPresent(old -> {
                    List<String> holds = new ArrayList<>(old.holds());
                    change.accept(holds);
                    put(
                            new LiveTable(
                                    table,
                                    old.rulesVersion() + 1,
                                    old.days(),
                                    old.archive(),
                                    holds,
                                    ""));
                });
    }

    @Override
    public void releaseDeleted(Table table, Caller caller) {
        tables.remove(table.getName());
    }

    private SimulatedPartition leader(KeyRange range, long rulesVersion, long untilNanos) {
        KeyspaceId table = GlobalKey.keyspaceOf(range.start());
        while (world.now() < untilNanos) {
            delay.run();
            if (tables.values().stream()
                    .noneMatch(each -> each.definition().getKeyspace() == table.value())) {
                throw new RequestFailedException(
                        ErrorCode.TABLE_NOT_FOUND, "the table was deleted");
            }
            SimulatedPartition partition = map.copy().floorEntry(range.start()).getValue();
            if (partition.isLeading()
                    && hasRules(partition, table, rulesVersion)
                    && partition.state().tables().bulk(table).log().isPresent()) {
                return partition;
            }
            world.runTo(world.now() + RULES_NANOS_MAX);
        }
        throw new RequestFailedException(ErrorCode.UNAVAILABLE, "the partition did not respond");
    }

    private static KeyRange part(KeyRange range, SimulatedPartition partition) {
        return Objects.requireNonNull(range.intersection(partition.range()));
    }

    private static Optional<KeyRange> rest(KeyRange range, KeyRange done) {
        return Optional.ofNullable(done.end())
                .filter(range::contains)
                .map(end -> new KeyRange(end, range.end()));
    }

    @Override
    public List<Cut> cut(KeyRange range, long closedMin, long rulesVersionMin, Deadline deadline) {
        long untilNanos = world.now() + CALL_NANOS;
        List<Cut> cuts = new ArrayList<>();
        for (Cut first : cutOnce(range, closedMin, rulesVersionMin, untilNanos)) {
            List<Cut> latest = List.of(first);
            while (latest.stream().anyMatch(cut -> cut.closed() < first.present())) {
                world.runTo(world.now() + world.between(0, RULES_NANOS_MAX));
                latest = cutOnce(first.range(), closedMin, rulesVersionMin, untilNanos);
            }
            cuts.addAll(latest);
        }
        return cuts;
    }

    private List<Cut> cutOnce(KeyRange range, long closedMin, long rulesVersion, long untilNanos) {
        List<Cut> cuts = new ArrayList<>();
        for (var rest = Optional.of(range);
                rest.isPresent();
                rest = rest(range, cuts.getLast().range())) {
            SimulatedPartition leader = leader(rest.get(), rulesVersion, untilNanos);
            KeyRange part = part(rest.get(), leader);
            leader.fence(
                    closedMin,
                    state -> {
                        cuts.add(Cut.fromWire(part, Cuts.cut(state, leader.reader(), part)));
                        return Cuts.ENTRY;
                    });
        }
        return cuts;
    }

    @Override
    public LogPage readLog(LogRead read, Deadline deadline) {
        SimulatedPartition leader = leader(read.range(), 0, world.now() + CALL_NANOS);
        KeyRange part = part(read.range(), leader);
        if (!LogPages.covers(leader.state(), GlobalKey.keyspaceOf(part.start()), read.after())) {
            throw new RequestFailedException(ErrorCode.TRIMMED, "the log was trimmed");
        }
        long until =
                read.after() < read.until() && world.chance(0.3)
                        ? world.between(read.after(), read.until())
                        : read.until();
        ReadLogResponse page =
                LogPages.read(leader.state(), leader.reader(), part, read.after(), until, false);
        return new LogPage(
                part,
                page.getRecordsList(),
                page.getPosition(),
                page.getMore() || until < read.until());
    }

    @Override
    public ScanPage scan(KeyRange range, long above, boolean tombstones, Deadline deadline) {
        SimulatedPartition leader = leader(range, 0, world.now() + CALL_NANOS);
        KeyRange part = part(range, leader);
        List<ItemRecord> items =
                ScanPages.read(leader.reader(), part, above, tombstones).getRecordsList();
        return items.size() <= SCAN_PAGE_ITEMS
                ? new ScanPage(items, rest(range, part))
                : new ScanPage(
                        items.subList(0, SCAN_PAGE_ITEMS),
                        Optional.of(
                                new KeyRange(
                                        ItemCodec.fromWire(items.get(SCAN_PAGE_ITEMS).getKey()),
                                        range.end())));
    }

    @Override
    public void fill(List<ItemRecord> records, Deadline deadline) {
        throw new UnsupportedOperationException("archiving writes no items");
    }

    @Override
    public List<LoadOutcome> replicate(
            long generation, List<ItemRecord> records, Deadline deadline) {
        throw new UnsupportedOperationException("archiving writes no items");
    }
}
