package io.kvasir.node.service;

import io.kvasir.model.Limits;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.expression.BoundUpdate;
import io.kvasir.model.item.ItemSize;
import io.kvasir.model.table.managed.BulkBatch;
import io.kvasir.node.partition.command.WriteCommand;
import io.kvasir.node.partition.command.WriteCommand.Change;
import io.kvasir.node.partition.command.WriteCommand.RequestToken;
import io.kvasir.node.partition.command.WriteCommand.ReturnedAttributes;
import io.kvasir.proto.BackingArray;
import io.kvasir.proto.Fingerprint;
import io.kvasir.proto.ItemCodec;
import io.kvasir.proto.StoredForm;
import io.kvasir.proto.internal.v1.Put;
import io.kvasir.proto.internal.v1.Update;
import io.kvasir.proto.internal.v1.WriteOperation;
import java.util.Optional;

/// A decoder from wire write operations to the commands that the leader evaluates.
public final class CommandDecoder {
    private final ExpressionBinder expressions;

    public CommandDecoder(ExpressionBinder expressions) {
        this.expressions = expressions;
    }

    /// @throws InvalidArgumentException if an expression or a field is malformed
    public WriteCommand of(WriteOperation wire) {
        return of(wire, 0);
    }

    WriteCommand of(WriteOperation wire, int returnedBytesMax) {
        Change change =
                switch (wire.getWriteCase()) {
                    case PUT -> put(wire.getPut());
                    case UPDATE ->
                            new Change.Update(
                                    update(wire.getUpdate()),
                                    ItemCodec.fromWire(wire.getUpdate().getKey()),
                                    batch(wire.getUpdate()));
                    case DELETE -> new Change.Delete();
                    case WRITE_NOT_SET ->
                            throw new InvalidArgumentException(
                                    "the operation must be a put, an update or a delete");
                };
        return new WriteCommand(
                BackingArray.of(wire.getKey()),
                token(wire),
                change,
                wire.hasCondition()
                        ? Optional.of(expressions.condition(wire.getCondition()))
                        : Optional.empty(),
                returned(wire),
                wire.getReturnItemOnConditionFailure(),
                wire.getBlind(),
                wire.getWithExpired(),
                returnedBytesMax);
    }

    /// An update without an expression only ensures that the item exists.
    private BoundUpdate update(Update update) {
        return update.hasExpression()
                ? expressions.update(update.getExpression())
                : BoundUpdate.NONE;
    }

    private static Optional<BulkBatch> batch(Update update) {
        return update.hasBulkBatch()
                ? Optional.of(
                        new BulkBatch(
                                update.getBulkBatch().getJob(), update.getBulkBatch().getNumber()))
                : Optional.empty();
    }

    private static Change put(Put put) {
        if (put.getSizeBytes() <= 0) {
            throw new InvalidArgumentException(
                    "size_bytes of the put item is "
                            + put.getSizeBytes()
                            + "; it must be positive");
        }
        return new Change.Put(
                StoredForm.shortened(BackingArray.of(put.getItem())), put.getSizeBytes());
    }

    private static ReturnedAttributes returned(WriteOperation wire) {
        return switch (wire.getReturnValues()) {
            case NONE -> ReturnedAttributes.NONE;
            case ALL_OLD -> ReturnedAttributes.ALL_OLD;
            case UPDATED_OLD -> ReturnedAttributes.UPDATED_OLD;
            case ALL_NEW -> ReturnedAttributes.ALL_NEW;
            case UPDATED_NEW -> ReturnedAttributes.UPDATED_NEW;
            case UNRECOGNIZED ->
                    throw new InvalidArgumentException(
                            "return_values has the unknown value " + wire.getReturnValuesValue());
        };
    }

    private static Optional<RequestToken> token(WriteOperation wire) {
        String token = wire.getClientRequestToken();
        if (token.isEmpty()) {
            return Optional.empty();
        }
        int bytes = ItemSize.utf8Length(token);
        if (bytes > Limits.CLIENT_REQUEST_TOKEN_BYTES_MAX) {
            throw new InvalidArgumentException(
                    "client_request_token has "
                            + bytes
                            + " bytes; the limit is "
                            + Limits.CLIENT_REQUEST_TOKEN_BYTES_MAX);
        }
        return Optional.of(new RequestToken(token, Fingerprint.of(wire)));
    }
}
