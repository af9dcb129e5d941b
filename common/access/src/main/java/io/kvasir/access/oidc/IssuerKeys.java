package io.kvasir.access.oidc;

import com.nimbusds.jose.KeySourceException;
import com.nimbusds.jose.jwk.JWK;
import com.nimbusds.jose.jwk.JWKSelector;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.source.CachingJWKSetSource;
import com.nimbusds.jose.jwk.source.JWKSetCacheRefreshEvaluator;
import com.nimbusds.jose.jwk.source.JWKSetSource;
import com.nimbusds.jose.jwk.source.JWKSetUnavailableException;
import com.nimbusds.jose.jwk.source.OutageTolerantJWKSetSource;
import com.nimbusds.jose.jwk.source.RateLimitedJWKSetSource;
import com.nimbusds.jose.proc.SecurityContext;
import java.io.IOException;
import java.text.ParseException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A cache of one issuer's keys. Its methods may block while they fetch.
final class IssuerKeys {
    /// An unknown key id causes a fetch, but at most two in this time.
    static final Duration FETCH_INTERVAL = Duration.ofSeconds(10);

    private static final Logger LOG = LoggerFactory.getLogger(IssuerKeys.class);
    private static final Duration AGE_MAX = Duration.ofMinutes(5);
    private static final Duration OUTAGE_MAX = Duration.ofHours(1);

    private final Issuer issuer;
    private final JWKSetSource<SecurityContext> cache;
    private volatile long lastAttemptMillis;

    IssuerKeys(Issuer issuer) {
        this.issuer = issuer;
        // The library counts an outage from the last successful fetch. `refresh` ensures that this
        // was at most AGE_MAX before the outage began, so add that much.
        var tolerant =
                new OutageTolerantJWKSetSource<>(
                        new Fetch(), OUTAGE_MAX.plus(AGE_MAX).toMillis(), null);
        var limited = new RateLimitedJWKSetSource<>(tolerant, FETCH_INTERVAL.toMillis(), null);
        cache =
                new CachingJWKSetSource<>(
                        limited, AGE_MAX.toMillis(), 2_000L * Issuer.RESPONSE_SECONDS_MAX, null);
    }

    List<JWK> select(JWKSelector wanted, Instant now) throws KeySourceException {
        JWKSet cached = get(JWKSetCacheRefreshEvaluator.noRefresh(), now);
        List<JWK> found = wanted.select(cached);
        return found.isEmpty()
                ? wanted.select(get(JWKSetCacheRefreshEvaluator.referenceComparison(cached), now))
                : found;
    }

    /// Fetches the keys if that is due.
    void refresh(Instant now) {
        if (now.toEpochMilli() - lastAttemptMillis > AGE_MAX.toMillis()) {
            try {
                var _ = get(JWKSetCacheRefreshEvaluator.noRefresh(), now);
            } catch (KeySourceException _) {
                // The fetch has logged the reason.
            }
        }
    }

    private JWKSet get(JWKSetCacheRefreshEvaluator stale, Instant now) throws KeySourceException {
        return cache.getJWKSet(stale, now.toEpochMilli(), null);
    }

    private final class Fetch implements JWKSetSource<SecurityContext> {
        @Override
        public JWKSet getJWKSet(JWKSetCacheRefreshEvaluator stale, long now, SecurityContext any)
                throws KeySourceException {
            lastAttemptMillis = now;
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
