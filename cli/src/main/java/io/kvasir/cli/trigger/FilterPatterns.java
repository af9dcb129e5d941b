package io.kvasir.cli.trigger;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.kvasir.access.policy.Glob;
import io.kvasir.access.syntax.AddressRange;
import io.kvasir.access.syntax.StrictJson;
import io.kvasir.model.error.InvalidArgumentException;
import java.util.List;
import java.util.function.Function;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// A compiler of AWS Lambda's filter patterns to predicates on the records of an event.
final class FilterPatterns {
    private static final String IGNORE_CASE = "equals-ignore-case";
    private static final Pattern WILDCARD_SYMBOL = Pattern.compile("(?s)\\\\[\\\\*]|.");

    /// A part of a pattern. Its members must all match the same element of a list, but a field
    /// counts as absent only if no element has it.
    private interface Matcher {
        /// @param peers all values of the record at this part's path
        /// @return the test for one of them
        Predicate<JsonNode> among(List<JsonNode> peers);
    }

    private FilterPatterns() {}

    /// Returns a predicate that accepts what any of the filters matches.
    ///
    /// @param filters each a pattern, or a `FilterCriteria` document
    /// @throws InvalidArgumentException if one is invalid
    static Predicate<JsonNode> anyOf(List<String> filters) {
        return any(
                filters.stream()
                        .map(text ->
                                StrictJson.within(
                                        "--filter " + text, () -> filter(StrictJson.parse(text)))));
    }

    private static Predicate<JsonNode> filter(JsonNode filter) {
        if (!filter.has("Filters")) {
            return whole(filter);
        }
        StrictJson.allowOnly(filter, "FilterCriteria", "Filters");
        return any(
                StrictJson.oneOrMore(filter.path("Filters"), "Filters").stream()
                        .map(each -> StrictJson.text(each.path("Pattern"), "Pattern"))
                        .map(text -> whole(StrictJson.parse(text))));
    }

    private static Predicate<JsonNode> whole(JsonNode pattern) {
        Matcher matcher = object(pattern);
        return record -> matcher.among(List.of(record)).test(record);
    }

    private static Matcher object(JsonNode pattern) {
        require(pattern.isObject() && !pattern.isEmpty(), pattern, "an object with members");
        List<Matcher> members =
                pattern.propertyStream()
                        .map(member ->
                                StrictJson.within(
                                        member.getKey(),
                                        () -> member(member.getKey(), member.getValue())))
                        .toList();
        return peers -> {
            List<Predicate<JsonNode>> tests =
                    members.stream().map(member -> member.among(peers)).toList();
            return node -> tests.stream().allMatch(test -> test.test(node));
        };
    }

    private static Matcher member(String name, JsonNode rule) {
        require(
                rule.isContainerNode() && !rule.isEmpty(),
                rule,
                "a list of values, or an object with members");
        if (name.equals("$or") && rule.isArray()) {
            List<Matcher> alternatives = rule.valueStream().map(FilterPatterns::object).toList();
            return peers -> any(alternatives.stream().map(each -> each.among(peers)));
        }
        Matcher inner = rule.isObject() ? object(rule) : leaf(rule);
        // As in Lambda, a list of values sees only leaves: an object counts as missing.
        Function<JsonNode, Stream<JsonNode>> children =
                node -> find(node, name).filter(each -> each.isObject() == rule.isObject());
        return peers -> {
            Predicate<JsonNode> test = inner.among(peers.stream().flatMap(children).toList());
            return node -> {
                List<JsonNode> found = children.apply(node).toList();
                return found.isEmpty()
                        ? test.test(MissingNode.getInstance())
                        : found.stream().anyMatch(test);
            };
        };
    }

    private static Matcher leaf(JsonNode values) {
        Predicate<JsonNode> test = any(values.valueStream().map(FilterPatterns::value));
        return peers -> peers.isEmpty() ? test : test.and(node -> !node.isMissingNode());
    }

    /// The values at a path, whose dots may separate names. An array stands for its elements.
    private static Stream<JsonNode> find(JsonNode node, String path) {
        Stream<JsonNode> found = elements(node.path(path));
        for (int dot = path.indexOf('.'); dot >= 0; dot = path.indexOf('.', dot + 1)) {
            String rest = path.substring(dot + 1);
            found =
                    Stream.concat(
                            found,
                            elements(node.path(path.substring(0, dot)))
                                    .flatMap(inner -> find(inner, rest)));
        }
        return found;
    }

    private static Stream<JsonNode> elements(JsonNode node) {
        return node.isArray() || node.isMissingNode()
                ? node.valueStream().flatMap(FilterPatterns::elements)
                : Stream.of(node);
    }

    private static Predicate<JsonNode> value(JsonNode rule) {
        if (!rule.isObject()) {
            return literal(rule);
        }
        String operator = operator(rule);
        JsonNode operand = rule.path(operator);
        return switch (operator) {
            case "exists" -> {
                require(operand.isBoolean(), operand, "true or false");
                yield node -> node.isMissingNode() != operand.booleanValue();
            }
            case "anything-but" -> excluded(operand).or(JsonNode::isMissingNode).negate();
            case "numeric" -> numeric(operand);
            default -> text(operator, operand);
        };
    }

    private static String operator(JsonNode rule) {
        require(rule.size() == 1, rule, "an object with one operator");
        return rule.fieldNames().next();
    }

    private static Predicate<JsonNode> literal(JsonNode value) {
        require(value.isValueNode(), value, "a string, number, boolean or null");
        return value.isNumber() ? compared("=", value) : value::equals;
    }

    private static Predicate<JsonNode> excluded(JsonNode rule) {
        if (!rule.isObject()) {
            return any(
                    StrictJson.oneOrMore(rule, "anything-but").stream()
                            .map(FilterPatterns::literal));
        }
        String operator = operator(rule);
        return any(
                StrictJson.oneOrMore(rule.path(operator), operator).stream()
                        .map(each -> text(operator, each)));
    }

    private static Predicate<JsonNode> numeric(JsonNode bounds) {
        require(
                bounds.isArray() && (bounds.size() == 2 || bounds.size() == 4),
                bounds,
                "one or two comparisons, such as [\">\", 0, \"<=\", 5]");
        Predicate<JsonNode> first = compared(bounds.path(0).asText(), bounds.path(1));
        return bounds.size() == 2
                ? first
                : first.and(compared(bounds.path(2).asText(), bounds.path(3)));
    }

    private static Predicate<JsonNode> compared(String sign, JsonNode bound) {
        require(bound.isNumber(), bound, "a number");
        IntPredicate holds =
                switch (sign) {
                    case "=" -> order -> order == 0;
                    case "<" -> order -> order < 0;
                    case "<=" -> order -> order <= 0;
                    case ">" -> order -> order > 0;
                    case ">=" -> order -> order >= 0;
                    default ->
                            throw new InvalidArgumentException(
                                    "'" + sign + "' must be =, <, <=, > or >=");
                };
        return node ->
                node.isNumber()
                        && holds.test(Double.compare(node.doubleValue(), bound.doubleValue()));
    }

    private static Predicate<JsonNode> text(String operator, JsonNode operand) {
        boolean ignoresCase =
                List.of("prefix", "suffix").contains(operator)
                        && operand.size() == 1
                        && operand.has(IGNORE_CASE);
        String part =
                StrictJson.text(
                        ignoresCase ? operand.path(IGNORE_CASE) : operand,
                        "the operand of " + operator);
        int length = part.length();
        Predicate<String> test =
                switch (operator) {
                    case "prefix" -> text -> text.regionMatches(ignoresCase, 0, part, 0, length);
                    case "suffix" ->
                            text ->
                                    text.regionMatches(
                                            ignoresCase, text.length() - length, part, 0, length);
                    case IGNORE_CASE -> part::equalsIgnoreCase;
                    case "wildcard" -> wildcard(part)::matches;
                    case "cidr" -> AddressRange.parse(part)::contains;
                    default ->
                            throw new InvalidArgumentException(
                                    "the operator '%s' must be prefix, suffix, equals-ignore-case, wildcard, cidr, numeric, exists or anything-but"
                                            .formatted(operator));
                };
        return node -> node.isTextual() && test.test(node.textValue());
    }

    /// Only `*` is special, and a backslash escapes it.
    private static Glob wildcard(String pattern) {
        return Glob.joined(
                WILDCARD_SYMBOL
                        .matcher(pattern)
                        .results()
                        .map(MatchResult::group)
                        .map(symbol ->
                                switch (symbol) {
                                    case "*" -> Glob.of(symbol);
                                    case "\\*", "\\\\" -> Glob.literal(symbol.substring(1));
                                    default -> Glob.literal(symbol);
                                })
                        .toList());
    }

    private static Predicate<JsonNode> any(Stream<Predicate<JsonNode>> alternatives) {
        List<Predicate<JsonNode>> tests = alternatives.toList();
        return node -> tests.stream().anyMatch(test -> test.test(node));
    }

    private static void require(boolean holds, JsonNode given, String expected) {
        if (!holds) {
            throw new InvalidArgumentException(given + " must be " + expected);
        }
    }
}
