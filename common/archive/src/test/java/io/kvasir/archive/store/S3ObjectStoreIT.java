package io.kvasir.archive.store;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.kvasir.runtime.port.LoopbackPorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests against SeaweedFS, and against sockets that misbehave.
class S3ObjectStoreIT {
    @TempDir Path directory;

    @Test
    void keepsTheContractOnSeaweedFs() throws Exception {
        Optional<Path> weed =
                Stream.of(System.getenv("PATH").split(":"))
                        .map(bin -> Path.of(bin, "weed"))
                        .filter(Files::isExecutable)
                        .findFirst();
        assumeTrue(weed.isPresent(), "SeaweedFS is not installed");
        List<Integer> ports =
                Stream.generate(new LoopbackPorts(new Random())::next).limit(8).toList();
        Process server = start(weed.get(), ports);
        try (ObjectStore bucket = store(ports.getFirst(), "?");
                ObjectStore store = store(ports.getFirst(), "/some/prefix/?")) {
            // An administrator's first write creates the bucket.
            await().atMost(Duration.ofMinutes(2))
                    .ignoreExceptions()
                    .untilAsserted(() -> bucket.put("some/prefix-2/other", new byte[1]));

            ObjectStoreTest.checkContract(store);

            credentials("wrong-secret");
            assertThatThrownBy(() -> store.list(""))
                    .isInstanceOf(AccessDeniedException.class)
                    .hasMessageNotContaining("wrong-secret");
        } finally {
            server.destroyForcibly().waitFor();
        }
    }

    @Tag("soak")
    @Test
    void writeToASilentServerTimesOut() throws IOException {
        try (ServerSocket silent = new ServerSocket(0, 10, InetAddress.getLoopbackAddress());
                ObjectStore store = store(silent.getLocalPort(), "?timeout=1s&")) {
            assertThatThrownBy(() -> store.put("key", new byte[16 << 20]))
                    .isInstanceOf(IOException.class)
                    .hasMessageContaining("cannot write s3://bucket/key");
        }
    }

    @Test
    void truncatedResponseIsAFailure() throws IOException {
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
                ServerSocket server = new ServerSocket(0, 10, InetAddress.getLoopbackAddress());
                ObjectStore store = store(server.getLocalPort(), "?")) {
            var _ =
                    threads.submit(() -> {
                        try (Socket client = server.accept()) {
                            client.getOutputStream()
                                    .write(
                                            "HTTP/1.1 200 OK\r\nContent-Length: 9\r\n\r\nhalf"
                                                    .getBytes(UTF_8));
                            client.shutdownOutput();
                            return client.getInputStream().read(new byte[1 << 16]);
                        }
                    });
            assertThatThrownBy(() -> store.get("key", 100))
                    .isInstanceOf(IOException.class)
                    .hasMessageFindingMatch("5 bytes before the end|Premature EOF");
        }
    }

    private ObjectStore store(int port, String rest) throws IOException {
        return Archive.parse(
                        "test",
                        "s3://bucket"
                                + rest
                                + "endpoint=http://127.0.0.1:"
                                + port
                                + "&credentials="
                                + credentials("test-secret"))
                .store();
    }

    private Path credentials(String secret) throws IOException {
        return Files.writeString(
                directory.resolve("credentials"),
                "[default]\naws_access_key_id = test\naws_secret_access_key = " + secret + "\n");
    }

    private Process start(Path weed, List<Integer> ports) throws IOException {
        Files.writeString(
                directory.resolve("s3.json"),
                """
                {"identities": [{"name": "test", "actions": ["Admin"],
                  "credentials": [{"accessKey": "test", "secretKey": "test-secret"}]}]}
                """);
        List<String> command =
                new ArrayList<>(
                        List.of(
                                weed.toString(),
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
        return new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("log").toFile())
                .start();
    }
}
