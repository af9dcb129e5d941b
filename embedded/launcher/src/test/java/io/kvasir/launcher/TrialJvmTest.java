package io.kvasir.launcher;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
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

    @Test
    void keepsOnlyTheLastCollector() {
        assertThat(TrialJvm.options(List.of("-XX:+UseG1GC", "-XX:+UseZGC", "-Xmx1g")))
                .endsWith("-Xmx1g", "-XX:+UseZGC")
                .doesNotContain("-XX:+UseSerialGC", "-XX:+UseG1GC");
        assertThat(TrialJvm.options(List.of())).contains("-XX:+UseSerialGC");
    }

    private Path setting(String words) throws IOException {
        return Files.writeString(directory.resolve("enabled"), words + "\n");
    }
}
