package io.kvasir.access.user;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.hash.Hasher;
import com.google.common.hash.Hashing;
import java.util.Map;

/// The digest by which servers compare their users. Short secrets are left out, so that nobody can
/// use the digest to confirm a guessed secret. It also ignores what may differ between servers: the
/// order of JSON members, and how an issuer's keys are fetched.
final class UsersDigest {
    /// Generated secrets and all session keys have this length or more.
    private static final int SECRET_CHARS_MIN = 32;

    private UsersDigest() {}

    /// @param file the root of a users file
    static String of(JsonNode file) {
        ObjectNode open = file.deepCopy();
        open.retain("users", "roles", "issuers", "console", "sessionKeys");
        open.path("users").forEach(user -> user.path("keys").forEach(UsersDigest::omitShortSecret));
        open.path("issuers").forEach(issuer -> retain(issuer, "url"));
        retain(open.path("console"), "issuer", "clientId", "scope");
        Hasher hasher = Hashing.sha256().newHasher();
        add(hasher, open);
        return hasher.hash().toString();
    }

    private static void omitShortSecret(JsonNode key) {
        if (key.path("secret").asText().length() < SECRET_CHARS_MIN) {
            retain(key, "id");
        }
    }

    private static void retain(JsonNode node, String... members) {
        if (node instanceof ObjectNode object) {
            object.retain(members);
        }
    }

    private static void add(Hasher hasher, JsonNode node) {
        hasher.putBoolean(node.isObject()).putInt(node.size());
        if (node.isObject()) {
            node.propertyStream()
                    .sorted(Map.Entry.comparingByKey())
                    .forEach(member ->
                            add(hasher.putUnencodedChars(member.getKey()), member.getValue()));
        } else if (node.isArray()) {
            node.forEach(element -> add(hasher, element));
        } else {
            hasher.putUnencodedChars(node.toString());
        }
    }
}
