package io.kvasir.access.user;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.collect.ImmutableSet;
import com.google.common.collect.Sets;
import io.kvasir.access.syntax.StrictJson;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.proto.internal.v1.ConfigDocument;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BinaryOperator;

/// One version of the users that a cluster holds, which callers edit without seeing its secrets.
public final class UsersDocument {
    public static final String EMPTY = "{\"users\": {}}";

    /// The start of a placeholder for a secret. Followed by the version and a number, it is long
    /// enough to pass validation as any kind of secret.
    private static final String PLACEHOLDER = "unchanged-secret-of-version-";

    /// The top-level members that map names to entries, and are compared and merged entry by entry.
    private static final List<String> SECTIONS = List.of("users", "roles", "issuers");

    private record Slot(String place, String placeholder) {}

    private final ObjectNode root;
    private final ObjectNode redacted;
    private final Map<Slot, String> secrets = new HashMap<>();

    public UsersDocument(ConfigDocument stored) {
        root = parse(stored.getText());
        redacted = root.deepCopy();
        replaceSecrets(
                redacted,
                (place, secret) -> {
                    String placeholder =
                            PLACEHOLDER + stored.getVersion() + "-number-" + secrets.size();
                    secrets.put(new Slot(place, placeholder), secret);
                    return placeholder;
                });
    }

    /// Parses a users file for editing. Blank text has no users.
    public static ObjectNode parse(String text) {
        if (StrictJson.parse(text.isBlank() ? EMPTY : text) instanceof ObjectNode file
                && file.path("users").isObject()) {
            return file;
        }
        throw new InvalidArgumentException("users must be a JSON object");
    }

    public static boolean hasPlaceholders(String text) {
        return text.contains('"' + PLACEHOLDER);
    }

    /// A valid users file with a placeholder for each secret.
    public String redacted() {
        return redacted.toString();
    }

    /// Puts the secrets back into an edited copy of [#redacted].
    ///
    /// @throws InvalidArgumentException if it is invalid, or has a placeholder of another version
    ///   or place
    public String restored(String edited) {
        // Validated first, so that no error can quote a stored secret.
        var _ = Users.parse(edited);
        ObjectNode file = parse(edited);
        replaceSecrets(
                file,
                (place, text) -> {
                    String secret =
                            text.startsWith(PLACEHOLDER)
                                    ? secrets.get(new Slot(place, text))
                                    : text;
                    if (secret == null) {
                        throw new InvalidArgumentException(
                                "a secret is a placeholder that was moved, or that belongs to another version of the users; export them again");
                    }
                    return secret;
                });
        return file.toString();
    }

    /// @param change receives the place of a secret and its text
    private static void replaceSecrets(ObjectNode file, BinaryOperator<String> change) {
        for (JsonNode user : file.path("users")) {
            for (JsonNode key : user.path("keys")) {
                replace(key, "secret", "key " + key.path("id"), change);
            }
        }
        replace(file, "sessionKeys", "session", change);
        JsonNode console = file.path("console");
        // The client secret is sent to the issuer, so its place includes the issuer's URL. An edit
        // that changes the URL must supply the secret again.
        JsonNode issuer = file.path("issuers").path(console.path("issuer").asText());
        replace(console, "clientSecret", "console " + issuer.path("url"), change);
    }

    private static void replace(
            JsonNode parent, String member, String place, BinaryOperator<String> change) {
        if (parent.get(member) instanceof ArrayNode list) {
            for (int i = 0; i < list.size(); i++) {
                list.set(i, change.apply(place, list.get(i).asText()));
            }
        } else if (parent instanceof ObjectNode object && object.has(member)) {
            object.put(member, change.apply(place, object.get(member).asText()));
        }
    }

    /// Describes how another version differs, without secrets.
    ///
    /// @return the new content of each changed part, such as `users/ann`, or `removed`
    public Map<String, String> changesTo(String text) {
        ObjectNode next = parse(text);
        Map<String, JsonNode> before = parts(root);
        Map<String, JsonNode> after = parts(next.deepCopy());
        replaceSecrets(next, (_, _) -> "hidden");
        Map<String, String> changes = new LinkedHashMap<>();
        before.keySet().stream()
                .filter(name -> !after.containsKey(name))
                .forEach(name -> changes.put(name, "removed"));
        parts(next)
                .forEach((name, shown) -> {
                    if (!Objects.equals(before.get(name), after.get(name))) {
                        changes.put(name, shown.toString());
                    }
                });
        return changes;
    }

    private static Map<String, JsonNode> parts(JsonNode file) {
        Map<String, JsonNode> parts = new LinkedHashMap<>();
        file.forEachEntry((member, value) -> {
            if (SECTIONS.contains(member)) {
                value.forEachEntry((name, part) -> parts.put(member + "/" + name, part));
            } else {
                parts.put(member, value);
            }
        });
        return parts;
    }

    /// Returns the names of the users that only one of two users files has.
    public static Set<String> addedOrRemoved(String before, String after) {
        return new TreeSet<>(Sets.symmetricDifference(names(before), names(after)));
    }

    private static Set<String> names(String file) {
        return ImmutableSet.copyOf(parse(file).path("users").fieldNames());
    }

    /// Adds the content of one valid users file to another.
    ///
    /// @return the parts that both have; if there are any, nothing is added
    public static List<String> addAll(ObjectNode target, ObjectNode added) {
        Set<String> present = parts(target).keySet();
        List<String> shared = parts(added).keySet().stream().filter(present::contains).toList();
        if (shared.isEmpty()) {
            added.forEachEntry((member, value) -> {
                if (SECTIONS.contains(member)) {
                    value.forEachEntry(target.withObjectProperty(member)::set);
                } else {
                    target.set(member, value);
                }
            });
        }
        return shared;
    }
}
