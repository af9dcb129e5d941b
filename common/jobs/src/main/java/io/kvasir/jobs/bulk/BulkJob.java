package io.kvasir.jobs.bulk;

import io.kvasir.jobs.Job;
import io.kvasir.jobs.transfer.TransferRecords;
import io.kvasir.proto.internal.v1.BulkState;
import io.kvasir.proto.v1.BulkOperation;

/// A snapshot of a bulk put, update or delete.
public record BulkJob(Job job, BulkState state) {
    BulkJob(Job job) {
        this(job, job.state(BulkState.parser()));
    }

    public String id() {
        return TransferRecords.publicId(job);
    }

    /// Has no keys of items.
    public BulkOperation description() {
        BulkOperation.Builder description = descriptionWithKeys().toBuilder();
        if (description.hasRewind()) {
            description.getRewindBuilder().clearExamples().clearSkippedKeys();
        }
        return description.build();
    }

    public BulkOperation descriptionWithKeys() {
        return state.hasRewind()
                ? progress().toBuilder().setRewind(state.getRewind().getReport()).build()
                : progress();
    }

    private BulkOperation progress() {
        boolean isComplete = job.status() == Job.Status.SUCCEEDED;
        return BulkOperation.newBuilder()
                .setId(id())
                .setKind(kind())
                .setState(status())
                .setTable(state.getTable())
                .setTableId(state.getTableId())
                .setDryRun(SelectingRequest.of(state).dryRun())
                .setReadItems(state.getRead())
                .setChangedItems(state.getChanged())
                .setSkippedItems(state.getSkipped())
                .setFailedItems(state.getFailed())
                .setFraction(
                        isComplete ? 1 : (double) state.getDone() / Math.max(1, state.getTotal()))
                .setStartTimeMs(job.created().toEpochMilli())
                .setEndTimeMs(job.status() == Job.Status.RUNNING ? 0 : job.updated().toEpochMilli())
                .setError(job.error())
                .setFirstFailure(state.getFirstFailure())
                .build();
    }

    private BulkOperation.Kind kind() {
        return switch (state.getRequestCase()) {
            case PUT -> BulkOperation.Kind.PUT;
            case UPDATE -> BulkOperation.Kind.UPDATE;
            case DELETE -> BulkOperation.Kind.DELETE;
            case REWIND ->
                    RewindPlan.isUndo(state.getRewind())
                            ? BulkOperation.Kind.UNDO_REWIND
                            : BulkOperation.Kind.REWIND;
            case REQUEST_NOT_SET -> BulkOperation.Kind.KIND_UNSPECIFIED;
        };
    }

    BulkOperation.State status() {
        return switch (job.status()) {
            case RUNNING ->
                    state.getCancelled()
                            ? BulkOperation.State.CANCELLING
                            : BulkOperation.State.IN_PROGRESS;
            case SUCCEEDED ->
                    state.getFailed() > 0
                            ? BulkOperation.State.COMPLETED_WITH_ERRORS
                            : BulkOperation.State.COMPLETED;
            case FAILED ->
                    job.errorCode().equals(BulkRun.CANCELLED_CODE)
                            ? BulkOperation.State.CANCELLED
                            : BulkOperation.State.FAILED;
        };
    }
}
