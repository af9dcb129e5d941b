package io.kvasir.routing.prepare;

import io.kvasir.model.Bytes;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.expression.BoundCondition;
import io.kvasir.model.expression.BoundUpdate;
import io.kvasir.model.expression.ExpressionKind;
import io.kvasir.model.expression.Substitutions;
import io.kvasir.model.item.Item;
import io.kvasir.model.table.IndexValues;
import io.kvasir.model.table.IndexValues.Source;
import io.kvasir.model.table.ItemKeys;
import io.kvasir.model.table.Table;
import io.kvasir.model.table.managed.BulkBatch;
import io.kvasir.proto.ExpressionCache;
import io.kvasir.proto.ItemCodec;
import io.kvasir.proto.internal.v1.Delete;
import io.kvasir.proto.internal.v1.Projection;
import io.kvasir.proto.internal.v1.Put;
import io.kvasir.proto.internal.v1.TransactAction;
import io.kvasir.proto.internal.v1.Update;
import io.kvasir.proto.internal.v1.WriteOperation;
import io.kvasir.routing.execute.KeyRead;
import io.kvasir.routing.execute.KeyWrite;
import io.kvasir.routing.execute.step.StepPart;
import io.kvasir.routing.request.BatchWrite;
import io.kvasir.routing.request.DeleteItem;
import io.kvasir.routing.request.EncodedItem;
import io.kvasir.routing.request.GetItem;
import io.kvasir.routing.request.PutItem;
import io.kvasir.routing.request.ReadOptions;
import io.kvasir.routing.request.ReturnValues;
import io.kvasir.routing.request.TransactWrite;
import io.kvasir.routing.request.UpdateItem;
import io.kvasir.routing.request.WriteOptions;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A validator that turns single-item requests into key reads and writes. Every method throws
/// `InvalidArgumentException` for an invalid request.
public final class Preparation {
    private static final long KEY_BYTES = 4096;

    /// An estimate that most items stay below. A step that turns out too large for a log entry is
    /// rejected as a whole.
    private static final long UPDATED_BYTES = 8192;

    private final ExpressionCache expressions;
    private final boolean withExpired;

    public Preparation(ExpressionCache expressions) {
        this(expressions, false);
    }

    /// @param withExpired treat TTL-expired items as present until they are deleted, regardless of
    ///   the table's setting
    public Preparation(ExpressionCache expressions, boolean withExpired) {
        this.expressions = expressions;
        this.withExpired = withExpired;
    }

    public ReadOptions options(ReadOptions requested) {
        return requested.withExpired(withExpired || requested.withExpired());
    }

    public KeyRead get(Table table, GetItem request) {
        Bytes key = ItemKeys.ofKey(table, request.key());
        return new KeyRead(
                key,
                options(request.options()),
                projection(table, request.projection(), request.substitutions()));
    }

    public KeyRead get(
            Table table, Item key, ReadOptions options, Optional<Projection> projection) {
        return new KeyRead(ItemKeys.ofKey(table, key), options(options), projection);
    }

    /// Prepares a projection that is its request's only expression.
    public Optional<Projection> projection(
            Table table, String text, io.kvasir.routing.request.Substitutions placeholders) {
        if (isAbsent(text, placeholders)) {
            return Optional.empty();
        }
        Substitutions substitutions = substitutions(placeholders);
        Optional<Projection> projection = projection(table, text, placeholders, substitutions);
        substitutions.requireAllUsed();
        return projection;
    }

    public KeyWrite put(Table table, PutItem request) {
        KeyWrite put = unindexed(table, request);
        IndexValues.require(Source.ITEM, table.indexes(), request.item()::get);
        return put;
    }

    /// Prepares a put without validating index keys.
    private KeyWrite unindexed(Table table, PutItem request) {
        requireReturn(request.options(), "ReturnValues can only be ALL_OLD or NONE");
        EncodedItem item = request.item();
        Bytes key = ItemKeys.ofItem(table, item::get);
        requireCondition(table, request.options());
        Put put =
                Put.newBuilder()
                        .setSizeBytes((int) item.requireValid())
                        .setItem(item.bytes())
                        .build();
        return new KeyWrite(key, operation(table, key, request.options()).setPut(put).build());
    }

    public KeyWrite delete(Table table, DeleteItem request) {
        requireReturn(request.options(), "ReturnValues can only be ALL_OLD or NONE");
        Bytes key = ItemKeys.ofKey(table, request.key());
        requireCondition(table, request.options());
        return new KeyWrite(
                key,
                operation(table, key, request.options())
                        .setDelete(Delete.getDefaultInstance())
                        .build());
    }

    public KeyWrite update(Table table, UpdateItem request) {
        return update(
                table,
                request,
                bound -> IndexValues.require(Source.EXPRESSION, table.indexes(), bound::literal));
    }

    private KeyWrite update(Table table, UpdateItem request, Consumer<BoundUpdate> check) {
        WriteOptions options = request.options();
        Bytes key = ItemKeys.ofKey(table, request.key());
        Substitutions substitutions = substitutions(options.substitutions());
        Update.Builder update = Update.newBuilder();
        if (!request.update().isEmpty()) {
            BoundUpdate bound =
                    expressions
                            .in(options.substitutions().grammar())
                            .update(request.update())
                            .bind(substitutions);
            bound.requireKeysUntouched(table);
            check.accept(bound);
            update.setExpression(
                    ExpressionEncoder.expression(request.update(), options.substitutions()));
        }
        bindCondition(table, options, substitutions);
        substitutions.requireAllUsed();
        update.setKey(ItemCodec.toWire(request.key()));
        if (request.batch().isPresent()) {
            BulkBatch batch = request.batch().get();
            update.getBulkBatchBuilder().setJob(batch.job()).setNumber(batch.number());
        }
        return new KeyWrite(key, operation(table, key, options).setUpdate(update).build());
    }

    /// Prepares one entry of a batch.
    public KeyWrite write(Table table, BatchWrite.Entry entry, BatchWrite batch) {
        WriteOptions options =
                WriteOptions.DEFAULT
                        .withClientRequestToken(entry.clientRequestToken())
                        .withExactCapacity(batch.exactCapacity())
                        .withCollectionBytes(batch.collectionBytes());
        return switch (entry.write()) {
            case BatchWrite.Write.Put put ->
                    put(table, new PutItem(entry.table(), put.item(), options));
            case BatchWrite.Write.Delete delete ->
                    delete(table, new DeleteItem(entry.table(), delete.key(), options));
        };
    }

    /// Prepares one action of a transaction. An index key of the wrong type fails only that action,
    /// at the partition. An empty index key fails the whole request here.
    public StepPart action(Table table, TransactWrite.Action action) {
        return switch (action) {
            case TransactWrite.Action.Put put -> {
                EncodedItem item = put.request().item();
                IndexValues.requireSome(Source.ITEM, table.indexes(), item::get);
                yield part(unindexed(table, exact(put.request())), false);
            }
            case TransactWrite.Action.Update update ->
                    part(
                            update(
                                    table,
                                    update.request(),
                                    bound ->
                                            IndexValues.requireSome(
                                                    Source.EXPRESSION,
                                                    table.indexes(),
                                                    bound::literal)),
                            false);
            case TransactWrite.Action.Delete delete -> part(delete(table, delete.request()), false);
            case TransactWrite.Action.Check check ->
                    part(
                            delete(
                                    table,
                                    new DeleteItem(check.table(), check.key(), check.options())),
                            true);
        };
    }

    /// A transaction reads the items that it changes anyway.
    private static PutItem exact(PutItem put) {
        return new PutItem(put.table(), put.item(), put.options().withExactCapacity(true));
    }

    private static StepPart part(KeyWrite write, boolean checkOnly) {
        // The size of an updated item is not known yet, so it is estimated.
        long bytes =
                checkOnly || write.operation().hasDelete()
                        ? KEY_BYTES
                        : write.operation().hasPut()
                                ? write.operation().getSerializedSize()
                                : UPDATED_BYTES;
        TransactAction action =
                TransactAction.newBuilder()
                        .setOperation(write.operation())
                        .setCheckOnly(checkOnly)
                        .build();
        return new StepPart(write.key(), Optional.of(action), bytes);
    }

    public static Substitutions substitutions(
            io.kvasir.routing.request.Substitutions placeholders) {
        return Substitutions.of(orNull(placeholders.names()), orNull(placeholders.values()));
    }

    Optional<Projection> projection(
            Table table,
            String text,
            io.kvasir.routing.request.Substitutions placeholders,
            Substitutions substitutions) {
        if (text.isEmpty()) {
            return Optional.empty();
        }
        expressions
                .in(placeholders.grammar())
                .projection(text)
                .bind(substitutions)
                .requireScalarKeys(table);
        return Optional.of(ExpressionEncoder.projection(text, placeholders));
    }

    ExpressionCache expressions() {
        return expressions;
    }

    private static boolean isAbsent(
            String expression, io.kvasir.routing.request.Substitutions placeholders) {
        return expression.isEmpty()
                && placeholders.names().isEmpty()
                && placeholders.values().isEmpty();
    }

    private void requireCondition(Table table, WriteOptions options) {
        if (isAbsent(options.condition(), options.substitutions())) {
            return;
        }
        Substitutions substitutions = substitutions(options.substitutions());
        bindCondition(table, options, substitutions);
        substitutions.requireAllUsed();
    }

    private void bindCondition(Table table, WriteOptions options, Substitutions substitutions) {
        if (!options.condition().isEmpty()) {
            BoundCondition bound =
                    expressions
                            .in(options.substitutions().grammar())
                            .condition(ExpressionKind.CONDITION, options.condition())
                            .bind(substitutions);
            bound.requireScalarKeys(table);
        }
    }

    private WriteOperation.Builder operation(Table table, Bytes key, WriteOptions options) {
        WriteOperation.Builder operation =
                WriteOperation.newBuilder()
                        .setKey(ItemCodec.toWire(key))
                        .setClientRequestToken(options.clientRequestToken())
                        .setReturnItemOnConditionFailure(options.returnItemOnConditionFailure())
                        .setBlind(!options.exactCapacity())
                        .setWithCollectionBytes(
                                options.collectionBytes()
                                        && table.indexes().stream()
                                                .anyMatch(index -> !index.isGlobal()))
                        .setWithExpired(withExpired)
                        .setReturnValues(
                                switch (options.returnValues()) {
                                    case NONE -> io.kvasir.proto.v1.ReturnValues.NONE;
                                    case ALL_OLD -> io.kvasir.proto.v1.ReturnValues.ALL_OLD;
                                    case UPDATED_OLD -> io.kvasir.proto.v1.ReturnValues.UPDATED_OLD;
                                    case ALL_NEW -> io.kvasir.proto.v1.ReturnValues.ALL_NEW;
                                    case UPDATED_NEW -> io.kvasir.proto.v1.ReturnValues.UPDATED_NEW;
                                });
        if (!options.condition().isEmpty()) {
            operation.setCondition(
                    ExpressionEncoder.expression(options.condition(), options.substitutions()));
        }
        return operation;
    }

    private static void requireReturn(WriteOptions options, String message) {
        if (options.returnValues() != ReturnValues.NONE
                && options.returnValues() != ReturnValues.ALL_OLD) {
            throw new InvalidArgumentException(message);
        }
    }

    private static <V> @Nullable Map<String, V> orNull(Map<String, V> given) {
        return given.isEmpty() ? null : given;
    }
}
