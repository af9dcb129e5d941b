package io.kvasir.bench.compare;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TablesBenchmarkIT {
    private final CommandRun command = new CommandRun();

    @Test
    @Tag("soak")
    void measuresEachStep(@TempDir Path directory) throws IOException {
        int status =
                command.run(
                        "bench",
                        "tables",
                        "--nodes=1",
                        "--tables=20,30",
                        "--partitions=2",
                        "--seconds=1",
                        "--dir=" + directory,
                        "--json");

        assertThat(status).as(command.errors()).isZero();
        assertThat(command.results().getFirst())
                .containsKeys("20_put_cpu_ms", "30_nodes_idle_cpu_percent", "30_restart_s");
    }

    @Test
    void rejectsDescendingSteps() {
        assertThat(command.run("bench", "tables", "--tables=100,50")).isEqualTo(2);
        assertThat(command.errors()).contains("tables is 50", "at least 110");
    }
}
