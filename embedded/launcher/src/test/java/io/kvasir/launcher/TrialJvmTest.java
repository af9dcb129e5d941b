package io.kvasir.launcher;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class TrialJvmTest {
    @TempDir Path directory;

    @Test
    void requestsHugePagesOnlyIfAvailable() throws IOException {
        assertThat(TrialJvm.hasHugePages(setting("always [madvise] never"))).isTrue();
        assertThat(TrialJvm.hasHugePages(setting("[always] madvise never"))).isTrue();
        assertThat(TrialJvm.hasHugePages(setting("always madvise [never]"))).isFalse();
        assertThat(TrialJvm.hasHugePages(directory.resolve("missing"))).isFalse();
    }

    private Path setting(String words) throws IOException {
        return Files.writeString(directory.resolve("enabled"), words + "\n");
    }
}
