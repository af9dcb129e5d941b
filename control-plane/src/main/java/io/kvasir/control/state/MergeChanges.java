package io.kvasir.control.state;

import io.kvasir.control.state.StateRecord.MergePut;
import io.kvasir.control.state.StateRecord.MergeRemoved;
import io.kvasir.control.state.StateRecord.PartitionPut;
import io.kvasir.control.state.StateRecord.PartitionRemoved;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.partition.PartitionId;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/// The evaluation of merge commands. A merge is requested, then ended by the left leader's report.
/// One entry removes the right partition and extends the left, so the map always tiles the key
/// space.
final class MergeChanges {
    private MergeChanges() {}

    static Evaluation order(ClusterState state, Command.MergePartitions merge) {
        Optional<MergeEntry> pending = state.merge(merge.left());
        if (pending.isPresent() && pending.get().right().equals(merge.right())) {
            return Evaluation.unchanged(new Reply.OfMerge(pending.get()));
        }
        Optional<Reply.Refused> obstacle = obstacle(state, merge.left(), merge.right());
        if (obstacle.isPresent()) {
            return Evaluation.unchanged(obstacle.get());
        }
        PartitionEntry left = state.partition(merge.left()).orElseThrow();
        PartitionEntry right = state.partition(merge.right()).orElseThrow();
        MergeEntry ordered =
                new MergeEntry(
                        left.id(),
                        right.id(),
                        left.epoch(),
                        right.epoch(),
                        merge.bytesMax(),
                        merge.now().truncatedTo(ChronoUnit.MILLIS),
                        merge.reason(),
                        false);
        return new Evaluation(List.of(new MergePut(ordered)), new Reply.OfMerge(ordered));
    }

    private static Optional<Reply.Refused> obstacle(
            ClusterState state, PartitionId left, PartitionId right) {
        for (PartitionId each : List.of(left, right)) {
            Optional<PartitionEntry> entry = state.partition(each);
            if (entry.isEmpty()) {
                return Optional.of(invalid("there is no partition " + each));
            }
            if (entry.get().isForming()) {
                return Optional.of(retryable("the group of " + each + " has not formed yet"));
            }
            Optional<String> busy = state.rangeChange(each);
            if (busy.isPresent()) {
                return busy.map(MergeChanges::retryable);
            }
        }
        KeyRange before = state.partition(left).orElseThrow().range();
        KeyRange after = state.partition(right).orElseThrow().range();
        return Objects.equals(after.start(), before.end())
                ? Optional.empty()
                : Optional.of(
                        invalid(
                                right
                                        + " with range "
                                        + after
                                        + " is not the right neighbour of "
                                        + left
                                        + " with range "
                                        + before));
    }

    /// A retryable rejection.
    static Reply.Refused retryable(String reason) {
        return Reply.Refused.because(ErrorCode.REJECTED, reason);
    }

    private static Reply.Refused invalid(String reason) {
        return Reply.Refused.because(ErrorCode.INVALID_ARGUMENT, reason);
    }

    static Evaluation finish(ClusterState state, Command.FinishMerge finish) {
        Optional<MergeEntry> merge = state.merge(finish.left());
        if (merge.isEmpty() || finish.epoch().compareTo(merge.get().leftEpoch()) <= 0) {
            return Evaluation.unchanged(new Reply.Done());
        }
        PartitionEntry left = state.partition(finish.left()).orElseThrow();
        PartitionEntry right = state.partition(merge.get().right()).orElseThrow();
        Instant now = finish.now().truncatedTo(ChronoUnit.MILLIS);
        if (finish.range().equals(left.range())) {
            // The merge was abandoned. Reset both range timestamps to delay a retry: the cause may
            // persist, and each attempt takes the right partition out of service.
            return Evaluation.done(
                    new PartitionPut(left.changed(finish.epoch(), left.range(), now)),
                    new PartitionPut(right.changed(right.epoch(), right.range(), now)),
                    new MergeRemoved(left.id()));
        }
        KeyRange whole = new KeyRange(left.range().start(), right.range().end());
        if (!finish.range().equals(whole)) {
            return Evaluator.rejected(
                    ErrorCode.REJECTED,
                    left.id()
                            + " is reported to hold "
                            + finish.range()
                            + ", which is neither what it held nor "
                            + whole
                            + ", with its right neighbour");
        }
        return Evaluation.done(
                new PartitionRemoved(right.id()),
                new PartitionPut(left.changed(finish.epoch(), whole, now)),
                new MergeRemoved(left.id()));
    }

    static Evaluation abandon(ClusterState state, Command.AbandonMerge abandon) {
        Optional<MergeEntry> merge = state.merge(abandon.left());
        boolean due =
                merge.isPresent()
                        && merge.get().leftEpoch().equals(abandon.epoch())
                        && !merge.get().abandoned();
        return due
                ? Evaluation.done(new MergePut(merge.get().asAbandoned()))
                : Evaluation.unchanged(new Reply.Done());
    }

    /// A partition that was sealed for an abandoned merge resumes under a later epoch.
    static Evaluation confirmEpoch(ClusterState state, Command.ConfirmEpoch confirm) {
        Optional<PartitionEntry> entry = state.partition(confirm.partition());
        boolean due =
                entry.isPresent()
                        && state.rangeChange(confirm.partition()).isEmpty()
                        && entry.get().range().equals(confirm.range())
                        && entry.get().epoch().compareTo(confirm.epoch()) < 0;
        return due
                ? Evaluation.done(new PartitionPut(entry.get().advancedTo(confirm.epoch())))
                : Evaluation.unchanged(new Reply.Done());
    }
}
