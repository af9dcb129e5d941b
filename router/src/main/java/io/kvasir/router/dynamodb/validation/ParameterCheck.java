package io.kvasir.router.dynamodb.validation;

import io.kvasir.router.dynamodb.error.DynamoDbException;
import io.kvasir.router.dynamodb.json.Structure;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// Checks of parameter combinations: expressions exclude legacy parameters, and placeholders
/// require expressions.
public final class ParameterCheck {
    private static final String NAMES = "ExpressionAttributeNames";
    private static final String VALUES = "ExpressionAttributeValues";

    private static final String PROJECTION = "ProjectionExpression";

    private ParameterCheck() {}

    /// @param expressions the operation's expression parameters, in DynamoDB's order
    /// @param legacy the operation's legacy parameters, in DynamoDB's order
    public static void expressionsOrLegacy(
            Structure request, List<String> expressions, List<String> legacy, Wording wording) {
        String envelope = wording.envelope();
        List<String> given = given(request, expressions);
        List<String> givenLegacy = given(request, legacy);
        if (!givenLegacy.isEmpty() && !request.has("KeyConditionExpression")) {
            // Legacy key conditions may be combined with other expressions.
            givenLegacy.remove("KeyConditions");
        }
        if (!given.isEmpty() && !givenLegacy.isEmpty()) {
            throw DynamoDbException.validation(
                    envelope
                            + "Can not use both expression and non-expression parameters in the"
                            + " same request: Non-expression parameters: {"
                            + String.join(", ", givenLegacy)
                            + "} Expression parameters: {"
                            + String.join(", ", given)
                            + "}");
        }
        if (request.has(NAMES) && given.isEmpty()) {
            throw DynamoDbException.validation(
                    envelope + NAMES + " can only be specified when using expressions");
        }
        if (request.has(VALUES) && given.size() == (given.contains(PROJECTION) ? 1 : 0)) {
            List<String> withValues = new ArrayList<>(expressions);
            withValues.remove(PROJECTION);
            throw DynamoDbException.validation(
                    envelope
                            + VALUES
                            + " can only be specified when using expressions"
                            + (wording == Wording.ENVELOPED ? "" : nullExpressions(withValues)));
        }
    }

    /// Checks that `ConditionalOperator` has at least two legacy conditions to join.
    ///
    /// @param conditions the parameter that holds them
    public static void operands(Structure request, String conditions, Wording wording) {
        int count = request.entries(conditions).size();
        if (request.has("ConditionalOperator") && count < 2) {
            throw DynamoDbException.validation(
                    wording.envelope()
                            + (count == 0
                                    ? "ConditionalOperator cannot be used without Filter or"
                                            + " Expected"
                                    : "ConditionalOperator can only be used when Filter or"
                                            + " Expected has two or more elements"));
        }
    }

    /// Checks the table name and the operator of a single-item write ahead of the other
    /// constraints. If the item or key is missing, all violations are reported together instead.
    public static void tableAndOperatorOfWrite(Structure request, String item) {
        if (request.has(item)) {
            ConstraintCheck.checkAlone(request, "TableName");
        }
        operatorOfWrite(request, item);
    }

    /// An unknown `ConditionalOperator` is reported separately, with its own message. If the item
    /// is missing or a value is nested very deeply, the ordinary constraint check reports it
    /// instead.
    public static void operatorOfWrite(Structure request, String item) {
        if (request.has(item) && !request.isDeep()) {
            operator(request, ValueCheck.ENVELOPE);
        }
    }

    /// @param envelope the message prefix
    public static void operator(Structure request, String envelope) {
        String operator = request.text("ConditionalOperator", "AND");
        if (!operator.equals("AND") && !operator.equals("OR")) {
            throw DynamoDbException.validation(
                    envelope
                            + "Failed to satisfy constraint: Member must satisfy enum value set:"
                            + " [ALL, OR]");
        }
    }

    /// Checks the `ReturnValues` of PutItem and DeleteItem.
    public static void oldOrNone(Structure request) {
        oldOrNone(request, ValueCheck.ENVELOPE);
    }

    /// Checks `ReturnValues` early and without the prefix if a value is nested very deeply.
    public static void oldOrNoneIfDeep(Structure request) {
        if (request.isDeep()) {
            oldOrNone(request, "");
        }
    }

    private static void oldOrNone(Structure request, String envelope) {
        String returned = request.text("ReturnValues", "NONE");
        if (!returned.equals("NONE") && !returned.equals("ALL_OLD")) {
            throw DynamoDbException.validation(
                    envelope + "ReturnValues can only be ALL_OLD or NONE");
        }
    }

    private static String nullExpressions(List<String> withValues) {
        return ": "
                + String.join(" and ", withValues)
                + (withValues.size() > 1 ? " are" : " is")
                + " null";
    }

    /// Rejects duplicates in `AttributesToGet`.
    public static void attributesToGet(Structure request) {
        if (!request.has("AttributesToGet")) {
            return;
        }
        Set<String> seen = new HashSet<>();
        for (String name : request.texts("AttributesToGet")) {
            if (!seen.add(name)) {
                throw DynamoDbException.validation(
                        "One or more parameter values were invalid: Duplicate value in attribute"
                                + " name: "
                                + name);
            }
        }
    }

    private static List<String> given(Structure request, List<String> parameters) {
        List<String> given = List.of();
        for (int i = 0; i < parameters.size(); i++) {
            if (request.has(parameters.get(i))) {
                given = given.isEmpty() ? new ArrayList<>(parameters.size()) : given;
                given.add(parameters.get(i));
            }
        }
        return given;
    }
}
