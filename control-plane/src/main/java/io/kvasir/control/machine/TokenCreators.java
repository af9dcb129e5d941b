package io.kvasir.control.machine;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.kvasir.access.oidc.TokenException;
import io.kvasir.access.policy.Identity;
import io.kvasir.access.user.Users;
import io.kvasir.control.state.Registry;
import io.kvasir.proto.internal.v1.StoredRegistry;
import io.kvasir.proto.v1.TokenCreator;
import io.kvasir.runtime.tls.PinnedKeys;
import java.util.List;

/// The rule that a join token ends with the credentials that created it.
///
/// A token gives access to everything for up to a week. Without this rule, an administrator who has
/// been removed could still join a machine, and read all users' secrets from its disk.
///
/// The router that takes the request names the creator, and the registry stores it with the token.
/// The leader compares it with the current users whenever the token is used or listed, so the token
/// ends at the moment at which the change of users commits:
///
/// - *A user's key*: the users must still have its id, with the same secret.
/// - *A role's session*: it must not have been revoked. The token also expires with it.
/// - *No credentials*: the user `anonymous` must still exist.
/// - *A machine's local key*: the leader does not know these. The removal of any machine revokes
///   all tokens.
/// - *No creator*: tokens from before cluster level 11 stay valid.
///
/// The import of an old users file can bring a key back, but must not bring its tokens back. The
/// leader therefore deletes the ended tokens before each change of users.
public final class TokenCreators {
    private TokenCreators() {}

    public static boolean exists(TokenCreator creator, Users users) {
        String key = creator.getAccessKeyId();
        if (creator.getLocal() || creator.getUser().isEmpty()) {
            return true;
        }
        if (key.isEmpty()) {
            return users.named(Identity.ANONYMOUS).isPresent();
        }
        if (creator.getSessionClaims().isEmpty()) {
            String secret = users.secrets().get(key);
            return secret != null
                    && PinnedKeys.fingerprint(secret.getBytes(UTF_8))
                            .equals(creator.getSecretHash());
        }
        try {
            var _ = users.sessions().resume(key, creator.getSessionClaims());
            return true;
        } catch (TokenException revoked) {
            return false;
        }
    }

    /// Returns the registry without the tokens whose creator is gone; itself if there are none.
    public static Registry withoutEnded(Registry registry, Users users) {
        List<StoredRegistry.Token> kept =
                registry.stored().getTokensList().stream()
                        .filter(each -> exists(each.getCreator(), users))
                        .toList();
        return kept.size() == registry.stored().getTokensCount()
                ? registry
                : registry.changed(next -> next.clearTokens().addAllTokens(kept));
    }
}
