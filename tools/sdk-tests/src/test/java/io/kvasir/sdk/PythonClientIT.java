package io.kvasir.sdk;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.launcher.RunningCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/// A test of a plain Python gRPC client, built on the gRPC core library that C++, Ruby and PHP also
/// use. It needs Debian's packages to be installed.
@ExtendWith(Cluster.class)
class PythonClientIT {
    /// The system interpreter, which sees the Debian packages.
    private static final String PYTHON = "/usr/bin/python3";

    private static final Duration TIMEOUT = Duration.ofMinutes(5);

    @Test
    void clientWithDefaultGrpcLimitsReceivesErrorDetails(
            RunningCluster cluster, @TempDir Path stubs) throws Exception {
        Assumptions.assumeTrue(
                Node.isThere("protoc") && hasLibraries(),
                "SKIPPED: gRPC for Python is not installed (Debian: apt-get install python3-grpcio"
                        + " python3-protobuf protobuf-compiler)");
        Path protocol = Node.projectFile("proto/src/main/protobuf");
        List<String> compile = new ArrayList<>();
        compile.addAll(List.of("protoc", "-I" + protocol, "--python_out=" + stubs));
        try (Stream<Path> files = Files.list(protocol.resolve("kvasir/v1"))) {
            files.map(Path::toString).forEach(compile::add);
        }
        run(compile);

        String said =
                run(
                        List.of(
                                PYTHON,
                                "src/test/python/grpc_client.py",
                                cluster.endpoint(),
                                stubs.toString()));

        assertThat(said.lines()).hasSize(4).allMatch(line -> line.startsWith("passed: "));
    }

    private static boolean hasLibraries() throws IOException, InterruptedException {
        return Files.isExecutable(Path.of(PYTHON))
                && Node.run(
                                        List.of(PYTHON, "-c", "import grpc, google.protobuf"),
                                        Map.of(),
                                        TIMEOUT)
                                .status()
                        == 0;
    }

    private static String run(List<String> command) throws IOException, InterruptedException {
        Node.Ended ended = Node.run(command, Map.of("PYTHONDONTWRITEBYTECODE", "1"), TIMEOUT);
        assertThat(ended.status()).as(ended.output()).isZero();
        return ended.output();
    }
}
