package io.kvasir.router.auth;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.model.Bytes;
import io.kvasir.router.auth.AuthResult.Authenticated;
import io.kvasir.router.auth.AuthResult.Reason;
import io.kvasir.router.auth.AuthResult.Rejected;
import io.kvasir.router.http.HttpRequest;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SequencedMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import software.amazon.awssdk.http.ContentStreamProvider;
import software.amazon.awssdk.http.SdkHttpMethod;
import software.amazon.awssdk.http.SdkHttpRequest;
import software.amazon.awssdk.http.auth.aws.signer.AwsV4HttpSigner;
import software.amazon.awssdk.http.auth.spi.signer.HttpSigner;
import software.amazon.awssdk.http.auth.spi.signer.SignRequest;
import software.amazon.awssdk.identity.spi.AwsCredentialsIdentity;

/// Tests of signature verification, with the AWS SDK's signer as the oracle.
class AuthenticatorTest {
    private static final Instant SIGNED_AT = Instant.parse("2026-03-04T05:06:07Z");
    private static final String BODY = "{\"TableName\":\"music\"}";
    private static final Authenticator VERIFYING = verifyingAt(SIGNED_AT);

    private static Authenticator verifyingAt(Instant now) {
        return Authenticator.verifying(
                Map.of("AKID", "secret"), "dynamodb", Clock.fixed(now, ZoneOffset.UTC));
    }

    @Test
    void acceptsRequestSignedBySdk() {
        HttpRequest request = signed("AKID", "secret", "http://localhost:8000/", Duration.ZERO);

        assertThat(VERIFYING.authenticate(request)).isEqualTo(new Authenticated("AKID"));
    }

    @Test
    void canonicalizesUnusualPathsAndQueriesLikeSdk() {
        String uri = "http://localhost:8000/a%20b/c+d?z=1&a=%2F&a=x%20y&empty=";

        assertThat(VERIFYING.authenticate(signed("AKID", "secret", uri, Duration.ZERO)))
                .isEqualTo(new Authenticated("AKID"));
    }

    @ParameterizedTest
    @CsvSource({"60, 60", "3600, 900", "604800, 900"})
    void acceptsPresignedRequestUntilItExpiresButAtMostFifteenMinutes(int expires, int valid) {
        HttpRequest request =
                signed("AKID", "secret", "http://localhost:8000/", Duration.ofSeconds(expires));

        assertThat(verifyingAt(SIGNED_AT.plusSeconds(valid)).authenticate(request))
                .isEqualTo(new Authenticated("AKID"));
        assertThat(verifyingAt(SIGNED_AT.plusSeconds(valid + 1)).authenticate(request))
                .isInstanceOfSatisfying(
                        Rejected.class,
                        rejected ->
                                assertThat(rejected.message()).startsWith("Signature expired: "));
    }

    @Test
    void requiresTheServiceOfTheTargetInTheScope() {
        for (String service : List.of("dynamodb", "application-autoscaling")) {
            for (String api : List.of("DynamoDB_20120810", "AnyScaleFrontendService")) {
                HttpRequest request =
                        signed(
                                "AKID",
                                "secret",
                                "http://localhost:8000/",
                                Duration.ZERO,
                                api + ".Any",
                                service);

                assertThat(VERIFYING.authenticate(request) instanceof Authenticated)
                        .isEqualTo(service.equals("dynamodb") == api.startsWith("DynamoDB"));
            }
        }
    }

    @Test
    void rejectsWrongSecret() {
        HttpRequest request = signed("AKID", "other", "http://localhost:8000/", Duration.ZERO);

        assertThat(VERIFYING.authenticate(request))
                .isInstanceOfSatisfying(
                        Rejected.class,
                        rejected -> {
                            assertThat(rejected.reason()).isEqualTo(Reason.INVALID_SIGNATURE);
                            assertThat(rejected.message())
                                    .startsWith(
                                            "The request signature we calculated does not match"
                                                    + " the signature you provided.");
                        });
    }

    @Test
    void changedSecretAppliesToTheNextRequest() {
        Map<String, String> secrets = new HashMap<>(Map.of("AKID", "secret"));
        Authenticator authenticator =
                Authenticator.verifying(
                        secrets::get, "dynamodb", Clock.fixed(SIGNED_AT, ZoneOffset.UTC));
        HttpRequest old = signed("AKID", "secret", "http://localhost:8000/", Duration.ZERO);
        assertThat(authenticator.authenticate(old)).isInstanceOf(Authenticated.class);

        secrets.put("AKID", "next");
        assertThat(authenticator.authenticate(old)).isInstanceOf(Rejected.class);
        HttpRequest next = signed("AKID", "next", "http://localhost:8000/", Duration.ZERO);
        assertThat(authenticator.authenticate(next)).isInstanceOf(Authenticated.class);

        secrets.clear();
        assertThat(authenticator.authenticate(next)).isInstanceOf(Rejected.class);
    }

    @Test
    void signsLongHeadersWithSpacesAndAccentsLikeSdk() {
        String target = "é  a   b" + "c".repeat(5000);
        HttpRequest request =
                signed(
                        "AKID",
                        "secret",
                        "http://localhost:8000/",
                        Duration.ZERO,
                        target,
                        "dynamodb");

        assertThat(VERIFYING.authenticate(request)).isEqualTo(new Authenticated("AKID"));
    }

    @Test
    void rejectsModifiedBody() {
        HttpRequest request = signed("AKID", "secret", "http://localhost:8000/", Duration.ZERO);
        HttpRequest changed =
                new HttpRequest(
                        request.method(),
                        request.rawPath(),
                        request.rawQuery(),
                        request.headers(),
                        Bytes.utf8("{}"));

        assertThat(VERIFYING.authenticate(changed)).isInstanceOf(Rejected.class);
    }

    @Test
    void rejectsUnknownAccessKey() {
        HttpRequest request = signed("OTHER", "secret", "http://localhost:8000/", Duration.ZERO);

        assertThat(VERIFYING.authenticate(request))
                .isEqualTo(
                        new Rejected(
                                Reason.UNKNOWN_CLIENT,
                                "The security token included in the request is invalid."));
    }

    /// Hashing a long header that is listed thousands of times would take seconds.
    @Test
    void rejectsDuplicateSignedHeader() {
        assertThat(VERIFYING.authenticate(wronglySigned("host;x;X")))
                .isEqualTo(
                        new Rejected(
                                Reason.INVALID_SIGNATURE,
                                "A header is named twice in 'SignedHeaders'."));
    }

    /// Over HTTP/2, the JavaScript SDK signs `:authority` but not `host`.
    @Test
    void requiresSignedHostOrAuthority() {
        for (String signed : List.of("host;x", ":authority;x")) {
            assertThat(VERIFYING.authenticate(wronglySigned(signed)))
                    .isInstanceOfSatisfying(
                            Rejected.class,
                            rejected ->
                                    assertThat(rejected.message())
                                            .startsWith("The request signature"));
        }
        assertThat(VERIFYING.authenticate(wronglySigned("x")))
                .isInstanceOfSatisfying(
                        Rejected.class,
                        rejected -> assertThat(rejected.message()).startsWith("'Host' must be"));
    }

    @Test
    void requiresSignedTarget() {
        var headers = new LinkedHashMap<>(wronglySigned("host;x-amz-date").headers());
        headers.put("x-amz-target", "DynamoDB_20120810.DeleteTable");

        assertThat(VERIFYING.authenticate(plain(headers)))
                .isEqualTo(
                        new Rejected(
                                Reason.INVALID_SIGNATURE,
                                "'X-Amz-Target' must be a 'SignedHeader' in the AWS Authorization."));
    }

    private static HttpRequest wronglySigned(String headers) {
        return plain(
                Map.of(
                        "x-amz-date",
                        "20260304T050607Z",
                        "authorization",
                        "AWS4-HMAC-SHA256"
                                + " Credential=AKID/20260304/us-east-1/dynamodb/aws4_request,"
                                + " SignedHeaders="
                                + headers
                                + ", Signature=0"));
    }

    @Test
    void rejectsSignatureOlderThanFifteenMinutes() {
        HttpRequest request = signed("AKID", "secret", "http://localhost:8000/", Duration.ZERO);
        Duration fifteen = Duration.ofMinutes(15);

        assertThat(verifyingAt(SIGNED_AT.plus(fifteen)).authenticate(request))
                .isInstanceOf(Authenticated.class);
        assertThat(verifyingAt(SIGNED_AT.minus(fifteen)).authenticate(request))
                .isInstanceOf(Authenticated.class);
        assertThat(verifyingAt(SIGNED_AT.plus(fifteen).plusSeconds(1)).authenticate(request))
                .isEqualTo(
                        new Rejected(
                                Reason.INVALID_SIGNATURE,
                                "Signature expired: 20260304T050607Z is now earlier than"
                                        + " 20260304T050608Z (20260304T052108Z - 15 min.)"));
        assertThat(verifyingAt(SIGNED_AT.minus(fifteen).minusSeconds(1)).authenticate(request))
                .isEqualTo(
                        new Rejected(
                                Reason.INVALID_SIGNATURE,
                                "Signature not yet current: 20260304T050607Z is still later than"
                                        + " 20260304T050606Z (20260304T045106Z + 15 min.)"));
    }

    @Test
    void acceptsAnySignatureWithoutConfiguredCredentials() {
        Authenticator accepting = Authenticator.accepting(Clock.systemUTC());
        HttpRequest request = signed("ANY", "thing", "http://localhost:8000/", Duration.ZERO);

        assertThat(accepting.authenticate(request)).isEqualTo(new Authenticated("ANY"));
    }

    @Test
    void matchesHeaderPartsByWholeName() {
        Authenticator accepting = Authenticator.accepting(Clock.systemUTC());
        String header =
                "AWS4-HMAC-SHA256 OldCredential=other/1,Credential=me/2,SignedHeaders=host,"
                        + " Signature=s";

        assertThat(accepting.authenticate(plain(Map.of("authorization", header, "date", "a"))))
                .isEqualTo(new Authenticated("me"));
    }

    @Test
    void reportsMissingOrIncompleteHeader() {
        assertThat(VERIFYING.authenticate(plain(Map.of())))
                .isEqualTo(
                        new Rejected(
                                Reason.MISSING_TOKEN, "Request is missing Authentication Token"));
        assertThat(
                        VERIFYING.authenticate(
                                plain(
                                        Map.of(
                                                "authorization",
                                                "AWS4- Signature=b,Credential=a",
                                                "date",
                                                "a"))))
                .isEqualTo(
                        new Rejected(
                                Reason.INCOMPLETE_SIGNATURE,
                                "Authorization header requires 'SignedHeaders' parameter."
                                        + " Authorization=AWS4- Signature=b,Credential=a"));
    }

    private static HttpRequest plain(Map<String, String> headers) {
        return new HttpRequest("POST", "/", "", new LinkedHashMap<>(headers), Bytes.EMPTY);
    }

    private static HttpRequest signed(String id, String secret, String uri, Duration expires) {
        return signed(id, secret, uri, expires, "DynamoDB_20120810.DescribeTable", "dynamodb");
    }

    private static HttpRequest signed(
            String id, String secret, String uri, Duration expires, String target, String service) {
        SdkHttpRequest unsigned =
                SdkHttpRequest.builder()
                        .method(SdkHttpMethod.POST)
                        .uri(URI.create(uri))
                        .putHeader("x-amz-target", target)
                        .putHeader("content-type", "application/x-amz-json-1.0")
                        .build();
        byte[] body = BODY.getBytes(StandardCharsets.UTF_8);
        SignRequest.Builder<AwsCredentialsIdentity> sign =
                SignRequest.builder(AwsCredentialsIdentity.create(id, secret))
                        .request(unsigned)
                        .payload(ContentStreamProvider.fromByteArray(body))
                        .putProperty(AwsV4HttpSigner.SERVICE_SIGNING_NAME, service)
                        .putProperty(AwsV4HttpSigner.REGION_NAME, "eu-west-1")
                        .putProperty(
                                HttpSigner.SIGNING_CLOCK, Clock.fixed(SIGNED_AT, ZoneOffset.UTC));
        if (!expires.isZero()) {
            sign.putProperty(
                            AwsV4HttpSigner.AUTH_LOCATION,
                            AwsV4HttpSigner.AuthLocation.QUERY_STRING)
                    .putProperty(AwsV4HttpSigner.EXPIRATION_DURATION, expires);
        }
        SdkHttpRequest signed = AwsV4HttpSigner.create().sign(sign.build()).request();
        SequencedMap<String, String> headers = new LinkedHashMap<>();
        signed.forEachHeader((name, values) ->
                headers.put(name.toLowerCase(Locale.ROOT), String.join(",", values)));
        return new HttpRequest(
                "POST",
                signed.encodedPath(),
                signed.encodedQueryParameters().orElse(""),
                headers,
                Bytes.ofOwned(body));
    }
}
