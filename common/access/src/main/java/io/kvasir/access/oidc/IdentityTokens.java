package io.kvasir.access.oidc;

import com.google.common.cache.CacheBuilder;
import com.google.common.cache.CacheLoader;
import com.google.common.cache.LoadingCache;
import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.KeySourceException;
import com.nimbusds.jose.jwk.source.RateLimitReachedException;
import com.nimbusds.jose.proc.BadJOSEException;
import com.nimbusds.jose.proc.JWSVerificationKeySelector;
import com.nimbusds.jose.proc.SecurityContext;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import com.nimbusds.jwt.proc.DefaultJWTProcessor;
import io.kvasir.access.oidc.TokenException.Reason;
import java.text.ParseException;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.Collections;
import java.util.Date;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// A verifier of identity tokens, with a cache of their issuers' keys.
public final class IdentityTokens {
    public static final int TOKEN_CHARS_MAX = 20_000;

    private static final Duration CLOCK_SKEW_MAX = Duration.ofMinutes(1);
    private static final int CACHED_ISSUERS_MAX = 1024;

    /// Other types, such as `logout+jwt`, mark tokens that must not start a session.
    private static final Pattern TYPE = Pattern.compile("(?i)(application/)?(jwt|at\\+jwt|jose)");

    private final LoadingCache<Issuer, IssuerKeys> keys =
            CacheBuilder.newBuilder()
                    .maximumSize(CACHED_ISSUERS_MAX)
                    .build(CacheLoader.from(IssuerKeys::new));

    /// Fetches the keys of the issuers in use again when they get old, even if no token arrives.
    /// Otherwise the keys could already be too old to use when an issuer's outage begins. Call it
    /// every few seconds. May block.
    public void refresh(Collection<Issuer> issuers, Instant now) {
        keys.getAllPresent(issuers).values().forEach(each -> each.refresh(now));
    }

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
        checkSignature(signed, issuer, now);
        if (claims.getSubject() == null || claims.getExpirationTime() == null) {
            throw invalid("it must have the claims sub and exp");
        }
        checkTime(claims, now);
        Map<String, List<String>> values = new LinkedHashMap<>();
        claims.getClaims().forEach((name, value) -> values.put(name, texts(value)));
        return values;
    }

    private void checkSignature(SignedJWT token, Issuer issuer, Instant now) {
        var processor = new DefaultJWTProcessor<SecurityContext>();
        processor.setJWSKeySelector(
                new JWSVerificationKeySelector<>(
                        JWSAlgorithm.Family.SIGNATURE,
                        (wanted, _) -> keys.getUnchecked(issuer).select(wanted, now)));
        processor.setJWSTypeVerifier((type, _) -> {
            if (type != null && !TYPE.matcher(type.getType()).matches()) {
                throw invalid("its type '" + type + "' is not JWT, at+jwt or JOSE");
            }
        });
        // The default verifier would use the system's clock.
        processor.setJWTClaimsSetVerifier(null);
        try {
            processor.process(token, null);
        } catch (KeySourceException e) {
            throw new TokenException(
                    Reason.ISSUER_UNAVAILABLE,
                    e instanceof RateLimitReachedException
                            ? "the token's key is unknown, and the keys of %s were requested a moment ago; retry in %d s"
                                    .formatted(issuer.url(), IssuerKeys.FETCH_INTERVAL.toSeconds())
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
}
