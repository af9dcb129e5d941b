package io.kvasir.access.user;

import com.fasterxml.jackson.databind.JsonNode;
import io.kvasir.access.policy.AccessRequest;
import io.kvasir.access.policy.Account;
import io.kvasir.access.policy.ConditionKey;
import io.kvasir.access.policy.DenyScope;
import io.kvasir.access.policy.Identity;
import io.kvasir.access.policy.IneffectiveDeny;
import io.kvasir.access.policy.Policy;
import io.kvasir.access.role.Role;
import io.kvasir.access.role.Roles;
import io.kvasir.access.role.SessionCredentials;
import io.kvasir.access.role.Sessions;
import io.kvasir.access.syntax.StrictJson;
import io.kvasir.model.error.InvalidArgumentException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// An immutable snapshot of the users file.
public final class Users {
    public static final int KEYS_MAX = 2;

    private static final List<String> MEMBERS =
            List.of("users", "roles", "issuers", "sessionKeys", "console");
    private static final Pattern NAME = Pattern.compile("[\\w+=,.@-]{1,64}");
    private static final Pattern KEY_ID = Pattern.compile("[\\w.-]{3,128}");
    private static final Pattern SECRET = Pattern.compile("[!-~]{16,256}");

    private static final int FORMER_KEYS_MAX = 10_000;
    private static final User NOBODY =
            new User(new Identity(Identity.ANONYMOUS, Map.of(), List.of()), List.of());

    /// The owners of keys that earlier versions of the file had, most recently removed first.
    private final Map<String, String> formerOwners = new LinkedHashMap<>();

    private final Map<String, User> byName = new LinkedHashMap<>();
    private final Map<String, User> byKey = new LinkedHashMap<>();
    private final Map<String, String> secrets = new LinkedHashMap<>();

    private final Map<String, String> secretsView = Collections.unmodifiableMap(secrets);
    private final Roles roles;
    private final Sessions sessions;
    private final String digest;

    private Users(Roles roles, String digest) {
        this.digest = digest;
        this.roles = roles;
        this.sessions = new Sessions(roles, id -> byKey(id).map(User::name), secrets);
    }

    /// @throws InvalidArgumentException if any part is invalid or unsupported
    public static Users parse(String json) {
        JsonNode root = StrictJson.parse(json);
        // The message does not name the unknown member, because its name may be a misplaced secret.
        if (!root.has("users")
                || !root.propertyStream().map(Map.Entry::getKey).allMatch(MEMBERS::contains)) {
            throw new InvalidArgumentException(
                    "expected an object with 'users', whose only members are among " + MEMBERS);
        }
        Users users = new Users(new Roles(root), UsersDigest.of(root));
        StrictJson.members(root.path("users"), "users")
                .forEach((name, node) -> {
                    User user = StrictJson.within("user " + name, () -> users.readUser(name, node));
                    users.byName.put(name, user);
                    user.keyIds().forEach(id -> users.byKey.put(id, user));
                });
        return users;
    }

    private User readUser(String name, JsonNode node) {
        if (!NAME.matcher(name).matches()) {
            throw new InvalidArgumentException(
                    "the name must have 1 to 64 letters, digits or characters of _+=,.@-");
        }
        StrictJson.allowOnly(node, "the user", "keys", "tags", "policies");
        JsonNode keys = node.path("keys");
        if (!(keys.isArray() || keys.isMissingNode()) || keys.size() > KEYS_MAX) {
            throw new InvalidArgumentException(
                    "keys must be a list of at most " + KEYS_MAX + " keys");
        }
        if (name.equals(Identity.ANONYMOUS) && !keys.isEmpty()) {
            throw new InvalidArgumentException(
                    "this user stands for callers without credentials and cannot have keys");
        }
        Map<String, String> tags = new LinkedHashMap<>();
        StrictJson.members(node.path("tags"), "tags")
                .forEach((key, value) -> tags.put(key, StrictJson.text(value, "tag " + key)));
        List<Policy> policies = new ArrayList<>();
        StrictJson.members(node.path("policies"), "policies")
                .forEach((key, value) -> policies.add(Policy.parseIdentity(key, value.toString())));
        return new User(
                new Identity(name, tags, policies), keys.valueStream().map(this::readKey).toList());
    }

    /// Errors quote no part of a key, in case its id and secret were swapped.
    private String readKey(JsonNode key) {
        String id = StrictJson.text(key.path("id"), "a key's id");
        String secret = StrictJson.text(key.path("secret"), "a key's secret");
        if (key.size() != 2) {
            throw new InvalidArgumentException("a key must have only an id and a secret");
        }
        if (!KEY_ID.matcher(id).matches()) {
            throw new InvalidArgumentException(
                    "a key's id must have 3 to 128 letters, digits or characters of _.-");
        }
        if (!SECRET.matcher(secret).matches()) {
            throw new InvalidArgumentException(
                    "a key's secret must have 16 to 256 visible ASCII characters");
        }
        if (secrets.putIfAbsent(id, secret) != null) {
            throw new InvalidArgumentException("a key's id is already used earlier in the file");
        }
        return id;
    }

    public List<User> all() {
        return List.copyOf(byName.values());
    }

    /// Returns a digest of everything except short secrets.
    public String digest() {
        return digest;
    }

    public Roles roles() {
        return roles;
    }

    public Sessions sessions() {
        return sessions;
    }

    public Optional<User> named(String name) {
        return Optional.ofNullable(byName.get(name));
    }

    /// Returns the owner of a key, without authenticating anybody.
    public Optional<User> byKey(String keyId) {
        return Optional.ofNullable(byKey.get(keyId));
    }

    /// Returns the user for callers without credentials. By default it has no permissions.
    public User anonymous() {
        return byName.getOrDefault(Identity.ANONYMOUS, NOBODY);
    }

    /// The key that a failed authentication named, for the audit log. Unknown values are empty.
    public record Claim(String user, String keyId) {
        public static final Claim NONE = new Claim("", "");
    }

    /// Identifies a current or revoked key. Other text is dropped, as it may be a misplaced secret.
    public Claim claim(String keyId) {
        String owner = byKey(keyId).map(User::name).orElse(formerOwners.getOrDefault(keyId, ""));
        boolean isGenerated = AccessKey.isGeneratedId(keyId) || SessionCredentials.isKeyId(keyId);
        return owner.isEmpty() && !isGenerated ? Claim.NONE : new Claim(owner, keyId);
    }

    /// Like [#claim], for the value of an Authorization header.
    public Claim claimBasic(String header) {
        return AccessKey.ofHeader(header).map(key -> claim(key.id())).orElse(Claim.NONE);
    }

    /// Remembers the owners of the keys that earlier versions had and this one lacks, for the audit
    /// log. Must be called before this instance is shared.
    Users succeeding(Users previous) {
        Stream.concat(
                        previous.byKey.entrySet().stream()
                                .map(key -> Map.entry(key.getKey(), key.getValue().name())),
                        previous.formerOwners.entrySet().stream())
                .filter(key -> !byKey.containsKey(key.getKey()))
                .limit(FORMER_KEYS_MAX)
                .forEach(key -> formerOwners.put(key.getKey(), key.getValue()));
        return this;
    }

    /// Returns the secret of each key id, for verifying signatures.
    public Map<String, String> secrets() {
        return secretsView;
    }

    /// Compares the secret in constant time.
    public Optional<User> authenticate(String keyId, String secret) {
        return new AccessKey(keyId, secret).hasSecret(secrets.getOrDefault(keyId, " "))
                ? byKey(keyId)
                : Optional.empty();
    }

    /// Authenticates the value of an Authorization header: `Basic`, then `id:secret` in Base64.
    public Optional<User> authenticateBasic(String header) {
        return AccessKey.ofHeader(header).flatMap(key -> authenticate(key.id(), key.secret()));
    }

    /// Whether some key or role can change the users.
    ///
    /// @param unknown further keys whose conditions are decided in the caller's favour
    public boolean hasAdministrator(Account account, ConditionKey... unknown) {
        AccessRequest request =
                AccessRequest.builder(account, "kvasir:PutUsers", "*", Instant.now())
                        .with(ConditionKey.SECURE_TRANSPORT, "true")
                        .unknown(ConditionKey.SOURCE_IP, ConditionKey.USER_AGENT)
                        .unknown(unknown)
                        .build();
        return Stream.concat(
                        byKey.values().stream(),
                        roles.all().stream()
                                .map(role -> new User(role.identity("any", ""), List.of())))
                .anyMatch(user -> user.decide(request, Optional.empty()).isAllowed());
    }

    /// Finds the Deny statements of users and roles that can match no request.
    ///
    /// @param accounts as in [DenyScope]
    public List<IneffectiveDeny> ineffectiveDenies(List<Account> accounts) {
        List<IneffectiveDeny> found = new ArrayList<>();
        for (User user : byName.values()) {
            DenyScope scope = DenyScope.ofIdentity(accounts, List.of());
            user.identity()
                    .policies()
                    .forEach(policy ->
                            policy.ineffectiveDenies("user " + user.name(), scope)
                                    .forEach(found::add));
        }
        for (Role role : roles.all()) {
            DenyScope scope = DenyScope.ofIdentity(accounts, role.subjectKeys());
            role.policies()
                    .forEach(policy ->
                            policy.ineffectiveDenies("role " + role.name(), scope)
                                    .forEach(found::add));
        }
        return found;
    }

    /// Parses an earlier version for comparison. An invalid one has no users.
    public static Users parseOrEmpty(String json) {
        try {
            return parse(json);
        } catch (InvalidArgumentException _) {
            return parse(UsersDocument.EMPTY);
        }
    }

    /// Returns the [Policy#warnings] of all users.
    public List<String> warnings(Account account) {
        List<String> warnings = new ArrayList<>();
        for (User user : byName.values()) {
            for (Policy policy : user.identity().policies()) {
                policy.warnings(List.of(), account)
                        .forEach(text -> warnings.add("user " + user.name() + ": " + text));
            }
        }
        for (Role role : roles.all()) {
            role.policies().stream()
                    .flatMap(policy -> policy.warnings(role.subjectKeys(), account).stream())
                    .forEach(text -> warnings.add("role " + role.name() + ": " + text));
        }
        return warnings;
    }
}
