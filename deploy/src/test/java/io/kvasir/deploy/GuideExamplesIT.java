package io.kvasir.deploy;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.cli.Kvasir;
import io.kvasir.cli.terminal.Screen;
import io.kvasir.launcher.RunningCluster;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Replays every page's [Transcript] against one in-process cluster. Pages share the cluster, so
/// each needs its own table names.
class GuideExamplesIT {
    private static final Pattern SESSION_TOKEN = Pattern.compile("(?m)^session: (\\S+)");

    private static RunningCluster cluster;

    /// Replacements for arguments: the path of each file shown with `cat`, and the latest session
    /// token for `TOKEN`.
    private final Map<String, String> replacements = new HashMap<>();

    @BeforeAll
    static void start(@TempDir Path directory) throws IOException {
        cluster = RunningCluster.startNew(directory);
    }

    @AfterAll
    static void stop() throws IOException {
        cluster.close();
    }

    static List<Transcript> transcripts() {
        return Markdown.all().stream()
                .map(Transcript::of)
                .filter(transcript -> !transcript.steps().isEmpty())
                .toList();
    }

    @ParameterizedTest
    @MethodSource("transcripts")
    void commandsPrintWhatThePageShows(Transcript transcript, @TempDir Path directory)
            throws IOException {
        for (Transcript.Step step : transcript.steps()) {
            if (step.words().getFirst().equals("cat")) {
                String name = step.words().getLast();
                Path file = Files.writeString(directory.resolve(name), step.output());
                replacements.put(name, file.toString());
            } else {
                assertThat(step.words().getFirst()).isIn("./kvasir", "kvasir");
                run(step);
            }
        }
    }

    private void run(Transcript.Step step) {
        List<String> arguments = new ArrayList<>(step.words().subList(1, step.words().size()));
        arguments.replaceAll(word -> replacements.getOrDefault(word, word));
        arguments.addAll(List.of("--endpoint", cluster.endpoint()));
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        Screen screen =
                Screen.plain(new PrintStream(out, true, UTF_8), new PrintStream(err, true, UTF_8));

        int status = Kvasir.run(screen, arguments.toArray(String[]::new));

        String command = String.join(" ", step.words());
        assertThat(status).as("%s%n%s", command, err.toString(UTF_8)).isEqualTo(step.status());
        assertThat(out.toString(UTF_8)).as("%s", command).matches(step::matches, step.output());
        Matcher token = SESSION_TOKEN.matcher(err.toString(UTF_8));
        if (token.find()) {
            replacements.put("TOKEN", token.group(1));
        }
    }
}
