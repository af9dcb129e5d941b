package io.kvasir.chaos.demo;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.cli.Kvasir;
import io.kvasir.cli.terminal.Screen;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag("soak")
@Timeout(value = 25, unit = TimeUnit.MINUTES)
class DemoIT {
    @TempDir Path directory;

    @Test
    void importDemoPasses() {
        assertThat(run("import", "--records=1500")).contains("\"passed\":true", "\"records\":1500");
    }

    @Test
    void elasticDemoPasses() {
        assertThat(run("elastic", "--gb=0.006")).contains("\"passed\":true");
    }

    /// @return the standard output
    private String run(String demo, String size) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        Screen screen =
                Screen.plain(new PrintStream(out, true, UTF_8), new PrintStream(err, true, UTF_8));
        int status = Kvasir.run(screen, "demo", demo, size, "--json", "--dir=" + directory);
        assertThat(status).as("%s%n%s", out.toString(UTF_8), err.toString(UTF_8)).isZero();
        return out.toString(UTF_8);
    }
}
