package io.kvasir.bench.servers;

import io.kvasir.bench.process.ChildProcess;
import io.kvasir.bench.process.Executables;
import io.kvasir.bench.store.PostgresStore;
import io.kvasir.bench.store.Store;
import io.kvasir.certificates.CertificateAuthority;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;

/// PostgreSQL from Debian's package, with a primary and two standbys. A commit is acknowledged when
/// the primary and either standby have synced it to disk. With TLS, the servers accept no other
/// connections, from clients or from each other.
final class PostgresTarget implements Target {
    private static final String HOST = "127.0.0.1";
    private static final String PACKAGE = "postgresql";
    private static final Path DEBIAN = Path.of("/usr/lib/postgresql");
    private static final Duration SETUP_TIMEOUT = Duration.ofMinutes(2);
    private static final Duration READY_TIMEOUT = Duration.ofMinutes(1);
    private static final long POLL_MILLIS = 50;
    private static final int CONNECTIONS_MAX = 1200;

    private final boolean tls;
    private final Path home;
    private final int primaryPort;
    private final List<Integer> standbyPorts;
    private final List<ChildProcess> servers = new CopyOnWriteArrayList<>();

    PostgresTarget(Site site, boolean tls) {
        this.tls = tls;
        this.home = site.directory().resolve("postgresql");
        this.primaryPort = site.ports().next();
        this.standbyPorts = List.of(site.ports().next(), site.ports().next());
    }

    @Override
    public String name() {
        return "postgresql";
    }

    @Override
    public void start() throws Exception {
        Files.createDirectories(home);
        if (tls) {
            CertificateAuthority.create(home)
                    .issue("server", "server", CertificateAuthority.LOOPBACK);
        }
        if (isRoot()) {
            run("chown", home, List.of("chown", "-R", "postgres", home.toString()));
            allowPassage();
        }
        Path primary = home.resolve("primary");
        run(
                "initdb",
                home,
                command("initdb", "-D", primary.toString(), "-A", "trust", "-U", "postgres"));
        if (tls) {
            requireTls(primary);
        }
        servers.add(server("postgres-primary", primary, primaryPort, "ANY 1 (*)"));
        awaitConnection(primaryPort);
        for (int i = 0; i < standbyPorts.size(); i++) {
            startStandby("standby" + (i + 1), standbyPorts.get(i));
        }
        Readiness.await(this, READY_TIMEOUT, this::checkRunning);
    }

    /// The standbys copy these files with the rest of the primary's directory.
    private void requireTls(Path data) throws IOException {
        Files.writeString(
                data.resolve("postgresql.conf"),
                "ssl = on\nssl_cert_file = '../server.crt'\nssl_key_file = '../server.key'\n",
                StandardOpenOption.APPEND);
        Files.writeString(
                data.resolve("pg_hba.conf"),
                "hostssl all all samehost trust\nhostssl replication all samehost trust\n");
    }

    /// With TLS, a standby looks for a client certificate in `HOME`, and fails if it may not look.
    private Map<String, String> environment() {
        return Map.of("HOME", home.toString());
    }

    /// The slot keeps the log for a standby that falls behind, which would otherwise drop out.
    private void startStandby(String name, int port) throws InterruptedException {
        Path standby = home.resolve(name);
        run(
                "pg_basebackup",
                home,
                command(
                        "pg_basebackup",
                        "-h",
                        HOST,
                        "-p",
                        Integer.toString(primaryPort),
                        "-U",
                        "postgres",
                        "-D",
                        standby.toString(),
                        "-R",
                        "--checkpoint=fast",
                        "--create-slot",
                        "--slot=" + name,
                        "-d",
                        "application_name=" + name));
        servers.add(server("postgres-" + name, standby, port, ""));
        awaitConnection(port);
    }

    @Override
    public void checkRunning() {
        servers.forEach(ChildProcess::checkRunning);
    }

    private ChildProcess server(String name, Path data, int port, String standbys) {
        return ChildProcess.start(
                name,
                home.resolve(name + "-run"),
                command(
                        "postgres",
                        "-D",
                        data.toString(),
                        "-p",
                        Integer.toString(port),
                        "-c",
                        "listen_addresses=" + HOST,
                        "-c",
                        "unix_socket_directories=",
                        "-c",
                        "max_connections=" + CONNECTIONS_MAX,
                        "-c",
                        "fsync=on",
                        "-c",
                        "synchronous_commit=on",
                        "-c",
                        "synchronous_standby_names=" + standbys,
                        "-c",
                        "shared_buffers=1GB",
                        "-c",
                        "max_wal_size=4GB",
                        // For cached data. It also keeps queries on their index while tables are
                        // small.
                        "-c",
                        "random_page_cost=1",
                        "-c",
                        "hot_standby=on"),
                environment());
    }

    private static List<String> command(String program, String... arguments) {
        List<String> command = new ArrayList<>();
        if (isRoot()) {
            // The server refuses to run as root.
            command.addAll(List.of("setpriv", "--reuid=postgres", "--regid=postgres"));
            command.add("--clear-groups");
        }
        command.add(Executables.find(program, PACKAGE, binaries()).toString());
        command.addAll(List.of(arguments));
        return command;
    }

    /// Debian keeps each version's programs in a separate directory.
    private static Path[] binaries() {
        if (!Files.isDirectory(DEBIAN)) {
            return new Path[0];
        }
        try (Stream<Path> versions = Files.list(DEBIAN)) {
            return versions.map(version -> version.resolve("bin")).toArray(Path[]::new);
        } catch (IOException e) {
            throw new java.io.UncheckedIOException(e);
        }
    }

    private static boolean isRoot() {
        return "root".equals(System.getProperty("user.name"));
    }

    /// Makes the parent directories traversable; they were created for root only.
    private void allowPassage() {
        Path parent = home.getParent();
        if (parent != null) {
            run("chmod", parent, List.of("chmod", "a+rx", parent.toString()));
        }
    }

    private void run(String name, Path directory, List<String> command) {
        ChildProcess.start(name, directory, command, environment()).awaitSuccess(SETUP_TIMEOUT);
    }

    private void awaitConnection(int port) throws InterruptedException {
        long start = System.nanoTime();
        while (true) {
            servers.forEach(ChildProcess::checkRunning);
            try (java.sql.Connection _ = java.sql.DriverManager.getConnection(url(port))) {
                return;
            } catch (java.sql.SQLException notYet) {
                if (System.nanoTime() - start > READY_TIMEOUT.toNanos()) {
                    throw new IllegalStateException("postgresql is not responding", notYet);
                }
                Thread.sleep(POLL_MILLIS);
            }
        }
    }

    String primaryUrl() {
        return url(primaryPort);
    }

    private String url(int port) {
        return "jdbc:postgresql://"
                + HOST
                + ":"
                + port
                + "/postgres?user=postgres&prepareThreshold=1&binaryTransfer=true"
                + (tls
                        ? "&sslmode=verify-full&sslrootcert="
                                + URLEncoder.encode(
                                        home.resolve("ca.crt").toString(), StandardCharsets.UTF_8)
                        : "");
    }

    @Override
    public List<Long> pids() {
        return servers.stream().map(ChildProcess::pid).toList();
    }

    @Override
    public Store connect() {
        return PostgresStore.connect(
                Stream.concat(Stream.of(primaryPort), standbyPorts.stream())
                        .map(this::url)
                        .toList());
    }

    @Override
    public void stop() {
        servers.reversed().forEach(ChildProcess::close);
        servers.clear();
    }
}
