package io.kvasir.testkit;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// A SeaweedFS process on loopback, with the access key `test` and the secret `test-secret`. An
/// administrator's first write creates a bucket.
public record S3Server(Process process, int port) implements AutoCloseable {
    /// Empty if SeaweedFS is not installed.
    public static Optional<Path> program() {
        return Stream.of(Objects.requireNonNullElse(System.getenv("PATH"), "").split(":"))
                .map(bin -> Path.of(bin, "weed"))
                .filter(Files::isExecutable)
                .findFirst();
    }

    /// Returns before the server is ready.
    ///
    /// @param freePorts supplies unused ports
    public static S3Server start(Path directory, Supplier<Integer> freePorts) throws IOException {
        List<Integer> ports = Stream.generate(freePorts).limit(8).toList();
        Files.writeString(
                directory.resolve("s3.json"),
                """
                {"identities": [{"name": "test", "actions": ["Admin"],
                  "credentials": [{"accessKey": "test", "secretKey": "test-secret"}]}]}
                """);
        List<String> command =
                new ArrayList<>(
                        List.of(
                                program().orElseThrow().toString(),
                                "-logtostderr",
                                "server",
                                "-dir=" + directory,
                                "-ip=127.0.0.1",
                                "-ip.bind=127.0.0.1",
                                "-master.peers=none",
                                "-master.telemetry=false",
                                "-master.volumeSizeLimitMB=16",
                                "-volume.max=32",
                                "-volume.minFreeSpace=0",
                                "-filer.localSocket=filer.sock",
                                "-s3",
                                "-s3.config=s3.json",
                                "-s3.localSocket=s3.sock",
                                "-s3.port.iceberg=0"));
        Iterator<Integer> free = ports.iterator();
        for (String server : List.of("s3", "master", "volume", "filer")) {
            command.add("-" + server + ".port=" + free.next());
            command.add("-" + server + ".port.grpc=" + free.next());
        }
        Process process =
                new ProcessBuilder(command)
                        .directory(directory.toFile())
                        .redirectErrorStream(true)
                        .redirectOutput(directory.resolve("log").toFile())
                        .start();
        return new S3Server(process, ports.getFirst());
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}
