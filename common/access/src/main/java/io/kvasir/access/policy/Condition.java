package io.kvasir.access.policy;

import io.kvasir.access.syntax.AddressRange;
import io.kvasir.model.error.InvalidArgumentException;
import java.math.BigDecimal;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// One operator applied to one condition key.
final class Condition {
    /// The start of the last part of a user's ARN.
    static final String USER = "user/";

    private static final String FOR_ALL = "ForAllValues:";
    private static final Pattern OPERATOR =
            Pattern.compile(
                    "Null|(?<set>ForAllValues:|ForAnyValue:)?"
                            + "(?<test>String(Not)?(Equals|EqualsIgnoreCase|Like)|Arn(Not)?(Equals|Like)"
                            + "|(Date|Numeric)((Not)?Equals|(Less|Greater)Than(Equals)?)"
                            + "|(Not)?IpAddress|Bool|BinaryEquals)"
                            + "(IfExists)?");

    private final String operator;
    private final KeyName name;
    private final @Nullable String setOperator;
    private final boolean isNegated;
    private final boolean matchesEverything;
    private final List<String> values;
    private final List<KeyName> keys = new ArrayList<>();
    private final Set<ConditionKey> inputs = EnumSet.noneOf(ConditionKey.class);
    private final List<BiPredicate<String, Context>> alternatives = new ArrayList<>();

    Condition(String operator, String key, List<String> values) {
        Matcher parts = OPERATOR.matcher(operator);
        if (!parts.matches()) {
            throw new InvalidArgumentException(
                    "unsupported condition operator '"
                            + operator
                            + "'; supported are the String, Arn, Numeric, Date, Binary, IpAddress, Bool and Null operators");
        }
        String test = operator.equals("Null") ? operator : parts.group("test").replace("Not", "");
        this.operator = operator;
        name = KeyName.parse(key);
        setOperator = parts.group("set");
        isNegated = operator.contains("Not");
        matchesEverything = test.equals("StringLike") && values.contains("*");
        if (!fits(test, name.key().type())) {
            throw new InvalidArgumentException(operator + " does not fit the type of " + key);
        }
        this.values = List.copyOf(values);
        keys.add(name);
        // An unknown key has no value to compare.
        if (name.key().type() != ConditionKey.Type.ANY || test.equals("Null")) {
            values.forEach(value -> alternatives.add(comparison(test, value)));
        } else if (name.key() != ConditionKey.OTHER
                || (name.isSubject() && (test.startsWith("String") || test.startsWith("Arn")))) {
            values.forEach(value -> addIfValid(test, value));
        }
        keys.forEach(each -> inputs.add(each.key()));
    }

    private void addIfValid(String test, String value) {
        try {
            alternatives.add(comparison(test, value));
        } catch (InvalidArgumentException _) {
            // The invalid value matches nothing. It is not rejected, because releases that did not
            // know this key stored its values unchecked.
        }
    }

    /// The tested key, and the variables in its values.
    List<KeyName> keys() {
        return keys;
    }

    List<String> values() {
        return values;
    }

    /// Whether a request that has the key must match one of the values.
    boolean needsMatch() {
        return !isNegated && !operator.equals("Null");
    }

    boolean hasValidValue() {
        return !alternatives.isEmpty();
    }

    /// The values that the caller's ARN or account is compared with.
    List<String> principals() {
        return name.key() == ConditionKey.PRINCIPAL_ARN
                        || name.key() == ConditionKey.PRINCIPAL_ACCOUNT
                ? values
                : List.of();
    }

    /// Returns those of the users whose name or ARN a value matches, ignoring case. A pattern for
    /// everybody, such as `user/*`, singles out nobody.
    Stream<String> usersAmong(Set<String> names) {
        if (name.key() != ConditionKey.USERNAME && name.key() != ConditionKey.PRINCIPAL_ARN) {
            return Stream.empty();
        }
        String prefix = name.key() == ConditionKey.USERNAME ? "" : USER;
        return values.stream()
                .map(value -> value.substring(value.lastIndexOf(':') + 1))
                .map(value -> Glob.of(value.toLowerCase(Locale.ROOT)))
                .filter(pattern -> !pattern.matches(prefix))
                .flatMap(pattern ->
                        names.stream()
                                .filter(user ->
                                        pattern.matches(prefix + user.toLowerCase(Locale.ROOT))));
    }

    /// Returns those of the users for whose exact name this makes a statement more permissive. A
    /// pattern such as `app-*` is meant for future users too.
    Stream<String> favouredAmong(Set<String> names, boolean allows) {
        return allows == isNegated
                ? Stream.empty()
                : usersAmong(names)
                        .filter(user ->
                                values.stream()
                                        .anyMatch(value ->
                                                user.equalsIgnoreCase(
                                                        value.substring(
                                                                value.lastIndexOf('/') + 1))));
    }

    private static boolean fits(String test, ConditionKey.Type type) {
        return test.equals("Null")
                || switch (type) {
                    case ANY -> true;
                    case STRING, STRINGS -> !test.startsWith("Date") && !test.equals("IpAddress");
                    case BOOLEAN -> test.equals("Bool") || test.startsWith("String");
                    case ADDRESS -> test.equals("IpAddress");
                    case DATE -> test.startsWith("Date");
                };
    }

    private BiPredicate<String, Context> comparison(String test, String value) {
        if (test.startsWith("String")) {
            Template template =
                    new Template(value, test.endsWith("Like") ? Glob::of : Glob::literal);
            keys.addAll(template.keys());
            boolean ignoresCase = test.endsWith("IgnoreCase");
            return (actual, context) -> template.matches(actual, ignoresCase, context);
        }
        if (test.startsWith("Arn")) {
            ArnPattern pattern = new ArnPattern(value);
            pattern.variables().forEach(keys::add);
            return (actual, context) -> pattern.matches(ArnPattern.split(actual), context);
        }
        if (test.startsWith("Date")) {
            Instant limit =
                    date(value)
                            .orElseThrow(() ->
                                    new InvalidArgumentException(
                                            "date '"
                                                    + value
                                                    + "' must be epoch seconds or like 2030-01-31T12:00:00Z"));
            return (actual, _) ->
                    date(actual).filter(each -> admits(test, each.compareTo(limit))).isPresent();
        }
        if (test.startsWith("Numeric")) {
            BigDecimal limit =
                    number(value)
                            .orElseThrow(() ->
                                    new InvalidArgumentException(
                                            test + " value '" + value + "' must be a number"));
            return (actual, _) ->
                    number(actual).filter(each -> admits(test, each.compareTo(limit))).isPresent();
        }
        if (test.equals("BinaryEquals")) {
            String expected = canonicalBase64(value);
            return (actual, _) -> actual.equals(expected);
        }
        if (test.equals("IpAddress")) {
            AddressRange range = AddressRange.parse(value);
            return (actual, _) -> range.contains(actual);
        }
        if (!value.equalsIgnoreCase("true") && !value.equalsIgnoreCase("false")) {
            throw new InvalidArgumentException(
                    test + " value '" + value + "' must be true or false");
        }
        return (actual, _) -> actual.equalsIgnoreCase(value);
    }

    private static boolean admits(String test, int order) {
        return order == 0 ? test.endsWith("Equals") : test.contains(order < 0 ? "Less" : "Greater");
    }

    private static Optional<BigDecimal> number(String text) {
        try {
            return Optional.of(new BigDecimal(text));
        } catch (NumberFormatException _) {
            return Optional.empty();
        }
    }

    private static String canonicalBase64(String text) {
        try {
            return Base64.getEncoder().encodeToString(Base64.getDecoder().decode(text));
        } catch (IllegalArgumentException _) {
            throw new InvalidArgumentException("BinaryEquals value '" + text + "' must be Base64");
        }
    }

    private static Optional<Instant> date(String text) {
        try {
            // A number is in epoch seconds, but only from five digits on: four would be a year.
            return Optional.of(
                    text.matches("\\d{5,12}")
                            ? Instant.ofEpochSecond(Long.parseLong(text))
                            : OffsetDateTime.parse(text.contains("T") ? text : text + "T00:00Z")
                                    .toInstant());
        } catch (DateTimeException _) {
            return Optional.empty();
        }
    }

    /// @param allows whether the statement's effect is Allow
    boolean holds(Context context, boolean allows) {
        if (!Collections.disjoint(inputs, context.request().unknown)) {
            return allows;
        }
        List<String> actual = context.values(name);
        boolean hasEvery = context.request().every.contains(name.key());
        boolean isAbsent = actual.isEmpty() && !hasEvery;
        if (operator.equals("Null")) {
            return accepts(Boolean.toString(isAbsent), context);
        }
        if (isAbsent) {
            return operator.endsWith("IfExists")
                    || (setOperator == null ? isNegated : setOperator.equals(FOR_ALL));
        }
        if (hasEvery) {
            // The request has every value of the key, so some match and some do not, unless the
            // pattern is `*`. Decide against the caller: an Allow does not apply, and a Deny does.
            return matchesEverything ? !isNegated : !allows;
        }
        // If the key has several values and there is no set operator, use the stricter reading: an
        // Allow needs all values to match, and a Deny only one.
        boolean needsAll = setOperator == null ? allows : setOperator.equals(FOR_ALL);
        for (String value : actual) {
            if (accepts(value, context) != needsAll) {
                return !needsAll;
            }
        }
        return needsAll;
    }

    private boolean accepts(String value, Context context) {
        for (BiPredicate<String, Context> alternative : alternatives) {
            if (alternative.test(value, context)) {
                return !isNegated;
            }
        }
        return isNegated;
    }

    @Override
    public String toString() {
        return operator + " on " + name.key().iamName() + name.tag();
    }
}
