package io.kvasir.chaos.simulation;

import io.kvasir.model.Bytes;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Item;
import io.kvasir.model.key.GlobalKey;
import io.kvasir.model.table.Table;
import io.kvasir.node.partition.command.CommandOutcome;
import io.kvasir.node.partition.command.TransactionAnswer;
import io.kvasir.node.partition.command.TransactionStep;
import io.kvasir.node.partition.command.WriteCommand;
import io.kvasir.node.partition.command.WriteCommand.Change;
import io.kvasir.node.partition.command.WriteOutcome;
import io.kvasir.node.partition.format.StoredItem;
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
    static final int LIFE_SECONDS_MAX = 6;

    final List<String> violations = new ArrayList<>();

    private final RandomGenerator random;
    private final List<Write> writes = new ArrayList<>();
    private final Set<String> lostTables = new HashSet<>();
    private final Set<ItemRecord> applied = new HashSet<>();
    private final List<BooleanSupplier> unresolved = new ArrayList<>();

    /// The highest version that each global key has had. Keyspaces are unique across regions.
    private final Map<Bytes, Long> highest = new HashMap<>();

    /// @param lasting the item, unless the write is a deletion or the item expires
    private record Write(int key, long version, Optional<Bytes> lasting, String table) {}

    RegionHistory(RandomGenerator random) {
        this.random = random;
    }

    static Bytes key(Table table, int number) {
        return GlobalKey.of(table.keyspace(), Bytes.utf8("item" + number), Bytes.EMPTY);
    }

    /// Puts or deletes an item, alone or as part of a transaction. Low keys are contended, and high
    /// ones keep their state for long.
    void write(SimulatedRegion region, Table table) {
        int number = random.nextInt(1 + random.nextInt(KEYS));
        boolean expires = random.nextInt(5) == 0;
        // Few values, so that some puts change nothing.
        Item item =
                expires
                        ? Item.of(
                                SimulatedRegion.TTL_ATTRIBUTE,
                                AttributeValue.of(
                                        region.now().getEpochSecond()
                                                + random.nextInt(LIFE_SECONDS_MAX)))
                        : Item.of("value", AttributeValue.of(random.nextInt(4)));
        Change change = random.nextInt(3) == 0 ? new Change.Delete() : ClusterRun.put(item);
        WriteCommand command = ClusterRun.plainWrite(key(table, number), change);
        long version = random.nextInt(8) == 0 ? transact(region, command) : write(region, command);
        if (version <= highest.getOrDefault(command.key(), 0L)) {
            violations.add(region.name + " wrote item " + number + " below a version that it had");
        }
        highest.put(command.key(), version);
        writes.add(
                new Write(
                        number,
                        version,
                        !expires && change instanceof Change.Put put
                                ? Optional.of(put.attributes())
                                : Optional.empty(),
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
        throw RegionRun.failure(outcome.toString());
    }

    /// Commits at the lowest possible version, and leaves the item locked until [#resolve].
    private long transact(SimulatedRegion region, WriteCommand command) {
        Bytes name = Bytes.utf8("transaction" + writes.size());
        TransactionId id = new TransactionId(command.key(), name, 1, name);
        if (!(step(
                        region,
                        new TransactionStep.Prepare(
                                id, List.of(new TransactionStep.Action(command, false))))
                instanceof TransactionAnswer.Accepted accepted)) {
            throw RegionRun.failure("not prepared");
        }
        long lock =
                ((TransactionAnswer.ActionResult.Fine) accepted.actions().getFirst()).lockVersion();
        var commit =
                new TransactionStep.Resolve(
                        id, true, List.of(new LockedKey(command.key(), lock)), lock + 1);
        unresolved.add(() ->
                region.leader(command.key()).isPresent()
                        && step(region, commit) instanceof TransactionAnswer.Done);
        return commit.version();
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

    /// Allows the loss of a table's writes, because it was removed by force.
    void giveUp(Table table) {
        lostTables.add(table.id());
    }

    /// Checks that the regions are equal, and that each key has its highest acknowledged write.
    Verdict check(List<SimulatedRegion> regions) {
        for (int number = 0; number < KEYS && violations.isEmpty(); number++) {
            check(regions, number);
        }
        return violations.isEmpty()
                ? new Verdict.Holds(writes.size())
                : new Verdict.Violated(
                        "the regions did not converge on the last writes", violations);
    }

    private void check(List<SimulatedRegion> regions, int number) {
        List<Write> all = writes.stream().filter(write -> write.key() == number).toList();
        long last =
                all.stream()
                        .filter(write -> !lostTables.contains(write.table()))
                        .mapToLong(Write::version)
                        .max()
                        .orElse(0);
        List<Write> allowed = all.stream().filter(write -> write.version() >= last).toList();
        List<Optional<StoredItem>> found =
                regions.stream().map(region -> read(region, number)).toList();
        Optional<StoredItem> item = found.getFirst();
        boolean isLast =
                (item.isEmpty() && last == 0)
                        || allowed.stream()
                                .anyMatch(write ->
                                        write.lasting().equals(item.map(StoredItem::attributes))
                                                && (item.isEmpty()
                                                        || item.get().version()
                                                                == write.version()));
        if (!isLast || !found.stream().allMatch(item::equals)) {
            violations.add("item " + number + " is " + found + " after " + allowed);
        }
    }

    /// Drops the origin, which is relative to the region.
    private static Optional<StoredItem> read(SimulatedRegion region, int number) {
        Bytes key = key(region.table().orElseThrow(), number);
        return Optional.ofNullable(region.holder(key).get(Space.ITEM.key(key)))
                .map(value -> StoredItem.decode(Space.ITEM.key(key), value))
                .map(item -> new StoredItem(item.version(), item.sizeBytes(), item.attributes()));
    }
}
