package io.kvasir.model.expression;

import io.kvasir.model.item.AttributeValue;
import java.util.List;
import java.util.stream.Collectors;

/// The syntax tree of a value in a condition or update. `toString` returns its expression text.
public sealed interface Operand {
    record PathOperand(Path path) implements Operand {
        @Override
        public String toString() {
            return path.toString();
        }
    }

    /// A `:value` placeholder. Binding replaces it with a constant.
    record ValuePlaceholder(String name) implements Operand {
        @Override
        public String toString() {
            return name;
        }
    }

    record Constant(AttributeValue value) implements Operand {}

    record FunctionCall(Function function, List<Operand> arguments) implements Operand {
        public FunctionCall {
            arguments = List.copyOf(arguments);
        }

        @Override
        public String toString() {
            return arguments.stream()
                    .map(Operand::toString)
                    .collect(Collectors.joining(", ", function.functionName() + "(", ")"));
        }
    }

    /// The boolean result of a condition, which only PartiQL can use as a value.
    record Truth(Condition condition) implements Operand {
        @Override
        public String toString() {
            return "(" + condition + ")";
        }
    }

    /// `left + right` or `left - right`, in SET only.
    record Arithmetic(Operator operator, Operand left, Operand right) implements Operand {
        public enum Operator {
            PLUS("+"),
            MINUS("-");

            private final String sign;

            Operator(String sign) {
                this.sign = sign;
            }

            public String sign() {
                return sign;
            }
        }

        @Override
        public String toString() {
            return term(left) + " " + operator.sign() + " " + term(right);
        }

        private static String term(Operand operand) {
            return operand instanceof Arithmetic ? "(" + operand + ")" : operand.toString();
        }
    }
}
