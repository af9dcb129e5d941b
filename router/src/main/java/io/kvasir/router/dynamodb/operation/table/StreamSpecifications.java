package io.kvasir.router.dynamodb.operation.table;

import io.kvasir.model.table.ChangeStream;
import io.kvasir.model.table.StreamChange;
import io.kvasir.model.table.StreamSettings;
import io.kvasir.model.table.StreamView;
import io.kvasir.model.table.Table;
import io.kvasir.router.dynamodb.error.DynamoDbErrorType;
import io.kvasir.router.dynamodb.error.DynamoDbException;
import io.kvasir.router.dynamodb.json.Structure;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// A parser for the `StreamSpecification` of CreateTable and UpdateTable.
final class StreamSpecifications {
    private static final String MEMBER = "StreamSpecification";
    private static final String INVALID = "One or more parameter values were invalid: ";

    private StreamSpecifications() {}

    /// Returns the stream settings of a new table, or empty if it has no stream.
    static Optional<StreamSettings> ofNew(Structure request) {
        @Nullable Structure stream = request.structure(MEMBER);
        if (stream == null) {
            return Optional.empty();
        }
        boolean enabled = stream.flag("StreamEnabled");
        if (enabled != stream.has("StreamViewType")) {
            throw DynamoDbException.validation(
                    INVALID
                            + (enabled
                                    ? "Table is being created with a stream enabled, UpdateViewType"
                                            + " is required"
                                    : "Table is being created with a stream disabled,"
                                            + " UpdateViewType should not be specified"));
        }
        return enabled ? Optional.of(settings(stream)) : Optional.empty();
    }

    /// Returns the requested stream change, or empty if there is none.
    static Optional<StreamChange> ofUpdate(Structure request) {
        @Nullable Structure stream = request.structure(MEMBER);
        if (stream == null) {
            return Optional.empty();
        }
        boolean enabled = stream.flag("StreamEnabled");
        if (enabled != stream.has("StreamViewType")) {
            throw DynamoDbException.validation(
                    INVALID
                            + (enabled
                                    ? "If stream is being enabled then UpdateViewType is required"
                                    : "If stream is being disabled then UpdateViewType should not"
                                            + " be specified"));
        }
        return Optional.of(
                enabled ? new StreamChange.Enable(settings(stream)) : new StreamChange.Disable());
    }

    /// Checks the change against the stream's state and the rest of the request.
    ///
    /// @throws DynamoDbException ValidationException, or ResourceInUseException while a different
    ///   change is in progress
    static void check(Structure request, Table table, StreamChange change) {
        // Accept a repetition of the change that is in progress. SDKs retry a request that timed
        // out while it waited for the partitions.
        if (table.stream().filter(stream -> stream.isCompleting(change)).isEmpty()) {
            checkState(table, change);
        }
        if (request.has("ProvisionedThroughput")
                || request.text("BillingMode", "").equals("PROVISIONED")) {
            throw DynamoDbException.validation(
                    INVALID + "You cannot modify stream status while updating table IOPS");
        }
        if (!request.structures(IndexUpdates.MEMBER).isEmpty()) {
            throw DynamoDbException.validation(
                    INVALID + "You cannot create or delete index while changing stream status");
        }
    }

    private static void checkState(Table table, StreamChange change) {
        Optional<ChangeStream> present = table.stream();
        if (present.filter(stream -> stream.state().isUnderWay()).isPresent()) {
            throw DynamoDbException.of(
                    DynamoDbErrorType.RESOURCE_IN_USE,
                    "Attempt to change a resource which is still in use: Table is being updated: "
                            + table.name());
        }
        boolean isOn = present.filter(stream -> stream.state().isOn()).isPresent();
        boolean enables = change instanceof StreamChange.Enable;
        if (isOn == enables) {
            throw DynamoDbException.validation(
                    (enables
                                    ? "Table already has an enabled stream"
                                    : "Table has no stream to disable")
                            + ": TableName: "
                            + table.name());
        }
    }

    private static StreamSettings settings(Structure stream) {
        return new StreamSettings(StreamView.valueOf(stream.text("StreamViewType", "")));
    }
}
