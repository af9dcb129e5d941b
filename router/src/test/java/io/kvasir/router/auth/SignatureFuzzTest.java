package io.kvasir.router.auth;

import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import io.kvasir.model.Bytes;
import io.kvasir.router.http.HttpRequest;
import java.nio.charset.StandardCharsets;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.SequencedMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.provider.MethodSource;

/// A search for requests without a valid signature that are accepted or cause an exception. An
/// input has a line each for the path, the query and the headers.
@Tag("fuzz")
class SignatureFuzzTest {
    private static final Authenticator AUTHENTICATOR =
            Authenticator.verifying(
                    Map.of("key", "secret"),
                    "dynamodb",
                    Clock.fixed(Instant.EPOCH, ZoneOffset.UTC));

    static Stream<byte[]> seeds() {
        String signed =
                """
                /a/../%41
                b=%20&a
                host:here
                x-amz-date:19700101T000000Z
                date:Thu, 01 Jan 1970 00:00:00 GMT
                authorization:AWS4-HMAC-SHA256 Credential=key/19700101/r/dynamodb/aws4_request, \
                SignedHeaders=host;x-amz-date, Signature=00
                """;
        String presigned =
                """
                /
                X-Amz-Algorithm=AWS4-HMAC-SHA256&X-Amz-Date=19700101T000000Z&X-Amz-Expires=60&\
                X-Amz-Credential=key%2F19700101%2Fr%2Fdynamodb%2Faws4_request&\
                X-Amz-SignedHeaders=host&X-Amz-Signature=00
                host:here
                """;
        return Stream.of(signed, presigned).map(text -> text.getBytes(StandardCharsets.UTF_8));
    }

    @MethodSource("seeds")
    @FuzzTest(maxDuration = "2m")
    void rejectsEveryRequest(byte[] input) {
        String[] lines = (new String(input, StandardCharsets.ISO_8859_1) + "\n").split("\n", -1);
        SequencedMap<String, String> headers = new LinkedHashMap<>();
        Stream.of(lines)
                .skip(2)
                .map(line -> line.split(":", 2))
                .filter(pair -> pair.length == 2)
                .forEach(pair -> headers.put(pair[0].toLowerCase(Locale.ROOT), pair[1]));
        HttpRequest request = new HttpRequest("POST", lines[0], lines[1], headers, Bytes.EMPTY);
        assertThat(AUTHENTICATOR.authenticate(request)).isInstanceOf(AuthResult.Rejected.class);
    }
}
