package io.kvasir.client;

import io.kvasir.model.error.CancellationReason;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.FailureCause;
import io.kvasir.model.error.RequestFailure;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.AttributeValue.NumberValue;
import io.kvasir.model.item.Item;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/// The condition of optimistic locking. Its placeholders identify it within a request's condition,
/// so that a version conflict can be distinguished from the failure of the caller's own conditions.
///
/// @param expected 0 also matches a missing item, and an item without a version
record VersionCheck(String attribute, long expected) {
    /// [Expression] generates only hexadecimal digits after `x_`, so these cannot collide.
    private static final String NAME = "#x_version";

    private static final String VALUE = ":x_version";

    Expression condition() {
        String missing = expected == 0 ? "attribute_not_exists(" + NAME + ") OR " : "";
        return Expression.of(missing + NAME + " = " + VALUE)
                .name(NAME, attribute)
                .value(VALUE, AttributeValue.of(expected));
    }

    <R extends WriteRequest<R>> R addTo(R request) {
        return request.onlyIf(condition()).returningItemOnConditionFailure();
    }

    /// Returns the exception for a failed write.
    static KvasirException explain(RequestFailure failure, String table, WriteSettings write) {
        return failure.code() == ErrorCode.CONDITION_FAILED
                ? conflict(table, write.condition(), failure.item(), List.of())
                        .orElseGet(() -> KvasirException.of(failure))
                : KvasirException.of(failure);
    }

    /// Returns the exception for a failed transaction.
    static KvasirException explain(RequestFailure failure, TransactWrite transaction) {
        List<CancellationReason> reasons = failure.reasons();
        for (int i = 0; i < Math.min(reasons.size(), transaction.actions().size()); i++) {
            if (reasons.get(i).code().equals(Optional.of(ErrorCode.CONDITION_FAILED))) {
                Optional<KvasirException> conflict =
                        conflict(transaction.actions().get(i), reasons.get(i).item(), reasons);
                if (conflict.isPresent()) {
                    return conflict.get();
                }
            }
        }
        return KvasirException.of(failure);
    }

    private static Optional<KvasirException> conflict(
            TransactWrite.Action action, Optional<Item> item, List<CancellationReason> reasons) {
        return switch (action) {
            case TransactWrite.Action.Put(PutItem put) ->
                    conflict(put.table(), put.write().condition(), item, reasons);
            case TransactWrite.Action.Update(UpdateItem update) ->
                    conflict(update.table(), update.write().condition(), item, reasons);
            case TransactWrite.Action.Delete(DeleteItem delete) ->
                    conflict(delete.table(), delete.write().condition(), item, reasons);
            case TransactWrite.Action.Check check ->
                    conflict(check.table(), check.condition(), item, reasons);
        };
    }

    /// Returns a conflict if the condition has a version check that the stored item does not pass.
    private static Optional<KvasirException> conflict(
            String table,
            Expression condition,
            Optional<Item> item,
            List<CancellationReason> reasons) {
        String attribute = condition.names().get(NAME);
        if (attribute == null || !(condition.values().get(VALUE) instanceof NumberValue expected)) {
            return Optional.empty();
        }
        AttributeValue stored = item.map(found -> found.get(attribute)).orElse(null);
        if (expected.equals(stored == null ? AttributeValue.of(0) : stored)) {
            return Optional.empty();
        }
        String found =
                stored instanceof NumberValue version
                        ? "has version " + version.value()
                        : item.isPresent() ? "has no numeric version" : "does not exist";
        String message =
                "version conflict in table %s: expected version %s, but the item %s; read it again and retry"
                        .formatted(table, expected.value(), found);
        return Optional.of(
                new VersionConflictException(
                        new RequestFailure(
                                ErrorCode.CONDITION_FAILED,
                                message,
                                item,
                                Duration.ZERO,
                                reasons,
                                Optional.empty(),
                                FailureCause.NONE)));
    }
}
