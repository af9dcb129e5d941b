package io.kvasir.cli.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class WarmUpIT {
    @TempDir Path directory;

    @Test
    void servesRequestsAndLeavesNothingBehind() throws InterruptedException {
        assertThat(WarmUp.run(Duration.ofSeconds(1), directory)).isPositive();
        assertThat(directory).isEmptyDirectory();
    }

    @Test
    void failureDoesNotPreventTheStart() throws InterruptedException {
        assertThat(WarmUp.run(Duration.ofMinutes(5), directory.resolve("missing"))).isZero();
    }
}
