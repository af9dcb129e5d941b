package io.kvasir.files;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class OwnerOnlyTest {
    @TempDir Path directory;

    @Test
    void createsPrivateFilesAndDirectories() throws IOException {
        assertThat(OwnerOnly.directory(directory.resolve("a/b"))).isTrue();

        assertThat(mode(directory.resolve("a/b"))).isEqualTo("700");
        assertThat(mode(OwnerOnly.createFile(directory.resolve("file")))).isEqualTo("600");
    }

    @ParameterizedTest
    @CsvSource({"755,700", "777,700", "711,700", "750,750", "2775,2770", "1777,1777"})
    void closesAnExistingDirectoryToOthers(String before, String after) throws IOException {
        Files.setAttribute(directory, "unix:mode", Integer.parseInt(before, 8));

        assertThat(OwnerOnly.directory(directory)).isEqualTo(after.endsWith("0"));

        assertThat(mode(directory)).isEqualTo(after);
    }

    private static String mode(Path path) throws IOException {
        return Integer.toOctalString((int) Files.getAttribute(path, "unix:mode") & 07777);
    }
}
