package io.kvasir.chaos.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvasir.cli.option.ClientSecurity;
import io.kvasir.cli.option.ClientSecurity.Part;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// `.ci/try-chart` runs against a real cluster with TLS and users.
class ExistingClusterTest {
    private static final List<String> ROUTERS = List.of("r1.example:7400");

    private static ExistingCluster secured(Map<Part, String> parts) {
        return new ExistingCluster(ROUTERS, new ClientSecurity(parts), Optional.empty());
    }

    @Test
    void requiresACertificateWithTls() {
        assertThatThrownBy(() -> secured(Map.of(Part.AUTHORITY, "ca.crt")))
                .hasMessageContaining("member certificate in --tls-certificate");
    }

    @Test
    void repeatsTheFilesButNotTheSecret() {
        ExistingCluster cluster =
                secured(
                        Map.of(
                                Part.AUTHORITY, "ca.crt",
                                Part.CERTIFICATE, "m.crt",
                                Part.KEY, "m.key",
                                Part.ACCESS_KEY, "id",
                                Part.SECRET, "secret"));

        assertThat(cluster.flags())
                .isEqualTo(
                        " --cluster r1.example:7400 --tls-authority ca.crt --tls-certificate m.crt"
                                + " --tls-key m.key");
    }

    @Test
    @Timeout(value = 1, unit = TimeUnit.MINUTES)
    void stopFileEndsOnlyTheRunThatPrecedesIt(@TempDir Path directory) throws Exception {
        Optional<Path> file = Optional.of(directory.resolve("stop"));
        ExistingCluster cluster = new ExistingCluster(ROUTERS, ClientSecurity.NONE, file);
        Files.createFile(file.get());

        cluster.awaitStop(System.nanoTime() + TimeUnit.HOURS.toNanos(1));

        assertThatThrownBy(() -> new ExistingCluster(ROUTERS, ClientSecurity.NONE, file))
                .hasMessageContaining("exists already");
    }
}
