package io.kvasir.engines.transfer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvasir.model.error.InvalidArgumentException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CheckpointTest {
    @TempDir Path directory;

    @Test
    void roundTripsACheckpoint() {
        Path file = directory.resolve("x.checkpoint");
        Checkpoint checkpoint = new Checkpoint("T", "f (3 bytes)", 42, 40, 2);

        checkpoint.write(file);

        assertThat(Checkpoint.read(file, "T", "f (3 bytes)")).contains(checkpoint);
    }

    @Test
    void rejectsACheckpointOfAnotherFileOrTable() {
        Path file = directory.resolve("x.checkpoint");
        new Checkpoint("T", "f (3 bytes)", 42, 40, 2).write(file);

        assertThatThrownBy(() -> Checkpoint.read(file, "T", "f (4 bytes)"))
                .isInstanceOf(InvalidArgumentException.class)
                .hasMessageContaining("--restart");
        assertThatThrownBy(() -> Checkpoint.read(file, "U", "f (3 bytes)"))
                .isInstanceOf(InvalidArgumentException.class);
    }

    @Test
    void ignoresALegacyLineCheckpoint() throws IOException {
        Path file = directory.resolve("x.checkpoint");
        Files.writeString(
                file,
                "{\"table\":\"T\",\"source\":\"f\",\"line\":42,\"imported\":40,\"rejected\":2}");

        assertThat(Checkpoint.read(file, "T", "f")).isEmpty();
    }

    @Test
    void returnsEmptyWithoutAFile() {
        assertThat(Checkpoint.read(directory.resolve("none"), "T", "f")).isEmpty();
    }

    @Test
    void watermarkAdvancesOnlyOverContiguousBatches() {
        Watermark watermark = new Watermark(Checkpoint.start("T", "f"));

        watermark.done(1, 50, 500, 25, 0);
        assertThat(watermark.reached().record()).isZero();

        watermark.done(0, 25, 250, 24, 1);
        assertThat(watermark.reached()).isEqualTo(new Checkpoint("T", "f", 50, 49, 1));
        assertThat(watermark.bytes()).isEqualTo(500);
    }
}
