package io.kvasir.access.role;

import com.fasterxml.jackson.databind.JsonNode;
import io.kvasir.access.oidc.Issuer;
import io.kvasir.access.policy.Glob;
import io.kvasir.access.policy.Identity;
import io.kvasir.access.policy.Policy;
import io.kvasir.access.syntax.StrictJson;
import io.kvasir.model.error.InvalidArgumentException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// A role: policies, and the callers that may assume it.
///
/// @param subjectKeys the condition key of its issuer's subjects; empty if it trusts no token
/// @param claims the conditions on an identity token, by claim; empty if it trusts no token
/// @param patterns the values and patterns that `audience` and `claims` name, by claim
/// @param users the names of the users that it trusts
public record Role(
        String name,
        List<String> subjectKeys,
        Map<String, Predicate<String>> claims,
        Map<String, List<String>> patterns,
        List<String> users,
        Duration sessionMax,
        Map<String, String> tags,
        List<Policy> policies) {
    static final Duration SESSION_DEFAULT = Duration.ofHours(1);

    private static final Duration SESSION_MAX = Duration.ofHours(12);

    static Role parse(String name, JsonNode node, Function<JsonNode, Issuer> issuerOf) {
        if (!name.matches("[\\w+=,.@-]{1,64}")) {
            throw new InvalidArgumentException(
                    "the name must have 1 to 64 letters, digits or characters of _+=,.@-");
        }
        StrictJson.allowOnly(
                node,
                "the role",
                "issuer",
                "audience",
                "subject",
                "claims",
                "users",
                "maxSessionSeconds",
                "tags",
                "policies");
        boolean trustsTokens =
                !node.has("users")
                        || Stream.of("issuer", "audience", "subject", "claims").anyMatch(node::has);
        Map<String, String> tags = new LinkedHashMap<>();
        StrictJson.members(node.path("tags"), "tags")
                .forEach((key, value) -> tags.put(key, StrictJson.text(value, "tag " + key)));
        List<Policy> policies = new ArrayList<>();
        StrictJson.members(node.path("policies"), "policies")
                .forEach((key, value) -> policies.add(Policy.parseIdentity(key, value.toString())));
        return new Role(
                name,
                trustsTokens ? List.of(issuerOf.apply(node).subjectKey()) : List.of(),
                trustsTokens ? conditions(node, issuerOf.apply(node)) : Map.of(),
                trustsTokens ? patterns(node) : Map.of(),
                node.has("users") ? StrictJson.texts(node.path("users"), "users") : List.of(),
                node.has("maxSessionSeconds")
                        ? sessionMax(node.path("maxSessionSeconds"))
                        : SESSION_DEFAULT,
                tags,
                policies);
    }

    private static Duration sessionMax(JsonNode seconds) {
        if (!seconds.isInt() || seconds.asInt() < 1 || seconds.asInt() > SESSION_MAX.toSeconds()) {
            throw new InvalidArgumentException(
                    "maxSessionSeconds is %s; it must be a number from 1 to %d"
                            .formatted(seconds, SESSION_MAX.toSeconds()));
        }
        return Duration.ofSeconds(seconds.asInt());
    }

    private static Map<String, Predicate<String>> conditions(JsonNode node, Issuer issuer) {
        Map<String, Predicate<String>> claims = new LinkedHashMap<>();
        claims.put("iss", issuer.url()::equals);
        claims.put("aud", StrictJson.texts(node.path("audience"), "audience")::contains);
        claims.put("sub", anyPattern(node.path("subject"), "subject"));
        StrictJson.members(node.path("claims"), "claims")
                .forEach((claim, values) ->
                        claims.merge(claim, anyPattern(values, "claim " + claim), Predicate::and));
        return claims;
    }

    private static Map<String, List<String>> patterns(JsonNode node) {
        Map<String, List<String>> patterns = new LinkedHashMap<>();
        StrictJson.members(node.path("claims"), "claims")
                .forEach((claim, values) -> patterns.put(claim, StrictJson.texts(values, claim)));
        patterns.put("aud", StrictJson.texts(node.path("audience"), "audience"));
        return patterns;
    }

    private static Predicate<String> anyPattern(JsonNode node, String field) {
        List<Glob> patterns = StrictJson.texts(node, field).stream().map(Glob::of).toList();
        return value -> patterns.stream().anyMatch(pattern -> pattern.matches(value));
    }

    /// Returns a session of this role as policies see it.
    ///
    /// @param subject the subject of its identity token. If it is empty, the condition key is left
    ///   out, because an empty value would be a prefix of every key.
    public Identity identity(String session, String subject) {
        Map<String, String> claims =
                subject.isEmpty() ? Map.of() : Map.of(subjectKeys.getFirst(), subject);
        return new Identity(name + "/" + session, tags, policies, Optional.of(name), claims);
    }

    /// Returns the values of a token's claims that satisfy the conditions, or empty if the role
    /// does not trust the token.
    Optional<Map<String, List<String>>> match(Map<String, List<String>> token) {
        Map<String, List<String>> matched = new LinkedHashMap<>();
        claims.forEach((claim, condition) ->
                matched.put(
                        claim,
                        token.getOrDefault(claim, List.of()).stream().filter(condition).toList()));
        return matched.isEmpty() || matched.containsValue(List.<String>of())
                ? Optional.empty()
                : Optional.of(matched);
    }
}
