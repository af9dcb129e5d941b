package io.kvasir.control.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Tests of the console over HTTP.
@Timeout(180)
class ConsoleIT {
    private static final Duration WAIT = Duration.ofSeconds(60);

    @TempDir Path directory;

    private final Set<String> running = ConcurrentHashMap.newKeySet();
    private final List<AutoCloseable> open = new ArrayList<>();

    @AfterEach
    void close() throws Exception {
        for (AutoCloseable each : open.reversed()) {
            each.close();
        }
    }

    @Test
    void everyControlPlaneServesTheLeadersDocuments() throws Exception {
        List<ControlPlane> members = new ArrayList<>();
        for (ControlPlaneConfig config : ControlPlaneConfigs.three(directory)) {
            members.add(opened(ControlPlane.start(config)));
        }
        assertThat(get(members.getFirst(), "/console/api/cluster").statusCode()).isIn(200, 503);
        for (ControlPlane member : members) {
            assertThat(member.awaitLeader(WAIT)).isTrue();
        }
        nodes(members.stream().map(ControlPlane::grpcAddress).toList());

        for (ControlPlane member : members) {
            await().atMost(WAIT)
                    .untilAsserted(() -> {
                        JsonNode cluster = document(member, "cluster");
                        assertThat(members.getFirst().leader())
                                .contains(cluster.at("/answeredBy").asText());
                        assertThat(cluster.at("/controlPlanes").size()).isEqualTo(3);
                        assertThat(cluster.at("/nodesAlive").asInt()).isEqualTo(3);
                        assertThat(cluster.at("/nodes/0/cpuLoad").asDouble())
                                .isEqualTo(FakeNode.CPU_LOAD);
                        assertThat(document(member, "heat").at("/rows").size()).isEqualTo(3);
                        JsonNode partitions = document(member, "partitions?id=p2");
                        assertThat(partitions.at("/partitions/0/whyNot").toString())
                                .contains("split: it holds")
                                .contains("all 3 replicas are present and caught up")
                                .contains("takes 200 of 30000 read and 100 of 10000 write units");
                    });
        }
        ControlPlane follower =
                members.stream().filter(each -> !each.isLeading()).findFirst().orElseThrow();
        assertThat(leadersStatus(follower, "partitions?order=luck")).isEqualTo(400);
        assertThat(leadersStatus(follower, "secrets")).isEqualTo(404);
    }

    /// The status is 503 during an election.
    private int leadersStatus(ControlPlane member, String document) {
        return await().atMost(WAIT)
                .until(
                        () -> get(member, "/console/api/" + document).statusCode(),
                        status -> status != 503);
    }

    @Test
    void pageLoadsOnlySameOriginContentAndIndexLinksToIt() throws Exception {
        ControlPlane control =
                opened(ControlPlane.start(ControlPlaneConfigs.single(directory, 3, 3)));

        assertThat(get(control, "/").body()).contains("href=\"/console\"");
        for (String path : List.of("/console", "/console/console.css", "/console/console.js")) {
            HttpResponse<String> page = get(control, path);
            assertThat(page.statusCode()).isEqualTo(200);
            assertThat(page.headers().firstValue("Content-Security-Policy").orElseThrow())
                    .startsWith("default-src 'none'")
                    .doesNotContain("unsafe");
            assertThat(page.body()).doesNotContain("http://").doesNotContain("https://");
        }
        assertThat(get(control, "/console/Console.class").statusCode()).isEqualTo(404);
    }

    private void nodes(List<String> control) {
        for (int i = 1; i <= 3; i++) {
            opened(new FakeNode(control, "n" + i, "s1", running));
        }
    }

    private <T extends AutoCloseable> T opened(T each) {
        open.add(each);
        return each;
    }

    private static JsonNode document(ControlPlane control, String name) throws Exception {
        HttpResponse<String> response = get(control, "/console/api/" + name);
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
        return new ObjectMapper().readTree(response.body());
    }

    private static HttpResponse<String> get(ControlPlane control, String path) throws Exception {
        try (HttpClient client = HttpClient.newHttpClient()) {
            return client.send(
                    HttpRequest.newBuilder(URI.create("http://" + control.adminAddress() + path))
                            .build(),
                    HttpResponse.BodyHandlers.ofString());
        }
    }
}
