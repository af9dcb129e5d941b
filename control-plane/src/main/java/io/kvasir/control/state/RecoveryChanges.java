package io.kvasir.control.state;

import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.partition.Epoch;
import io.kvasir.model.partition.PartitionId;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// The evaluation of disaster recovery commands.
final class RecoveryChanges {
    private RecoveryChanges() {}

    static Evaluation begin(ClusterState state) {
        return state.isRecoverable()
                ? Evaluation.done(new StateRecord.RecoveryBegun())
                : Evaluator.rejected(
                        ErrorCode.PRECONDITION_FAILED, "the control plane is not empty");
    }

    static Evaluation add(ClusterState state, List<StateRecord> records) {
        return state.isRecovering()
                ? new Evaluation(records, new Reply.Done())
                : Evaluator.rejected(ErrorCode.PRECONDITION_FAILED, "no recovery is in progress");
    }

    static Evaluation finish(ClusterState state, Command.FinishRecovery finish) {
        return add(
                state,
                List.of(
                        new StateRecord.ClusterPut(
                                new ClusterMark(state.level(), finish.cluster())),
                        new StateRecord.RecoveryFinished(finish.versionMin())));
    }

    static Evaluation replace(ClusterState state, Command.ReplacePartition replace) {
        PartitionId id = replace.partition();
        Optional<PartitionEntry> old =
                state.partition(id).filter(entry -> entry.epoch().equals(replace.epoch()));
        if (old.isEmpty()) {
            return Evaluator.rejected(ErrorCode.PRECONDITION_FAILED, id + " has changed meanwhile");
        }
        Optional<MergeEntry> into = state.mergeOf(id).filter(merge -> merge.right().equals(id));
        if (into.isPresent()) {
            return Evaluator.rejected(
                    ErrorCode.PRECONDITION_FAILED,
                    id
                            + " is being merged into "
                            + into.get().left()
                            + "; wait until that merge is abandoned, or recover that partition first");
        }
        KeyRange range = old.get().range();
        Counters counters =
                new Counters(state.counters().keyspaces(), state.counters().partitions() + 1);
        PartitionEntry replacement =
                new PartitionEntry(
                        new PartitionId(counters.partitions()),
                        Epoch.FIRST,
                        range,
                        List.of(replace.replica()),
                        Formation.PENDING,
                        Optional.of(replace.replica().node()),
                        Optional.of(replace.source()),
                        replace.now().truncatedTo(ChronoUnit.MILLIS));
        List<StateRecord> records =
                new ArrayList<>(
                        List.of(
                                new StateRecord.CountersPut(counters),
                                new StateRecord.SplitRemoved(id),
                                new StateRecord.MergeRemoved(id),
                                new StateRecord.PartitionRemoved(id),
                                new StateRecord.PartitionRetired(id),
                                new StateRecord.PartitionPut(replacement)));
        state.split(id)
                .ifPresent(split -> records.add(new StateRecord.PartitionRetired(split.child())));
        return new Evaluation(records, new Reply.Done());
    }
}
