package io.kvasir.cli.option;

import io.kvasir.model.expression.Condition;
import io.kvasir.model.expression.Function;
import io.kvasir.model.expression.Operand;
import io.kvasir.model.expression.Path;
import io.kvasir.model.expression.PathStep;
import io.kvasir.model.expression.UpdateAction;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// The attributes that the values in expressions are compared with or assigned to.
final class ValueUses {
    enum Role {
        /// An operand of a comparison, `BETWEEN`, `IN` or `begins_with`.
        COMPARED,
        /// The value in `contains(attribute, value)`.
        PART,
        /// The value in `contains(value, attribute)`.
        CONTAINER,
        /// The attribute's new value.
        ASSIGNED
    }

    record Use(Path path, Role role) {}

    private final Map<String, String> names;
    private final Map<Operand, List<Use>> uses = new LinkedHashMap<>();

    /// @param names the attribute for each `#name` placeholder
    ValueUses(Map<String, String> names) {
        this.names = names;
    }

    /// @param value a placeholder or a constant
    List<Use> of(Operand value) {
        return uses.getOrDefault(value, List.of()).stream().distinct().toList();
    }

    void add(Condition condition) {
        switch (condition) {
            case Condition.Comparison(_, Operand left, Operand right) -> compare(left, right);
            case Condition.Between(Operand value, Operand low, Operand high) -> {
                compare(value, low);
                compare(value, high);
            }
            case Condition.In(Operand value, List<Operand> candidates) ->
                    candidates.forEach(candidate -> compare(value, candidate));
            case Condition.Test(Operand.FunctionCall call) -> add(call);
            case Condition.And(List<Condition> terms) -> terms.forEach(this::add);
            case Condition.Or(List<Condition> terms) -> terms.forEach(this::add);
            case Condition.Not(Condition term) -> add(term);
        }
    }

    void add(UpdateAction action) {
        if (action instanceof UpdateAction.Set(Path path, Operand value)) {
            Operand stored =
                    value instanceof Operand.FunctionCall call
                                    && call.function() == Function.IF_NOT_EXISTS
                            ? call.arguments().getLast()
                            : value;
            add(stored, Role.ASSIGNED, new Operand.PathOperand(path));
        }
    }

    private void add(Operand.FunctionCall call) {
        if (call.arguments().size() != 2) {
            return;
        }
        Operand first = call.arguments().getFirst();
        Operand second = call.arguments().getLast();
        if (call.function() == Function.BEGINS_WITH) {
            compare(first, second);
        } else if (call.function() == Function.CONTAINS) {
            add(second, Role.PART, first);
            add(first, Role.CONTAINER, second);
        }
    }

    private void compare(Operand left, Operand right) {
        add(left, Role.COMPARED, right);
        add(right, Role.COMPARED, left);
    }

    private void add(Operand value, Role role, Operand attribute) {
        if (attribute instanceof Operand.PathOperand(Path path)) {
            Path resolved = new Path(path.steps().stream().map(this::resolved).toList());
            uses.computeIfAbsent(value, _ -> new ArrayList<>()).add(new Use(resolved, role));
        }
    }

    /// The server reports an undefined placeholder.
    private PathStep resolved(PathStep step) {
        return step instanceof PathStep.Placeholder(String name)
                ? new PathStep.Attribute(names.getOrDefault(name, name))
                : step;
    }
}
