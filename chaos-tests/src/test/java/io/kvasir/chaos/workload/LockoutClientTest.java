package io.kvasir.chaos.workload;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.chaos.cluster.HttpEndpoint;
import io.kvasir.chaos.tls.Connections;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.net.URI;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LockoutClientTest {
    @ParameterizedTest
    @CsvSource({
        "200, '', 2, 2",
        "403, AccessDeniedException, 2, 0",
        "500, InternalServerError, 0, 0"
    })
    void reportsWhatIsServedAndCountsNoFailureAsARejection(
            int status, String type, int checked, int violations) throws InterruptedException {
        Recorder recorder = new Recorder();
        String body = "{\"__type\":\"" + type + "\"}";
        try (var server =
                        new HttpEndpoint(
                                "127.0.0.1",
                                _ ->
                                        HttpEndpoint.response(
                                                HttpResponseStatus.valueOf(status), body));
                var client =
                        new LockoutClient(
                                "t", new Connections(), Duration.ofMinutes(1), recorder)) {
            URI url = URI.create(server.url());
            client.addDynamoDb(url.getAuthority(), "GetItem", Optional.empty());
            client.addConsole(url, Optional.empty());
            client.run();
            client.run();
        }

        Recorder.Compared result = recorder.compared().get(LockoutClient.CHECKER);
        assertThat(result.readings()).isEqualTo(checked);
        assertThat(result.wrong())
                .hasSize(violations)
                .allMatch(each -> each.endsWith("no key was served"));
    }
}
