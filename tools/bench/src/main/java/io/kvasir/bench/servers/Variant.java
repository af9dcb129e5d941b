package io.kvasir.bench.servers;

import io.kvasir.launcher.Build;
import io.kvasir.launcher.ServerProcess;
import io.kvasir.launcher.ServerProcess.Role;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;

/// The configuration that distinguishes one Kvasir cluster from the others in a run, so that a
/// change can be measured on the same machine at the same time.
///
/// @param name the suffix after `@` in its targets' names; empty for the default cluster
/// @param javaOptions the JVM options of all its servers
/// @param nodeSettings the settings of its nodes, and with the prefix `router.` of its router
/// @param build the build that all its servers run
/// @param tls whether all its ports require TLS
/// @param users whether its router authenticates and authorizes requests
/// @param production whether it omits the memory and CPU savings of a local cluster
/// @param machines whether its servers are three machines of `kvasir start`
public record Variant(
        String name,
        List<String> javaOptions,
        SequencedMap<String, String> nodeSettings,
        Build build,
        boolean tls,
        boolean users,
        boolean production,
        boolean machines) {
    public static final Variant PLAIN =
            new Variant(
                    "",
                    List.of(),
                    new LinkedHashMap<>(),
                    Build.present(),
                    false,
                    false,
                    false,
                    false);

    private static final String BUILD = "build";
    private static final String ROUTER = "router.";

    public Variant {
        if (!name.matches("[A-Za-z0-9-]*")) {
            throw new IllegalArgumentException(
                    "variant name is '" + name + "'; it may only contain letters, digits and '-'");
        }
        javaOptions = List.copyOf(javaOptions);
        nodeSettings = Collections.unmodifiableSequencedMap(new LinkedHashMap<>(nodeSettings));
    }

    /// @param changes space-separated JVM options (starting with `-`), node settings
    ///   (`name=value`), `tls`, `users` (which implies `tls`), `machines`, and `build=` with the
    ///   directory of another distribution
    /// @throws IllegalArgumentException if a change is none of these
    public static Variant of(String name, String changes) {
        List<String> options = new ArrayList<>();
        SequencedMap<String, String> settings = new LinkedHashMap<>();
        Build build = Build.present();
        boolean tls = false;
        boolean users = false;
        boolean machines = false;
        for (String change : changes.strip().split("\\s+", -1)) {
            int equals = change.indexOf('=');
            if (change.startsWith("-")) {
                options.add(change);
            } else if (change.equals("tls")) {
                tls = true;
            } else if (change.equals("users")) {
                users = true;
            } else if (change.equals("machines")) {
                machines = true;
            } else if (change.startsWith(BUILD + "=")) {
                build = Build.in(Path.of(change.substring(equals + 1)));
            } else if (equals > 0) {
                settings.put(change.substring(0, equals), change.substring(equals + 1));
            } else {
                throw new IllegalArgumentException(
                        "variant "
                                + name
                                + " has '"
                                + change
                                + "'; expected a JVM option starting with -, a node setting as"
                                + " name=value, tls, users, machines, or build=DIR");
            }
        }
        Variant separate =
                new Variant(name, options, settings, build, tls || users, users, false, false);
        return machines ? separate.onMachines() : separate;
    }

    /// Machines always have TLS, users and production settings.
    public Variant onMachines() {
        return new Variant(name, javaOptions, nodeSettings, build, true, true, true, true);
    }

    public Variant inProduction() {
        return new Variant(name, javaOptions, nodeSettings, build, tls, users, true, machines);
    }

    public Variant withJavaOption(String option) {
        List<String> options = new ArrayList<>(javaOptions);
        options.add(option);
        return new Variant(name, options, nodeSettings, build, tls, users, production, machines);
    }

    /// Gives a server its settings, JVM options and build, but neither TLS nor users.
    public void configure(ServerProcess server) {
        Role role = server.role();
        if (production && role == Role.NODE) {
            server.change("block-cache", Optional.empty());
            server.change("write-buffer", Optional.empty());
        }
        if (role != Role.CONTROL_PLANE) {
            settingsOf(role).forEach(server::change);
        }
        if (server.isMachine()) {
            settingsOf(Role.ROUTER).forEach(server::change);
        }
        server.launchWith(server.launch().withJavaOptions(javaOptionsOf(role)).withBuild(build));
    }

    private Map<String, String> settingsOf(Role role) {
        Map<String, String> own = new LinkedHashMap<>();
        nodeSettings.forEach((key, value) -> {
            if (key.startsWith(ROUTER) == (role == Role.ROUTER)) {
                own.put(role == Role.ROUTER ? key.substring(ROUTER.length()) : key, value);
            }
        });
        return own;
    }

    /// Returns the JVM options that follow, and so override, those of a local cluster.
    private List<String> javaOptionsOf(Role role) {
        List<String> options = new ArrayList<>();
        if (production) {
            options.add("-Xmx2g");
            options.add("-XX:+UseG1GC");
            options.add("-XX:MaxTenuringThreshold=1");
            if (role == Role.CONTROL_PLANE) {
                options.add("-XX:TieredStopAtLevel=4");
            }
        }
        options.addAll(javaOptions);
        return options;
    }

    /// Returns the name of a target in this variant.
    String of(String target) {
        return name.isEmpty() ? target : target + '@' + name;
    }
}
