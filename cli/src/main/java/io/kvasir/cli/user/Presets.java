package io.kvasir.cli.user;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.kvasir.access.policy.Account;
import io.kvasir.access.policy.Actions;
import io.kvasir.access.syntax.StrictJson;
import io.kvasir.access.user.User;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.table.SystemTableNames;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// The policies behind `--allow`. They are written to the users file, where they can be edited.
final class Presets {
    /// The name of the policy behind `--console`.
    static final String CONSOLE = "view-console";

    /// A wildcard before the end would also match the index names of other tables.
    private static final Pattern TABLE = Pattern.compile("[\\w.-]{1,255}\\*?|\\*");

    private static final String TABLES = new Account("*", "*").tableArn("");
    private static final String LIST = "ListTables ListStreams DescribeEndpoints DescribeLimits";
    private static final String READ =
            "GetItem BatchGetItem Query Scan SearchVectors PartiQLSelect ConditionCheckItem Describe* ListTagsOfResource ListStreams GetShardIterator GetRecords";
    private static final String WRITE =
            "PutItem UpdateItem DeleteItem BatchWriteItem PartiQLInsert PartiQLUpdate PartiQLDelete";
    private static final String DEAD_LETTERS = "GetItem Query PutItem DeleteItem";

    private Presets() {}

    /// @param tables names, or prefixes followed by `*`; empty for all
    static JsonNode policy(String preset, List<String> tables) {
        List<String> named = tables.isEmpty() ? List.of("*") : tables;
        return switch (preset) {
            case "admin" -> StrictJson.parse(User.ADMIN_POLICY);
            case "read-write" -> withGroups(forItems(READ + " " + WRITE, named), named);
            case "stream-consumer" -> withGroups(forItems(READ, named), named);
            case "read-only" -> forItems(READ, named);
            default ->
                    throw new InvalidArgumentException(
                            "--allow '"
                                    + preset
                                    + "' must be admin, read-write, stream-consumer or read-only");
        };
    }

    /// Returns the `--table` values of the preset among a user's policies. It is empty if there is
    /// none, or if a condition has been added, without which the same tables would allow more.
    static List<String> tables(JsonNode policies) {
        return Stream.of("read-write", "stream-consumer", "read-only")
                .flatMap(preset -> policies.path(preset).path("Statement").valueStream())
                .filter(statement -> statement.path("Sid").asText().equals("Items"))
                .filter(statement -> statement.path("Effect").asText().equals("Allow"))
                .filter(statement -> statement.has("Resource") && !statement.has("Condition"))
                .flatMap(statement ->
                        StrictJson.texts(statement.path("Resource"), "Resource").stream())
                .filter(arn -> arn.startsWith(TABLES))
                .map(arn -> arn.substring(TABLES.length()))
                .filter(TABLE.asMatchPredicate())
                .distinct()
                .toList();
    }

    /// The policy behind `--console`.
    ///
    /// @param tables names, or prefixes followed by `*`; empty for all
    static JsonNode console(List<String> tables) {
        ObjectNode policy = JsonNodeFactory.instance.objectNode().put("Version", "2012-10-17");
        ObjectNode statement =
                policy.withArrayProperty("Statement")
                        .addObject()
                        .put("Effect", "Allow")
                        .put("Action", Actions.VIEW_CONSOLE);
        if (tables.isEmpty() || tables.contains("*")) {
            statement.put("Resource", "*");
        } else {
            tables.forEach(table -> statement.withArrayProperty("Resource").add(arn(table)));
        }
        return policy;
    }

    private static String arn(String table) {
        if (!TABLE.matcher(table).matches()) {
            throw new InvalidArgumentException(
                    "--table '" + table + "' must be a table name, or a prefix followed by *");
        }
        return TABLES + table;
    }

    private static ObjectNode forItems(String actions, List<String> tables) {
        ObjectNode policy = JsonNodeFactory.instance.objectNode().put("Version", "2012-10-17");
        allow(policy, "List", LIST).put("Resource", "*");
        ArrayNode resources = allow(policy, "Items", actions).putArray("Resource");
        for (String table : tables) {
            resources.add(arn(table)).add(arn(table) + "/*");
        }
        return policy;
    }

    /// Adds access to the tables' consumer groups and their dead letters.
    private static ObjectNode withGroups(ObjectNode policy, List<String> tables) {
        ArrayNode groups =
                allow(policy, "TriggerDeadLetters", DEAD_LETTERS)
                        .put("Resource", TABLES + SystemTableNames.GROUPS)
                        .putObject("Condition")
                        .putObject("ForAllValues:StringLike")
                        .putArray("dynamodb:LeadingKeys");
        tables.forEach(table -> groups.add(table + "/*"));
        return policy;
    }

    private static ObjectNode allow(ObjectNode policy, String sid, String actions) {
        ObjectNode statement =
                policy.withArrayProperty("Statement")
                        .addObject()
                        .put("Sid", sid)
                        .put("Effect", "Allow");
        for (String action : actions.split(" ", -1)) {
            statement.withArrayProperty("Action").add("dynamodb:" + action);
        }
        return statement;
    }
}
