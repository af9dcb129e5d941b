package io.kvasir.node.partition.evaluation;

import io.kvasir.model.Bytes;
import io.kvasir.model.Limits;
import io.kvasir.model.Safeguard;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.expression.Path;
import io.kvasir.model.expression.Projection;
import io.kvasir.model.expression.UpdateResult;
import io.kvasir.model.item.Item;
import io.kvasir.model.item.ItemSize;
import io.kvasir.model.key.GlobalKey;
import io.kvasir.model.table.IndexValues;
import io.kvasir.model.table.IndexValues.Source;
import io.kvasir.node.partition.TableRules;
import io.kvasir.node.partition.command.WriteCommand;
import io.kvasir.node.partition.command.WriteCommand.Change;
import io.kvasir.node.partition.command.WriteCommand.RequestToken;
import io.kvasir.node.partition.command.WriteCommand.ReturnedAttributes;
import io.kvasir.node.partition.command.WriteOutcome;
import io.kvasir.node.partition.format.StoredItem;
import io.kvasir.node.partition.index.IndexCosts;
import io.kvasir.node.partition.transaction.LockRecord;
import io.kvasir.node.store.Checksum;
import io.kvasir.node.store.Mutation;
import io.kvasir.node.store.Space;
import io.kvasir.proto.AttributeFinder;
import io.kvasir.proto.ItemCodec;
import io.kvasir.proto.PathSelection;
import io.kvasir.proto.ResponseSizes;
import io.kvasir.proto.StoredForm;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The evaluator of single-item writes. It produces plain mutations, so replicas never evaluate a
/// write again.
///
/// The first outcome under a client request token is stored even if it is a failed condition: a
/// retry must not succeed just because another write came in between.
public final class WriteEvaluator {
    private static final String CONDITION_FAILED = "The conditional request failed";
    private static final String PUT_TOO_LARGE = "Item size has exceeded the maximum allowed size";
    private static final long TOKEN_VALID_MS = Limits.CLIENT_REQUEST_TOKEN_VALID_SECONDS * 1000L;

    private WriteEvaluator() {}

    /// A write's outcome and the mutations that it produces.
    public record Evaluation(WriteOutcome outcome, List<Mutation> mutations) {
        public Evaluation {
            mutations = List.copyOf(mutations);
        }
    }

    /// A stored token record applies regardless of its age, until it is swept.
    public static Evaluation evaluate(WriteCommand command, EvaluationContext context) {
        if (command.change() instanceof Change.Update update && update.batch().isPresent()) {
            return BulkUpdateEvaluator.evaluate(command, update.batch().get(), context);
        }
        if (command.token().isEmpty()) {
            return unlessLocked(command, context);
        }
        RequestToken token = command.token().get();
        Bytes key = TokenRecord.key(command.key(), token.text());
        Bytes stored = context.view().apply(key);
        TokenRecord known = stored == null ? null : TokenRecord.decode(key, stored);
        if (known != null && !Safeguard.TOKEN_CHECK.isOff()) {
            return limited(
                    command,
                    new Evaluation(
                            known.fingerprint() == token.fingerprint()
                                    ? known.outcome()
                                    : mismatch(token),
                            List.of()));
        }
        Evaluation first = unlessLocked(command, context);
        if (first.outcome() instanceof WriteOutcome.Conflicted
                || first.outcome() instanceof WriteOutcome.TooLarge) {
            return first;
        }
        TokenRecord remembered =
                new TokenRecord(
                        token.fingerprint(), context.nowMs() + TOKEN_VALID_MS, first.outcome());
        Mutation record = new Mutation.Put(key, remembered.atLevel(context.level()).encode(key));
        return new Evaluation(first.outcome(), followedBy(first.mutations(), record));
    }

    private static List<Mutation> followedBy(List<Mutation> mutations, Mutation last) {
        if (mutations.size() == 1) {
            return List.of(mutations.getFirst(), last);
        }
        List<Mutation> all = new ArrayList<>(mutations);
        all.add(last);
        return all;
    }

    /// Discards an evaluation that returns more than its caller has memory for.
    private static Evaluation limited(WriteCommand command, Evaluation evaluation) {
        Optional<Bytes> returned =
                switch (evaluation.outcome()) {
                    case WriteOutcome.Done done -> done.attributes();
                    case WriteOutcome.Failed failed -> failed.attributes();
                    case WriteOutcome.Conflicted _, WriteOutcome.TooLarge _ -> Optional.empty();
                };
        int bytes = returned.isPresent() ? returned.get().length() : 0;
        return ResponseSizes.exceeds(bytes, command.returnedBytesMax())
                ? new Evaluation(new WriteOutcome.TooLarge(bytes), List.of())
                : evaluation;
    }

    private static WriteOutcome mismatch(RequestToken token) {
        return WriteOutcome.Failed.of(
                ErrorCode.TOKEN_MISMATCH,
                "client request token '"
                        + token.text()
                        + "' was used with other parameters less than "
                        + Limits.CLIENT_REQUEST_TOKEN_VALID_SECONDS
                        + " seconds ago");
    }

    static Evaluation unlessLocked(WriteCommand command, EvaluationContext context) {
        LockRecord lock = TransactionEvaluator.lock(command.key(), context);
        return lock == null
                ? change(command, context)
                : new Evaluation(
                        new WriteOutcome.Conflicted(
                                lock.transaction(), lock.ageMs(context.nowMs())),
                        List.of());
    }

    /// Evaluates only the condition.
    static Evaluation check(WriteCommand command, EvaluationContext context) {
        return ifConditionHolds(
                command, context, before -> new Evaluation(unchanged(before), List.of()));
    }

    private static WriteOutcome unchanged(Before before) {
        return new WriteOutcome.Done(0, before.sizeBytes(), before.sizeBytes(), Optional.empty());
    }

    /// Evaluates the write, ignoring tokens and locks.
    static Evaluation change(WriteCommand command, EvaluationContext context) {
        return ifConditionHolds(
                command,
                context,
                before ->
                        withCosts(
                                command,
                                context,
                                before,
                                switch (command.change()) {
                                    case Change.Put put -> put(command, put, context, before);
                                    case Change.Update update ->
                                            update(command, update, context, before);
                                    case Change.Delete _ -> delete(command, context, before);
                                }));
    }

    /// Adds the capacity consumed in indexes, unless the table has none or the write is blind.
    private static Evaluation withCosts(
            WriteCommand command, EvaluationContext context, Before before, Evaluation evaluation) {
        if (command.blind()
                || context.indexes(command.key()).isEmpty()
                || evaluation.mutations().isEmpty()
                || !(evaluation.outcome() instanceof WriteOutcome.Done done)) {
            return evaluation;
        }
        StoredItem after =
                evaluation.mutations().getFirst() instanceof Mutation.Put(Bytes key, Bytes value)
                        ? StoredItem.decode(key, value)
                        : null;
        TableRules rules =
                context.tables().rules(GlobalKey.keyspaceOf(command.key())).orElseThrow();
        return new Evaluation(
                done.costing(IndexCosts.of(rules, command.key(), before.stored(), after)),
                evaluation.mutations());
    }

    /// Applies `onSuccess` to the current item if the condition holds.
    private static Evaluation ifConditionHolds(
            WriteCommand command,
            EvaluationContext context,
            Function<Before, Evaluation> onSuccess) {
        Bytes key = Space.ITEM.key(command.key());
        Bytes stored = command.needsNoItem() ? null : context.view().apply(key);
        Before before = new Before(command, key, stored);
        try {
            if (command.condition().isPresent()
                    && !command.condition().get().test(before.named())) {
                return limited(
                        command,
                        failed(
                                ErrorCode.CONDITION_FAILED,
                                CONDITION_FAILED,
                                command.itemOnConditionFailure()
                                        ? before.attributes()
                                        : Optional.empty(),
                                before));
            }
            return limited(command, onSuccess.apply(before));
        } catch (InvalidArgumentException e) {
            WriteOutcome.Failed invalid =
                    new WriteOutcome.Failed(
                            ErrorCode.INVALID_ARGUMENT,
                            String.valueOf(e.getMessage()),
                            Optional.empty(),
                            before.sizeBytes());
            return new Evaluation(invalid.withCause(e.failureCause()), List.of());
        }
    }

    /// The item before a write. Only the paths that its expressions name are decoded, lazily.
    private static final class Before {
        private final WriteCommand command;
        private final Bytes key;
        private final @Nullable Bytes value;
        private @Nullable StoredItem decoded;
        private @Nullable PathSelection selection;
        private @Nullable Item parsed;

        Before(WriteCommand command, Bytes key, @Nullable Bytes value) {
            this.command = command;
            this.key = key;
            this.value = value == null ? null : Checksum.verified(key, value);
        }

        /// Decoding copies the attributes, and most puts and deletes need only the size.
        @Nullable StoredItem stored() {
            if (decoded == null && value != null) {
                decoded = StoredItem.decode(key, value);
            }
            return decoded;
        }

        boolean exists() {
            return value != null;
        }

        int sizeBytes() {
            return value == null ? 0 : StoredItem.sizeBytes(value);
        }

        Optional<Bytes> attributes() {
            StoredItem stored = stored();
            return stored == null ? Optional.empty() : Optional.of(stored.attributes());
        }

        /// Returns the size of all that [#named] omits. It measures the item only if the stored
        /// size cannot be right.
        long otherBytes() {
            StoredItem stored = stored();
            long namedBytes = ItemSize.of(named());
            return stored == null || namedBytes <= stored.sizeBytes()
                    ? sizeBytes() - namedBytes
                    : ItemSize.of(ItemCodec.fromBytes(ItemCodec.toWire(stored.attributes())))
                            - namedBytes;
        }

        Item named() {
            StoredItem stored = stored();
            if (stored == null) {
                return Item.EMPTY;
            }
            if (parsed == null) {
                parsed = selection().decode(stored.attributes());
            }
            return parsed;
        }

        PathSelection selection() {
            if (selection == null) {
                List<Path> paths = new ArrayList<>();
                command.condition().ifPresent(condition -> paths.addAll(condition.paths()));
                if (command.change() instanceof Change.Update update) {
                    paths.addAll(update.update().paths());
                }
                selection = PathSelection.of(paths);
            }
            return selection;
        }
    }

    private static Evaluation put(
            WriteCommand command, Change.Put put, EvaluationContext context, Before before) {
        if (put.sizeBytes() > Limits.ITEM_BYTES_MAX) {
            return failed(ErrorCode.ITEM_TOO_LARGE, PUT_TOO_LARGE, Optional.empty(), before);
        }
        IndexValues.require(
                Source.ITEM,
                context.indexes(command.key()),
                name -> AttributeFinder.find(put.attributes(), name));
        long version = context.version();
        Optional<Bytes> returned =
                switch (command.returned()) {
                    case NONE -> Optional.empty();
                    case ALL_OLD, UPDATED_OLD -> before.attributes();
                    case ALL_NEW, UPDATED_NEW -> Optional.of(put.attributes());
                };
        StoredItem after = new StoredItem(version, put.sizeBytes(), put.attributes());
        return new Evaluation(
                new WriteOutcome.Done(version, before.sizeBytes(), put.sizeBytes(), returned),
                List.of(new Mutation.Put(before.key, after.encode(before.key))));
    }

    private static Evaluation update(
            WriteCommand command, Change.Update update, EvaluationContext context, Before before) {
        long version = context.version();
        if (!before.exists() && !update.update().makesItem()) {
            return new Evaluation(
                    new WriteOutcome.Done(version, 0, 0, Optional.empty()), List.of());
        }

        UpdateResult result =
                update.update()
                        .apply(
                                before.exists() ? before.named() : update.key(),
                                before.otherBytes());
        StoredItem stored = before.stored();
        Bytes attributes =
                stored == null
                        ? bytes(result.item())
                        : StoredForm.changed(stored.attributes(), before.selection(), result);
        IndexValues.require(
                Source.RESULT,
                context.indexes(command.key()),
                name -> AttributeFinder.find(attributes, name));
        int size = (int) result.itemBytes();
        Optional<Bytes> returned =
                switch (command.returned()) {
                    case NONE -> Optional.empty();
                    case ALL_OLD -> before.attributes();
                    case ALL_NEW -> Optional.of(attributes);
                    case UPDATED_OLD -> parts(result.updatedOld(before.named()));
                    // Decode the updated item again: removing a list element may have moved one
                    // that was never decoded to a path that the update touched.
                    case UPDATED_NEW ->
                            parts(
                                    Projection.of(result.touched())
                                            .project(before.selection().decode(attributes)));
                };
        StoredItem after = new StoredItem(version, size, attributes);
        return new Evaluation(
                new WriteOutcome.Done(version, before.sizeBytes(), size, returned),
                List.of(new Mutation.Put(before.key, after.encode(before.key))));
    }

    private static Optional<Bytes> parts(Item item) {
        return item.isEmpty() ? Optional.empty() : Optional.of(bytes(item));
    }

    private static Evaluation delete(
            WriteCommand command, EvaluationContext context, Before before) {
        long version = context.version();
        // In three cases, an item that appears absent is deleted anyway. A global table needs the
        // tombstone, because an earlier put may still be on its way from another region. And an
        // expired item may be stored but hidden, and would return when TTL is disabled. A running
        // rewind must not put the item back.
        boolean changes =
                before.exists()
                        || context.isGlobal(command.key())
                        || context.tracksWrites(command.key())
                        || (!command.withExpired() && context.hidesExpired(command.key()));
        Optional<Bytes> returned =
                command.returned() == ReturnedAttributes.NONE
                        ? Optional.empty()
                        : before.attributes();
        return new Evaluation(
                new WriteOutcome.Done(version, before.sizeBytes(), 0, returned),
                changes ? List.of(new Mutation.Delete(before.key, version)) : List.of());
    }

    private static Evaluation failed(
            ErrorCode code, String message, Optional<Bytes> attributes, Before before) {
        return new Evaluation(
                new WriteOutcome.Failed(code, message, attributes, before.sizeBytes()), List.of());
    }

    private static Bytes bytes(Item item) {
        return Bytes.ofOwned(StoredForm.of(item).toByteArray());
    }
}
