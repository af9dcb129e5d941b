package io.kvasir.router.region;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.proto.internal.v1.RegionCard;
import io.kvasir.proto.internal.v1.RegionToken;
import io.kvasir.proto.internal.v1.StoredLinks.Token;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.stream.Stream;

/// The creation, text form and expiry of region tokens. Errors never quote a token.
final class RegionTokens {
    private static final String PREFIX = "kvasir-region1-";
    private static final int TOKENS_MAX = 20;
    private static final int CONTACTS_MAX = 3;
    private static final Duration VALIDITY_MAX = Duration.ofDays(7);
    private static final Duration CLOCK_SKEW_MAX = Duration.ofMinutes(5);

    private RegionTokens() {}

    /// The book with a new token, and without the expired ones. An earlier expiry of `token` stays.
    static LinkBook adding(LinkBook book, Token.Builder token, long seconds, Instant now) {
        if (seconds < 1 || seconds > VALIDITY_MAX.toSeconds()) {
            throw new InvalidArgumentException(
                    "the token's validity is %s s; it must be from 1 s to %d days"
                            .formatted(Long.toUnsignedString(seconds), VALIDITY_MAX.toDays()));
        }
        List<Token> tokens = new ArrayList<>(valid(book, now));
        if (tokens.size() >= TOKENS_MAX) {
            throw new RequestFailedException(
                    ErrorCode.LIMIT_EXCEEDED,
                    "the limit is "
                            + TOKENS_MAX
                            + " valid tokens; run `kvasir region revoke-tokens`");
        }
        long end = now.plusSeconds(seconds).toEpochMilli();
        if (token.getExpiresMs() == 0 || token.getExpiresMs() > end) {
            token.setExpiresMs(end);
        }
        tokens.add(token.setCreatedMs(now.toEpochMilli()).build());
        return book.withTokens(tokens);
    }

    /// The stored hash of a token. It covers the region, so no router accepts the token from
    /// another one.
    ///
    /// @param region empty for a token that names none
    static ByteString hash(String secret, String region) {
        return LinkCredentials.hash(region.isEmpty() ? secret : secret + "/" + region);
    }

    static List<Token> valid(LinkBook book, Instant now) {
        return book.stored().getTokensList().stream()
                .filter(each -> each.getExpiresMs() > now.toEpochMilli())
                // Reject a token that was created in the future. Its router's clock was far ahead,
                // so it would expire too late.
                .filter(each -> each.getCreatedMs() < now.plus(CLOCK_SKEW_MAX).toEpochMilli())
                .toList();
    }

    /// @param self the router that makes the token, which is known to run
    static String text(RegionCard own, RegionCard.Router self, String secret) {
        RegionCard.Builder card =
                own.toBuilder()
                        .clearRouters()
                        .addAllRouters(
                                Stream.concat(Stream.of(self), own.getRoutersList().stream())
                                        .distinct()
                                        .limit(CONTACTS_MAX)
                                        .toList());
        byte[] token =
                RegionToken.newBuilder().setCard(card).setSecret(secret).build().toByteArray();
        return PREFIX + Base64.getUrlEncoder().withoutPadding().encodeToString(token);
    }

    /// @throws InvalidArgumentException if the text is not a whole token
    static RegionToken parse(String text) {
        String stripped = text.strip();
        try {
            if (stripped.startsWith(PREFIX)) {
                RegionToken token =
                        RegionToken.parseFrom(
                                Base64.getUrlDecoder().decode(stripped.substring(PREFIX.length())));
                if (LinkCredentials.isSecret(token.getSecret())
                        && RegionCards.isValid(token.getCard())) {
                    return token;
                }
            }
        } catch (InvalidProtocolBufferException | IllegalArgumentException malformed) {
            // Reported below.
        }
        throw new InvalidArgumentException(
                "the token is empty, incomplete or of another kind; copy the whole output of `kvasir region token`");
    }
}
