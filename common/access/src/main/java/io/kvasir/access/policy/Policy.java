package io.kvasir.access.policy;

import io.kvasir.access.syntax.StrictJson;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// A parsed IAM policy. Immutable.
public final class Policy {
    public static final int CHARS_MAX = 1 << 20;

    private final String name;
    private final String label;
    private final List<Statement> statements;
    private final Set<String> varyingActions;

    private Policy(String name, String json, boolean isResourcePolicy) {
        this.name = name;
        this.label = isResourcePolicy ? name : "policy " + name;
        this.statements =
                StrictJson.within(label, () -> PolicyParser.parse(json, isResourcePolicy));
        this.varyingActions =
                statements.stream()
                        .filter(Statement::variesByRequest)
                        .flatMap(each -> each.actions().stream())
                        .collect(Collectors.toUnmodifiableSet());
    }

    /// Parses a policy that is attached to a user.
    ///
    /// @throws io.kvasir.model.error.InvalidArgumentException if it is invalid or unsupported
    public static Policy parseIdentity(String name, String json) {
        return new Policy(name, json, false);
    }

    /// Parses a policy that is attached to a table or stream.
    ///
    /// @throws io.kvasir.model.error.InvalidArgumentException if it is invalid or unsupported
    public static Policy parseResource(String json) {
        return new Policy("resource policy", json, true);
    }

    public String name() {
        return name;
    }

    /// Describes the condition keys that no request has, whatever the cluster's settings.
    ///
    /// @param subjectKeys those of the issuers whose sessions the policy can apply to
    public List<String> warnings(List<String> subjectKeys) {
        return warnings(subjectKeys, _ -> Stream.empty());
    }

    /// Also describes the resources and principals that are in another region or account.
    public List<String> warnings(List<String> subjectKeys, Account account) {
        return warnings(subjectKeys, statement -> PolicyWarnings.inAccount(statement, account));
    }

    /// Also describes the resources that are not the table to which this policy is attached.
    public List<String> warnings(List<String> subjectKeys, Account account, String table) {
        return warnings(
                subjectKeys, statement -> PolicyWarnings.onTable(statement, account, table));
    }

    private List<String> warnings(
            List<String> subjectKeys, Function<Statement, Stream<String>> check) {
        return statements.stream()
                .flatMap(each ->
                        Stream.concat(
                                PolicyWarnings.unknownKeys(each, subjectKeys), check.apply(each)))
                .map(text -> label + ": " + text)
                .distinct()
                .toList();
    }

    /// Finds the Deny statements, and the exceptions of Allow statements, that can match no
    /// request.
    public Stream<IneffectiveDeny> ineffectiveDenies(String owner, DenyScope scope) {
        return statements.stream()
                .flatMap(each ->
                        scope
                                .obstacle(each)
                                .map(reason ->
                                        new IneffectiveDeny(
                                                owner,
                                                each.source(),
                                                label + ", " + each.label(),
                                                reason))
                                .stream());
    }

    /// Returns those of the users that a principal or a condition singles out by name.
    public Set<String> usersAmong(Set<String> names) {
        Set<String> found = new TreeSet<>();
        for (Statement statement : statements) {
            principalsAmong(statement, names).forEach(found::add);
            statement.conditions().forEach(each -> each.usersAmong(names).forEach(found::add));
        }
        return found;
    }

    /// Returns those of the users that an Allow names, or that a Deny exempts by name.
    public Set<String> favouredAmong(Set<String> names) {
        Set<String> found = new TreeSet<>();
        for (Statement statement : statements) {
            principalsAmong(statement, names).filter(_ -> statement.allows()).forEach(found::add);
            statement.conditions().stream()
                    .flatMap(each -> each.favouredAmong(names, statement.allows()))
                    .forEach(found::add);
        }
        return found;
    }

    private static Stream<String> principalsAmong(Statement statement, Set<String> names) {
        return statement.principals().orElse(List.of()).stream()
                .map(arn -> arn.substring(arn.lastIndexOf(':') + 1))
                .filter(resource -> resource.startsWith(Condition.USER))
                .map(resource -> resource.substring(Condition.USER.length()))
                .filter(names::contains);
    }

    /// Whether this can withhold an action on some resources, although it is allowed on `*`.
    public boolean makesExceptions(String action) {
        return statements.stream().anyMatch(each -> each.makesExceptions(action));
    }

    /// Whether an Allow spells the action out, without a wildcard.
    public boolean allowsByName(String action) {
        return statements.stream()
                .filter(each -> each.allows() && each.source().has("Action"))
                .flatMap(each -> StrictJson.texts(each.source().path("Action"), "Action").stream())
                .anyMatch(action::equalsIgnoreCase);
    }

    /// Whether any Deny statement names the action.
    public boolean mayDeny(String action) {
        return statements.stream()
                .anyMatch(each -> !each.allows() && each.actions().contains(action));
    }

    boolean variesByRequest(String action) {
        return varyingActions.contains(action);
    }

    boolean allowsOnSomeTable(Context context) {
        return statements.stream().anyMatch(each -> each.allowsOnSomeTable(context));
    }

    boolean allows(String action, Context context) {
        return applies(true, action, context);
    }

    boolean denies(String action, Context context) {
        return applies(false, action, context);
    }

    private boolean applies(boolean allows, String action, Context context) {
        for (Statement statement : statements) {
            if (statement.allows() == allows && statement.mismatch(action, context).isEmpty()) {
                return true;
            }
        }
        return false;
    }

    List<String> explain(Context context) {
        List<String> lines = new ArrayList<>();
        for (Statement statement : statements) {
            String result =
                    statement.mismatch(context.request().action(), context).orElse("applies");
            lines.add(
                    "%s, %s (%s): %s"
                            .formatted(
                                    label,
                                    statement.label(),
                                    statement.allows() ? "Allow" : "Deny",
                                    result));
        }
        return lines;
    }
}
