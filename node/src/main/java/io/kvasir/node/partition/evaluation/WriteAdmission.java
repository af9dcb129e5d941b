package io.kvasir.node.partition.evaluation;

import io.kvasir.model.Bytes;
import io.kvasir.model.Safeguard;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.key.GlobalKey;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.node.partition.BulkRules;
import io.kvasir.node.partition.PartitionState;
import io.kvasir.node.partition.command.LeaderCommand;
import io.kvasir.node.partition.command.LoadCommand;
import io.kvasir.node.partition.command.WriteOutcome.Failed;
import io.kvasir.node.partition.format.HybridTime;
import io.kvasir.proto.internal.v1.WriteMode;
import org.jspecify.annotations.Nullable;

/// The checks of a command against its partition's range and its tables' rules, before it gets a
/// version.
public final class WriteAdmission {
    /// A replicated write advances the partition's version, so one from a fast clock has to wait.
    private static final long REPLICATED_LEAD_MS_MAX = 1000;

    private WriteAdmission() {}

    /// Returns the failure of a command that must not be evaluated, or null if it may be.
    ///
    /// @param nowMs the cluster time
    public static @Nullable Failed rejection(
            LeaderCommand command, PartitionState state, long nowMs) {
        for (Bytes key : command.keys()) {
            if (!state.range().contains(key)) {
                return Failed.of(
                        ErrorCode.WRONG_PARTITION,
                        "partition "
                                + state.partition()
                                + " does not hold key "
                                + GlobalKey.shown(key));
            }
            Failed failed =
                    command.startsWork()
                            ? byTable(command, state, GlobalKey.keyspaceOf(key), nowMs)
                            : null;
            if (failed != null) {
                return failed;
            }
        }
        return null;
    }

    private static @Nullable Failed byTable(
            LeaderCommand command, PartitionState state, KeyspaceId table, long nowMs) {
        BulkRules rules = state.tables().bulk(table);
        WriteMode mode = rules.writeMode();
        if (state.isDropped(table) || mode == WriteMode.WRITE_MODE_FROZEN) {
            return Failed.of(ErrorCode.TABLE_NOT_FOUND, "the table was deleted");
        }
        if (command instanceof LoadCommand load && load.rewind().isEmpty()) {
            return load.isReplicated()
                    ? ofReplicated(load, rules, nowMs)
                    : ofFill(mode, state.tables().rules(table).isPresent());
        }
        if (mode == WriteMode.WRITE_MODE_READ_ONLY) {
            return Failed.of(
                    ErrorCode.PRECONDITION_FAILED,
                    "this replica of the global table is being removed; write to another region");
        }
        if (command instanceof LoadCommand load
                && !rules.tracksWritesAfter(load.rewind().orElseThrow().fence().getStart())) {
            return Failed.of(
                    ErrorCode.PRECONDITION_FAILED,
                    "the partition no longer knows which items were written since the rewind started");
        }
        return mode == WriteMode.WRITE_MODE_FILLING
                ? Failed.of(ErrorCode.REJECTED, "the table is still being filled")
                : null;
    }

    private static @Nullable Failed ofFill(WriteMode mode, boolean hasRules) {
        if (!hasRules) {
            return Failed.of(
                    ErrorCode.REJECTED, "the partition does not have the table's rules yet");
        }
        return mode == WriteMode.WRITE_MODE_FILLING
                ? null
                : Failed.of(ErrorCode.PRECONDITION_FAILED, "the table is not being filled");
    }

    private static @Nullable Failed ofReplicated(LoadCommand load, BulkRules rules, long nowMs) {
        long generation = load.generation().orElseThrow();
        if (rules.region()
                .filter(rule ->
                        rule.getGeneration() == generation || Safeguard.REGION_FENCE.isOff())
                .isEmpty()) {
            return Failed.of(
                    ErrorCode.REJECTED, "the table is not in replication generation " + generation);
        }
        long leadMs = HybridTime.millis(load.observedVersion()) - nowMs;
        return leadMs <= REPLICATED_LEAD_MS_MAX
                ? null
                : Failed.of(
                        ErrorCode.REJECTED,
                        "a replicated write is %d ms ahead of this region's clock; the limit is %d ms"
                                .formatted(leadMs, REPLICATED_LEAD_MS_MAX));
    }
}
