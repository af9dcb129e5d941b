package io.kvasir.router.dynamodb.validation;

import io.kvasir.model.expression.ExpressionKind;
import io.kvasir.model.expression.Function;
import io.kvasir.model.expression.Operand;
import io.kvasir.model.expression.UpdateAction;
import io.kvasir.model.expression.UpdateExpression;
import io.kvasir.router.dynamodb.error.DynamoDbException;
import java.util.List;

/// A check that rejects `list_append` nested in another operand. Kvasir's other APIs allow that,
/// but DynamoDB does not.
final class ListAppendCheck {
    private ListAppendCheck() {}

    static void check(UpdateExpression update, Wording wording) {
        for (UpdateAction action : update.actions()) {
            if (action instanceof UpdateAction.Set set && appendsInside(set.value())) {
                throw DynamoDbException.validation(
                        wording.envelope()
                                + "Invalid "
                                + ExpressionKind.UPDATE.parameterName()
                                + ": The function is not allowed to be used this way in an"
                                + " expression; function: "
                                + Function.LIST_APPEND.functionName());
            }
        }
    }

    private static boolean appendsInside(Operand operand) {
        for (Operand part : parts(operand)) {
            if ((part instanceof Operand.FunctionCall call
                            && call.function() == Function.LIST_APPEND)
                    || appendsInside(part)) {
                return true;
            }
        }
        return false;
    }

    private static List<Operand> parts(Operand operand) {
        return switch (operand) {
            case Operand.FunctionCall call -> call.arguments();
            case Operand.Arithmetic sum -> List.of(sum.left(), sum.right());
            case Operand.PathOperand path -> List.of();
            case Operand.ValuePlaceholder placeholder -> List.of();
            case Operand.Constant _, Operand.Truth _ -> List.of();
        };
    }
}
