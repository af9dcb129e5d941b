package io.kvasir.router.access;

import com.google.protobuf.ByteString;
import io.kvasir.access.role.SessionCredentials;
import io.kvasir.access.user.AccessKey;
import io.kvasir.access.user.User;
import io.kvasir.access.user.Users;
import io.kvasir.runtime.settings.SettingsException;
import io.kvasir.runtime.tls.PinnedKeys;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The callers that a router knows: those of the users file, and the unrestricted keys of
/// `dynamodb-credentials`.
public final class Principals {
    private static final String BASIC = "Basic ";

    private final Supplier<Users> users;
    private final Map<String, String> unrestricted;
    private final Map<String, User> unrestrictedUsers = new HashMap<>();

    /// @param users returns the current content of the users file
    /// @param unrestricted secrets by access key id
    /// @throws SettingsException if a key is in both, so that its user's policies would not bind it
    public Principals(Supplier<Users> users, Map<String, String> unrestricted) {
        this.users = users;
        this.unrestricted = Map.copyOf(unrestricted);
        for (String id : unrestricted.keySet()) {
            unrestrictedUsers.put(id, User.unrestricted(id));
            Optional<User> owner = users.get().byKey(id);
            if (owner.isPresent()) {
                throw new SettingsException(
                        "an access key of user "
                                + owner.get().name()
                                + " is in both users and dynamodb-credentials; remove it from one file");
            }
        }
    }

    /// Returns null for an unknown key.
    public @Nullable String secret(String accessKeyId) {
        @Nullable String secret = unrestricted.get(accessKeyId);
        if (SessionCredentials.isKeyId(accessKeyId)) {
            return users.get().sessions().secret(accessKeyId).orElse(null);
        }
        return secret != null ? secret : users.get().secrets().get(accessKeyId);
    }

    boolean hasLocalKeys() {
        return !unrestricted.isEmpty();
    }

    boolean isLocal(String accessKeyId) {
        return unrestricted.containsKey(accessKeyId);
    }

    /// Returns the SHA-256 of a user's secret, or nothing if no user has the key.
    ByteString secretHash(String accessKeyId) {
        @Nullable String secret = users.get().secrets().get(accessKeyId);
        return secret == null
                ? ByteString.EMPTY
                : PinnedKeys.fingerprint(secret.getBytes(StandardCharsets.UTF_8));
    }

    Users users() {
        return users.get();
    }

    /// @param accessKeyId empty for a caller without credentials
    Optional<User> owner(String accessKeyId) {
        if (accessKeyId.isEmpty()) {
            return Optional.of(users.get().anonymous());
        }
        @Nullable User local = unrestrictedUsers.get(accessKeyId);
        return local != null ? Optional.of(local) : users.get().byKey(accessKeyId);
    }

    /// @param credential an access key id, or a Basic authorization header
    Users.Claim claim(String credential) {
        if (unrestricted.containsKey(credential)) {
            return new Users.Claim(credential, credential);
        }
        return credential.regionMatches(true, 0, BASIC, 0, BASIC.length())
                ? users.get().claimBasic(credential)
                : users.get().claim(credential);
    }

    public boolean isValid(AccessKey key) {
        @Nullable String secret = secret(key.id());
        return secret != null && key.hasSecret(secret);
    }
}
