package io.kvasir.bench.compare;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class OverloadCommandIT {
    @TempDir Path directory;

    private final CommandRun command = new CommandRun();

    @Test
    @Tag("soak")
    void quietTableSeesNoErrorWhileAnotherIsOverloaded() throws IOException {
        int status =
                command.run(
                        "bench",
                        "overload",
                        "--seconds=4",
                        "--warm-up=15",
                        "--dir=" + directory,
                        "--json");

        assertThat(status).as(command.errors()).isZero();
        Map<String, String> result = command.results().getFirst();
        assertThat(Double.parseDouble(result.get("quiet_errors"))).isZero();
        assertThat(Double.parseDouble(result.get("sent_per_second"))).isPositive();
        assertThat(result).containsKeys("quiet_p99_overload_ratio", "goodput_ratio");
        assertThat(directory.resolve("kvasir-overload")).doesNotExist();
    }

    @Test
    void rejectsOptionOutOfRange() {
        assertThat(command.run("bench", "overload", "--factor=0")).isEqualTo(2);
        assertThat(command.errors()).contains("factor is 0");
    }
}
