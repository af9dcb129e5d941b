package io.kvasir.model.expression;

import io.kvasir.model.Limits;
import io.kvasir.model.expression.Operand.Arithmetic;
import io.kvasir.model.expression.Operand.Constant;
import io.kvasir.model.expression.Operand.FunctionCall;
import io.kvasir.model.expression.Operand.PathOperand;
import io.kvasir.model.expression.Operand.ValuePlaceholder;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/// A resolver of name and value placeholders, which also collects the paths it binds.
final class Binder {
    private final ExpressionKind kind;
    private final Substitutions substitutions;
    private final OperandChecks checks;
    private final List<Path> paths = new ArrayList<>(4);

    Binder(ExpressionKind kind, Substitutions substitutions) {
        this.kind = kind;
        this.checks = new OperandChecks(kind::error);
        this.substitutions = substitutions;
    }

    OperandChecks checks() {
        return checks;
    }

    /// Returns all paths bound so far.
    List<Path> paths() {
        return Collections.unmodifiableList(paths);
    }

    Path bind(Path path) {
        if (path.steps().size() > Limits.NESTING_LEVELS_MAX) {
            throw kind.error(
                    "The document path has too many nesting levels; nesting levels: "
                            + path.steps().size());
        }
        Path bound = path;
        List<PathStep> steps = path.steps();
        PathStep[] resolved = null;
        for (int i = 0; i < steps.size(); i++) {
            if (steps.get(i) instanceof PathStep.Placeholder(String name)) {
                if (resolved == null) {
                    resolved = steps.toArray(new PathStep[steps.size()]);
                }
                resolved[i] = new PathStep.Attribute(substitutions.name(kind, name));
            }
        }
        if (resolved != null) {
            bound = new Path(List.of(resolved));
        }
        paths.add(bound);
        return bound;
    }

    Operand bind(Operand operand) {
        return switch (operand) {
            case PathOperand(Path path) -> new PathOperand(bind(path));
            case ValuePlaceholder(String name) -> new Constant(substitutions.value(kind, name));
            case Constant constant -> constant;
            case Operand.Truth(Condition condition) ->
                    new Operand.Truth(ConditionExpression.bind(condition, this));
            case FunctionCall call -> bind(call);
            case Arithmetic(var operator, Operand left, Operand right) ->
                    new Arithmetic(operator, bind(left), bind(right));
        };
    }

    FunctionCall bind(FunctionCall call) {
        return new FunctionCall(call.function(), bind(call.arguments()));
    }

    List<Operand> bind(List<Operand> operands) {
        List<Operand> bound = new ArrayList<>(operands.size());
        for (Operand operand : operands) {
            bound.add(bind(operand));
        }
        return bound;
    }

    /// Reports the first undefined name, before any value is checked.
    void requireNames(Path path) {
        for (int i = 0; i < path.steps().size(); i++) {
            if (path.steps().get(i) instanceof PathStep.Placeholder(String name)) {
                substitutions.name(kind, name);
            }
        }
    }

    void requireNames(Operand operand) {
        switch (operand) {
            case PathOperand(Path path) -> requireNames(path);
            case ValuePlaceholder placeholder -> {}
            case Constant constant -> {}
            case Operand.Truth truth -> {}
            case FunctionCall call -> call.arguments().forEach(this::requireNames);
            case Arithmetic sum -> {
                requireNames(sum.left());
                requireNames(sum.right());
            }
        }
    }
}
