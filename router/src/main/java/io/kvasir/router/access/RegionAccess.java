package io.kvasir.router.access;

import com.google.protobuf.ByteString;
import io.kvasir.access.policy.Identity;
import io.kvasir.access.policy.Policy;
import io.kvasir.access.user.User;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.proto.Errors;
import io.kvasir.proto.internal.v1.BulkOwner;
import io.kvasir.proto.internal.v1.StoredLinks.Token;
import io.kvasir.router.http.RemoteEnd;
import io.kvasir.routing.Caller;
import io.kvasir.routing.Guard;
import io.kvasir.runtime.tls.PinnedKeys;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;

/// The rights of linked regions and of their tokens.
///
/// @param localKeys the ids in this router's `dynamodb-credentials`
public record RegionAccess(AccessControl control, Set<String> localKeys) {
    private static final String REDEEM = "RedeemRegionToken";
    private static final Permission CREATE_TOKEN =
            Permission.kvasir("CreateRegionToken", Resource.ACCOUNT);
    private static final Policy REPLICATE =
            Policy.parseIdentity(
                    "replicate",
                    """
                    {"Version": "2012-10-17", "Statement": [{"Effect": "Allow",
                      "Action": ["kvasir:Replicate", "kvasir:ManageReplica"],
                      "Resource": "arn:aws:dynamodb:*:*:table/*"}]}
                    """);

    /// Lets linked regions call the gRPC port.
    ///
    /// @param regions returns the region whose credentials an authorization header has
    public void admit(Function<String, Optional<String>> regions) {
        control.admitRegions(header -> regions.apply(header).map(RegionAccess::user));
    }

    /// No user's name has a slash, so a policy for a user never applies to a region.
    private static User user(String region) {
        return new User(new Identity("region/" + region, Map.of(), List.of(REPLICATE)), List.of());
    }

    /// Grants the creation of a token, and returns one that depends on the caller's access key, and
    /// expires with its session, if any.
    public Token.Builder tokenOf(Caller caller) {
        RequestGuard guard = (RequestGuard) caller.guard();
        guard.require(CREATE_TOKEN);
        BulkOwner creator = guard.owner();
        return Token.newBuilder()
                .setCreator(creator)
                .setExpiresMs(guard.tokenCreator().getSessionExpiresMs())
                .setByLocalKey(localKeys.contains(creator.getAccessKeyId()))
                .setKeyHash(keyHash(creator));
    }

    /// Empty unless a user has the key.
    private ByteString keyHash(BulkOwner creator) {
        return control.principals()
                .map(known -> known.users().secrets().get(creator.getAccessKeyId()))
                .map(secret -> PinnedKeys.fingerprint(secret.getBytes(StandardCharsets.UTF_8)))
                .orElse(ByteString.EMPTY);
    }

    /// Whether the token was created with a user's access key that has since been removed or given
    /// another secret.
    public boolean hasLostItsKey(Token token) {
        return !token.getKeyHash().equals(keyHash(token.getCreator()));
    }

    /// Links a region if the token's creator could still create the token, and audits that under
    /// the creator's name. A key from a machine's own `dynamodb-credentials` is not looked up
    /// again. It is valid as long as its machine is a member, and removing a machine revokes all
    /// tokens.
    public <T> T redeem(Token token, String region, RemoteEnd source, Supplier<T> link) {
        BulkOwner creator = token.getCreator();
        String key = creator.getAccessKeyId();
        Origin origin = AccessControl.origin(creator, REDEEM);
        if (hasLostItsKey(token)) {
            throw rejectToken(source);
        }
        RequestGuard guard;
        try {
            guard =
                    token.getByLocalKey()
                            ? control.begin(origin, key, User.unrestricted(key))
                            : control.resume(creator, origin);
            guard.auditParameters(() -> Map.of("region", region, "source", source.address()));
            guard.require(CREATE_TOKEN);
        } catch (RequestFailedException revoked) {
            throw rejectToken(source);
        }
        try {
            T linked = link.get();
            guard.end(Guard.DONE);
            return linked;
        } catch (RuntimeException e) {
            guard.end(Errors.of(e).code().name());
            throw e;
        }
    }

    /// Audits an invalid token, and returns the error for its sender.
    public RequestFailedException rejectToken(RemoteEnd source) {
        control.auditRejection(
                new Origin("grpc", REDEEM, source), "", ErrorCode.UNAUTHENTICATED.name());
        return new RequestFailedException(
                ErrorCode.PRECONDITION_FAILED,
                "the token is wrong, used, expired or revoked, or is for another region; create another with `kvasir region token`");
    }
}
