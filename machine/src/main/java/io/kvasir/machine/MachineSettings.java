package io.kvasir.machine;

import io.kvasir.control.app.ControlPlaneConfig;
import io.kvasir.control.machine.Admissions;
import io.kvasir.node.app.NodeConfig;
import io.kvasir.proto.MachineAddresses;
import io.kvasir.proto.internal.v1.JoinToken;
import io.kvasir.proto.internal.v1.Machine;
import io.kvasir.proto.internal.v1.MachineAddress;
import io.kvasir.proto.tls.TlsFiles;
import io.kvasir.router.app.RouterConfig;
import io.kvasir.runtime.lifecycle.Closing;
import io.kvasir.runtime.settings.Settings;
import io.kvasir.runtime.settings.SettingsException;
import io.kvasir.runtime.tls.MemberTls;
import io.kvasir.runtime.tls.TlsConfig;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.SocketException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The settings of a machine, and those of its servers that follow from them. The directory
/// remembers them for later starts.
public final class MachineSettings {
    private static final String ANY = "0.0.0.0";
    private static final String ANY_IPV6 = "::";
    private static final String LOOPBACK = "127.0.0.1";
    private static final int SEEDS_MAX = 16;

    /// The servers' settings that `start` decides, or that would weaken its security.
    private static final Pattern RESERVED =
            Pattern.compile(
                    "id|data|peers|control-planes|users|map-cache|cluster-config|regions|replication-factor|initial-nodes|dynamodb-(credentials|isolate)|(http-)?tls(-.*)?|client-tls|insecure");

    /// A port, with its default.
    public enum Port {
        DYNAMODB(8000),
        GRPC(7400),
        HTTP(7480),
        CONTROL(7500),
        CONTROL_RAFT(7501),
        STORAGE(7600),
        RAFT(7601),
        AGENT(7700);

        private final int usual;

        Port(int usual) {
            this.usual = usual;
        }

        public String setting() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-') + "-port";
        }
    }

    private final MachineDirectory directory;
    private final Map<String, String> given;
    private final Settings own;

    /// Whether the operator has named the host for this start, or for a move that is unfinished.
    private final boolean isHostRequested;

    private MachineSettings(
            MachineDirectory directory, Map<String, String> given, boolean isHostRequested) {
        this.directory = directory;
        this.isHostRequested = isHostRequested;
        this.given = given;
        own = Settings.load(Optional.empty(), Map.of(), given);
    }

    /// The settings of the last start.
    public static MachineSettings stored(MachineDirectory directory) {
        Settings file =
                Settings.load(
                        Optional.of(directory.file(MachineDirectory.FLAGS)).filter(Files::exists),
                        Map.of(),
                        Map.of());
        Map<String, String> given = new TreeMap<>();
        file.givenKeys().forEach(key -> given.put(key, file.text(key, "")));
        return new MachineSettings(directory, given, false);
    }

    /// Combines the stored settings with new ones, and checks them all.
    ///
    /// @param flags an empty value restores the default
    static MachineSettings resolve(
            MachineDirectory directory, Map<String, String> flags, Optional<JoinToken> token)
            throws IOException {
        Map<String, String> given = new TreeMap<>(stored(directory).given);
        given.putAll(flags);
        given.values().removeIf(String::isEmpty);
        if (!given.containsKey("host")) {
            given.put("host", HostAddress.find(token));
        }
        CustomCertificate.resolvePaths(given);
        given.computeIfPresent(
                "host", (_, host) -> spelled(HostAddress.canonical(host), directory));
        given.computeIfPresent("bind", (_, bind) -> HostAddress.canonical(bind));
        boolean isRequested =
                !flags.getOrDefault("host", "").isEmpty()
                        || (directory.has(MachineDirectory.MOVING)
                                && directory
                                        .text(MachineDirectory.MOVING)
                                        .equals(given.get("host")));
        MachineSettings settings = new MachineSettings(directory, given, isRequested);
        settings.requireKnown();
        CustomCertificate.requireValidIfNew(
                stored(directory).customCertificate(), settings.customCertificate());
        if (directory.has(MachineDirectory.MEMBERS)) {
            settings.requireFitForMember(flags);
        } else {
            settings.requireUsableHost(token);
        }
        settings.requireFreePorts();
        return settings;
    }

    /// A member's host keeps the spelling that the cluster knows, because DNS ignores case.
    private static String spelled(String host, MachineDirectory directory) {
        String known =
                directory.isMember() ? MachineAddresses.current(directory.self()).getHost() : host;
        return known.equalsIgnoreCase(host) ? known : host;
    }

    private void requireKnown() {
        Stream.of(Port.values()).forEach(this::port);
        var _ = certificateLifetime();
        var _ = seeds();
        Settings node = node("machine");
        Settings router = router("machine");
        Settings controlPlane =
                controlPlane(Machine.newBuilder().setId("machine").build(), List.of());
        NodeConfig.from(node);
        RouterConfig.from(router);
        ControlPlaneConfig.from(controlPlane);
        List<String> known =
                Stream.of(own, node, router, controlPlane)
                        .flatMap(each -> each.described().stream())
                        .map(Settings.Described::key)
                        .toList();
        for (String key : given.keySet()) {
            if (RESERVED.matcher(key).matches()) {
                throw new SettingsException(
                        "`kvasir start` decides the setting " + key + " itself");
            }
            if (!known.contains(key)) {
                throw new SettingsException("unknown setting " + key + "; see docs/MACHINES.md");
            }
        }
    }

    private void requireFitForMember(Map<String, String> flags) throws IOException {
        MachineAddress known = MachineAddresses.current(directory.self());
        if (!known.toBuilder().setHost(host()).build().equals(address())) {
            throw new SettingsException(
                    "the cluster knows this machine as {%s}; to change a port, remove it and join again"
                            .formatted(
                                    known.toString()
                                            .strip()
                                            .replace("\n", ", ")
                                            .replace('_', '-')));
        }
        if (flags.containsKey("certificate-lifetime")
                && certificateLifetime().toSeconds()
                        != directory.members().getCertificateSeconds()) {
            throw new SettingsException("certificate-lifetime applies only to a new cluster");
        }
        requireRequestedIfMoved(directory.self());
        if (isMove()) {
            requireValidHost();
        }
        if (given.containsKey("bind")) {
            return;
        }
        if (isNewHost()) {
            HostAddress.requireOwn(host());
        } else {
            HostAddress.requireStillOwn(host());
        }
    }

    /// A detected or remembered host never starts a move, because a copy of the directory has those
    /// too.
    void requireRequestedIfMoved(Machine self) {
        String known = MachineAddresses.current(self).getHost();
        if (!known.equals(host()) && !isHostRequested) {
            throw new SettingsException(
                    "the cluster knows %s at %s, not at %s; if this is that machine and no copy of it, start it with its address as --host"
                            .formatted(self.getId(), known, host()));
        }
    }

    /// Whether the directory is a member's, and its list or its last start has another host.
    boolean isMove() {
        return directory.isMember()
                && (isNewHost()
                        || !MachineAddresses.current(directory.self()).getHost().equals(host()));
    }

    private boolean isNewHost() {
        return !stored(directory).given.getOrDefault("host", host()).equals(host());
    }

    private void requireValidHost() {
        if (!host().matches(Admissions.HOST)) {
            throw new SettingsException(
                    "--host is '"
                            + host()
                            + "'; it must be a DNS name or an IP address, without a port or a zone");
        }
        new MemberSigner().requireHosts(List.of(host()));
    }

    private void requireUsableHost(Optional<JoinToken> token) throws SocketException {
        requireValidHost();
        if (!given.containsKey("bind")) {
            HostAddress.requireOwn(host());
        }
        String other =
                token.map(each -> MachineAddresses.host(each.getContacts(0).getAddress()))
                        .orElse(host());
        if (HostAddress.isLoopback(other) != HostAddress.isLoopback(host())) {
            throw new SettingsException(
                    "the hosts "
                            + host()
                            + " and "
                            + other
                            + " cannot be in one cluster, because one is a loopback address");
        }
    }

    private void requireFreePorts() throws IOException {
        try (Closing bound = new Closing()) {
            for (Port each : Port.values()) {
                try {
                    bound.add(new ServerSocket()).bind(new InetSocketAddress(bind(), port(each)));
                } catch (SocketException e) {
                    throw new IOException(
                            "cannot listen on %s, the --%s"
                                    .formatted(
                                            MachineAddresses.withPort(bind(), port(each)),
                                            each.setting()),
                            e);
                }
            }
        }
    }

    /// Stores the settings, unless they are those of a move, which may still be rejected.
    void store() throws IOException {
        if (!isMove()) {
            write();
        }
    }

    void storeMove() throws IOException {
        directory.write(MachineDirectory.MOVING, host());
        write();
    }

    private void write() throws IOException {
        StringBuilder yaml = new StringBuilder();
        given.forEach((key, value) -> yaml.append(key + ": '" + value.replace("'", "''") + "'\n"));
        directory.write(MachineDirectory.FLAGS, yaml.toString());
    }

    public String host() {
        return own.reachableHost("host", "");
    }

    String bind() {
        return own.text("bind", HostAddress.isLoopback(host()) ? host() : ANY);
    }

    public int port(Port port) {
        return own.integer(port.setting(), port.usual, 1, 65_535);
    }

    /// The `host:port` at which this machine reaches one of its own ports.
    String local(Port port) {
        return MachineAddresses.withPort(localHost(), port(port));
    }

    String localHost() {
        return bind().equals(ANY) || bind().equals(ANY_IPV6) ? LOOPBACK : host();
    }

    /// The address of this machine's agent for channels that the address book resolves.
    String ownAgent() {
        return MachineAddresses.withPort(MemberTls.OWN_HOST, port(Port.AGENT));
    }

    /// The `host:port` of agents at which to look for members that have moved.
    List<String> seeds() {
        List<String> seeds = own.list("seeds", List.of());
        if (seeds.size() > SEEDS_MAX) {
            throw new SettingsException(
                    "--seeds has " + seeds.size() + " addresses; the limit is " + SEEDS_MAX);
        }
        return seeds.stream().map(each -> HostAddress.seed(each, port(Port.AGENT))).toList();
    }

    TlsFiles customCertificate() {
        return TlsConfig.clientFiles(own);
    }

    Duration certificateLifetime() {
        return own.duration(
                "certificate-lifetime",
                Duration.ofDays(90),
                Duration.ofSeconds(30),
                Duration.ofDays(365));
    }

    MachineAddress address() {
        return MachineAddress.newBuilder()
                .setHost(host())
                .setAgentPort(port(Port.AGENT))
                .setControlPort(port(Port.CONTROL))
                .setControlRaftPort(port(Port.CONTROL_RAFT))
                .setRaftPort(port(Port.RAFT))
                .build();
    }

    Settings node(String id) {
        // The node advertises the machine's name, which its Raft groups have stored.
        String name = directory.isMember() ? directory.self().getAddress().getHost() : host();
        return server(
                id,
                Map.of(
                        "host",
                        MachineAddresses.bracketed(name),
                        "bind",
                        MachineAddresses.bracketed(bind()),
                        "data",
                        directory.node()));
    }

    /// The value of the setting `archives`, unless the cluster overrides it.
    public List<String> archives(Map<String, String> shared) {
        return RouterConfig.from(router("machine").overriddenBy(shared)).jobs().archives();
    }

    Settings router(String id) {
        return server(
                id,
                Map.of(
                        "host",
                        MachineAddresses.bracketed(bind()),
                        "client-tls",
                        "require",
                        "map-cache",
                        directory.file(MachineDirectory.MAP),
                        "dynamodb-credentials",
                        directory.file(MachineDirectory.OWNER)));
    }

    Settings controlPlane(Machine self, List<Machine> peers) {
        return server(
                self.getId(),
                Map.of(
                        "host",
                        MachineAddresses.bracketed(bind()),
                        "grpc-port",
                        port(Port.CONTROL),
                        "raft-port",
                        port(Port.CONTROL_RAFT),
                        "data",
                        directory.controlPlane(self.getAppointment()),
                        "replication-factor",
                        1,
                        "peers",
                        peers.stream()
                                .map(MachineSettings::peer)
                                .collect(Collectors.joining(","))));
    }

    private static String peer(Machine machine) {
        MachineAddress at = machine.getAddress();
        return "%s@%s:%d/%2$s:%d"
                .formatted(
                        machine.getId(),
                        MachineAddresses.bracketed(at.getHost()),
                        at.getControlPort(),
                        at.getControlRaftPort());
    }

    /// Each server ignores the settings of the others.
    private Settings server(String id, Map<String, Object> specific) {
        Map<String, String> values = new TreeMap<>(given);
        values.keySet().removeIf(RESERVED.asMatchPredicate());
        values.putIfAbsent("console-table-changes", "true");
        values.put("id", id);
        values.put("control-planes", ownAgent());
        values.put("cluster-config", "true");
        values.put("tls", "require");
        values.put("tls-certificate", directory.file(MachineDirectory.CERTIFICATE).toString());
        values.put("tls-key", directory.file(MachineDirectory.KEY).toString());
        values.put("tls-authority", directory.authorities().toString());
        specific.forEach((key, value) -> values.put(key, value.toString()));
        return Settings.load(Optional.empty(), Map.of(), values);
    }
}
