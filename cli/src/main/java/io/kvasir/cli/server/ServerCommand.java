package io.kvasir.cli.server;

import io.kvasir.cli.terminal.Screen;
import io.kvasir.cli.terminal.TextTable;
import io.kvasir.launcher.Server;
import io.kvasir.machine.EarlierServers;
import io.kvasir.machine.MembershipRecord;
import io.kvasir.model.Safeguard;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.proto.tls.Role;
import io.kvasir.runtime.diagnostics.ProcessRecord;
import io.kvasir.runtime.lifecycle.ProcessEnd;
import io.kvasir.runtime.settings.Settings;
import io.kvasir.runtime.tls.Exposure;
import io.kvasir.runtime.tls.ServerTls;
import io.kvasir.runtime.tls.TlsConfig;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import picocli.CommandLine.Unmatched;

/// The base of the commands that run one server until shutdown. Settings come from a file, the
/// environment and flags, in increasing precedence; each is printed with its source.
public abstract class ServerCommand<C> implements Callable<Integer> {
    private static final String FLAG = "--";
    private static final Duration WARM_UP_MAX = Duration.ofMinutes(5);

    final Screen screen;
    private final Server<C> server;

    @Option(
            names = "--config",
            paramLabel = "FILE",
            description = "A YAML settings file; see docs/SETTINGS.md for the keys.")
    private @Nullable Path file;

    @Option(
            names = "--set",
            paramLabel = "KEY=VALUE",
            description =
                    "Override one setting. Same as --KEY=VALUE or the variable"
                            + " KVASIR_KEY (dashes become underscores).")
    private Map<String, String> set = new LinkedHashMap<>();

    @Option(names = "--show-settings", description = "Print all settings and exit.")
    private boolean showOnly;

    @Unmatched private List<String> flags = new ArrayList<>();

    ServerCommand(Screen screen, Server<C> server) {
        this.screen = screen;
        this.server = server;
    }

    @Override
    public Integer call() throws Exception {
        Map<String, String> overrides = new LinkedHashMap<>(set);
        overrides.putAll(parsed(flags));
        Settings settings = Settings.load(Optional.ofNullable(file), System.getenv(), overrides);
        C config = server.parse().apply(settings);
        Duration warmUp =
                server.equals(Server.CONTROL_PLANE)
                        ? Duration.ZERO
                        : settings.duration("warm-up", Duration.ZERO, Duration.ZERO, WARM_UP_MAX);
        settings.rejectUnknown();
        TextTable table = new TextTable(List.of("setting", "value", "source"));
        settings.described()
                .forEach(each -> table.row(List.of(each.key(), each.value(), each.source())));
        screen.out().print(table.rendered(0));
        Safeguard.switchedOff()
                .forEach(safeguard ->
                        screen.err()
                                .println(
                                        "UNSAFE: this process runs without "
                                                + safeguard
                                                + " ("
                                                + safeguard.property()
                                                + "): it can lose data and return wrong results"));
        if (!showOnly) {
            exposure(config).check();
            Optional<Path> state = MembershipRecord.namedState(System.getenv());
            Optional<Path> data = dataDirectory(config);
            if (state.isPresent() && data.isPresent()) {
                new DataMounts(state.get(), data.get()).check();
            }
            LibraryLogs.join();
            requireNoEarlierServers(config);
            if (warmUp.isPositive()) {
                WarmUp.run(warmUp, Path.of(System.getProperty("java.io.tmpdir")));
            }
            ProcessRecord.addSettings(server.name(), settings);
            ProcessEnd.watchThreads();
            UntilStopped.run(
                    server.start().start(config),
                    () -> screen.out().println(server.name() + " has stopped"));
        }
        return 0;
    }

    abstract Exposure exposure(C config);

    /// @throws IOException if an earlier release runs the cluster, at too low a level for this one
    abstract void requireNoEarlierServers(C config) throws IOException;

    static void requireNone(EarlierServers earlier, TlsConfig tls, Role role) throws IOException {
        if (!earlier.arePossible()) {
            return;
        }
        try (ServerTls own = ServerTls.start(tls, role, "127.0.0.1", new SimpleMeterRegistry())) {
            earlier.requireNone(own.credentials());
        }
    }

    /// Empty for a server that stores nothing of its own.
    Optional<Path> dataDirectory(C config) {
        return Optional.empty();
    }

    /// Parses `--key=value` and `--key value` as settings. The server validates the keys.
    public static Map<String, String> parsed(List<String> flags) {
        Map<String, String> parsed = new LinkedHashMap<>();
        for (int i = 0; i < flags.size(); i++) {
            String flag = flags.get(i);
            if (!flag.startsWith(FLAG) || flag.length() == FLAG.length()) {
                throw new InvalidArgumentException(
                        "'" + flag + "' is not an option; pass settings as --key=value");
            }
            int equals = flag.indexOf('=');
            if (equals > 0) {
                parsed.put(flag.substring(FLAG.length(), equals), flag.substring(equals + 1));
            } else if (i + 1 < flags.size() && !flags.get(i + 1).startsWith(FLAG)) {
                parsed.put(flag.substring(FLAG.length()), flags.get(++i));
            } else {
                throw new InvalidArgumentException(flag + " has no value; use " + flag + "=…");
            }
        }
        return parsed;
    }
}
