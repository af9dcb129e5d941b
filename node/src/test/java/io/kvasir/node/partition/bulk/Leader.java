package io.kvasir.node.partition.bulk;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.model.Bytes;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Item;
import io.kvasir.model.key.GlobalKey;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.model.partition.PartitionId;
import io.kvasir.node.partition.BulkRules;
import io.kvasir.node.partition.MemoryReplica;
import io.kvasir.node.partition.PartitionState;
import io.kvasir.node.partition.TableRules;
import io.kvasir.node.partition.command.CommandOutcome;
import io.kvasir.node.partition.command.LeaderCommand;
import io.kvasir.node.partition.command.TransactionStep;
import io.kvasir.node.partition.command.WriteCommand;
import io.kvasir.node.partition.command.WriteCommand.Change;
import io.kvasir.node.partition.command.WriteOutcome;
import io.kvasir.node.partition.evaluation.Commands;
import io.kvasir.node.partition.evaluation.EvaluationContext;
import io.kvasir.node.partition.evaluation.WriteAdmission;
import io.kvasir.node.partition.format.HybridTime;
import io.kvasir.node.partition.maintenance.Maintenance;
import io.kvasir.node.partition.split.Merges;
import io.kvasir.node.partition.split.Splits;
import io.kvasir.node.partition.transaction.LockedKey;
import io.kvasir.node.partition.transaction.TransactionId;
import io.kvasir.node.store.Mutation;
import io.kvasir.proto.ItemCodec;
import io.kvasir.proto.internal.v1.CutResponse;
import io.kvasir.proto.internal.v1.LogRule;
import io.kvasir.proto.internal.v1.ReadLogResponse;
import io.kvasir.proto.internal.v1.WriteMode;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/// An in-memory partition that evaluates commands for one table as its proposer would.
final class Leader {
    static final KeyspaceId TABLE = new KeyspaceId(0x80000001);
    static final KeyRange KEYS = GlobalKey.keyspaceRange(TABLE);
    static final long START_MS = 1_800_000_000_000L;

    final MemoryReplica replica;
    long nowMs = START_MS;

    Leader() {
        this(new MemoryReplica(3, KeyRange.ALL));
    }

    private Leader(MemoryReplica replica) {
        this.replica = replica;
    }

    /// Returns keys in the order of their numbers.
    static Bytes key(int number) {
        return KEYS.start().concat(Bytes.ofHex("%016x610001".formatted(number)));
    }

    static Bytes item(String value) {
        return ItemCodec.fromWire(ItemCodec.toBytes(Item.of("v", AttributeValue.of(value))));
    }

    static WriteCommand put(int key, String value) {
        return write(key, new Change.Put(item(value), 1 + value.length()));
    }

    static WriteCommand delete(int key) {
        return write(key, new Change.Delete());
    }

    static WriteCommand write(int key, Change change) {
        return new WriteCommand(
                key(key),
                Optional.empty(),
                change,
                Optional.empty(),
                WriteCommand.ReturnedAttributes.NONE,
                false,
                true);
    }

    static BulkRules logged(boolean oldImages, WriteMode mode) {
        return new BulkRules(
                Optional.of(
                        LogRule.newBuilder()
                                .setRetentionSeconds(100)
                                .setOldImages(oldImages)
                                .build()),
                Optional.empty(),
                mode);
    }

    long version() {
        return replica.state.hybridTime();
    }

    long exclusive(Function<PartitionState, List<Mutation>> command) {
        long version = HybridTime.next(version(), nowMs);
        assertThat(replica.log(command.apply(replica.state.asOf(version)), version)).isTrue();
        return version;
    }

    long setRules(BulkRules bulk) {
        long version = TableRules.of(TABLE, replica.store::get).version() + 1;
        return exclusive(state ->
                Maintenance.setRules(
                        state, TABLE, new TableRules(version, Optional.empty()).with(bulk)));
    }

    CommandOutcome run(LeaderCommand command) {
        WriteOutcome rejection = WriteAdmission.rejection(command, replica.state, nowMs);
        if (rejection != null) {
            return rejection;
        }
        long version = HybridTime.next(version(), command.observedVersion(), nowMs);
        Commands.Result result =
                Commands.evaluateWithRules(
                        command,
                        new EvaluationContext(
                                version, nowMs, replica.store::get, true, replica.state.tables()),
                        0);
        replica.log(result.mutations(), version);
        return result.outcome();
    }

    ErrorCode failure(LeaderCommand command) {
        return ((WriteOutcome.Failed) run(command)).code();
    }

    /// Locks an item, and returns the step that commits the write just above the lock's version.
    TransactionStep.Resolve prepare(WriteCommand write) {
        TransactionId id =
                new TransactionId(write.key(), Bytes.utf8("name"), 1, Bytes.utf8("attempt"));
        run(new TransactionStep.Prepare(id, List.of(new TransactionStep.Action(write, false))));
        return new TransactionStep.Resolve(
                id, true, List.of(new LockedKey(write.key(), version())), version() + 1);
    }

    CutResponse cut() {
        exclusive(_ -> Cuts.ENTRY);
        return Cuts.cut(replica.state, replica, ownedRange());
    }

    ReadLogResponse read(long after, boolean localOnly) {
        assertThat(covers(after)).isTrue();
        return LogPages.read(
                replica.state, replica, ownedRange(), after, Long.MAX_VALUE, localOnly);
    }

    boolean covers(long after) {
        return LogPages.covers(replica.state, TABLE, after);
    }

    private KeyRange ownedRange() {
        return replica.state.range().intersection(KEYS);
    }

    Leader split(int at) {
        PartitionId id = new PartitionId(4);
        exclusive(state -> Splits.split(state, state.epoch(), key(at), id, MemoryReplica.PEERS));
        Leader child = new Leader(replica.child(replica.state.splits().get(id)));
        replica.write(Splits.removal(child.replica.state.range()));
        return child;
    }

    void merge(Leader neighbour) {
        PartitionState right = neighbour.replica.state;
        exclusive(state -> Merges.begin(state, state.epoch(), right.partition(), right.range(), 1));
        List<Mutation.Put> records =
                neighbour.replica.store.entrySet().stream()
                        .filter(each -> Merges.merged(right.range()).test(each.getKey()))
                        .map(each -> new Mutation.Put(each.getKey(), each.getValue()))
                        .toList();
        replica.log(
                Merges.mergeIn(replica.state, 1, 0, records, replica.store::get),
                right.hybridTime());
        exclusive(state -> Merges.finish(state, 1, records.size(), right, Map.of(), _ -> null));
    }
}
