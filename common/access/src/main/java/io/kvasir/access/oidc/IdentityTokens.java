package io.kvasir.access.oidc;

import com.google.common.cache.CacheBuilder;
import com.google.common.cache.CacheLoader;
import com.google.common.cache.LoadingCache;
import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JOSEObjectType;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.KeySourceException;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.source.JWKSetCacheRefreshEvaluator;
import com.nimbusds.jose.jwk.source.JWKSetSource;
import com.nimbusds.jose.jwk.source.JWKSetUnavailableException;
import com.nimbusds.jose.jwk.source.JWKSourceBuilder;
import com.nimbusds.jose.jwk.source.RateLimitReachedException;
import com.nimbusds.jose.proc.BadJOSEException;
import com.nimbusds.jose.proc.DefaultJOSEObjectTypeVerifier;
import com.nimbusds.jose.proc.JWSVerificationKeySelector;
import com.nimbusds.jose.proc.SecurityContext;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import com.nimbusds.jwt.proc.DefaultJWTProcessor;
import com.nimbusds.jwt.proc.JWTProcessor;
import io.kvasir.access.oidc.TokenException.Reason;
import java.io.IOException;
import java.text.ParseException;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.Collections;
import java.util.Date;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A verifier of identity tokens, with a cache of their issuers' keys.
public final class IdentityTokens {
    public static final int TOKEN_CHARS_MAX = 20_000;

    private static final Logger LOG = LoggerFactory.getLogger(IdentityTokens.class);
    private static final Duration CLOCK_SKEW_MAX = Duration.ofMinutes(1);
    private static final Duration KEYS_AGE_MAX = Duration.ofMinutes(5);
    private static final Duration OUTAGE_MAX = Duration.ofHours(1);

    /// An unknown key id causes a fetch, but at most two in this time.
    private static final Duration FETCH_INTERVAL = Duration.ofSeconds(10);

    private static final int CACHED_ISSUERS_MAX = 1024;

    private final LoadingCache<Issuer, JWTProcessor<SecurityContext>> processors =
            CacheBuilder.newBuilder()
                    .maximumSize(CACHED_ISSUERS_MAX)
                    .build(CacheLoader.from(IdentityTokens::processor));

    /// Checks a token's issuer, signature and time, but not its audience. May block.
    ///
    /// @return the values of each claim, as text; `iss` and `sub` have exactly one
    /// @throws TokenException if the token is rejected
    public Map<String, List<String>> verify(String token, Collection<Issuer> issuers, Instant now) {
        if (token.length() > TOKEN_CHARS_MAX) {
            throw invalid(
                    "it has " + token.length() + " characters; the limit is " + TOKEN_CHARS_MAX);
        }
        SignedJWT signed;
        JWTClaimsSet claims;
        try {
            signed = SignedJWT.parse(token.strip());
            claims = signed.getJWTClaimsSet();
        } catch (ParseException | RuntimeException _) {
            throw invalid("it is not a signed JSON web token");
        }
        Issuer issuer =
                issuers.stream()
                        .filter(each -> each.url().equals(claims.getIssuer()))
                        .findFirst()
                        .orElseThrow(() ->
                                invalid(
                                        "its issuer '"
                                                + claims.getIssuer()
                                                + "' is not configured"));
        checkSignature(signed, issuer);
        if (claims.getSubject() == null || claims.getExpirationTime() == null) {
            throw invalid("it must have the claims sub and exp");
        }
        checkTime(claims, now);
        Map<String, List<String>> values = new LinkedHashMap<>();
        claims.getClaims().forEach((name, value) -> values.put(name, texts(value)));
        return values;
    }

    private void checkSignature(SignedJWT token, Issuer issuer) {
        try {
            processors.getUnchecked(issuer).process(token, null);
        } catch (KeySourceException e) {
            throw new TokenException(
                    Reason.ISSUER_UNAVAILABLE,
                    e instanceof RateLimitReachedException
                            ? "the token's key is unknown, and the keys of %s were requested a moment ago; retry in %d s"
                                    .formatted(issuer.url(), FETCH_INTERVAL.toSeconds())
                            : "the keys of "
                                    + issuer.url()
                                    + " are unavailable; see the server's log");
        } catch (BadJOSEException | JOSEException e) {
            throw invalid(String.valueOf(e.getMessage()));
        }
    }

    @SuppressWarnings("JavaUtilDate") // The type of Nimbus's claims.
    private static void checkTime(JWTClaimsSet claims, Instant now) {
        Instant expiry = claims.getExpirationTime().toInstant();
        if (expiry.isBefore(now.minus(CLOCK_SKEW_MAX))) {
            throw new TokenException(
                    Reason.EXPIRED,
                    "the identity token expired at %s; the server's time is %s"
                            .formatted(expiry, now));
        }
        for (Date start : new Date[] {claims.getNotBeforeTime(), claims.getIssueTime()}) {
            if (start != null && start.toInstant().isAfter(now.plus(CLOCK_SKEW_MAX))) {
                throw invalid(
                        "it is valid from %s; the server's time is %s"
                                .formatted(start.toInstant(), now));
            }
        }
    }

    private static List<String> texts(Object claim) {
        Stream<?> values =
                (claim instanceof List<?> list ? list : Collections.singletonList(claim)).stream();
        return values.filter(each ->
                        each instanceof String || each instanceof Boolean || each instanceof Long)
                .map(String::valueOf)
                .toList();
    }

    private static TokenException invalid(String reason) {
        return new TokenException(Reason.INVALID, "the identity token is invalid: " + reason);
    }

    private static JWTProcessor<SecurityContext> processor(Issuer issuer) {
        var keys =
                JWKSourceBuilder.create(new Keys(issuer))
                        .cache(KEYS_AGE_MAX.toMillis(), 2_000L * Issuer.RESPONSE_SECONDS_MAX)
                        .refreshAheadCache(false)
                        .rateLimited(FETCH_INTERVAL.toMillis())
                        .outageTolerant(OUTAGE_MAX.toMillis())
                        .build();
        var processor = new DefaultJWTProcessor<SecurityContext>();
        processor.setJWSKeySelector(
                new JWSVerificationKeySelector<>(JWSAlgorithm.Family.SIGNATURE, keys));
        processor.setJWSTypeVerifier(
                new DefaultJOSEObjectTypeVerifier<>(
                        JOSEObjectType.JWT, new JOSEObjectType("at+jwt"), null));
        // The default verifier would use the system's clock.
        processor.setJWTClaimsSetVerifier(null);
        return processor;
    }

    private record Keys(Issuer issuer) implements JWKSetSource<SecurityContext> {
        @Override
        public JWKSet getJWKSet(JWKSetCacheRefreshEvaluator refresh, long now, SecurityContext any)
                throws KeySourceException {
            try {
                return JWKSet.parse(issuer.keys());
            } catch (IOException | ParseException | RuntimeException e) {
                LOG.warn("Cannot fetch the keys of the issuer {}: {}", issuer.url(), e.toString());
                throw new JWKSetUnavailableException(issuer.url(), e);
            }
        }

        @Override
        public void close() {}
    }
}
