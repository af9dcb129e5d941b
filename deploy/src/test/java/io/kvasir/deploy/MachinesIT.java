package io.kvasir.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.kvasir.chaos.cluster.Namespaces;
import io.kvasir.testkit.ClusterLock;
import io.kvasir.testkit.S3Server;
import java.nio.file.Path;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests of `kvasir start` from the Debian package, in network namespaces and under the load of an
/// AWS SDK. The scenarios are in `machines.sh`.
@Tag("soak")
class MachinesIT {
    @TempDir static Path installed;
    @AutoClose final ClusterLock lock = ClusterLock.acquire();
    @TempDir Path directory;

    @BeforeAll
    static void install() throws Exception {
        Namespaces.missing()
                .ifPresent(
                        reason -> Assumptions.abort("SKIPPED: there are no machines: " + reason));
        assumeTrue(
                new ProcessBuilder(
                                        "bash",
                                        "-c",
                                        "hash dpkg-deb curl jq openssl xz && python3 -c 'import boto3'")
                                .start()
                                .waitFor()
                        == 0,
                "SKIPPED: dpkg-deb, curl, jq, openssl, xz or boto3 is missing");
        ProcessBuilder builder =
                new ProcessBuilder(
                        "bash",
                        "-ec",
                        "dpkg-deb -x \"$(\"$0\" 0.0.1 . deb)\" .",
                        Repository.ROOT.resolve("deploy/package").toString());
        builder.environment().put("KVASIR_GZIP", "1");
        builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
        PlainUser.output(builder.directory(installed.toFile()));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "lifecycle",
                "replacement",
                "one-file",
                "recovery",
                "take-over",
                "renumbering",
                "full-disk",
                "fixture"
            })
    @Timeout(1200)
    void losesNoWrite(String scenario) throws Exception {
        assertThat(
                        new IsolatedScript("machines.sh")
                                .run(
                                        directory,
                                        installed.resolve("usr/bin/kvasir"),
                                        Path.of(scenario)))
                .contains("acknowledged items are present");
    }

    /// Each archive is what that release wrote in the scenario `fixture`.
    @ParameterizedTest
    @ValueSource(strings = "0.6.0")
    @Timeout(1200)
    void opensTheMachinesOfRelease(String version) throws Exception {
        Path archives = Repository.ROOT.resolve("deploy/src/test/resources/released-machines");
        assertThat(
                        new IsolatedScript("machines.sh")
                                .run(
                                        directory,
                                        installed.resolve("usr/bin/kvasir"),
                                        Path.of("released"),
                                        archives.resolve(version + ".tar.xz")))
                .contains("acknowledged items are present");
    }

    @Test
    @Timeout(1200)
    void rebuildsALostClusterFromItsRecoveryFile() throws Exception {
        assumeTrue(S3Server.program().isPresent(), "SKIPPED: SeaweedFS is not installed");
        assertThat(
                        new IsolatedScript("lost-cluster.sh")
                                .run(
                                        directory,
                                        installed.resolve("usr/bin/kvasir"),
                                        S3Server.program().orElseThrow()))
                .contains("the cluster is rebuilt");
    }
}
