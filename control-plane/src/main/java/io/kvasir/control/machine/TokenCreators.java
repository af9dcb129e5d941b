package io.kvasir.control.machine;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.kvasir.access.oidc.TokenException;
import io.kvasir.access.policy.AccessRequest;
import io.kvasir.access.policy.Account;
import io.kvasir.access.policy.ConditionKey;
import io.kvasir.access.policy.Decision;
import io.kvasir.access.policy.Identity;
import io.kvasir.access.user.User;
import io.kvasir.access.user.Users;
import io.kvasir.control.state.Registry;
import io.kvasir.proto.internal.v1.ListedMachines;
import io.kvasir.proto.internal.v1.StoredRegistry;
import io.kvasir.proto.v1.TokenCreator;
import io.kvasir.runtime.tls.PinnedKeys;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/// The rule that a join token ends when its creator could no longer create it. The same holds for a
/// join secret that a caller made the cluster accept.
///
/// Both give access to everything. Without this rule, an administrator who has been removed or
/// demoted could still join a machine, and read all users' secrets from its disk.
///
/// The router that takes the request names the creator, and the registry stores it with the token.
/// The leader compares it with the current users whenever the token is used or listed, so the token
/// ends at the moment at which the change of users commits. The creator's policies must still allow
/// the request, and its credentials must still be valid:
///
/// - *A user's key*: the users must still have its id, with the same secret.
/// - *A role's session*: it must not have been revoked. A token also expires with it.
/// - *No credentials*: the user `anonymous` must still exist.
/// - *A machine's local key*: the leader does not know these. The removal of any machine revokes
///   all tokens.
/// - *No creator*: tokens from before cluster level 11 stay valid, and secrets from before 12.
///
/// A later change can bring a key or a permission back, but must not bring its tokens back. The
/// leader therefore deletes the ended tokens before each change of users.
public final class TokenCreators {
    private TokenCreators() {}

    public static boolean mayCreate(TokenCreator creator, Users users, Instant now) {
        return creator.getLocal()
                || creator.getUser().isEmpty()
                || identity(creator, users)
                        .filter(caller ->
                                Decision.of(caller, request(creator, now), Optional.empty())
                                        .isAllowed())
                        .isPresent();
    }

    private static Optional<Identity> identity(TokenCreator creator, Users users) {
        String key = creator.getAccessKeyId();
        if (key.isEmpty()) {
            return users.named(Identity.ANONYMOUS).map(User::identity);
        }
        if (creator.getSessionClaims().isEmpty()) {
            return Optional.ofNullable(users.secrets().get(key))
                    .map(secret -> PinnedKeys.fingerprint(secret.getBytes(UTF_8)))
                    .filter(creator.getSecretHash()::equals)
                    .flatMap(_ -> users.byKey(key))
                    .map(User::identity);
        }
        try {
            return Optional.of(users.sessions().resume(key, creator.getSessionClaims()));
        } catch (TokenException revoked) {
            return Optional.empty();
        }
    }

    /// The creator's request as a router would decide it now.
    private static AccessRequest request(TokenCreator creator, Instant now) {
        TokenCreator.Context context = creator.getContext();
        Account account = new Account(context.getRegion(), context.getAccount());
        AccessRequest.Builder request =
                AccessRequest.builder(account, "kvasir:CreateJoinToken", "*", now)
                        .with(ConditionKey.SOURCE_IP, context.getAddress())
                        .with(ConditionKey.SECURE_TRANSPORT, Boolean.toString(context.getSecure()))
                        .with(ConditionKey.RETURN_CONSUMED_CAPACITY, "TOTAL")
                        .unknown(ConditionKey.USER_AGENT);
        if (!creator.hasContext()) {
            request.unknown(
                    ConditionKey.SOURCE_IP,
                    ConditionKey.SECURE_TRANSPORT,
                    ConditionKey.REQUESTED_REGION,
                    ConditionKey.PRINCIPAL_ARN,
                    ConditionKey.PRINCIPAL_ACCOUNT,
                    ConditionKey.RESOURCE_ACCOUNT);
        }
        return request.build();
    }

    /// Whether the cluster has a join secret, but must no longer accept it.
    public static boolean hasEndedSecret(Registry registry, Users users, Instant now) {
        ListedMachines listed = registry.members().getListed();
        return !listed.getSecret().isEmpty() && !mayCreate(listed.getCreator(), users, now);
    }

    /// Returns the registry without the tokens and the secret that have ended; itself if none has.
    public static Registry withoutEnded(Registry registry, Users users, Instant now) {
        List<StoredRegistry.Token> kept =
                registry.stored().getTokensList().stream()
                        .filter(each -> mayCreate(each.getCreator(), users, now))
                        .toList();
        Registry rest =
                kept.size() == registry.stored().getTokensCount()
                        ? registry
                        : registry.changed(next -> next.clearTokens().addAllTokens(kept));
        return hasEndedSecret(rest, users, now)
                ? rest.changed(next -> Registry.revokeSecret(next.getMembersBuilder()))
                : rest;
    }
}
