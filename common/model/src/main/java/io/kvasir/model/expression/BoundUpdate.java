package io.kvasir.model.expression;

import io.kvasir.model.error.FailureCause;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.expression.Operand.Arithmetic;
import io.kvasir.model.expression.Operand.Constant;
import io.kvasir.model.expression.Operand.FunctionCall;
import io.kvasir.model.expression.Operand.PathOperand;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.AttributeValue.ListValue;
import io.kvasir.model.item.AttributeValue.MapValue;
import io.kvasir.model.item.AttributeValue.NumberValue;
import io.kvasir.model.item.Item;
import io.kvasir.model.item.ItemValidator;
import io.kvasir.model.table.Table;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;

/// An immutable update with resolved placeholders, ready to apply to items. Values and list indexes
/// all refer to the item before the update, so the order of actions does not matter.
public final class BoundUpdate {
    /// The empty update. For a missing item, it creates one with only the key.
    public static final BoundUpdate NONE =
            new BoundUpdate(List.of(), new PathTree<>(ExpressionKind.UPDATE), List.of());

    private final List<UpdateAction> actions;
    private final PathTree<Integer> tree;
    private final List<Path> paths;

    BoundUpdate(List<UpdateAction> actions, PathTree<Integer> tree, List<Path> paths) {
        this.actions = actions;
        this.tree = tree;
        this.paths = paths;
    }

    static PathTree<Integer> tree(List<UpdateAction> actions) {
        PathTree<Integer> tree = new PathTree<>(ExpressionKind.UPDATE);
        for (int i = 0; i < actions.size(); i++) {
            tree.add(actions.get(i).path(), i);
        }
        tree.requireApart();
        return tree;
    }

    /// Whether the update creates a missing item. It does unless it has only REMOVE and DELETE
    /// actions; an empty update creates an item with only the key.
    public boolean makesItem() {
        return actions.isEmpty()
                || !actions.stream()
                        .allMatch(action ->
                                action instanceof UpdateAction.Remove
                                        || action instanceof UpdateAction.Delete);
    }

    /// Returns the paths that the update modifies.
    public List<Path> targets() {
        Path[] targets = new Path[actions.size()];
        for (int i = 0; i < targets.length; i++) {
            targets[i] = actions.get(i).path();
        }
        return List.of(targets);
    }

    /// Returns all paths that the update reads or writes.
    public List<Path> paths() {
        return paths;
    }

    /// @throws InvalidArgumentException if it modifies a key attribute, or a path descends into one
    public void requireKeysUntouched(Table table) {
        KeyPaths.requireUnchanged(targets(), table);
        KeyPaths.requireScalar(paths, table);
    }

    /// Returns the constant that the expression assigns to an attribute, or null if there is none
    /// or the value depends on the item.
    public @Nullable AttributeValue literal(String attribute) {
        for (UpdateAction action : actions) {
            if (!action.path().isNested() && action.path().head().equals(attribute)) {
                return switch (action) {
                    case UpdateAction.Set set ->
                            set.value() instanceof Constant(AttributeValue value) ? value : null;
                    case UpdateAction.Remove remove -> null;
                    case UpdateAction.Add add -> constant(add.value());
                    case UpdateAction.Delete delete -> constant(delete.value());
                };
            }
        }
        return null;
    }

    /// Applies the update.
    ///
    /// @param old the current item, or only its key attributes if it does not exist
    /// @throws InvalidArgumentException with DynamoDB's message, if the update does not fit the
    ///   item or the result exceeds a limit
    public UpdateResult apply(Item old) {
        return apply(old, 0);
    }

    /// Applies the update to a part of an item, and returns that part.
    ///
    /// @param old at least the values at [#paths], in their maps and lists
    /// @param otherBytes the size of the whole item less that of `old`
    public UpdateResult apply(Item old, long otherBytes) {
        @Nullable AttributeValue[] values = new @Nullable AttributeValue[actions.size()];
        long elements = 0;
        for (int i = 0; i < values.length; i++) {
            if (actions.get(i) instanceof UpdateAction.Set set) {
                AttributeValue value = value(set.value(), old);
                elements += value instanceof ListValue list ? list.elements().size() : 0;
                ItemValidator.requireUpdatedElements(elements);
                values[i] = value;
            }
        }
        LinkedHashMap<String, AttributeValue> attributes = new LinkedHashMap<>(old.attributes());
        change(attributes, tree.attributes(), values);
        Item updated = new Item(attributes);
        long bytes = ItemValidator.requireUpdatedItem(updated, otherBytes);
        return new UpdateResult(updated, bytes, targets());
    }

    private void change(
            Map<String, AttributeValue> attributes,
            SequencedMap<String, PathTree.Node<Integer>> nodes,
            @Nullable AttributeValue[] values) {
        for (Map.Entry<String, PathTree.Node<Integer>> entry : nodes.entrySet()) {
            String name = entry.getKey();
            @Nullable AttributeValue changed =
                    changed(attributes.get(name), entry.getValue(), values);
            if (changed == null) {
                attributes.remove(name);
            } else {
                attributes.put(name, changed);
            }
        }
    }

    /// Returns the value at a tree node after the update, or null if there is none.
    private @Nullable AttributeValue changed(
            @Nullable AttributeValue old,
            PathTree.Node<Integer> node,
            @Nullable AttributeValue[] values) {
        @Nullable Integer action = node.leaf();
        if (action != null) {
            return switch (actions.get(action)) {
                case UpdateAction.Set set -> values[action];
                case UpdateAction.Remove remove -> null;
                case UpdateAction.Add add -> added(old, constant(add.value()));
                case UpdateAction.Delete delete -> deleted(old, constant(delete.value()));
            };
        }
        if (old instanceof MapValue map && node.indexes().isEmpty()) {
            LinkedHashMap<String, AttributeValue> entries = new LinkedHashMap<>(map.entries());
            change(entries, node.attributes(), values);
            return new MapValue(entries);
        }
        if (old instanceof ListValue list && node.attributes().isEmpty()) {
            return changedList(list.elements(), node, values);
        }
        throw new InvalidArgumentException(
                "The document path provided in the update expression is invalid for update");
    }

    private AttributeValue changedList(
            List<AttributeValue> elements,
            PathTree.Node<Integer> node,
            @Nullable AttributeValue[] values) {
        List<AttributeValue> changed = new ArrayList<>(elements.size() + 1);
        int copied = 0;
        for (Map.Entry<Integer, PathTree.Node<Integer>> entry : node.indexes().entrySet()) {
            int index = entry.getKey();
            boolean exists = index < elements.size();
            int upTo = exists ? index : elements.size();
            copy(elements, copied, upTo, changed);
            copied = exists ? index + 1 : upTo;
            @Nullable AttributeValue element =
                    changed(exists ? elements.get(index) : null, entry.getValue(), values);
            if (element != null) {
                changed.add(element);
            }
        }
        copy(elements, copied, elements.size(), changed);
        return new ListValue(changed);
    }

    /// `addAll` would copy the range twice.
    private static void copy(
            List<AttributeValue> source, int from, int to, List<AttributeValue> target) {
        for (int i = from; i < to; i++) {
            target.add(source.get(i));
        }
    }

    private AttributeValue added(@Nullable AttributeValue old, AttributeValue value) {
        if (old == null) {
            return value;
        }
        if (old instanceof NumberValue(var left) && value instanceof NumberValue(var right)) {
            return AttributeValue.of(left.plus(right));
        }
        @Nullable AttributeValue union = Sets.union(old, value);
        if (union == null) {
            throw wrongType();
        }
        return union;
    }

    private @Nullable AttributeValue deleted(@Nullable AttributeValue old, AttributeValue value) {
        if (old == null) {
            return null;
        }
        if (!Sets.areOfOneType(old, value)) {
            throw wrongType();
        }
        return Sets.difference(old, value);
    }

    private static AttributeValue constant(Operand operand) {
        if (operand instanceof Constant(AttributeValue value)) {
            return value;
        }
        throw new IllegalStateException("unresolved placeholder in update: " + operand);
    }

    private AttributeValue value(Operand operand, Item item) {
        return switch (operand) {
            case Constant(AttributeValue value) -> value;
            case PathOperand(Path path) -> {
                @Nullable AttributeValue value = path.in(item);
                if (value == null) {
                    throw new InvalidArgumentException(
                            "The provided expression refers to an attribute that does not exist in the item");
                }
                yield value;
            }
            case Arithmetic sum -> sum(sum, item);
            case FunctionCall(Function function, List<Operand> arguments)
                    when function == Function.IF_NOT_EXISTS -> {
                @Nullable AttributeValue existing =
                        arguments.getFirst() instanceof PathOperand(Path path)
                                ? path.in(item)
                                : null;
                yield existing == null ? value(arguments.get(1), item) : existing;
            }
            case FunctionCall(Function function, List<Operand> arguments)
                    when function == Function.LIST_APPEND -> {
                List<AttributeValue> first = list(value(arguments.getFirst(), item));
                List<AttributeValue> second = list(value(arguments.get(1), item));
                ItemValidator.requireUpdatedElements(first.size() + second.size());
                List<AttributeValue> joined = new ArrayList<>(first.size() + second.size());
                joined.addAll(first);
                joined.addAll(second);
                yield new ListValue(joined);
            }
            case FunctionCall call ->
                    throw new IllegalStateException(
                            call.function() + " is not allowed in an update");
            case Operand.Truth truth ->
                    throw new IllegalStateException("a condition is not allowed in an update");
            case Operand.ValuePlaceholder(String name) ->
                    throw new IllegalStateException("unresolved placeholder in update: " + name);
        };
    }

    private AttributeValue sum(Arithmetic sum, Item item) {
        AttributeValue left = value(sum.left(), item);
        requireNumber(left);
        AttributeValue right = value(sum.right(), item);
        requireNumber(right);
        if (left instanceof NumberValue(var a) && right instanceof NumberValue(var b)) {
            return AttributeValue.of(
                    sum.operator() == Arithmetic.Operator.PLUS ? a.plus(b) : a.minus(b));
        }
        throw new IllegalStateException("expected both operands to be numbers");
    }

    private void requireNumber(AttributeValue value) {
        if (!(value instanceof NumberValue)) {
            throw wrongType();
        }
    }

    private List<AttributeValue> list(AttributeValue value) {
        if (value instanceof ListValue(List<AttributeValue> elements)) {
            return elements;
        }
        throw wrongType();
    }

    private static InvalidArgumentException wrongType() {
        return new InvalidArgumentException(
                FailureCause.OPERAND_TYPE,
                "An operand in the update expression has an incorrect data type");
    }
}
