package io.kvasir.bench.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class CollectorLogsTest {
    @TempDir Path directory;

    @Test
    void reportsEachPauseOnceWhenItsLineIsComplete() throws IOException {
        CollectorLogs logs = new CollectorLogs(directory);
        Path log = directory.resolve("gc-7.log");
        Files.writeString(
                log,
                """
                [1.0s][info][gc,phases] GC(0)   Evacuate Collection Set: 11.20ms
                [1.0s][info][gc] GC(0) Pause Young (Normal) (G1 Evacuation Pause) 60M->9M(388M) 12.500ms
                [2.0s][info][gc] GC(1) Concurrent Mark Cycle 80.000ms
                [3.0s][info][gc,phases] GC(2) y: Pause Mark Start 0,250ms
                [4.0s][info][gc] GC(3) Pause Remark 9M->9M(388M) 3\
                """);

        assertThat(logs.takePauses(List.of(7L, 8L)).getSum()).isEqualTo(12.75);

        Files.writeString(log, "0.000ms\n", StandardOpenOption.APPEND);
        assertThat(logs.takePauses(List.of(7L)).getSum()).isEqualTo(30);
    }
}
