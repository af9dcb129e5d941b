package io.kvasir.cli.machine;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.cli.option.ClientSecurity;
import io.kvasir.client.KvasirClient;
import io.kvasir.launcher.Build;
import io.kvasir.machine.MachineDirectory;
import io.kvasir.machine.MachineSettings;
import io.kvasir.machine.MachineSettings.Port;
import io.kvasir.machine.MembershipRecord;
import io.kvasir.runtime.lifecycle.Polling;
import io.kvasir.runtime.port.LoopbackPorts;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/// A machine of `kvasir start` on loopback ports, and the commands that an operator runs on it.
/// Each is a process of its own, because it finds the machine through its environment.
final class LoopbackMachine implements AutoCloseable {
    static final Duration TIMEOUT = Duration.ofMinutes(2);
    static final Duration POLL = Duration.ofMillis(250);

    private static final List<String> JAVA_OPTIONS =
            List.of(
                    "--enable-native-access=ALL-UNNAMED",
                    "--sun-misc-unsafe-memory-access=allow",
                    "-XX:+ExitOnOutOfMemoryError",
                    "-XX:TieredStopAtLevel=1",
                    "-Xmx512m");

    record Ran(int status, String out, String err) {}

    private final Path home;
    private final String collector;
    private final MachineDirectory directory;
    private Optional<Process> server = Optional.empty();

    LoopbackMachine(Path home) throws IOException {
        this(home, "-XX:+UseSerialGC");
    }

    LoopbackMachine(Path home, String collector) throws IOException {
        this.collector = collector;
        this.home = Files.createDirectories(home);
        directory = new MachineDirectory(home.resolve("data"));
    }

    MachineDirectory directory() {
        return directory;
    }

    /// The command for a first start, which later starts remember.
    static String firstStart(LoopbackPorts ports) {
        StringBuilder command = new StringBuilder("kvasir start --host=127.0.0.1");
        for (Port each : Port.values()) {
            command.append(" --").append(each.setting()).append('=').append(ports.next());
        }
        return command.toString();
    }

    /// Runs a `kvasir start` command in the background, and waits until its router listens.
    void start(String command) throws IOException {
        start(command, Map.of());
    }

    void start(String command, Map<String, String> variables) throws IOException {
        Path log = home.resolve("log");
        Files.deleteIfExists(directory.path().resolve("endpoint"));
        ProcessBuilder builder = process(command);
        builder.environment().putAll(variables);
        Process started = builder.redirectErrorStream(true).redirectOutput(log.toFile()).start();
        server = Optional.of(started);
        Polling.until(() -> directory.endpoint().isPresent() || !started.isAlive(), POLL, TIMEOUT);
        assertThat(directory.endpoint()).as(Files.readString(log)).isPresent();
    }

    Ran run(String command) throws IOException, InterruptedException {
        Path out = home.resolve("out");
        Path err = home.resolve("err");
        Process process =
                process(command).redirectOutput(out.toFile()).redirectError(err.toFile()).start();
        try {
            assertThat(process.waitFor(TIMEOUT)).as("%s ends", command).isTrue();
        } finally {
            process.destroyForcibly();
        }
        Ran ran = new Ran(process.exitValue(), Files.readString(out), Files.readString(err));
        System.out.printf(
                "$ %s%n%s%s", command, command.endsWith(" token") ? "" : ran.out(), ran.err());
        return ran;
    }

    /// Returns the output of a command that must succeed.
    String ok(String command) throws IOException, InterruptedException {
        Ran ran = run(command);
        assertThat(ran.status()).as("%s: %s", command, ran).isZero();
        return ran.out().strip();
    }

    private ProcessBuilder process(String command) {
        List<String> words = new ArrayList<>(Build.present().toolCommand(JAVA_OPTIONS));
        words.add(1, collector);
        words.add(Build.MAIN_CLASS);
        words.addAll(List.of(command.replaceFirst("^kvasir ", "").split(" ")));
        ProcessBuilder builder = new ProcessBuilder(words);
        builder.environment().remove("KVASIR_ENDPOINT");
        builder.environment().remove(MembershipRecord.VARIABLE);
        builder.environment().put(MachineDirectory.VARIABLE, directory.path().toString());
        builder.environment().put("HOME", home.toString());
        builder.environment().put("XDG_CONFIG_HOME", home.toString());
        return builder;
    }

    /// A client with the owner's key.
    KvasirClient client() {
        return client(KvasirClient.builder());
    }

    KvasirClient client(KvasirClient.Builder builder) {
        return ClientSecurity.ofOwner(directory)
                .applyTo(builder)
                .endpoints(directory.endpoint().stream().toList())
                .build();
    }

    void assertRunning() throws IOException {
        String log = Files.readString(home.resolve("log"));
        // A process is still alive for a moment after it has reported this.
        assertThat(log.lines()).noneMatch(line -> line.contains("OutOfMemoryError"));
        assertThat(server.orElseThrow().isAlive()).as(log).isTrue();
    }

    /// A context that trusts this machine's cluster.
    SSLContext tls() throws IOException, GeneralSecurityException {
        KeyStore trusted = KeyStore.getInstance(KeyStore.getDefaultType());
        trusted.load(null, null);
        try (InputStream in = Files.newInputStream(directory.authorities())) {
            trusted.setCertificateEntry(
                    "cluster", CertificateFactory.getInstance("X.509").generateCertificate(in));
        }
        var trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        trust.init(trusted);
        SSLContext tls = SSLContext.getInstance("TLS");
        tls.init(null, trust.getTrustManagers(), null);
        return tls;
    }

    /// The document from which this machine's console shows the health.
    String consoleDocument() throws IOException, InterruptedException, GeneralSecurityException {
        var key = directory.userKey("admin").orElseThrow();
        byte[] login = (key.getKey() + ":" + key.getValue()).getBytes(StandardCharsets.UTF_8);
        int port = MachineSettings.stored(directory).port(Port.HTTP);
        HttpRequest request =
                HttpRequest.newBuilder(
                                URI.create("https://127.0.0.1:" + port + "/console/api/cluster"))
                        .header(
                                "Authorization",
                                "Basic " + Base64.getEncoder().encodeToString(login))
                        .timeout(TIMEOUT)
                        .build();
        try (HttpClient http = HttpClient.newBuilder().sslContext(tls()).build()) {
            return http.send(request, HttpResponse.BodyHandlers.ofString()).body();
        }
    }

    /// Kills the machine, as a power failure would.
    @Override
    public void close() {
        server.ifPresent(process -> process.destroyForcibly().onExit().join());
    }
}
