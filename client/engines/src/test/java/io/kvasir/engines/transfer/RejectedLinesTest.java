package io.kvasir.engines.transfer;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RejectedLinesTest {
    @TempDir Path directory;

    @Test
    void createsNoFileWithoutRejections() {
        Path file = directory.resolve("rejected.jsonl");
        new RejectedLines(file, 0).close();

        assertThat(file).doesNotExist();
    }

    @Test
    void resumeKeepsEntriesBeforeTheCheckpoint() throws IOException {
        Path file = directory.resolve("rejected.jsonl");
        try (RejectedLines rejected = new RejectedLines(file, 0)) {
            rejected.add(3, 1, "no \"key\"", "{}");
            rejected.add(9, 1, "later", "{}");
        }
        Files.writeString(file, "{\"line\":1,\"record\":10,\"rea", StandardOpenOption.APPEND);

        new RejectedLines(file, 5).close();

        assertThat(Files.readAllLines(file))
                .containsExactly(
                        "{\"line\":1,\"record\":3,\"reason\":\"no \\\"key\\\"\",\"text\":\"{}\"}");
    }
}
