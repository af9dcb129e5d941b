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
                    "Limit a preset other than admin to these tables; a final * matches any suffix. Default: those of the user's current preset, or all.")
    private List<String> tables = new ArrayList<>();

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

    /// Whether a preset for items is attached without naming its tables.
    boolean omitsTables() {
        return preset != null && !preset.equals("admin") && tables.isEmpty();
    }

    boolean isEmpty() {
        return preset == null
                && tables.isEmpty()
                && console == null
                && files.isEmpty()
                && tags.isEmpty();
    }

    /// Returns the members of a user that the options set.
    ///
    /// @param current the user's policies so far
    ObjectNode members(JsonNode current) {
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
            String name = String.valueOf(file.getFileName()).replaceFirst("\\.json$", "");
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
        List<String> visible = tables.isEmpty() ? Presets.tables(user.path("policies")) : tables;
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
