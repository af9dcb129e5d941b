package io.kvasir.launcher;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvasir.archive.store.Archive;
import io.kvasir.archive.store.ArchiveLocation;
import io.kvasir.runtime.port.LoopbackPorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LocalRegionsTest {
    private final LoopbackPorts ports = new LoopbackPorts(new SecureRandom());

    @TempDir Path directory;

    private LocalRegions create(int count) throws IOException {
        LocalCluster.create(directory, LocalLayout.of(1, 1, 1), ports);
        return LocalRegions.open(directory).extendTo(count, ports);
    }

    @Test
    void keepsLinksWhenARegionIsAdded() throws IOException {
        LocalRegions two = create(2);
        two.links().delay(Duration.ofMillis(80));
        List<RegionLinks.Link> before = two.links().links();

        LocalRegions three = two.extendTo(3, ports);

        assertThat(three.links().links()).hasSize(6).containsAll(before);
        assertThatThrownBy(() -> three.extendTo(2, ports)).hasMessageContaining("holds 3 regions");
    }

    @Test
    void cutsBothDirectionsOfTheNamedLinks() throws IOException {
        RegionLinks links = create(3).links();
        links.cut("eu-west-1");
        links.heal("us-east-1", "eu-west-1");
        assertThat(links.links())
                .filteredOn(RegionLinks.Link::isCut)
                .extracting(RegionLinks.Link::from)
                .containsExactly("eu-west-1", "ap-northeast-1");
        assertThatThrownBy(() -> links.cut("mars"))
                .hasMessageContaining("the regions are: us-east-1");
    }

    @Test
    void movesTheConsoleOffATakenPort() throws IOException {
        LocalRegions regions = create(1);
        ServerProcess server = regions.first().server("control-plane-1");
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            server.listenOn("http-port", taken.getLocalPort());
            regions.placeConsoles(_ -> taken.getLocalPort(), ports);
            assertThat(Integer.parseInt(server.setting("http-port")))
                    .isNotEqualTo(taken.getLocalPort());
        }
    }

    @Test
    void keepsArchivesThatAUserConfigured() throws IOException {
        LocalCluster cluster = create(1).first();
        Path settings = cluster.server("router-1").settings();
        Files.writeString(
                settings, "archives:\n  - own=file:elsewhere\n", StandardOpenOption.APPEND);
        cluster.addArchive();
        assertThat(settings).content().doesNotContain("local=");
    }

    @Test
    void deletesAnUnusedArchive() throws IOException {
        LocalCluster cluster = create(1).first();
        Archive.parse("local", ArchiveLocation.of(cluster.archive()))
                .store()
                .put("maps/1/1", new byte[1]);
        cluster.delete();
        assertThat(cluster.archive()).doesNotExist();
    }

    @Test
    void deletesAClusterButNotItsBackups() throws IOException {
        LocalCluster cluster = create(1).first();
        Path backups = Files.createDirectories(cluster.archive().resolve("backups"));
        cluster.delete();
        assertThat(backups).exists();
    }
}
