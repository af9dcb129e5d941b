package io.kvasir.access.role;

import com.fasterxml.jackson.databind.JsonNode;
import io.kvasir.access.oidc.CodeFlow;
import io.kvasir.access.oidc.Issuer;
import io.kvasir.access.syntax.StrictJson;
import io.kvasir.model.error.InvalidArgumentException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// The roles of a users file, with their issuers, session keys and the console's client.
public final class Roles {
    private final Map<String, Issuer> issuers = new LinkedHashMap<>();
    private final Map<String, Role> byName = new LinkedHashMap<>();
    private final Optional<CodeFlow> console;

    /// The first signs new sessions.
    final List<SessionKey> keys;

    /// @param file the root of the users file
    /// @throws InvalidArgumentException if any part is invalid
    public Roles(JsonNode file) {
        StrictJson.members(file.path("issuers"), "issuers").forEach(this::addIssuer);
        for (var role : StrictJson.members(file.path("roles"), "roles").entrySet()) {
            String name = role.getKey();
            byName.put(
                    name,
                    StrictJson.within(
                            "role " + name,
                            () -> Role.parse(name, role.getValue(), this::issuerOf)));
        }
        console =
                Optional.ofNullable(file.get("console"))
                        .map(node ->
                                StrictJson.within(
                                        "console", () -> CodeFlow.parse(node, issuerOf(node))));
        if (!byName.isEmpty() && !file.has("sessionKeys")) {
            throw new InvalidArgumentException(
                    "roles need sessionKeys, a list of random secrets; generate one with `openssl rand -hex 32`");
        }
        keys =
                file.has("sessionKeys")
                        ? StrictJson.texts(file.path("sessionKeys"), "sessionKeys").stream()
                                .map(SessionKey::new)
                                .toList()
                        : List.of();
    }

    private void addIssuer(String name, JsonNode node) {
        Issuer issuer = StrictJson.within("issuer " + name, () -> Issuer.parse(node));
        // Roles identify an issuer by its URL. If two issuers had the same one, tokens signed with
        // one's keys would be valid for the other's roles.
        if (issuers.values().stream().anyMatch(other -> other.url().equals(issuer.url()))) {
            throw new InvalidArgumentException(
                    "issuer %s: another issuer has the url '%s'".formatted(name, issuer.url()));
        }
        issuers.put(name, issuer);
    }

    private Issuer issuerOf(JsonNode node) {
        String name = StrictJson.text(node.path("issuer"), "issuer");
        Issuer issuer = issuers.get(name);
        if (issuer == null) {
            throw new InvalidArgumentException(
                    "issuer '" + name + "' is not one of the issuers " + issuers.keySet());
        }
        return issuer;
    }

    /// In the order of the file.
    public List<Role> all() {
        return List.copyOf(byName.values());
    }

    public Optional<Role> named(String name) {
        return Optional.ofNullable(byName.get(name));
    }

    public List<Issuer> issuers() {
        return List.copyOf(issuers.values());
    }

    public List<String> subjectKeys() {
        return issuers.values().stream().map(Issuer::subjectKey).toList();
    }

    /// Empty if the console has no single sign-on.
    public Optional<CodeFlow> console() {
        return console;
    }
}
