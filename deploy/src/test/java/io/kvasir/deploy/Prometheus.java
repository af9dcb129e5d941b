package io.kvasir.deploy;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.kvasir.launcher.ServerProcess;
import io.kvasir.runtime.port.LoopbackPorts;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Collection;
import java.util.List;

/// A real Prometheus on loopback that scrapes servers and evaluates the shipped alert rules.
final class Prometheus implements AutoCloseable {
    static final Path FILES = Repository.ROOT.resolve("deploy/helm/kvasir/monitoring");
    static final Path RULES = FILES.resolve("alerts.yaml");

    private final Path home;
    private final Programs programs;
    private final HttpClient http = HttpClient.newHttpClient();
    private final String address = "127.0.0.1:" + new LoopbackPorts(new SecureRandom()).next();

    Prometheus(Path home) {
        this.home = home;
        programs = new Programs(home, "prometheus", "promtool");
    }

    String promtool(String command, Path file) {
        return programs.start("promtool " + command + " \"$1\"", file).succeeds();
    }

    /// Its alerts fire without their waiting time.
    void start(Collection<ServerProcess> servers) throws IOException {
        Files.writeString(
                home.resolve("rules.yaml"),
                Repository.text(RULES).replaceAll(" for: \\w+", " for: 0s"));
        List<String> targets =
                servers.stream()
                        .map(server -> "'127.0.0.1:" + server.setting("http-port") + "'")
                        .toList();
        Files.writeString(
                home.resolve("prometheus.yml"),
                """
                global: {scrape_interval: 2s, evaluation_interval: 1s}
                rule_files: [rules.yaml]
                scrape_configs: [{job_name: kvasir, static_configs: [{targets: %s}]}]
                """
                        .formatted(targets));
        programs.start(
                "prometheus --config.file=prometheus.yml --storage.tsdb.path=series"
                        + " --web.listen-address=$1",
                address);
        Programs.eventually().ignoreExceptions().until(() -> query("up") != null);
    }

    JsonNode query(String query) throws IOException, InterruptedException {
        return get(address + "/api/v1/query?query=" + URLEncoder.encode(query, UTF_8))
                .at("/data/result");
    }

    List<String> firing() throws IOException, InterruptedException {
        return query("ALERTS{alertstate='firing'}").findValuesAsText("alertname");
    }

    JsonNode get(String addressAndPath) throws IOException, InterruptedException {
        HttpResponse<String> response =
                http.send(
                        HttpRequest.newBuilder(URI.create("http://" + addressAndPath)).build(),
                        HttpResponse.BodyHandlers.ofString());
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
        return new ObjectMapper().readTree(response.body());
    }

    @Override
    public void close() {
        programs.close();
        http.shutdownNow();
    }
}
