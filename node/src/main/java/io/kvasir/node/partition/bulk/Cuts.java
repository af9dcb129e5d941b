package io.kvasir.node.partition.bulk;

import io.kvasir.model.Safeguard;
import io.kvasir.model.key.GlobalKey;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.node.partition.BulkRules;
import io.kvasir.node.partition.PartitionState;
import io.kvasir.node.partition.TableRules;
import io.kvasir.node.partition.transaction.LockRecord;
import io.kvasir.node.store.Mutation;
import io.kvasir.node.store.Space;
import io.kvasir.node.store.StoreReader;
import io.kvasir.node.store.StoreReader.Direction;
import io.kvasir.node.store.StoreReader.Tier;
import io.kvasir.proto.Markers;
import io.kvasir.proto.internal.v1.CutRequest;
import io.kvasir.proto.internal.v1.CutResponse;
import io.kvasir.proto.internal.v1.LogRule;
import io.kvasir.proto.internal.v1.WriteMode;
import java.util.List;

/// The cuts of a change log. A cut is a version at or below which no further change can commit, so
/// a reader that has read up to it has missed nothing.
///
/// Later writes and locks get versions above the partition's current one, and a transaction commits
/// above the versions of its locks. The cut is therefore limited by the partition's version and by
/// its oldest lock, whichever is lower.
public final class Cuts {
    /// An exclusive entry with these mutations only advances the partition's version.
    public static final List<Mutation> ENTRY =
            List.of(new Mutation.Delete(PartitionState.meta("cut")));

    private Cuts() {}

    /// @param state the state that matches the store exactly
    /// @param range keys of one table that has a log
    public static CutResponse cut(PartitionState state, StoreReader store, KeyRange range) {
        BulkRules rules = state.tables().bulk(GlobalKey.keyspaceOf(range.start()));
        LogRule log = rules.log().orElseThrow();
        long[] oldestLock = {Long.MAX_VALUE};
        if (state.locks() > 0 && !Safeguard.CUT_LOCKS.isOff()) {
            store.scan(
                    Space.TXN.range(range),
                    Direction.FORWARD,
                    Tier.DISK,
                    (key, value) -> {
                        oldestLock[0] =
                                Math.min(oldestLock[0], LockRecord.decode(key, value).version());
                        return true;
                    });
        }
        return CutResponse.newBuilder()
                .setClosed(Math.min(state.hybridTime(), oldestLock[0]))
                .setPresent(state.hybridTime())
                .setSince(log.getSince())
                .setOldImages(log.getOldImages())
                .setMarkers(log.getMarkers())
                .setFrozen(
                        rules.writeMode() == WriteMode.WRITE_MODE_FROZEN
                                && oldestLock[0] == Long.MAX_VALUE)
                .build();
    }

    /// Returns the mutations of a cut's entry. A marker is stored only once its version is closed,
    /// because until then the partition could go back to before a transaction that commits below
    /// it.
    public static List<Mutation> entry(
            PartitionState state, KeyspaceId table, CutRequest request, CutResponse cut) {
        if (!request.getMark() || cut.getClosed() < request.getVersionMin()) {
            return ENTRY;
        }
        TableRules rules = state.tables().rules(table).orElseThrow();
        Markers markers =
                rules.bulk()
                        .markers()
                        .confirming(request.getConfirmed())
                        .with(request.getVersionMin());
        return List.of(rules.with(rules.bulk().with(markers)).mutation(table));
    }
}
