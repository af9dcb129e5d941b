package io.kvasir.access.policy;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// One statement of a policy.
///
/// @param label its Sid or number
/// @param source its JSON, by which an unchanged statement is recognized
/// @param principals absent in an identity policy
/// @param actions with wildcards and NotAction resolved
/// @param excludesResources whether `resources` came from NotResource
record Statement(
        String label,
        JsonNode source,
        boolean allows,
        Optional<List<String>> principals,
        Set<String> actions,
        List<ArnPattern> resources,
        boolean excludesResources,
        List<Condition> conditions) {
    /// Returns why the statement does not apply, or nothing if it does.
    Optional<String> mismatch(String action, Context context) {
        if (!actions.contains(action)) {
            return Optional.of("the action does not match");
        }
        if (principals.isPresent()
                && !matches(context, each -> namesCaller(principals.get(), each))) {
            return Optional.of("the principal does not match");
        }
        if (isNamed(context) == excludesResources) {
            return Optional.of("the resource does not match");
        }
        if (allows
                && context.resource().getLast().startsWith(ArnPattern.SYSTEM_TABLES)
                && !namesResource(context, true)) {
            return Optional.of("wildcards do not allow system tables");
        }
        for (Condition condition : conditions) {
            if (!holds(condition, context)) {
                return Optional.of("the condition " + condition + " is false");
            }
        }
        return Optional.empty();
    }

    /// Whether this allows the request's action on some table, which need not exist.
    boolean allowsOnSomeTable(Context context) {
        return allows
                && actions.contains(context.request().action())
                && (excludesResources
                        || resources.stream()
                                .anyMatch(each -> each.admitsTables(context.request().account)))
                && conditions.stream().allMatch(each -> each.holds(context, true));
    }

    /// Whether this can withhold an action on some resources, although it is allowed on `*`.
    boolean makesExceptions(String action) {
        boolean testsTags =
                conditions.stream()
                        .flatMap(each -> each.keys().stream())
                        .anyMatch(name -> name.key() == ConditionKey.RESOURCE_TAG);
        return actions.contains(action)
                && (testsTags
                        || excludesResources
                        || (!allows
                                && resources.stream().noneMatch(ArnPattern::matchesEverything)));
    }

    /// Whether a condition or a variable has a key that [ConditionKey#variesByRequest].
    boolean variesByRequest() {
        return Stream.concat(
                        conditions.stream().flatMap(each -> each.keys().stream()),
                        resources.stream().flatMap(ArnPattern::variables))
                .anyMatch(name -> name.key().variesByRequest());
    }

    /// An Allow grants nothing under the next name of a region and account.
    private boolean matches(Context context, Predicate<Context> test) {
        return allows ? test.test(context) : context.underAnyName(test);
    }

    private boolean holds(Condition condition, Context context) {
        return condition.needsMatch()
                ? matches(context, each -> condition.holds(each, allows))
                : !context.underAnyName(each -> !condition.holds(each, allows));
    }

    private boolean isNamed(Context context) {
        return (allows && !excludesResources)
                ? namesResource(context, false)
                : context.underAnyName(each -> namesResource(each, false));
    }

    private boolean namesResource(Context context, boolean asSystemTable) {
        boolean withholds = allows == excludesResources;
        // To withhold a prefix, a statement need only name one resource under it.
        boolean isPrefix = withholds && context.request().isPrefix;
        for (ArnPattern pattern : resources) {
            Predicate<List<String>> matches = arn -> pattern.matches(arn, isPrefix, context);
            if ((!asSystemTable || pattern.namesSystemTable())
                    && (withholds
                            ? context.inAnyRegion(matches)
                            : matches.test(context.resource()))) {
                return true;
            }
        }
        return false;
    }

    /// Whether a resource policy's principals include the caller. A Deny also applies to a caller
    /// if it names the caller's account. An Allow for an account grants nothing by itself: as in
    /// IAM, it leaves the decision to the identity policies. An Allow for `*` does not cover
    /// callers without credentials, because DynamoDB has no such callers.
    private boolean namesCaller(List<String> names, Context context) {
        if (names.contains(context.userArn())
                || names.contains(context.identity().principalArn(context.account()))) {
            return true;
        }
        if (allows) {
            return names.contains("*") && !context.identity().name().equals(Identity.ANONYMOUS);
        }
        String account = context.account().id();
        return names.contains("*")
                || names.contains(account)
                || names.contains("arn:aws:iam::" + account + ":root");
    }
}
