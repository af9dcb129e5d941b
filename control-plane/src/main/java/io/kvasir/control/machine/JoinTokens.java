package io.kvasir.control.machine;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.kvasir.access.user.Users;
import io.kvasir.control.state.Registry;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.proto.MachineAddresses;
import io.kvasir.proto.internal.v1.JoinToken;
import io.kvasir.proto.internal.v1.MemberList;
import io.kvasir.proto.internal.v1.StoredRegistry;
import io.kvasir.proto.v1.JoinTokenStatus;
import io.kvasir.proto.v1.TokenCreator;
import io.kvasir.runtime.tls.PinnedKeys;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;

/// The creation, text form and check of join tokens. Errors never quote a token.
public final class JoinTokens {
    public static final int SECRET_BYTES = 24;
    public static final String PREFIX = "kvasir1-";
    private static final int TOKENS_MAX = 100;
    private static final int CONTACTS_MAX = 3;
    private static final int ID_BYTES = 4;
    private static final Duration VALIDITY_MAX = Duration.ofDays(7);

    private JoinTokens() {}

    /// The registry with a new token, and without those that have ended.
    ///
    /// @param creator empty below the cluster level that stores it
    public static Registry adding(
            Registry registry,
            Users users,
            byte[] secret,
            long seconds,
            Optional<TokenCreator> creator,
            Instant now) {
        if (seconds < 1 || seconds > VALIDITY_MAX.toSeconds()) {
            throw new InvalidArgumentException(
                    "the token's validity is %s s; it must be from 1 s to %d days"
                            .formatted(Long.toUnsignedString(seconds), VALIDITY_MAX.toDays()));
        }
        List<StoredRegistry.Token> valid =
                valid(TokenCreators.withoutEnded(registry, users, now), now);
        if (valid.size() >= TOKENS_MAX) {
            throw new RequestFailedException(
                    ErrorCode.LIMIT_EXCEEDED,
                    "the limit is "
                            + TOKENS_MAX
                            + " valid tokens; run `kvasir machine revoke-tokens`");
        }
        var token =
                StoredRegistry.Token.newBuilder()
                        .setHash(PinnedKeys.fingerprint(secret))
                        .setCreatedMs(now.toEpochMilli())
                        .setExpiresMs(now.plusSeconds(seconds).toEpochMilli());
        creator.ifPresent(token::setCreator);
        long sessionEnd = token.getCreator().getSessionExpiresMs();
        if (sessionEnd > 0) {
            token.setExpiresMs(Math.min(token.getExpiresMs(), sessionEnd));
        }
        return registry.changed(next -> next.clearTokens().addAllTokens(valid).addTokens(token));
    }

    public static List<StoredRegistry.Token> valid(Registry registry, Instant now) {
        return registry.stored().getTokensList().stream()
                .filter(each -> each.getExpiresMs() > now.toEpochMilli())
                // A token that was created while the clock was far ahead would otherwise stay valid
                // for that much longer.
                .filter(each ->
                        each.getCreatedMs() < now.plus(Admissions.CLOCK_SKEW_MAX).toEpochMilli())
                .toList();
    }

    /// Lists the valid tokens whose creators could still create them.
    public static List<JoinTokenStatus> list(Registry registry, Users users, Instant now) {
        return valid(TokenCreators.withoutEnded(registry, users, now), now).stream()
                .map(each ->
                        JoinTokenStatus.newBuilder()
                                .setId(id(each))
                                .setCreatedMs(each.getCreatedMs())
                                .setExpiresMs(each.getExpiresMs())
                                .setUser(each.getCreator().getUser())
                                .setAccessKeyId(each.getCreator().getAccessKeyId())
                                .setLocal(each.getCreator().getLocal())
                                .build())
                .toList();
    }

    public static String id(StoredRegistry.Token token) {
        return HexFormat.of().formatHex(token.getHash().substring(0, ID_BYTES).toByteArray());
    }

    /// Finds a token, valid or not. It compares hashes, so its timing reveals nothing about a
    /// secret.
    public static Optional<StoredRegistry.Token> find(Registry registry, ByteString secret) {
        ByteString hash = PinnedKeys.fingerprint(secret.toByteArray());
        return registry.stored().getTokensList().stream()
                .filter(each -> each.getHash().equals(hash))
                .findFirst();
    }

    /// @throws RequestFailedException unless the token is valid, and its creator could create it
    public static void require(Registry registry, ByteString secret, Users users, Instant now) {
        if (find(registry, secret)
                .filter(valid(registry, now)::contains)
                .filter(token -> TokenCreators.mayCreate(token.getCreator(), users, now))
                .isEmpty()) {
            throw new RequestFailedException(
                    ErrorCode.UNAUTHENTICATED,
                    "the token is wrong, expired or revoked; create another with `kvasir machine token`");
        }
    }

    public static String text(Fleet fleet, byte[] secret) {
        MemberList members = fleet.registry().members();
        JoinToken.Builder token =
                JoinToken.newBuilder()
                        .setCluster(members.getCluster())
                        .setAuthority(authority(members))
                        .setSecret(ByteString.copyFrom(secret));
        // Leaving machines are contacts too, because one of them may be the only machine through
        // which its replacement can join.
        fleet.machines(Fleet::isMember).stream()
                .sorted(
                        Comparator.comparing(fleet::isAlive)
                                .thenComparing(Fleet::isActive)
                                .reversed())
                .limit(CONTACTS_MAX)
                .forEach(each ->
                        token.addContactsBuilder()
                                .setAddress(Admissions.agent(MachineAddresses.current(each)))
                                .setKey(each.getKey()));
        return PREFIX
                + Base64.getUrlEncoder()
                        .withoutPadding()
                        .encodeToString(token.build().toByteArray());
    }

    /// The fingerprint of the signing authority.
    public static ByteString authority(MemberList members) {
        return PinnedKeys.fingerprint(members.getAuthoritiesBytes(0).toByteArray());
    }

    /// @throws InvalidArgumentException if the text is not a whole token
    public static JoinToken parse(String text) {
        try {
            JoinToken token =
                    JoinToken.parseFrom(
                            Base64.getUrlDecoder()
                                    .decode(text.strip().replaceFirst("^" + PREFIX, "")));
            if (token.getSecret().size() == SECRET_BYTES
                    && token.getContactsCount() > 0
                    && token.getContactsList().stream()
                            .allMatch(each -> each.getAddress().matches(Admissions.ADDRESS))) {
                return token;
            }
        } catch (InvalidProtocolBufferException | IllegalArgumentException malformed) {
            // Reported below.
        }
        throw new InvalidArgumentException(
                "the join token is empty, incomplete or malformed; copy the whole output of `kvasir machine token`");
    }
}
