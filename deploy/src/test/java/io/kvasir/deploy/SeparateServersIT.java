package io.kvasir.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.chaos.cluster.Namespaces;
import io.kvasir.launcher.Build;
import io.kvasir.testkit.ClusterLock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// A test that follows docs/SEPARATE-SERVERS.md and checks that the cluster is secured and survives
/// the loss of one machine.
@Tag("soak")
class SeparateServersIT {
    private static final Markdown PAGE =
            Markdown.of(Repository.ROOT.resolve("docs/SEPARATE-SERVERS.md"));

    @AutoClose final ClusterLock lock = ClusterLock.acquire();
    @TempDir private Path directory;

    @Test
    @Timeout(600)
    void theGuideLeadsToAClusterThatLosesAMachine() throws Exception {
        Namespaces.missing()
                .ifPresent(
                        reason -> Assumptions.abort("SKIPPED: there are no machines: " + reason));
        write("each", "# on each machine");
        write("prepare", "# on your workstation");
        write("session", "# on your workstation, once the servers are started");
        write("failover", "# on your workstation, with 10.0.0.11 off");
        writeCommand();

        String said = new IsolatedScript("separate-servers.sh").run(directory);

        assertThat(said.substring(said.indexOf("== anonymous"))).contains("not authorized");
        assertThat(said.substring(said.indexOf("== failover")))
                .contains("Sinnerman")
                .contains("Feeling Good");
    }

    /// Joins the page's blocks with this prefix into one script, so that they share shell
    /// variables.
    private void write(String name, String beginning) throws Exception {
        String text =
                PAGE.blocks().stream()
                        .map(Markdown.Code::text)
                        .filter(block -> block.startsWith(beginning + "\n"))
                        .collect(Collectors.joining());
        assertThat(text).as(beginning).isNotEmpty();
        Files.writeString(directory.resolve(name + ".sh"), text);
    }

    /// A `kvasir` command that runs the build under test.
    private void writeCommand() throws Exception {
        List<String> options =
                List.of(
                        "--enable-native-access=ALL-UNNAMED",
                        "--sun-misc-unsafe-memory-access=allow",
                        "-XX:+UseCompactObjectHeaders",
                        "-XX:+UseSerialGC",
                        "-XX:TieredStopAtLevel=1",
                        "-Xmx256m");
        String java = String.join("' '", Build.present().toolCommand(options));
        Path command = directory.resolve("kvasir");
        Files.writeString(
                command, "#!/bin/sh\nexec '%s' %s \"$@\"\n".formatted(java, Build.MAIN_CLASS));
        Files.setPosixFilePermissions(command, PosixFilePermissions.fromString("rwxr-xr-x"));
    }
}
