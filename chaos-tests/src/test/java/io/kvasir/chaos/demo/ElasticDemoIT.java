package io.kvasir.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.cli.KvasirProcess.Ran;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag("soak")
class ElasticTourIT {
    @TempDir Path folder;

    @Test
    @Timeout(value = 25, unit = TimeUnit.MINUTES)
    void elasticDemoPasses() {
        Ran tour =
                KvasirProcess.ok(
                        "tour",
                        "elastic",
                        "--gb",
                        "0.006",
                        "--json",
                        "--dir",
                        folder.resolve("tour").toString());
        assertThat(tour.out()).contains("\"passed\":true");
    }
}
