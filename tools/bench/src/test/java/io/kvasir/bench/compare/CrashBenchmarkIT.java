package io.kvasir.bench.compare;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CrashBenchmarkIT {
    private final CommandRun command = new CommandRun();

    @Test
    @Tag("soak")
    void reportsEachCrash(@TempDir Path directory) {
        int status =
                command.run("bench", "crash", "--seconds=2", "--rate=20", "--dir=" + directory);

        assertThat(status).as(command.errors()).isZero();
        assertThat(command.output().lines().filter(line -> line.startsWith("default"))).hasSize(2);
    }

    @Test
    void rejectsOptionOutOfRange() {
        assertThat(command.run("bench", "crash", "--crashes=0")).isEqualTo(2);
        assertThat(command.errors()).contains("crashes is 0");
    }
}
