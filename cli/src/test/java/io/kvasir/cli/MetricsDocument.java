package io.kvasir.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.launcher.LocalCluster;
import io.kvasir.launcher.ServerProcess;
import io.kvasir.launcher.ServerProcess.Role;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/// A check of the metrics in docs/METRICS.md against those that servers export.
final class MetricsDocument {
    private static final Path FILE = Path.of("..", "docs", "METRICS.md");
    private static final Pattern ROW =
            Pattern.compile("(?m)^\\| ([a-z, ]+) \\| (`kvasir\\..*?) \\|");
    private static final Pattern NAME = Pattern.compile("`(kvasir\\.[a-z.]+)`");
    private static final int ROWS_MIN = 25;

    private MetricsDocument() {}

    /// Documented metrics that no server of the documented type exports.
    static List<String> missing(LocalCluster cluster) throws IOException, InterruptedException {
        String text = Files.readString(FILE);
        Map<Role, String> exported = new EnumMap<>(Role.class);
        for (ServerProcess server : cluster.servers()) {
            exported.merge(server.role(), metrics(server), String::concat);
        }
        List<String> missing = new ArrayList<>();
        List<MatchResult> rows = ROW.matcher(text).results().toList();
        assertThat(rows).hasSizeGreaterThan(ROWS_MIN);
        for (MatchResult row : rows) {
            for (String process : row.group(1).split(", ", -1)) {
                Role role = Role.valueOf(process.replace(' ', '_').toUpperCase(Locale.ROOT));
                for (String name : names(row.group(2))) {
                    if (!isIn(exported.getOrDefault(role, ""), name)) {
                        missing.add(process + ": " + name);
                    }
                }
            }
        }
        return missing;
    }

    private static List<String> names(String text) {
        return NAME.matcher(text).results().map(match -> match.group(1)).toList();
    }

    private static boolean isIn(String metrics, String name) {
        String sample =
                "(?m)^"
                        + name.replace('.', '_')
                        + "(_seconds|_entries)?(_total|_count|_sum|_max|_bucket)?[{ ]";
        return Pattern.compile(sample).matcher(metrics).find();
    }

    private static String metrics(ServerProcess server) throws IOException, InterruptedException {
        try (HttpClient http = HttpClient.newHttpClient()) {
            URI address =
                    URI.create("http://127.0.0.1:" + server.setting("http-port") + "/metrics");
            return http.send(HttpRequest.newBuilder(address).build(), BodyHandlers.ofString())
                    .body();
        }
    }
}
