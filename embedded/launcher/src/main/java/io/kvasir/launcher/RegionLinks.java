package io.kvasir.launcher;

import io.kvasir.files.DurableFiles;
import io.kvasir.launcher.ServerProcess.Role;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.runtime.lifecycle.Closing;
import io.kvasir.runtime.lifecycle.Polling;
import io.kvasir.runtime.port.LoopbackPorts;
import io.kvasir.runtime.settings.Settings;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/// The links between the regions of a trial set-up: one [TcpProxy] from each region to each router
/// of the others.
///
/// The state of the links is in the file `desired`, so any process can cut, heal and delay them by
/// rewriting it. The process that runs the proxies polls that file. Once it has applied a change,
/// it writes the same state to the file `applied`, for which the other process waits.
public final class RegionLinks {
    public static final String DIRECTORY = "links";
    private static final Duration DELAY_MAX = Duration.ofSeconds(2);
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final long POLL_MILLIS = 100;

    private final Path directory;
    private final Path desired;
    private final Path applied;
    private final BackgroundProcess process;

    /// One proxy.
    ///
    /// @param router the name of the target router in the region `to`
    /// @param port the proxy's loopback port
    /// @param target the router's `host:port`
    public record Link(
            String from,
            String to,
            String router,
            int port,
            String target,
            long delayMillis,
            boolean isCut) {
        static Link parse(String line) {
            String[] words = line.split(" ", -1);
            return new Link(
                    words[0],
                    words[1],
                    words[2],
                    Integer.parseInt(words[3]),
                    words[4],
                    Long.parseLong(words[5]),
                    Boolean.parseBoolean(words[6]));
        }

        String line() {
            return String.format(
                    Locale.ROOT,
                    "%s %s %s %d %s %d %b",
                    from,
                    to,
                    router,
                    port,
                    target,
                    delayMillis,
                    isCut);
        }

        List<String> key() {
            return List.of(from, to, router);
        }

        Link with(long delay, boolean cut) {
            return new Link(from, to, router, port, target, delay, cut);
        }

        InetSocketAddress targetAddress() {
            URI address = URI.create("tcp://" + target);
            return new InetSocketAddress(address.getHost(), address.getPort());
        }
    }

    /// @param root the directory that was passed to [#create]
    public RegionLinks(Path root) {
        directory = root.toAbsolutePath().normalize().resolve(DIRECTORY);
        desired = directory.resolve("desired");
        applied = directory.resolve("applied");
        process = new BackgroundProcess("the process that serves " + directory, directory);
    }

    /// Links the regions, and configures their routers for the next start. Existing links are
    /// healed, and keep their ports and delay.
    public static RegionLinks create(
            Path root, SequencedMap<String, LocalCluster> regions, LoopbackPorts ports)
            throws IOException {
        RegionLinks created = new RegionLinks(root);
        Files.createDirectories(created.directory);
        Map<List<String>, Integer> known =
                created.links().stream().collect(Collectors.toMap(Link::key, Link::port));
        known.values().forEach(ports::keep);
        long delay = created.delay().toMillis();
        List<Link> links = new ArrayList<>();
        for (var region : regions.entrySet()) {
            String from = region.getKey();
            List<String> peers = new ArrayList<>();
            regions.forEach((to, peer) -> {
                if (!to.equals(from)) {
                    peers.addAll(List.of(to + ":", "  plaintext: true", "  routers:"));
                    for (ServerProcess router : peer.servers(Role.ROUTER)) {
                        int port =
                                Objects.requireNonNullElseGet(
                                        known.get(List.of(from, to, router.name())), ports::next);
                        String target = router.host() + ":" + router.setting("grpc-port");
                        links.add(new Link(from, to, router.name(), port, target, delay, false));
                        peers.add("    - " + LocalLayout.HOST + ":" + port);
                    }
                }
            });
            Path file = Files.write(created.directory.resolve(from + ".yaml"), peers);
            for (ServerProcess router : region.getValue().servers(Role.ROUTER)) {
                router.change("dynamodb-region", from);
                router.change("regions", file);
            }
        }
        write(created.desired, links);
        return created;
    }

    /// Parses a delay such as `80ms`.
    public static Duration parseDelay(String text) {
        return Settings.load(
                        Optional.empty(),
                        Map.of(),
                        Map.of("region-delay", text.equals("0") ? "0ms" : text))
                .duration("region-delay", Duration.ZERO, Duration.ZERO, DELAY_MAX);
    }

    /// Cuts the link between two regions, all links of one region, or without arguments all links.
    public void cut(String... regions) {
        change(List.of(regions), link -> link.with(link.delayMillis(), true));
    }

    /// Reverses [#cut].
    public void heal(String... regions) {
        change(List.of(regions), link -> link.with(link.delayMillis(), false));
    }

    /// Sets the one-way delay of all links.
    public void delay(Duration delay) {
        change(List.of(), link -> link.with(delay.toMillis(), link.isCut()));
    }

    public Duration delay() {
        return Duration.ofMillis(links().stream().mapToLong(Link::delayMillis).max().orElse(0));
    }

    public List<Link> links() {
        return read(desired);
    }

    /// Returns once the change is in effect.
    private synchronized void change(List<String> regions, UnaryOperator<Link> change) {
        List<String> known = links().stream().map(Link::from).distinct().toList();
        for (String region : regions) {
            if (!known.contains(region)) {
                throw new InvalidArgumentException(
                        "no region is named '"
                                + region
                                + "'; the regions are: "
                                + String.join(", ", known));
            }
        }
        try (FileChannel lock =
                        FileChannel.open(
                                directory.resolve("lock"),
                                StandardOpenOption.CREATE,
                                StandardOpenOption.WRITE);
                var _ = lock.lock()) {
            write(
                    desired,
                    links().stream()
                            .map(link ->
                                    link.key().containsAll(regions) ? change.apply(link) : link)
                            .toList());
            await(() -> server().isEmpty() || read(applied).equals(links()));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// Runs the proxies in this process, until the result is closed.
    public Closing serve() throws IOException {
        Closing parts = new Closing();
        try {
            Map<Integer, TcpProxy> proxies = new HashMap<>();
            for (Link link : links()) {
                proxies.put(link.port(), parts.add(open(link)));
            }
            apply(proxies);
            process.register(ProcessHandle.current().pid());
            parts.add(() -> Files.deleteIfExists(process.pidFile()));
            var _ =
                    parts.add(
                                    Executors.newSingleThreadScheduledExecutor(
                                            Thread.ofPlatform()
                                                    .daemon()
                                                    .name("region-links")
                                                    .factory()))
                            .scheduleWithFixedDelay(
                                    () -> apply(proxies),
                                    POLL_MILLIS,
                                    POLL_MILLIS,
                                    TimeUnit.MILLISECONDS);
            return parts;
        } catch (IOException | RuntimeException e) {
            parts.close();
            throw e;
        }
    }

    private TcpProxy open(Link link) throws IOException {
        try {
            return TcpProxy.open(
                    new InetSocketAddress(InetAddress.ofLiteral(LocalLayout.HOST), link.port()),
                    link.targetAddress());
        } catch (BindException e) {
            throw new InvalidArgumentException(
                    "port "
                            + link.port()
                            + " of a link between regions is in use; choose another in "
                            + desired);
        }
    }

    private void apply(Map<Integer, TcpProxy> proxies) {
        List<Link> links = links();
        for (Link link : links) {
            TcpProxy proxy = proxies.get(link.port());
            if (proxy != null) {
                proxy.target(link.targetAddress());
                proxy.delay(Duration.ofMillis(link.delayMillis()));
                proxy.cut(link.isCut());
            }
        }
        if (!read(applied).equals(links)) {
            write(applied, links);
        }
    }

    /// The ID of the process that serves the links.
    public Optional<Long> server() {
        return process.pid();
    }

    public Path log() {
        return process.log();
    }

    /// Serves the links in a process that outlives this one, unless they are served already.
    public void startServer() throws IOException {
        if (server().isPresent()) {
            return;
        }
        List<String> options = new ArrayList<>(TrialJvm.options(List.of()));
        options.add("-XX:TieredStopAtLevel=1");
        List<String> command = new ArrayList<>(Build.present().command(options));
        command.addAll(
                List.of(Build.MAIN_CLASS, "link", "serve", "--dir=" + directory.getParent()));
        Process child = process.builder(command).start();
        await(() -> server().isPresent() || !child.isAlive());
        if (server().isEmpty()) {
            throw new IOException("the links between the regions did not start; see " + log());
        }
    }

    public void stopServer() {
        process.kill();
    }

    private void await(BooleanSupplier condition) {
        if (!Polling.until(condition, BackgroundProcess.POLL_INTERVAL, TIMEOUT)) {
            throw process.notReady("does not respond");
        }
    }

    private static List<Link> read(Path file) {
        try {
            return Files.exists(file)
                    ? Files.readAllLines(file).stream().map(Link::parse).toList()
                    : List.of();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void write(Path file, List<Link> links) {
        try {
            String text =
                    links.stream().map(link -> link.line() + "\n").collect(Collectors.joining());
            DurableFiles.replace(file, StandardCharsets.UTF_8.encode(text));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
