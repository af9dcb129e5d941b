package io.kvasir.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.launcher.Build;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/// Tests of commands that ask for consent, on a real terminal.
@EnabledOnOs(OS.LINUX)
@Timeout(120)
class ConfirmationIT {
    @Test
    void forgettingTheArchiveNeedsConsent() throws IOException {
        assertThat(declining("backup", "forget", "-e", "localhost:1"))
                .containsSubsequence("archive keys?", "nothing was changed");
    }

    /// Runs a command on a terminal, answers its question with "n", and returns its output.
    static String declining(String... arguments) throws IOException {
        List<String> words =
                new ArrayList<>(Build.present().command(List.of("-XX:TieredStopAtLevel=1")));
        words.add(Build.MAIN_CLASS);
        words.addAll(List.of(arguments));
        String command = "'" + String.join("' '", words) + "'";
        Process terminal =
                new ProcessBuilder("script", "-qec", command, "/dev/null")
                        .redirectErrorStream(true)
                        .start();
        try (var keyboard = terminal.getOutputStream()) {
            keyboard.write("n\n".getBytes(UTF_8));
            keyboard.flush();
            return new String(terminal.getInputStream().readAllBytes(), UTF_8);
        } finally {
            terminal.destroy();
        }
    }
}
