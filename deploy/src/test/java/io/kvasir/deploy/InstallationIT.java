package io.kvasir.deploy;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.abort;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.kvasir.chaos.cluster.Namespaces;
import java.io.File;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests that package this build, install it outside the repository, and run the README's first
/// session as an unprivileged user.
@Tag("soak")
class InstallationIT {
    private static final String VERSION = "0.0.1-test";
    private static final long ARCHIVE_BYTES_MAX = 100_000_000;
    private static final Duration TIMEOUT = Duration.ofMinutes(3);
    private static final Pattern ADDRESS = Pattern.compile("gRPC +(\\S+)");
    private static final Pattern START = Pattern.compile("ExecStart=(.+)");
    private static final String FIRST_ITEM = "Nina Simone  Sinnerman  1965";
    private static final int NO_COPY = 77;

    /// Runs commands as root in an overlay of this machine's file system. Arguments: FOLDER PACKAGE
    /// COMMANDS.
    private static final String COPY_OF_MACHINE =
            """
            mount -t tmpfs copy "$1" && mkdir "$1/changes" "$1/work" "$1/root" &&
              mount -t overlay copy -o "lowerdir=/,upperdir=$1/changes,workdir=$1/work" "$1/root" &&
              mount -t proc proc "$1/root/proc" && mount --bind /dev "$1/root/dev" || exit 77
            cp "$2" "$1/root/tmp/kvasir.deb" && exec chroot "$1/root" sh -ec "$3"
            """;

    /// Also covers an upgrade.
    private static final String INSTALL_AND_PURGE =
            """
            dpkg -i /tmp/kvasir.deb
            getent passwd kvasir | cut -d : -f 1,6
            stat -c 'owner %U %a' /var/lib/kvasir
            kvasir --version
            touch /var/lib/kvasir/data
            dpkg -i /tmp/kvasir.deb
            dpkg -r kvasir
            [ -e /etc/kvasir/node.yaml ]
            dpkg -P kvasir
            [ ! -e /etc/kvasir ]
            [ ! -e /usr/lib/kvasir ]
            [ -e /var/lib/kvasir/data ] && echo data stays
            """;

    private static final List<String> SERVERS = List.of("control-plane", "node", "router");

    @TempDir static Path packages;
    @TempDir Path directory;
    private final List<Process> servers = new ArrayList<>();
    private PlainUser user;

    /// Prefers fast compression to a small archive.
    @BeforeAll
    static void pack() throws Exception {
        List<String> command = new ArrayList<>();
        command.add(Repository.ROOT.resolve("deploy/package").toString());
        command.addAll(List.of(VERSION, packages.toString(), "archive", "runtime", "chart"));
        if (isThere("dpkg-deb")) {
            command.add("deb");
        }
        ProcessBuilder builder = new ProcessBuilder(command);
        builder.environment().put("KVASIR_GZIP", "1");
        builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
        PlainUser.output(builder);
        PlainUser.open(packages);
    }

    @BeforeEach
    void makeUser() throws IOException {
        user = PlainUser.in(directory);
    }

    @AfterEach
    void stopServers() throws InterruptedException {
        for (Process server : servers.reversed()) {
            server.destroy();
            server.waitFor();
        }
    }

    @Test
    void theArchiveRunsWithJava25() throws Exception {
        Path archive = packages.resolve("kvasir-" + VERSION + ".tar.gz");
        assertThat(Files.size(archive)).isLessThan(ARCHIVE_BYTES_MAX);
        unpack(archive.getFileName().toString());
        Path kvasir = user.home().resolve("kvasir-" + VERSION).resolve("kvasir");
        Map<String, String> java = Map.of("JAVA25_HOME", System.getProperty("java.home"));

        Path log =
                start(
                        "dev",
                        java,
                        List.of(
                                kvasir.toString(),
                                "dev",
                                "--grpc-port=0",
                                "--http-port=0",
                                "--dynamodb-port=0"));
        awaitWhileRunning(() -> Repository.text(log).contains("Ctrl-C stops it"));

        doFirstSession(kvasir, java, found(ADDRESS, Repository.text(log)));
    }

    @Test
    void theArchiveKeepsToolsApartFromTheServersLibraries() throws Exception {
        String archive = packages.resolve("kvasir-" + VERSION + ".tar.gz").toString();
        String files = run("tar", "-tzf", archive);

        for (String jar :
                List.of(
                        "kvasir-bench",
                        "kvasir-migrate",
                        "kvasir-chaos",
                        "kvasir-testkit",
                        "kvasir-certificates",
                        "bcprov",
                        "dynamodb-",
                        "postgresql")) {
            assertThat(files).contains("/tools/" + jar).doesNotContain("/lib/" + jar);
        }
    }

    /// Uses the single-machine values. The archive with a Java runtime replaces the image.
    @ParameterizedTest
    @ValueSource(strings = {"", ChartSecrets.VALUES})
    void thePodsOfTheChartBecomeACluster(String security) throws Exception {
        assumeTrue(isThere("curl"), "SKIPPED: there is no curl");
        Namespaces.missing().ifPresent(reason -> abort("SKIPPED: there are no pods: " + reason));
        String machine = run("uname", "-m").strip();
        unpack("kvasir-" + VERSION + "-linux-" + machine + ".tar.gz");
        unpack("kvasir-chart-" + VERSION + ".tgz");
        Path chart = user.home().resolve("kvasir");
        Path values =
                Files.writeString(
                        directory.resolve("trial.yaml"),
                        security + blockWith("replication-factor: 1", chart.resolve("README.md")));
        List<JsonNode> objects = Chart.in(chart).objects(values);

        String said =
                new Pods(objects, ChartSecrets.create(objects, directory.resolve("pki")))
                        .run(
                                directory,
                                user.home().resolve("kvasir-" + VERSION),
                                firstSession("kvasir"));

        assertThat(said).contains("kv-node-0", FIRST_ITEM);
    }

    @Test
    void theDebianPackageRunsAsItsUnitsSay() throws Exception {
        assumeTrue(isThere("dpkg-deb"), "SKIPPED: there is no dpkg-deb");
        Path root = directory.resolve("root");
        run("dpkg-deb", "-x", debianPackage().toString(), root.toString());
        if (isThere("systemd-analyze")) {
            checkUnits(root);
        }
        for (String server : List.of("node", "router")) {
            List<String> command = new ArrayList<>(startOf(root, server));
            command.add("--show-settings");
            assertThat(PlainUser.output(user.command(withoutJava(), command)))
                    .contains("file " + root.resolve("etc/kvasir"));
        }

        int httpPort = freePort();
        List<String> command = new ArrayList<>(startOf(root, "control-plane"));
        // This test must not write to /var/lib or bind ports that are in use.
        command.addAll(List.of("--data=data", "--grpc-port=0", "--raft-port=0"));
        command.add("--http-port=" + httpPort);
        start("control-plane", withoutJava(), command);

        awaitWhileRunning(() -> isReady(httpPort));
    }

    /// Runs in a disposable overlay, so that this machine is not modified.
    @Test
    void theDebianPackageComesAndGoesWithoutData() throws Exception {
        assumeTrue(isThere("dpkg-deb"), "SKIPPED: there is no dpkg-deb");
        assumeTrue(isThere("unshare"), "SKIPPED: there is no unshare");
        Path machine = Files.writeString(directory.resolve("machine.sh"), COPY_OF_MACHINE);
        ProcessBuilder builder =
                new ProcessBuilder(
                                "unshare",
                                "--mount",
                                "--propagation=private",
                                "sh",
                                machine.toString(),
                                Files.createDirectory(directory.resolve("copy")).toString(),
                                debianPackage().toString(),
                                INSTALL_AND_PURGE)
                        .redirectErrorStream(true);
        Process process = builder.start();
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        int status = process.waitFor();
        boolean hasCopy = status != NO_COPY && !output.startsWith("unshare:");
        assumeTrue(hasCopy, "SKIPPED: nothing can be mounted here: " + output);

        assertThat(status).as(output).isZero();
        assertThat(output.lines())
                .contains("kvasir:/var/lib/kvasir", "owner kvasir 700", "data stays")
                .anyMatch(line -> line.startsWith("Kvasir 0."));
    }

    private static Path debianPackage() throws Exception {
        String architecture = run("dpkg", "--print-architecture").strip();
        return packages.resolve("kvasir_0.0.1~test_" + architecture + ".deb");
    }

    /// Only the package's own runtime can then be found.
    private static Map<String, String> withoutJava() {
        return Map.of("KVASIR_JDK_FOLDERS", "/nowhere/*");
    }

    private void checkUnits(Path root) throws Exception {
        Path units = Files.createDirectory(directory.resolve("units"));
        List<String> command = new ArrayList<>(List.of("systemd-analyze", "verify"));
        for (String name : Stream.concat(SERVERS.stream(), Stream.of("rehearsal")).toList()) {
            Path unit = units.resolve("kvasir-" + name + ".service");
            Files.writeString(unit, unit(root, name));
            command.add(unit.toString());
        }
        assertThat(run(command.toArray(String[]::new))).isEmpty();
    }

    /// Treats the directory as the file system root.
    private static String unit(Path root, String name) {
        Path unit = root.resolve("usr/lib/systemd/system/kvasir-" + name + ".service");
        return Repository.text(unit).replaceAll("(?<=[= ])/(usr|etc)/", root + "/$1/");
    }

    private static List<String> startOf(Path root, String server) {
        return List.of(found(START, unit(root, server)).split(" "));
    }

    private static String found(Pattern pattern, String text) {
        MatchResult match = pattern.matcher(text).results().findFirst().orElseThrow();
        return match.group(1);
    }

    /// @return the file that receives its output
    private Path start(String name, Map<String, String> environment, List<String> command)
            throws IOException {
        Path log = directory.resolve(name + ".log");
        servers.add(user.command(environment, command).redirectOutput(log.toFile()).start());
        return log;
    }

    private void awaitWhileRunning(Callable<Boolean> condition) {
        await().atMost(TIMEOUT)
                .failFast(
                        "a server ended; see its output above",
                        () -> {
                            boolean ended = !servers.stream().allMatch(Process::isAlive);
                            if (ended) {
                                logs().forEach(log -> System.err.println(Repository.text(log)));
                            }
                            return ended;
                        })
                .until(condition);
    }

    private List<Path> logs() throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.filter(file -> file.toString().endsWith(".log")).toList();
        }
    }

    private static boolean isReady(int httpPort) throws IOException {
        URI address = URI.create("http://127.0.0.1:" + httpPort + "/readyz");
        HttpURLConnection connection = (HttpURLConnection) address.toURL().openConnection();
        try {
            return connection.getResponseCode() == HttpURLConnection.HTTP_OK;
        } catch (IOException e) {
            return false;
        } finally {
            connection.disconnect();
        }
    }

    private void unpack(String archive) throws Exception {
        user.run(Map.of(), "tar", "-xzf", packages.resolve(archive).toString());
    }

    private void doFirstSession(Path kvasir, Map<String, String> java, String router)
            throws Exception {
        Map<String, String> environment = new HashMap<>(java);
        environment.put("KVASIR_ENDPOINT", router);

        assertThat(user.run(environment, "bash", "-ec", firstSession(kvasir.toString())))
                .contains(FIRST_ITEM);
    }

    /// The README's commands, verbatim.
    private static String firstSession(String kvasir) {
        return blockWith("kvasir table create", Repository.ROOT.resolve("README.md"))
                .replaceAll("(?m)^\\S*kvasir ", kvasir + " ");
    }

    private static String blockWith(String words, Path document) {
        return Markdown.of(document).blocks().stream()
                .map(Markdown.Code::text)
                .filter(text -> text.contains(words))
                .findFirst()
                .orElseThrow();
    }

    private static String run(String... command) throws Exception {
        return PlainUser.output(new ProcessBuilder(command));
    }

    private static boolean isThere(String program) {
        return Stream.of(System.getenv("PATH").split(File.pathSeparator, -1))
                .anyMatch(place -> Files.isExecutable(Path.of(place, program)));
    }

    private static int freePort() throws IOException {
        try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            return socket.getLocalPort();
        }
    }
}
