package io.kvasir.bench.store;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class RequestSignerTest {
    private static final byte[] BODY = "{\"TableName\":\"t\"}".getBytes(UTF_8);

    /// The ITs show that a router accepts the signatures, but none of them runs past midnight.
    @Test
    void derivesNewKeyAfterMidnight() {
        RequestSigner used = signer();
        Instant midnight = Instant.parse("2026-03-02T00:00:00Z");

        Map<String, String> before = used.headers("GetItem", BODY, midnight.minusMillis(1));
        Map<String, String> after = used.headers("GetItem", BODY, midnight);

        assertThat(before.get("authorization")).contains("bench/20260301/");
        assertThat(after.get("authorization")).contains("bench/20260302/");
        assertThat(after).isEqualTo(signer().headers("GetItem", BODY, midnight));
    }

    private static RequestSigner signer() {
        return new RequestSigner(
                new HttpEndpoint(
                        "127.0.0.1:8000", Optional.empty(), Optional.of(HttpEndpoint.KEY)));
    }
}
