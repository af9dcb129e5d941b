package io.kvasir.bench.store;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.hash.HashFunction;
import com.google.common.hash.Hashing;
import io.kvasir.client.transport.Credentials;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// A thread-safe source of the headers of DynamoDB requests, with AWS Signature Version 4. It knows
/// only `POST /` with fixed headers, so it takes far less CPU time than the SDK's signer.
final class RequestSigner {
    private static final String ALGORITHM = "AWS4-HMAC-SHA256";
    private static final String CONTENT_TYPE = "application/x-amz-json-1.0";
    private static final String SIGNED_HEADERS = "content-type;host;x-amz-date;x-amz-target";
    private static final DateTimeFormatter DATE =
            DateTimeFormatter.ofPattern("yyyyMMdd'T'HHmmss'Z'", Locale.ROOT)
                    .withZone(ZoneOffset.UTC);

    /// An endpoint without users wants a header of the right form, but does not verify it.
    private static final String UNSIGNED =
            "AWS4-HMAC-SHA256 Credential=bench/20260101/us-east-1/dynamodb/aws4_request,"
                    + " SignedHeaders=host, Signature=none";

    private final String host;
    private final Optional<Credentials> user;
    private volatile @Nullable Second latest;

    /// The parts of a signature that are the same for all requests of one second.
    private record Second(long epochSecond, String date, String scope, HashFunction hmac) {
        static Second of(Instant now, Credentials user) {
            String date = DATE.format(now);
            List<String> scope =
                    List.of(date.substring(0, 8), "us-east-1", "dynamodb", "aws4_request");
            byte[] key = ("AWS4" + user.secret()).getBytes(UTF_8);
            for (String part : scope) {
                key = Hashing.hmacSha256(key).hashString(part, UTF_8).asBytes();
            }
            return new Second(
                    now.getEpochSecond(), date, String.join("/", scope), Hashing.hmacSha256(key));
        }
    }

    RequestSigner(HttpEndpoint endpoint) {
        this.host = endpoint.address();
        this.user = endpoint.user();
    }

    /// Returns all headers but `host` and `content-length`.
    Map<String, String> headers(String operation, byte[] body, Instant now) {
        String target = "DynamoDB_20120810." + operation;
        if (user.isEmpty()) {
            return headers(target, "20260101T000000Z", UNSIGNED);
        }
        Second second = latest;
        if (second == null || second.epochSecond() != now.getEpochSecond()) {
            second = Second.of(now, user.get());
            latest = second;
        }
        String canonical =
                String.join(
                        "\n",
                        "POST\n/\n",
                        "content-type:" + CONTENT_TYPE,
                        "host:" + host,
                        "x-amz-date:" + second.date(),
                        "x-amz-target:" + target,
                        "",
                        SIGNED_HEADERS,
                        sha256(body));
        String signed =
                String.join(
                        "\n",
                        ALGORITHM,
                        second.date(),
                        second.scope(),
                        sha256(canonical.getBytes(UTF_8)));
        return headers(
                target,
                second.date(),
                String.join(
                        ", ",
                        ALGORITHM
                                + " Credential="
                                + user.get().accessKeyId()
                                + "/"
                                + second.scope(),
                        "SignedHeaders=" + SIGNED_HEADERS,
                        "Signature=" + second.hmac().hashString(signed, UTF_8)));
    }

    private static Map<String, String> headers(String target, String date, String authorization) {
        return Map.of(
                "x-amz-target", target,
                "x-amz-date", date,
                "authorization", authorization,
                "content-type", CONTENT_TYPE);
    }

    private static String sha256(byte[] bytes) {
        return Hashing.sha256().hashBytes(bytes).toString();
    }
}
