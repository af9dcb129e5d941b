package io.kvasir.jobs.bulk;

import io.kvasir.proto.internal.v1.BulkStateOrBuilder;
import io.kvasir.proto.v1.AttributeValue;
import io.kvasir.proto.v1.StartBulkDeleteRequest;
import io.kvasir.proto.v1.StartBulkUpdateRequest;
import io.kvasir.proto.v1.StartRewindRequest;
import java.util.Map;
import java.util.Optional;

/// The parameters of a bulk update or delete, which are not validated yet.
///
/// @param update the update expression; absent for a delete
/// @param maxUnits per second; 0 for no limit
public record SelectingRequest(
        String table,
        Optional<String> index,
        Optional<String> keyCondition,
        Optional<String> filter,
        boolean allItems,
        Optional<String> update,
        Map<String, String> names,
        Map<String, AttributeValue> values,
        boolean dryRun,
        long maxUnits) {

    public static SelectingRequest of(StartBulkDeleteRequest wire) {
        return new SelectingRequest(
                wire.getTable(),
                given(!wire.getIndexName().isEmpty(), wire.getIndexName()),
                given(wire.hasKeyConditionExpression(), wire.getKeyConditionExpression()),
                given(wire.hasFilterExpression(), wire.getFilterExpression()),
                wire.getAllItems(),
                Optional.empty(),
                wire.getExpressionAttributeNamesMap(),
                wire.getExpressionAttributeValuesMap(),
                wire.getDryRun(),
                wire.getMaxWriteUnits());
    }

    static SelectingRequest of(StartRewindRequest wire) {
        return new SelectingRequest(
                wire.getTable(),
                Optional.empty(),
                given(wire.hasKeyConditionExpression(), wire.getKeyConditionExpression()),
                given(wire.hasFilterExpression(), wire.getFilterExpression()),
                wire.getAllItems(),
                Optional.empty(),
                wire.getExpressionAttributeNamesMap(),
                wire.getExpressionAttributeValuesMap(),
                wire.getDryRun(),
                wire.getMaxWriteUnits());
    }

    public static SelectingRequest of(StartBulkUpdateRequest wire) {
        return new SelectingRequest(
                wire.getTable(),
                given(!wire.getIndexName().isEmpty(), wire.getIndexName()),
                given(wire.hasKeyConditionExpression(), wire.getKeyConditionExpression()),
                given(wire.hasFilterExpression(), wire.getFilterExpression()),
                wire.getAllItems(),
                Optional.of(wire.getUpdateExpression()),
                wire.getExpressionAttributeNamesMap(),
                wire.getExpressionAttributeValuesMap(),
                wire.getDryRun(),
                wire.getMaxWriteUnits());
    }

    /// @param job for a put, the result selects nothing
    public static SelectingRequest of(BulkStateOrBuilder job) {
        if (job.hasRewind()) {
            return of(job.getRewind().getRequest());
        }
        return job.hasUpdate() ? of(job.getUpdate()) : of(job.getDelete());
    }

    /// Whether a router below level 12 would misunderstand it.
    boolean needsLevel12() {
        return update.isPresent() || index.isPresent();
    }

    private static Optional<String> given(boolean isSet, String text) {
        return isSet ? Optional.of(text) : Optional.empty();
    }
}
