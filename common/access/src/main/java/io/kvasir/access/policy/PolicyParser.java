package io.kvasir.access.policy;

import com.fasterxml.jackson.databind.JsonNode;
import io.kvasir.access.syntax.StrictJson;
import io.kvasir.model.error.InvalidArgumentException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// The parser of IAM's policy grammar.
final class PolicyParser {
    private static final String VERSION = "2012-10-17";
    private static final String VERSION_WITHOUT_VARIABLES = "2008-10-17";
    private static final Pattern PRINCIPAL =
            Pattern.compile(
                    "\\*|\\d{12}|arn:aws[a-z-]*:(iam|sts)::\\d{12}:(root|(user|role|assumed-role|federated-user)/[^*?$]+)");

    private final boolean isResourcePolicy;
    private final boolean hasVariables;

    private PolicyParser(boolean isResourcePolicy, boolean hasVariables) {
        this.isResourcePolicy = isResourcePolicy;
        this.hasVariables = hasVariables;
    }

    static List<Statement> parse(String json, boolean isResourcePolicy) {
        if (json.length() > Policy.CHARS_MAX) {
            throw new InvalidArgumentException(
                    "the policy has "
                            + json.length()
                            + " characters; the limit is "
                            + Policy.CHARS_MAX);
        }
        JsonNode policy = StrictJson.parse(json);
        StrictJson.allowOnly(policy, "the policy", "Version", "Id", "Statement");
        String version = policy.path("Version").asText(VERSION_WITHOUT_VARIABLES);
        if (!version.equals(VERSION) && !version.equals(VERSION_WITHOUT_VARIABLES)) {
            throw new InvalidArgumentException(
                    "Version '"
                            + version
                            + "' must be "
                            + VERSION
                            + " or "
                            + VERSION_WITHOUT_VARIABLES);
        }
        PolicyParser parser = new PolicyParser(isResourcePolicy, version.equals(VERSION));
        List<Statement> statements = new ArrayList<>();
        for (JsonNode node : StrictJson.oneOrMore(policy.path("Statement"), "Statement")) {
            String sid = node.path("Sid").asText("");
            String label =
                    "statement " + (sid.isEmpty() ? Integer.toString(statements.size() + 1) : sid);
            statements.add(StrictJson.within(label, () -> parser.statement(label, node)));
        }
        return List.copyOf(statements);
    }

    private Statement statement(String label, JsonNode node) {
        StrictJson.allowOnly(
                node,
                "the statement",
                "Sid",
                "Effect",
                "Principal",
                "Action",
                "NotAction",
                "Resource",
                "NotResource",
                "Condition");
        String effect = StrictJson.text(node.path("Effect"), "Effect");
        boolean allows = effect.equals("Allow");
        if (!allows && !effect.equals("Deny")) {
            throw new InvalidArgumentException("Effect '" + effect + "' must be Allow or Deny");
        }
        if (node.has("Principal") != isResourcePolicy) {
            throw new InvalidArgumentException(
                    isResourcePolicy
                            ? "a resource policy must have a Principal"
                            : "an identity policy must not have a Principal");
        }
        Optional<List<String>> principals =
                Optional.ofNullable(node.get("Principal")).map(PolicyParser::principals);
        Set<String> actions = actions(node);
        List<String> resources = eitherForm(node, "Resource");
        if (actions.isEmpty() || principals.filter(List::isEmpty).isPresent()) {
            // The statement has only actions or principals of other AWS services, so it never
            // applies. Its conditions are not parsed, because they may use those services' keys.
            return new Statement(
                    label, node, allows, principals, Set.of(), List.of(), false, List.of());
        }
        return new Statement(
                label,
                node,
                allows,
                principals,
                actions,
                checkVariables(resources).stream().map(ArnPattern::new).toList(),
                node.has("NotResource"),
                conditions(node.path("Condition")));
    }

    private static List<String> eitherForm(JsonNode statement, String element) {
        String negated = "Not" + element;
        if (statement.has(element) == statement.has(negated)) {
            throw new InvalidArgumentException(
                    "exactly one of " + element + " and " + negated + " is required");
        }
        String present = statement.has(element) ? element : negated;
        return StrictJson.texts(statement.path(present), present);
    }

    private static Set<String> actions(JsonNode statement) {
        Set<String> named = new LinkedHashSet<>();
        eitherForm(statement, "Action").forEach(pattern -> named.addAll(Actions.matching(pattern)));
        return Actions.ALL.stream()
                .filter(action -> named.contains(action) == statement.has("Action"))
                .collect(Collectors.toUnmodifiableSet());
    }

    private static List<String> principals(JsonNode node) {
        if (node.asText().equals("*")) {
            return List.of("*");
        }
        StrictJson.allowOnly(node, "Principal", "AWS", "Service");
        if (node.has("Service") && !node.has("AWS")) {
            return List.of();
        }
        List<String> names = StrictJson.texts(node.path("AWS"), "Principal");
        for (String name : names) {
            if (!PRINCIPAL.matcher(name).matches()) {
                throw new InvalidArgumentException(
                        "Principal '"
                                + name
                                + "' must be *, an account or an ARN such as "
                                + Account.DEFAULT.userArn("NAME"));
            }
        }
        return names;
    }

    private List<Condition> conditions(JsonNode node) {
        List<Condition> conditions = new ArrayList<>();
        for (String operator : StrictJson.members(node, "Condition").keySet()) {
            Map<String, JsonNode> keys = StrictJson.members(node.path(operator), operator);
            if (keys.isEmpty()) {
                throw new InvalidArgumentException(operator + " must have a condition key");
            }
            for (var key : keys.entrySet()) {
                List<String> values = StrictJson.texts(key.getValue(), key.getKey());
                conditions.add(new Condition(operator, key.getKey(), checkVariables(values)));
            }
        }
        return conditions;
    }

    /// Rejects variables in a policy whose Version does not support them. IAM would take them as
    /// literal text, which the author cannot have meant.
    private List<String> checkVariables(List<String> values) {
        for (String value : values) {
            if (!hasVariables && value.contains("${")) {
                throw new InvalidArgumentException(
                        "the variable in '" + value + "' requires Version " + VERSION);
            }
        }
        return values;
    }
}
