package io.kvasir.sdk;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/// Tests of the JavaScript SDK, which run the suites in `src/test/js` with the Node.js test runner.
@ExtendWith(Cluster.class)
class DocumentClientIT {
    @Test
    void supportsJavaScriptSdkAndDocumentClient(URI endpoint) throws Exception {
        assertThat(passed(endpoint, "document-client.test.mjs")).contains("pass 7");
    }

    @Test
    void javaScriptSdkReadsStreams(URI endpoint) throws Exception {
        assertThat(passed(endpoint, "streams.test.mjs")).contains("pass 1");
    }

    @Test
    void javaScriptSdkUsesIndexes(URI endpoint) throws Exception {
        assertThat(passed(endpoint, "indexes.test.mjs")).contains("pass 2");
    }

    private static String passed(URI endpoint, String file) throws Exception {
        Node.require();
        Node.Ended tests =
                Node.run(
                        List.of("node", "--test", "src/test/js/" + file),
                        Map.of("KVASIR_ENDPOINT", endpoint.toString()),
                        Duration.ofMinutes(2));
        assertThat(tests.status()).as(tests.output()).isZero();
        return tests.output();
    }
}
