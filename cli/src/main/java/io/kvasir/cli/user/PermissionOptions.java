package io.kvasir.cli.user;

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

    /// Returns the members of a user that the options set.
    ///
    /// @param previous the tables of the preset if the options name none; empty for all
    ObjectNode members(List<String> previous) {
        ObjectNode user = JsonNodeFactory.instance.objectNode();
        if (!tables.isEmpty() && (preset == null || preset.equals("admin"))) {
            throw new InvalidArgumentException(
                    "--table requires --allow read-write, stream-consumer or read-only");
        }
        tags.forEach((key, value) -> user.withObjectProperty("tags").put(key, value));
        if (preset != null) {
            user.withObjectProperty("policies")
                    .set(preset, Presets.policy(preset, tables.isEmpty() ? previous : tables));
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
        return user;
    }
}
