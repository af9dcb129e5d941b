package io.kvasir.chaos.simulation;

import io.kvasir.chaos.simulation.cluster.ClusterScenario;
import io.kvasir.model.Bytes;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Item;
import io.kvasir.model.key.GlobalKey;
import io.kvasir.model.table.Table;
import io.kvasir.node.partition.command.CommandOutcome;
import io.kvasir.node.partition.command.TransactionResult;
import io.kvasir.node.partition.command.TransactionStep;
import io.kvasir.node.partition.command.WriteCommand;
import io.kvasir.node.partition.command.WriteCommand.Change;
import io.kvasir.node.partition.command.WriteOutcome;
import io.kvasir.node.partition.format.StoredItem;
import io.kvasir.node.partition.transaction.LockRecord;
import io.kvasir.node.partition.transaction.LockedKey;
import io.kvasir.node.partition.transaction.TransactionId;
import io.kvasir.node.store.Space;
import io.kvasir.proto.ItemCodec;
import io.kvasir.proto.internal.v1.ItemRecord;
import io.kvasir.testkit.checker.Verdict;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;

/// The clients of a simulated global table, their acknowledged writes, and the checks against
/// those.
final class RegionHistory {
    static final int KEYS = 60;
    static final int LIFETIME_SECONDS_MAX = 6;

    final List<String> violations = new ArrayList<>();

    private final RandomGenerator random;
    private final List<Write> writes = new ArrayList<>();
    private final List<SimulatedRegion> regions;

    /// The ids of the tables whose writes may be lost, because of a forced removal.
    private final Set<String> lostTables = new HashSet<>();

    /// The ids of the tables that former replicas kept, although another replica survives.
    private final Set<String> spareTables = new HashSet<>();

    /// The number of writes that preceded each region's table.
    private final Map<String, Integer> writesBefore = new HashMap<>();

    private final Set<ItemRecord> applied = new HashSet<>();
    private final List<BooleanSupplier> unresolved = new ArrayList<>();
    private int transactions;

    /// The highest version that each global key has had. Keyspaces are unique across regions.
    private final Map<Bytes, Long> highest = new HashMap<>();

    enum Kind {
        PUT,
        EXPIRING,
        DELETE;

        private static final List<Kind> MIX = List.of(PUT, PUT, PUT, EXPIRING, DELETE, DELETE);
    }

    /// @param item empty for a deletion
    private record Write(
            int key, long version, Optional<Bytes> item, boolean expires, String table) {
        /// @param hasExpired whether TTL has deleted all that it will
        boolean explains(Optional<StoredItem> found, boolean hasExpired) {
            return found.isEmpty()
                    ? item.isEmpty() || expires
                    : item.equals(found.map(StoredItem::attributes))
                            && found.get().version() == version
                            && !(expires && hasExpired);
        }
    }

    RegionHistory(RandomGenerator random, List<SimulatedRegion> regions) {
        this.random = random;
        this.regions = regions;
    }

    static Bytes key(Table table, int number) {
        return GlobalKey.of(table.keyspace(), Bytes.utf8("item" + number), Bytes.EMPTY);
    }

    /// Puts or deletes an item, alone or as part of a transaction. Low keys are contended, and high
    /// ones keep their state for long.
    void write(SimulatedRegion region) {
        write(
                region,
                random.nextInt(1 + random.nextInt(KEYS)),
                Kind.MIX.get(random.nextInt(Kind.MIX.size())));
    }

    void write(SimulatedRegion region, int number, Kind kind) {
        Table table = region.table().orElseThrow();
        boolean expires = kind == Kind.EXPIRING;
        // Few values, so that some puts change nothing.
        Item item =
                expires
                        ? Item.of(
                                SimulatedRegion.TTL_ATTRIBUTE,
                                AttributeValue.of(
                                        region.now().getEpochSecond()
                                                + random.nextInt(LIFETIME_SECONDS_MAX)))
                        : Item.of("value", AttributeValue.of(random.nextInt(4)));
        Change change = kind == Kind.DELETE ? new Change.Delete() : ClusterScenario.put(item);
        WriteCommand command = ClusterScenario.plainWrite(key(table, number), change);
        long version = random.nextInt(8) == 0 ? transact(region, command) : write(region, command);
        if (version <= highest.getOrDefault(command.key(), 0L)) {
            violations.add(region.name + " wrote item " + number + " below a version that it had");
        }
        highest.put(command.key(), version);
        writes.add(
                new Write(
                        number,
                        version,
                        change instanceof Change.Put put
                                ? Optional.of(put.attributes())
                                : Optional.empty(),
                        expires,
                        table.id()));
    }

    private static long write(SimulatedRegion region, WriteCommand command) {
        WriteOutcome outcome =
                region.result(
                                region.holder(command.key())
                                        .proposer()
                                        .submit(List.of(command), region.deadlineNanos()))
                        .outcomes()
                        .getFirst();
        if (outcome instanceof WriteOutcome.Done done) {
            return done.version();
        }
        throw SimulatedRegions.failure(outcome.toString());
    }

    /// Records the commit, and leaves the item locked until [#resolve] or transaction recovery.
    private long transact(SimulatedRegion region, WriteCommand command) {
        Bytes name = Bytes.utf8("transaction" + transactions++);
        TransactionId id = new TransactionId(command.key(), name, 1, name);
        if (!(step(
                        region,
                        new TransactionStep.Prepare(
                                id, List.of(new TransactionStep.Action(command, false))))
                instanceof TransactionResult.Accepted accepted)) {
            throw SimulatedRegions.failure("not prepared");
        }
        long lock =
                ((TransactionResult.ActionResult.Succeeded) accepted.actions().getFirst())
                        .lockVersion();
        List<LockedKey> locks = List.of(new LockedKey(command.key(), lock));
        var _ = step(region, new TransactionStep.Begin(id, 0, false, List.of(command.key())));
        long version =
                step(region, new TransactionStep.Decide(id, true, locks))
                                instanceof TransactionResult.Recorded decided
                        ? decided.record().version()
                        : 0;
        var resolve = new TransactionStep.Resolve(id, version != 0, locks, version);
        unresolved.add(() ->
                region.controlPlane.leader(command.key()).isPresent()
                        && step(region, resolve) instanceof TransactionResult.Done);
        if (version == 0) {
            throw SimulatedRegions.failure("not committed");
        }
        return version;
    }

    private static CommandOutcome step(SimulatedRegion region, TransactionStep step) {
        return region.result(
                        region.holder(step.transaction().home())
                                .proposer()
                                .submit(step, region.deadlineNanos()))
                .outcome();
    }

    void resolve() {
        unresolved.removeIf(BooleanSupplier::getAsBoolean);
    }

    /// Checks that a replicated write takes effect once, and neither revives nor rolls back an
    /// item.
    void applied(ItemRecord record) {
        Bytes key = ItemCodec.fromWire(record.getKey());
        long latest = highest.merge(key, record.getVersion(), Math::max);
        if (!applied.add(record) || (record.hasItem() && record.getVersion() < latest)) {
            violations.add(
                    "version " + record.getVersion() + " of " + key + " returned after " + latest);
        }
    }

    /// Allows the loss of a region's writes, because it is removed by force.
    void giveUp(SimulatedRegion region) {
        region.table().map(Table::id).ifPresent(lostTables::add);
    }

    boolean isGivenUp(SimulatedRegion region) {
        return region.table().map(Table::id).filter(lostTables::contains).isPresent();
    }

    /// Whether clients use the region's table.
    boolean isServed(SimulatedRegion region) {
        return region.isOpen() && !spareTables.contains(region.table().orElseThrow().id());
    }

    /// The regions whose writes must not be lost.
    List<SimulatedRegion> survivors() {
        return regions.stream().filter(region -> isServed(region) && !isGivenUp(region)).toList();
    }

    void created(SimulatedRegion region) {
        writesBefore.put(region.name, writes.size());
    }

    /// Checks that a new replica has all earlier and all settled writes. One with only lost sources
    /// is lost too.
    void opened(SimulatedRegion region) {
        List<SimulatedRegion> sources =
                regions.stream()
                        .filter(other ->
                                !other.equals(region) && other.isOpen() && region.lists(other))
                        .toList();
        if (!sources.isEmpty() && sources.stream().allMatch(this::isGivenUp)) {
            giveUp(region);
        }
        if (!isGivenUp(region)) {
            long settled = sources.stream().mapToLong(SimulatedRegion::settled).max().orElse(0);
            int before = writesBefore.getOrDefault(region.name, 0);
            List<Write> due = new ArrayList<>(writes.subList(0, before));
            writes.stream()
                    .skip(before)
                    .filter(write -> write.version() <= settled)
                    .forEach(due::add);
            check("the new replica", region, due, false);
        }
    }

    /// Checks that a replica that keeps its table has the writes of those that left.
    void becameOrdinary(SimulatedRegion region) {
        if (survivors().contains(region) && !region.isDeleting()) {
            check("the last replica", region, writes, false);
            if (survivors().stream()
                    .anyMatch(other -> !other.equals(region) && !other.isDeleting())) {
                spareTables.add(region.table().orElseThrow().id());
            }
        }
    }

    /// Checks that the survivors are equal, and that each key has its highest acknowledged write.
    Verdict check(boolean hasExpired) {
        List<SimulatedRegion> survivors = survivors();
        if (survivors.isEmpty()) {
            violations.add("no replica is left");
        }
        survivors.forEach(region -> check("the replica", region, writes, hasExpired));
        for (int key = 0; key < KEYS && violations.isEmpty(); key++) {
            int number = key;
            List<Optional<StoredItem>> found =
                    survivors.stream().map(region -> read(region, number)).toList();
            if (found.stream().distinct().count() > 1) {
                violations.add("item " + number + " differs between the regions: " + found);
            }
        }
        return violations.isEmpty()
                ? new Verdict.Holds(writes.size())
                : new Verdict.Violated(
                        "the regions did not converge on the last writes", violations);
    }

    /// Checks that each key has the highest of these writes, or a higher one.
    private void check(String role, SimulatedRegion region, List<Write> due, boolean hasExpired) {
        for (int key = 0; key < KEYS && violations.isEmpty(); key++) {
            int number = key;
            long last =
                    due.stream()
                            .filter(write ->
                                    write.key() == number && !lostTables.contains(write.table()))
                            .mapToLong(Write::version)
                            .max()
                            .orElse(0);
            if (last == 0 || !isReadable(region, number)) {
                continue;
            }
            List<Write> allowed =
                    writes.stream()
                            .filter(write -> write.key() == number && write.version() >= last)
                            .toList();
            Optional<StoredItem> found = read(region, number);
            if (allowed.stream().noneMatch(write -> write.explains(found, hasExpired))) {
                violations.add(
                        "item %d of %s in %s is %s after %s"
                                .formatted(number, role, region.name, found, allowed));
            }
        }
    }

    /// Whether the key has a leader, and no transaction that is still to be applied.
    private static boolean isReadable(SimulatedRegion region, int number) {
        Bytes key = key(region.table().orElseThrow(), number);
        return region.controlPlane
                .leader(key)
                .filter(leader -> leader.get(LockRecord.key(key)) == null)
                .isPresent();
    }

    static boolean has(SimulatedRegion region, int number) {
        return read(region, number).isPresent();
    }

    /// Drops the origin, which is relative to the region.
    private static Optional<StoredItem> read(SimulatedRegion region, int number) {
        Bytes key = key(region.table().orElseThrow(), number);
        return Optional.ofNullable(region.holder(key).get(Space.ITEM.key(key)))
                .map(value -> StoredItem.decode(Space.ITEM.key(key), value))
                .map(item -> new StoredItem(item.version(), item.sizeBytes(), item.attributes()));
    }
}
