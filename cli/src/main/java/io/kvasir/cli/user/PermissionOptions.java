package io.kvasir.cli.user;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.kvasir.access.policy.Policy;
import io.kvasir.access.syntax.StrictJson;
import io.kvasir.access.user.UsersFile;
import io.kvasir.model.error.InvalidArgumentException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// Options for a user's policies and tags.
final class PermissionOptions {
    @Option(
            names = "--allow",
            paramLabel = "PRESET",
            description =
                    "Attach a predefined policy: admin, read-write, read-only, or stream-consumer, which reads and runs consumer groups and triggers.")
    private @Nullable String preset;

    @Option(
            names = "--table",
            paramLabel = "TABLE",
            split = ",",
            description =
                    "Limit a preset other than admin to these tables; a final * matches any suffix. Default: all for a new user or an administrator, else those of its current preset.")
    private @Nullable List<String> named;

    @Option(
            names = "--console",
            negatable = true,
            description =
                    "Let the user open the console, and see there the tables of its preset, or those of --table.")
    private @Nullable Boolean console;

    @Option(
            names = "--policy",
            paramLabel = "FILE",
            description = "Attach a copy of this IAM policy. Repeatable.")
    private List<Path> files = new ArrayList<>();

    @Option(
            names = "--tag",
            paramLabel = "KEY=VALUE",
            description = "A value of aws:PrincipalTag/KEY. Repeatable.")
    private Map<String, String> tags = new LinkedHashMap<>();

    private List<String> tables() {
        if (named != null && named.isEmpty()) {
            throw new InvalidArgumentException("--table names no table; pass '*' for all");
        }
        return named == null ? List.of() : named;
    }

    boolean isEmpty() {
        return preset == null
                && named == null
                && console == null
                && files.isEmpty()
                && tags.isEmpty();
    }

    /// Changes a user, who gains no access that the options do not ask for.
    ///
    /// @param replaces whether to remove the Deny statements and tags that the options lack
    /// @return a warning for each policy whose Deny statements were kept or removed
    List<String> update(String name, ObjectNode user, boolean replaces) {
        JsonNode current = user.path("policies");
        if (preset != null
                && !preset.equals("admin")
                && named == null
                && Presets.tables(current).isEmpty()
                && current.valueStream().noneMatch(Presets.policy("admin", List.of())::equals)) {
            throw new InvalidArgumentException(
                    name
                            + " has no preset whose tables to keep; pass --table, or --table '*' for all");
        }
        // A tag can be what a Deny depends on, or an Allow, so neither outcome is a safe default.
        List<String> dropped =
                user.path("tags")
                        .propertyStream()
                        .map(Map.Entry::getKey)
                        .filter(tag -> !tags.isEmpty() && !tags.containsKey(tag))
                        .toList();
        if (!dropped.isEmpty() && !replaces) {
            throw new InvalidArgumentException(
                    "%s also has the tags %s, which policies may depend on; repeat them, or remove them with --replace"
                            .formatted(name, dropped));
        }
        ObjectNode members = members(current);
        user.setAll(members);
        return members.get("policies") instanceof ObjectNode next
                ? keepDenies(current, next, replaces)
                : List.of();
    }

    /// A file of a policy's name is a new version of that policy, and replaces all of it.
    private List<String> keepDenies(JsonNode current, ObjectNode next, boolean replaces) {
        List<String> warnings = new ArrayList<>();
        current.forEachEntry((policy, document) -> {
            List<JsonNode> denies =
                    StrictJson.oneOrMore(document.path("Statement"), "Statement").stream()
                            .filter(statement -> statement.path("Effect").asText().equals("Deny"))
                            .toList();
            if (denies.isEmpty() || next.valueStream().anyMatch(document::equals)) {
                return;
            }
            if (replaces || files.stream().map(PermissionOptions::name).anyMatch(policy::equals)) {
                warnings.add("replaced the policy " + policy + ", which had a Deny");
                return;
            }
            String free = policy;
            while (next.has(free)) {
                free += "-deny";
            }
            ObjectNode kept = next.putObject(free).setAll((ObjectNode) document);
            kept.putArray("Statement").addAll(denies);
            warnings.add(
                    "kept the Deny statements of policy " + policy + "; --replace removes them");
        });
        return warnings;
    }

    private static String name(Path policy) {
        return String.valueOf(policy.getFileName()).replaceFirst("\\.json$", "");
    }

    /// Returns the members of a user that the options set.
    ///
    /// @param current the user's policies so far
    ObjectNode members(JsonNode current) {
        List<String> tables = tables();
        List<String> own = tables.isEmpty() ? Presets.tables(current) : tables;
        ObjectNode user = JsonNodeFactory.instance.objectNode();
        if (!tables.isEmpty()
                && (preset == null ? !Boolean.TRUE.equals(console) : preset.equals("admin"))) {
            throw new InvalidArgumentException(
                    "--table requires --allow read-write, stream-consumer or read-only, or --console");
        }
        tags.forEach((key, value) -> user.withObjectProperty("tags").put(key, value));
        if (preset != null) {
            user.withObjectProperty("policies").set(preset, Presets.policy(preset, own));
        }
        for (Path file : files) {
            String name = name(file);
            String json = StrictJson.within("policy " + file, () -> UsersFile.read(file));
            var _ = Policy.parseIdentity(file.toString(), json);
            if (user.withObjectProperty("policies").replace(name, StrictJson.parse(json)) != null) {
                throw new InvalidArgumentException(
                        "two policies are named '" + name + "'; rename " + file);
            }
        }
        if (console != null) {
            setConsole(user, current, console);
        } else if (preset != null) {
            keepConsole(user.withObjectProperty("policies"), current, own);
        }
        return user;
    }

    /// On its own, `--console` or `--no-console` keeps the user's other policies.
    private void setConsole(ObjectNode user, JsonNode current, boolean isWanted) {
        if (!user.has("policies")) {
            user.set("policies", current.isObject() ? current.deepCopy() : user.objectNode());
            user.withObjectProperty("policies").remove(Presets.CONSOLE);
        }
        if (!isWanted || user.path("policies").has("admin")) {
            return;
        }
        List<String> visible = named == null ? Presets.tables(user.path("policies")) : named;
        if (visible.isEmpty()) {
            throw new InvalidArgumentException(
                    "--console needs the user's tables; pass --allow or --table, or --table '*' for all");
        }
        user.withObjectProperty("policies").putIfAbsent(Presets.CONSOLE, Presets.console(visible));
    }

    /// Access to the console follows a new preset to its tables only if it had those of the old
    /// one. Any other grant stays as it is, because it may be narrower.
    private static void keepConsole(ObjectNode policies, JsonNode current, List<String> own) {
        JsonNode granted = current.path(Presets.CONSOLE);
        if (!granted.isMissingNode() && !policies.has("admin")) {
            boolean follows = granted.equals(Presets.console(Presets.tables(current)));
            policies.putIfAbsent(Presets.CONSOLE, follows ? Presets.console(own) : granted);
        }
    }
}
