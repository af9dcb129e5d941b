package io.kvasir.launcher;

import io.kvasir.embedded.internal.TrialSettings;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.runtime.lifecycle.Polling;
import io.kvasir.runtime.port.LoopbackPorts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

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

    static final String DATA = "data";
    static final String MACHINE = "machine";
    private static final String READY = "/readyz";
    private static final String READY_REPLICAS = "/readyz/replicas";
    private static final int LOG_TAIL_BYTES = 2000;

    private final String name;
    private final Role role;
    private final Path directory;
    private final SettingsFile settings;
    private final BackgroundProcess process;

    /// The new ids with which this machine has rejoined after losing its data directory, oldest
    /// first.
    private final List<String> laterIds = new CopyOnWriteArrayList<>();

    private volatile Launch launch = Launch.PLAIN;

    /// Whether this object started the process and has not stopped or killed it since.
    private volatile boolean started;

    private volatile boolean isInsecure;
    private volatile long earlierLogBytes;

    ServerProcess(String name, Role role, Path directory) {
        this.name = name;
        this.role = role;
        this.directory = directory;
        this.settings = SettingsFile.in(directory);
        this.process = new BackgroundProcess(name, directory);
    }

    public String name() {
        return name;
    }

    /// Its id in the cluster. That is its name, unless it is a machine that has replaced itself.
    public String id() {
        return laterIds.isEmpty() ? name : laterIds.getLast();
    }

    public void addId(String id) {
        laterIds.add(id);
    }

    /// Whether this is its name, or one of its present and former ids.
    public boolean isKnownAs(String id) {
        return name.equals(id) || laterIds.contains(id);
    }

    public Role role() {
        return role;
    }

    /// Whether this node is a machine of `kvasir start`, and so has the other roles too.
    public boolean isMachine() {
        return name.startsWith(MACHINE);
    }

    /// Sets the configuration for all later starts through this object.
    public void launchWith(Launch around) {
        launch = around;
    }

    /// Sets whether later starts through this object have the setting `insecure`.
    public void setInsecure(boolean insecure) {
        isInsecure = insecure;
    }

    public Launch launch() {
        return launch;
    }

    /// The address at which this machine reaches the server.
    public String host() {
        return settings.find("host").map(TrialSettings::reachable).orElse(LocalLayout.HOST);
    }

    public Path settings() {
        return settings.path();
    }

    SettingsFile settingsFile() {
        return settings;
    }

    public Path data() {
        return directory.resolve(DATA);
    }

    public Path log() {
        return process.log();
    }

    /// A value from the settings file.
    ///
    /// @throws IllegalStateException if the file has no such key
    public String setting(String key) {
        return settings.get(key);
    }

    public boolean hasSetting(String key) {
        return settings.find(key).isPresent();
    }

    /// The PID; empty if the server is not running.
    public Optional<Long> pid() {
        return process.pid();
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
            earlierLogBytes = log().toFile().length();
            process.register(
                    around.starter().isPresent()
                            ? around.starter().get().start(this, program())
                            : startChild());
            started = true;
        } catch (IOException e) {
            throw new UncheckedIOException("cannot start " + name + ": " + e.getMessage(), e);
        }
    }

    private long startChild() throws IOException {
        List<String> command = new ArrayList<>(launch.prefix());
        command.addAll(
                isMachine()
                        ? launch.build().toolCommand(javaOptions())
                        : launch.build().command(javaOptions()));
        command.addAll(arguments());
        return withEnvironment(process.builder(command)).start().pid();
    }

    /// Prepares a `kvasir` command that runs where the server does, with its build and variables.
    public ProcessBuilder command(List<String> arguments) {
        List<String> command = new ArrayList<>(launch.prefix());
        command.addAll(
                launch.build().toolCommand(TrialJvm.options(List.of("-XX:TieredStopAtLevel=1"))));
        command.add(Build.MAIN_CLASS);
        command.addAll(arguments);
        return withEnvironment(new ProcessBuilder(command));
    }

    private ProcessBuilder withEnvironment(ProcessBuilder builder) {
        // Settings come from the file: an inherited variable would apply to all servers.
        builder.environment()
                .keySet()
                .removeIf(name -> name.startsWith("KVASIR_") && !name.startsWith("KVASIR_LOG_"));
        builder.environment().putAll(environment());
        if (isMachine()) {
            builder.environment().put("KVASIR_DATA", data().toString());
            builder.environment().put("KVASIR_STATE", directory.resolve("state").toString());
        }
        return builder;
    }

    /// Has the settings that an earlier release would reject in the settings file.
    private SequencedMap<String, String> environment() {
        SequencedMap<String, String> variables = new LinkedHashMap<>();
        if (role == Role.ROUTER) {
            variables.put("KVASIR_TRIAL", "true");
        }
        if (isInsecure) {
            variables.put("KVASIR_INSECURE", "true");
        }
        variables.putAll(launch.environment());
        return variables;
    }

    /// Prepares a command that runs as the server does: detached, and with its output in the log.
    public ProcessBuilder processBuilder(List<String> command) {
        return process.builder(command);
    }

    private Starter.Program program() {
        return new Starter.Program(javaOptions(), arguments(), environment());
    }

    private List<String> javaOptions() {
        List<String> options = new ArrayList<>();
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
        return TrialJvm.options(options);
    }

    private List<String> arguments() {
        if (isMachine()) {
            // A machine reads no settings file, so the settings become flags. The directory is
            // passed in a variable. The TLS and credentials keys only tell this process how to
            // connect to the machine, and are left out.
            Stream<String> flags =
                    settings.load(Map.of()).givenKeys().stream()
                            .filter(key -> !key.matches("data|.*tls.*|dynamodb-credentials"))
                            .map(key -> "--" + key + "=" + setting(key));
            return Stream.concat(Stream.of(Build.MAIN_CLASS, "start"), flags).toList();
        }
        return List.of(Build.MAIN_CLASS, role.command(), "--config", settings().toString());
    }

    /// Why the server is not ready: its own reason, or that it does not respond. Empty if it is
    /// ready.
    public Optional<String> notReady() {
        return admin().notReady(READY);
    }

    /// Reads a metric from `/metrics`, summed over all its label sets.
    ///
    /// @param metric the name as exported
    /// @throws IllegalStateException if the server has no such metric
    /// @throws UncheckedIOException if the server does not respond
    public double metric(String metric) {
        return admin().metric(metric, List.of())
                .orElseThrow(() -> new IllegalStateException(name + " has no metric " + metric));
    }

    /// Reads a counter that a server exports only once it has counted something; 0 until then.
    ///
    /// @param labels those that a sample must have, as exported: `outcome="ok"`
    /// @throws UncheckedIOException if the server does not respond
    public long count(String metric, List<String> labels) {
        return Math.round(admin().metric(metric, labels).orElse(0));
    }

    /// The URL of a router's DynamoDB endpoint.
    public URI dynamoDb() {
        return url("dynamodb-port", "client-tls");
    }

    public URI url(String portSetting, String modeSetting) {
        boolean secure = settings.find(modeSetting).equals(Optional.of("require"));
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

    private AdminPort admin() {
        return new AdminPort(url("http-port", "http-tls"), settings, isMachine());
    }

    /// Changes or adds a value in the settings file, for the next start.
    public void change(String key, String value) {
        change(key, Optional.of(value));
    }

    public void change(String key, Path file) {
        change(key, SettingsFile.quoted(file.toAbsolutePath().toString()));
    }

    /// @param value empty removes the setting
    public void change(String key, Optional<String> value) {
        settings.set(key, value);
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
    /// @throws ServerNotReadyException on timeout
    public void awaitServing(Duration timeout) {
        await(READY, timeout, /* isOwnProcess= */ false);
    }

    /// Waits until the server is ready.
    ///
    /// @throws ServerNotReadyException on timeout, or if its process exits
    public void awaitReady(Duration timeout) {
        await(READY, timeout, /* isOwnProcess= */ true);
    }

    /// Waits until another node can safely stop: this node's replicas have caught up, and no
    /// partition is under-replicated.
    ///
    /// @throws ServerNotReadyException on timeout, or if its process exits
    public void awaitReplicas(Duration timeout) {
        await(READY_REPLICAS, timeout, /* isOwnProcess= */ true);
    }

    /// @param isOwnProcess whether the exit of this server's process ends the wait
    private void await(String path, Duration timeout, boolean isOwnProcess) {
        AdminPort admin = admin();
        AtomicReference<String> reason = new AtomicReference<>();
        BooleanSupplier isReady =
                () -> {
                    Optional<String> notReady = admin.notReady(path);
                    if (notReady.isPresent() && isOwnProcess && !isRunning()) {
                        throw process.notReady("has exited");
                    }
                    notReady.ifPresent(reason::set);
                    return notReady.isEmpty();
                };
        if (!Polling.until(isReady, admin.pollInterval(), timeout)) {
            throw process.notReady(
                    "is not ready after " + timeout.toSeconds() + " s: " + reason.get());
        }
    }

    /// Waits until the process exits by itself, as it does after a fatal error.
    ///
    /// @return false if it is still running after the timeout
    public boolean awaitEnd(Duration timeout) {
        return process.awaitExit(timeout);
    }

    /// Sends SIGTERM without waiting.
    public void requestStop() {
        started &= !isRunning();
        process.terminate();
    }

    /// Sends SIGTERM and waits; kills the process after the timeout.
    public void stop(Duration timeout) {
        requestStop();
        if (!process.awaitExit(timeout)) {
            process.kill();
        }
    }

    /// Sends SIGKILL, so the process cannot flush or log anything, and waits until it is gone.
    public void kill() {
        started &= !isRunning();
        process.kill();
    }

    /// The tail of the log, for messages about a failed process.
    public String logTail() {
        return logTail(LOG_TAIL_BYTES);
    }

    public String logTail(int bytes) {
        return process.logTail(bytes);
    }

    /// Like [#logTail(int)], without the output of earlier incarnations.
    public String logTailSinceStart(int bytes) {
        return logTail(Math.clamp(log().toFile().length() - earlierLogBytes, 0, bytes));
    }
}
