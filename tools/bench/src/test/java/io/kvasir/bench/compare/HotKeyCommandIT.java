package io.kvasir.bench.compare;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class HotKeyCommandIT {
    @TempDir Path directory;

    private final CommandRun command = new CommandRun();

    @Test
    @Tag("soak")
    void measuresHotAndSpreadReads() throws IOException {
        int status = command.run("bench", "hot-key", "--seconds=1", "--dir=" + directory, "--json");

        assertThat(status).as(command.errors()).isZero();
        Map<String, String> result = command.results().getFirst();
        assertThat(Double.parseDouble(result.get("errors"))).isZero();
        assertThat(Double.parseDouble(result.get("hot_reads_per_second"))).isPositive();
        assertThat(result).containsKeys("spread_node_cpu_us_per_read", "hot_node_cpu_ratio");
        assertThat(directory.resolve("kvasir-hot-key")).doesNotExist();
    }

    @Test
    void rejectsOptionOutOfRange() {
        assertThat(command.run("bench", "hot-key", "--concurrency=0")).isEqualTo(2);
        assertThat(command.errors()).contains("concurrency is 0");
    }
}
