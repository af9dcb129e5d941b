package io.kvasir.launcher;

import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.runtime.port.LoopbackPorts;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import javax.net.ssl.SSLException;

/// One server of a local cluster: a directory with its settings, data, log and PID file, and its
/// process, if it is running.
public final class ServerProcess {
    /// A server's role, and the command that runs it.
    public enum Role {
        CONTROL_PLANE("control-plane"),
        NODE("node"),
        ROUTER("router");

        private final String command;

        Role(String command) {
            this.command = command;
        }

        public String command() {
            return command;
        }

        /// The names of its port settings.
        List<String> ports() {
            return switch (this) {
                case CONTROL_PLANE -> List.of("grpc-port", "raft-port", "http-port");
                case NODE -> List.of("storage-port", "raft-port", "http-port");
                case ROUTER -> List.of("grpc-port", "http-port", "dynamodb-port");
            };
        }
    }

    static final String SETTINGS = "settings.yaml";
    private static final String ALL_ADDRESSES = "0.0.0.0";
    private static final String PID = "pid";
    private static final String LOG = "log";
    static final String DATA = "data";
    private static final String READY = "/readyz";
    private static final String READY_REPLICAS = "/readyz/replicas";
    private static final long POLL_MILLIS = 20;
    private static final long TLS_POLL_MILLIS = 250;
    private static final Duration KILL_TIMEOUT = Duration.ofSeconds(20);
    private static final int LOG_TAIL_CHARS = 2000;
    private static final int PROBE_MILLIS = 2000;
    private static final int METRICS_MILLIS = 20_000;

    private final String name;
    private final Role role;
    private final Path folder;
    private volatile Launch launch = Launch.PLAIN;

    /// Whether this object started the process and has not stopped or killed it since.
    private volatile boolean started;

    ServerProcess(String name, Role role, Path folder) {
        this.name = name;
        this.role = role;
        this.folder = folder;
    }

    public String name() {
        return name;
    }

    public Role role() {
        return role;
    }

    /// Sets the configuration for all later starts through this object.
    public void launchWith(Launch around) {
        launch = around;
    }

    public Launch launch() {
        return launch;
    }

    /// The address at which this machine reaches the server.
    public String host() {
        return settingIn(settings(), "host")
                .filter(host -> !host.equals(ALL_ADDRESSES))
                .orElse(LocalLayout.HOST);
    }

    public Path settings() {
        return folder.resolve(SETTINGS);
    }

    public Path data() {
        return folder.resolve(DATA);
    }

    public Path log() {
        return folder.resolve(LOG);
    }

    /// A value from the settings file.
    ///
    /// @throws IllegalStateException if the file has no such key
    public String setting(String key) {
        return settingIn(settings(), key)
                .orElseThrow(
                        () -> new IllegalStateException(settings() + " has no setting " + key));
    }

    private static Optional<String> settingIn(Path settings, String key) {
        String prefix = key + ": ";
        try {
            return Files.readAllLines(settings).stream()
                    .filter(line -> line.startsWith(prefix))
                    .map(line -> line.substring(prefix.length()))
                    .findFirst();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// The PID; empty if the server is not running.
    public Optional<Long> pid() {
        return ProcessIdentity.read(folder.resolve(PID))
                .filter(ProcessIdentity::isRunning)
                .map(ProcessIdentity::pid);
    }

    public boolean isRunning() {
        return pid().isPresent();
    }

    /// Whether this object started the process, and it exited without being stopped or killed here.
    public boolean hasEndedByItself() {
        return started && !isRunning();
    }

    /// Marks an exit that has already happened as expected.
    public void excuse() {
        started &= isRunning();
    }

    /// Starts the process, which outlives this one. Does nothing if it is already running.
    public void start() {
        if (isRunning()) {
            return;
        }
        try {
            Launch around = launch;
            long number =
                    around.starter().isPresent()
                            ? around.starter().get().start(this, program())
                            : startChild();
            ProcessIdentity.running(number)
                    .orElseThrow(() -> new IllegalStateException(name + " exited immediately"))
                    .write(folder.resolve(PID));
            started = true;
        } catch (IOException e) {
            throw new UncheckedIOException("cannot start " + name + ": " + e.getMessage(), e);
        }
    }

    private long startChild() throws IOException {
        List<String> command = new ArrayList<>(launch.prefix());
        command.addAll(launch.build().command(javaOptions()));
        command.addAll(arguments());
        ProcessBuilder builder = detached(command, log());
        // Settings come from the file: an inherited variable would apply to all servers.
        builder.environment()
                .keySet()
                .removeIf(name -> name.startsWith("KVASIR_") && !name.startsWith("KVASIR_LOG_"));
        builder.environment().putAll(launch.environment());
        return builder.start().pid();
    }

    private Starter.Program program() {
        return new Starter.Program(javaOptions(), arguments(), launch.environment());
    }

    private List<String> javaOptions() {
        List<String> options = new ArrayList<>(TrialJvm.options());
        if (role == Role.CONTROL_PLANE) {
            // It is mostly idle, so C2 compilation would take more CPU from the others than it
            // saves.
            options.add("-XX:TieredStopAtLevel=1");
        }
        options.addAll(launch.javaOptions());
        String more = System.getenv().getOrDefault("KVASIR_JAVA_OPTS", "");
        if (!more.isBlank()) {
            options.addAll(List.of(more.strip().split("\\s+", -1)));
        }
        return options;
    }

    private List<String> arguments() {
        return List.of(Build.MAIN_CLASS, role.command(), "--config", settings().toString());
    }

    static ProcessBuilder detached(List<String> program, Path log) {
        List<String> command = new ArrayList<>();
        // A separate session shields the server from the terminal's Ctrl-C and hang-up.
        Path setsid = Path.of("/usr/bin/setsid");
        if (Files.isExecutable(setsid)) {
            command.add(setsid.toString());
        }
        command.addAll(program);
        return new ProcessBuilder(command)
                .redirectInput(new File("/dev/null"))
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()));
    }

    /// Why the server is not ready: its own reason, or that it does not respond. Empty if it is
    /// ready.
    public Optional<String> notReady() {
        return notReady(READY);
    }

    private Optional<String> notReady(String path) {
        try {
            HttpURLConnection connection = connection(path, PROBE_MILLIS);
            if (connection.getResponseCode() == HttpURLConnection.HTTP_OK) {
                return Optional.empty();
            }
            try (InputStream reason = connection.getErrorStream()) {
                return Optional.of(
                        reason == null
                                ? "HTTP " + connection.getResponseCode()
                                : new String(reason.readAllBytes(), StandardCharsets.UTF_8)
                                        .strip());
            }
        } catch (SSLException e) {
            return Optional.of("TLS failed: " + e.getMessage());
        } catch (IOException e) {
            return Optional.of("does not answer");
        }
    }

    /// Reads a metric from `/metrics`, summed over all its label sets.
    ///
    /// @param metric the name as exported
    /// @throws IllegalStateException if the server has no such metric
    /// @throws UncheckedIOException if the server does not respond
    public double metric(String metric) {
        try (InputStream text = connection("/metrics", METRICS_MILLIS).getInputStream()) {
            return new String(text.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .filter(line -> line.startsWith(metric + "{") || line.startsWith(metric + " "))
                    .mapToDouble(
                            line -> Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1)))
                    .reduce(Double::sum)
                    .orElseThrow(
                            () -> new IllegalStateException(name + " has no metric " + metric));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// The URL of a router's DynamoDB endpoint.
    public URI dynamoDb() {
        return url("dynamodb-port", "client-tls");
    }

    public URI url(String portSetting, String modeSetting) {
        boolean secure = settingIn(settings(), modeSetting).orElse("").matches("\\W*require\\b.*");
        return URI.create((secure ? "https://" : "http://") + host() + ":" + setting(portSetting));
    }

    /// Requires TLS on all ports from the next start.
    public void requireTls(Path certificate, Path key, Path authority) {
        change("tls-certificate", certificate);
        change("tls-key", key);
        change("tls-authority", authority);
        change("tls", "require");
        change("http-tls", "require");
        if (role == Role.ROUTER) {
            change("client-tls", "require");
        }
    }

    private HttpURLConnection connection(String path, int timeoutMillis) throws IOException {
        URI address = url("http-port", "http-tls").resolve(path);
        HttpURLConnection connection =
                address.getScheme().equals("https")
                        ? AdminConnections.secure(address, settings())
                        : (HttpURLConnection) address.toURL().openConnection();
        connection.setConnectTimeout(timeoutMillis);
        connection.setReadTimeout(timeoutMillis);
        return connection;
    }

    /// Changes or adds a value in the settings file, for the next start.
    public void change(String key, String value) {
        change(key, Optional.of(value));
    }

    public void change(String key, Path file) {
        change(key, LocalCluster.quoted(file.toAbsolutePath().toString()));
    }

    /// @param value empty removes the setting
    public void change(String key, Optional<String> value) {
        String prefix = key + ": ";
        try {
            List<String> lines = new ArrayList<>(Files.readAllLines(settings()));
            lines.removeIf(line -> line.startsWith(prefix));
            value.ifPresent(text -> lines.add(prefix + text));
            Files.write(settings(), lines);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// Changes a port for the next start.
    ///
    /// @param setting such as `grpc-port`
    /// @param port 0 keeps the current one
    /// @throws InvalidArgumentException if the server is running with another port
    public void listenOn(String setting, int port) {
        String wanted = Integer.toString(port);
        if (port == 0 || setting(setting).equals(wanted)) {
            return;
        }
        if (isRunning()) {
            throw new InvalidArgumentException(
                    name
                            + " is running with "
                            + setting
                            + " "
                            + setting(setting)
                            + "; stop it first");
        }
        change(setting, wanted);
    }

    /// @throws InvalidArgumentException if the server is stopped and another process listens on one
    ///   of its ports
    public void requireFreePorts() {
        if (isRunning()) {
            return;
        }
        for (String setting : role.ports()) {
            int port = Integer.parseInt(setting(setting));
            if (!LoopbackPorts.isFree(port)) {
                throw new InvalidArgumentException(
                        "port "
                                + port
                                + ", the "
                                + setting
                                + " of "
                                + name
                                + ", is in use by another process; stop that process, or"
                                + " choose another port "
                                + (role == Role.ROUTER ? "with --" + setting : "in " + settings()));
            }
        }
    }

    /// Waits until the server is ready, whichever process hosts it.
    ///
    /// @throws IllegalStateException on timeout
    public void awaitServing(Duration timeout) {
        await(READY, timeout, () -> Optional.empty());
    }

    /// Waits until the server is ready.
    ///
    /// @throws IllegalStateException on timeout, or if its process exits
    public void awaitReady(Duration timeout) {
        await(READY, timeout, this::ended);
    }

    /// Waits until another node can safely stop: this node's replicas have caught up, and no
    /// partition is under-replicated.
    ///
    /// @throws IllegalStateException on timeout, or if its process exits
    public void awaitReplicas(Duration timeout) {
        await(READY_REPLICAS, timeout, this::ended);
    }

    private Optional<String> ended() {
        return isRunning() ? Optional.empty() : Optional.of(name + " has exited; last lines of ");
    }

    private void await(String path, Duration timeout, Supplier<Optional<String>> fatalError) {
        long start = System.nanoTime();
        Optional<String> reason = notReady(path);
        while (reason.isPresent()) {
            Optional<String> given = fatalError.get();
            if (given.isEmpty() && System.nanoTime() - start > timeout.toNanos()) {
                given =
                        Optional.of(
                                name
                                        + " is not ready after "
                                        + timeout.toSeconds()
                                        + " s: "
                                        + reason.get()
                                        + "; last lines of ");
            }
            if (given.isPresent()) {
                throw new IllegalStateException(given.get() + log() + ":\n" + logTail());
            }
            // Each HTTPS probe costs the starting server a full handshake.
            sleep(
                    url("http-port", "http-tls").getScheme().equals("https")
                            ? TLS_POLL_MILLIS
                            : POLL_MILLIS);
            reason = notReady(path);
        }
    }

    /// Waits until the process exits by itself, as it does after a fatal error.
    ///
    /// @return false if it is still running after the timeout
    public boolean awaitEnd(Duration timeout) {
        long start = System.nanoTime();
        while (isRunning()) {
            if (System.nanoTime() - start > timeout.toNanos()) {
                return false;
            }
            sleep();
        }
        return true;
    }

    /// Sends SIGTERM without waiting.
    public void askToStop() {
        started &= !isRunning();
        pid().flatMap(ProcessHandle::of).ifPresent(ProcessHandle::destroy);
    }

    /// Sends SIGTERM and waits; kills the process after the timeout.
    public void stop(Duration timeout) {
        end(false, timeout);
        end(true, KILL_TIMEOUT);
    }

    /// Sends SIGKILL, so the process cannot flush or log anything, and waits until it is gone.
    public void kill() {
        end(true, KILL_TIMEOUT);
    }

    private void end(boolean forcibly, Duration timeout) {
        Optional<ProcessIdentity> process =
                ProcessIdentity.read(folder.resolve(PID)).filter(ProcessIdentity::isRunning);
        if (process.isEmpty()) {
            return;
        }
        started = false;
        ProcessHandle.of(process.get().pid()).ifPresent(handle -> signal(handle, forcibly));
        long start = System.nanoTime();
        while (process.get().isRunning()) {
            if (System.nanoTime() - start > timeout.toNanos()) {
                if (forcibly) {
                    throw new IllegalStateException(
                            name
                                    + " (process "
                                    + process.get().pid()
                                    + ") is still running after SIGKILL");
                }
                return;
            }
            sleep();
        }
    }

    private static void signal(ProcessHandle handle, boolean forcibly) {
        if (forcibly) {
            handle.destroyForcibly();
        } else {
            handle.destroy();
        }
    }

    /// The tail of the log, for messages about a failed process.
    public String logTail() {
        return logTail(LOG_TAIL_CHARS);
    }

    public String logTail(int chars) {
        try {
            byte[] all = Files.exists(log()) ? Files.readAllBytes(log()) : new byte[0];
            String text = new String(all, StandardCharsets.UTF_8);
            return text.substring(Math.max(0, text.length() - chars));
        } catch (IOException e) {
            return "(" + log() + " cannot be read: " + e.getMessage() + ")";
        }
    }

    static void sleep() {
        sleep(POLL_MILLIS);
    }

    private static void sleep(long millis) {
        try {
            Thread.sleep(millis);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted", e);
        }
    }
}
