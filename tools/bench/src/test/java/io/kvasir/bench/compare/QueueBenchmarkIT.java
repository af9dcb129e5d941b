package io.kvasir.bench.compare;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class QueueBenchmarkIT {
    private final CommandRun command = new CommandRun();

    @Test
    @Tag("soak")
    void comparesHeadAndTail(@TempDir Path directory) throws IOException {
        int status =
                command.run(
                        "bench",
                        "queue",
                        "--nodes=1",
                        "--deletes=1000",
                        "--seconds=1",
                        "--dir=" + directory,
                        "--json");

        assertThat(status).as(command.errors()).isZero();
        assertThat(command.results().getFirst())
                .containsKeys("idle_head_ratio", "consumed_head_ratio");
    }

    @Test
    void rejectsOptionOutOfRange() {
        assertThat(command.run("bench", "queue", "--deletes=0")).isEqualTo(2);
        assertThat(command.errors()).contains("deletes is 0");
    }
}
