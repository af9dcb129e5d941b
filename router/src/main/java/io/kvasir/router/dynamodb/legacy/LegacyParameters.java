package io.kvasir.router.dynamodb.legacy;

import io.kvasir.model.Limits;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.expression.Condition.Comparator;
import io.kvasir.model.expression.KeyCondition;
import io.kvasir.model.expression.KeyCondition.Predicate;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.router.dynamodb.error.DynamoDbException;
import io.kvasir.router.dynamodb.json.AttributeInput;
import io.kvasir.router.dynamodb.json.Structure;
import io.kvasir.router.dynamodb.validation.ValidatedExpressions;
import io.kvasir.router.dynamodb.validation.Wording;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.stream.Collectors;

/// The entry point for validating legacy parameters and translating them into expressions.
public final class LegacyParameters {
    private static final String[] TRANSLATED = {
        "AttributeUpdates",
        "Expected",
        "QueryFilter",
        "ScanFilter",
        "KeyConditions",
        "AttributesToGet"
    };

    private LegacyParameters() {}

    /// Validates the `Expected` parameter of a write.
    public static void checkExpected(Structure request) {
        LegacyConditions.checkExpected(request);
    }

    public static void checkUpdates(Structure request) {
        LegacyUpdates.check(request, Wording.ENVELOPED);
    }

    /// @param parameter `QueryFilter`, `ScanFilter` or `KeyConditions`
    public static void checkConditions(Structure request, String parameter, Wording wording) {
        LegacyConditions.check(request, parameter, wording);
    }

    /// Returns the request's expressions, including those translated from legacy parameters.
    /// Validate the legacy parameters first.
    public static ValidatedExpressions rewritten(Structure request, ValidatedExpressions given) {
        if (!hasAny(request)) {
            return given;
        }
        PlaceholderAllocator to = new PlaceholderAllocator(given.substitutions());
        String update = given.update();
        String condition = given.condition();
        String filter = given.filter();
        String projection = given.projection();
        String keyCondition = given.keyCondition();
        Optional<KeyCondition> keys = given.keys();
        if (request.has("AttributeUpdates")) {
            update = LegacyUpdates.expression(request, to);
        }
        if (request.has("Expected")) {
            condition = LegacyConditions.expression(request, "Expected", to);
        }
        if (request.has("QueryFilter")) {
            filter = LegacyConditions.expression(request, "QueryFilter", to);
        }
        if (request.has("ScanFilter")) {
            filter = LegacyConditions.expression(request, "ScanFilter", to);
        }
        if (request.has("KeyConditions") && keys.isEmpty()) {
            keys = Optional.of(keyCondition(request));
            keyCondition = LegacyConditions.conjunction(request, "KeyConditions", to);
        }
        if (request.has("AttributesToGet")) {
            projection =
                    request.texts("AttributesToGet").stream()
                            .map(to::name)
                            .collect(Collectors.joining(", "));
        }
        return new ValidatedExpressions(
                update, condition, keyCondition, keys, filter, projection, to.substitutions());
    }

    private static boolean hasAny(Structure request) {
        for (String parameter : TRANSLATED) {
            if (request.has(parameter)) {
                return true;
            }
        }
        return false;
    }

    private static KeyCondition keyCondition(Structure request) {
        SequencedMap<String, Structure> conditions = request.entries("KeyConditions");
        SequencedMap<String, Predicate> predicates = new LinkedHashMap<>();
        conditions.forEach(
                (attribute, condition) -> predicates.put(attribute, predicate(condition)));
        try {
            // A table key has at most two attributes; an index key may have more.
            int most = request.has("IndexName") ? 2 * Limits.INDEX_KEY_ATTRIBUTES_MAX : 2;
            return KeyCondition.ofLegacy(predicates, most);
        } catch (InvalidArgumentException e) {
            throw DynamoDbException.validation(String.valueOf(e.getMessage()));
        }
    }

    private static Predicate predicate(Structure condition) {
        List<AttributeValue> arguments =
                condition.attributeList("AttributeValueList").stream()
                        .map(AttributeInput::value)
                        .toList();
        ComparisonOperator operator = LegacyConditions.operator(condition);
        return switch (operator) {
            case EQ -> new Predicate.Compare(Comparator.EQUAL, arguments.getFirst());
            case LE -> new Predicate.Compare(Comparator.LESS_OR_EQUAL, arguments.getFirst());
            case LT -> new Predicate.Compare(Comparator.LESS, arguments.getFirst());
            case GE -> new Predicate.Compare(Comparator.GREATER_OR_EQUAL, arguments.getFirst());
            case GT -> new Predicate.Compare(Comparator.GREATER, arguments.getFirst());
            case BEGINS_WITH -> new Predicate.BeginsWith(arguments.getFirst());
            case BETWEEN -> new Predicate.Between(arguments.getFirst(), arguments.getLast());
            case NE, NOT_NULL, NULL, CONTAINS, NOT_CONTAINS, IN ->
                    new Predicate.NotIndexable(arguments);
        };
    }
}
