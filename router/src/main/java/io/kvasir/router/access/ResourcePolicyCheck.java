package io.kvasir.router.access;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.kvasir.access.policy.Actions;
import io.kvasir.access.policy.Policy;
import io.kvasir.access.syntax.StrictJson;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.table.Table;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// The validation of a new resource policy beyond its grammar. Stored policies are exempt.
public final class ResourcePolicyCheck {
    private static final Pattern NOT_ON_STREAMS = Pattern.compile("(?i)dynamodb:ListStreams");
    private static final Pattern NOT_ON_TABLES =
            Pattern.compile(
                    "(?i)dynamodb:(DescribeStream|GetRecords|GetShardIterator|ListStreams)");

    private ResourcePolicyCheck() {}

    /// As in DynamoDB, a table's policy cannot name stream actions, and no policy `ListStreams`.
    /// Nor can it name the actions that set up backups or link regions, which concern no table.
    ///
    /// @throws InvalidArgumentException if the policy names one
    public static void requireValidActions(String document, boolean isOfStream) {
        List<JsonNode> statements = statements(StrictJson.parse(document));
        Pattern misplaced = isOfStream ? NOT_ON_STREAMS : NOT_ON_TABLES;
        List<String> invalid =
                Stream.concat(
                                patterns(statements, "Action")
                                        .filter(misplaced.asMatchPredicate().or(Actions::isSetup)),
                                patterns(statements, "NotAction").filter(Actions::isSetup))
                        .map(action -> '"' + action + '"')
                        .distinct()
                        .toList();
        if (!invalid.isEmpty()) {
            throw new InvalidArgumentException(
                    "Invalid policy document: The following action names are invalid: "
                            + String.join(", ", invalid));
        }
    }

    /// Rejects a policy that would be stored and then ignored, in whole or in one Deny.
    ///
    /// @param review empty if the router has no users
    /// @param isTrial whether the router stores policies although it has no users
    /// @param table the resource's, unless it is new
    /// @throws InvalidArgumentException with the remedy
    public static void requireEnforced(
            Optional<DenyReview> review,
            boolean isTrial,
            Resource resource,
            Optional<Table> table,
            String document) {
        if (review.isPresent()) {
            review.get().checkResource(resource, table, Policy.parseResource(document));
        } else if (!isTrial) {
            throw new InvalidArgumentException(
                    "this router has no users, so it would ignore a resource policy; set users or cluster-config on all routers");
        }
    }

    private static Stream<String> patterns(List<JsonNode> statements, String member) {
        return statements.stream()
                .filter(statement -> statement.has(member))
                .flatMap(statement -> StrictJson.texts(statement.path(member), member).stream());
    }

    /// Returns the document without its conditions, for an endpoint that evaluates none.
    public static String withoutConditions(String document) {
        JsonNode policy = StrictJson.parse(document);
        for (JsonNode statement : statements(policy)) {
            if (statement instanceof ObjectNode members && members.path("Condition").isObject()) {
                members.remove("Condition");
            }
        }
        return policy.toString();
    }

    private static List<JsonNode> statements(JsonNode policy) {
        return StrictJson.oneOrMore(policy.path("Statement"), "Statement");
    }
}
