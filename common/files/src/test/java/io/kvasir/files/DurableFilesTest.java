package io.kvasir.files;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvasir.files.DurableFiles.Readers;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Random;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordingFile;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DurableFilesTest {
    @TempDir Path directory;

    @Test
    void replacesALongFileWithAShorterOneOfSeveralWrites() throws IOException {
        Path file = directory.resolve("a");
        Files.write(directory.resolve("new-a"), new byte[1 << 20]);
        byte[] content = new byte[600_001];
        new Random(1).nextBytes(content);

        DurableFiles.replace(file, ByteBuffer.wrap(content));

        assertThat(Files.readAllBytes(file)).isEqualTo(content);
        assertThat(directory.toFile().list()).containsExactly("a");
    }

    @Test
    void syncsASecretBeforeItsName(@TempDir Path elsewhere) throws IOException {
        Path events = elsewhere.resolve("events.jfr");
        try (Recording recording = new Recording()) {
            recording.enable("jdk.FileForce").withoutThreshold();
            recording.start();
            DurableFiles.replace(directory.resolve("a"), UTF_8.encode("secret"), Readers.OWNER);
            recording.stop();
            recording.dump(events);
        }

        List<Path> synced =
                RecordingFile.readAllEvents(events).stream()
                        .map(event -> Path.of(event.getString("path")))
                        .filter(path -> path.startsWith(directory))
                        .toList();
        assertThat(synced).containsExactly(directory.resolve(".a.part"), directory);
    }

    @Test
    void aSecretReachesNoReaderOfALeftoverFileAndHarmsNoNeighbour() throws IOException {
        Path file = directory.resolve("a.key");
        Path neighbour = Files.writeString(directory.resolve("new-a.key"), "another key");
        Path leftover = Files.createFile(directory.resolve(".a.key.part"));

        try (InputStream reader = Files.newInputStream(leftover)) {
            DurableFiles.replace(file, UTF_8.encode("secret"), Readers.OWNER);
            assertThat(reader.readAllBytes()).isEmpty();
        }

        assertThat(file).hasContent("secret");
        assertThat(mode(file)).isEqualTo("rw-------");
        assertThat(neighbour).hasContent("another key");
        DurableFiles.replace(file, UTF_8.encode("public"), Readers.EVERYONE);
        assertThat(mode(file)).isEqualTo("rw-r--r--");
    }

    @Test
    void aFailureLeavesNoCopyOfASecret() throws IOException {
        Path occupied = Files.createDirectories(directory.resolve("a/b")).getParent();

        assertThatThrownBy(() -> DurableFiles.replace(occupied, UTF_8.encode("x"), Readers.OWNER))
                .isInstanceOf(IOException.class);

        assertThat(directory.toFile().list()).containsExactly("a");
    }

    private static String mode(Path file) throws IOException {
        return PosixFilePermissions.toString(Files.getPosixFilePermissions(file));
    }
}
