package io.kvasir.machine;

import io.kvasir.access.user.AccessKey;
import io.kvasir.control.app.ControlPlane;
import io.kvasir.control.app.ControlPlaneConfig;
import io.kvasir.machine.MachinePages.Part;
import io.kvasir.machine.MachineSettings.Port;
import io.kvasir.model.cluster.Level;
import io.kvasir.node.app.Ballast;
import io.kvasir.node.app.NodeConfig;
import io.kvasir.node.app.StorageNode;
import io.kvasir.node.app.StoredMembership;
import io.kvasir.proto.internal.v1.JoinToken;
import io.kvasir.proto.internal.v1.Machine;
import io.kvasir.proto.tls.Role;
import io.kvasir.proto.tls.TlsMaterial;
import io.kvasir.router.app.Router;
import io.kvasir.router.app.RouterConfig;
import io.kvasir.runtime.diagnostics.ProcessRecord;
import io.kvasir.runtime.file.DirectoryContent;
import io.kvasir.runtime.http.AdminServer;
import io.kvasir.runtime.http.DiskSpace;
import io.kvasir.runtime.http.ServerHost;
import io.kvasir.runtime.lifecycle.Closing;
import io.kvasir.runtime.lifecycle.ProcessEnd;
import io.kvasir.runtime.rpc.InProcessPort;
import io.kvasir.runtime.rpc.NetworkThreads;
import io.kvasir.runtime.settings.Settings;
import io.kvasir.runtime.tls.MemberTls;
import io.kvasir.runtime.tls.ServerTls;
import io.kvasir.runtime.tls.TlsConfig;
import io.kvasir.runtime.tls.TlsMode;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The agent and the servers of one machine, running in this process.
public final class RunningMachine implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(RunningMachine.class);
    private static final Duration PERIOD = Duration.ofSeconds(1);
    private static final Duration READY_POLL = Duration.ofMillis(50);

    private final MachineDirectory directory;
    private final MachineSettings settings;
    private final Closing parts;
    private final String id;
    private final MemberTls tls;
    private final InProcessPort inProcess;
    private final MachinePages pages;
    private final Agent agent;
    private final CountDownLatch registered = new CountDownLatch(1);
    private final CountDownLatch closed = new CountDownLatch(1);
    private final CompletableFuture<Boolean> ended = new CompletableFuture<>();
    private volatile Optional<Router> router = Optional.empty();
    private Optional<ControlPlane> controlPlane = Optional.empty();
    private long appointment;
    private volatile boolean isRestartDue;

    /// Founds or joins a cluster unless the directory is a member, and starts the servers. On the
    /// first start, this waits for the control plane.
    ///
    /// @throws InvalidArgumentException if the token or the directory is rejected
    public static RunningMachine start(
            MachineDirectory directory, Map<String, String> flags, Optional<JoinToken> token)
            throws IOException, InterruptedException {
        boolean hasRun = directory.isMember() && Files.exists(directory.node());
        if (hasRun) {
            requireNoEarlierServers(directory);
        }
        Closing parts = new Closing();
        try {
            parts.add(directory.open());
            // On a full disk, release some of the space that the node has reserved. The node would
            // do that itself, but the control plane starts before it, and needs space too.
            new Ballast(directory.node()).releaseForStart(new DiskSpace(directory.node()));
            // After a crash, the endpoint file of the previous process is still there.
            directory.delete(MachineDirectory.ENDPOINT);
            MachineSettings settings = MachineSettings.resolve(directory, flags, token);
            new FirstStart(directory, settings, InstantSource.system()).run(token);
            RunningMachine machine = new RunningMachine(directory, settings, parts);
            machine.agent.catchUp();
            if (!hasRun) {
                // The cluster responds only to its members.
                requireNoEarlierServers(directory);
            }
            machine.startAgent();
            machine.startServers();
            return machine;
        } catch (IOException | InterruptedException | RuntimeException e) {
            parts.close();
            throw e;
        }
    }

    private static void requireNoEarlierServers(MachineDirectory directory) throws IOException {
        StoredMembership stored = StoredMembership.ofNode(directory.node());
        if (stored.level().has(Level.MINIMUM) || directory.has(MachineDirectory.SEED)) {
            return;
        }
        Members members = new Members(directory.members());
        // A node lists only those that share its partitions, but a control plane lists all.
        Stream<StoredMembership> ofControlPlane =
                members.controlPlanes().stream()
                        .map(each -> directory.controlPlane(each.getAppointment()))
                        .filter(Files::isDirectory)
                        .map(EarlierServers::ofControlPlane);
        List<String> nodes =
                Stream.concat(ofControlPlane, Stream.of(stored))
                        .flatMap(each -> each.nodes().stream())
                        .distinct()
                        .toList();
        try (TlsMaterial material = TlsMaterial.loadIgnoringDates(directory.tls())) {
            MemberTls tls = new MemberTls(material);
            tls.admit(members.keys());
            tls.setAddresses(members.list());
            new EarlierServers(
                            new StoredMembership(stored.level(), nodes),
                            members.controlPlaneAddresses())
                    .requireNone(tls.credentials());
        }
    }

    private RunningMachine(MachineDirectory directory, MachineSettings settings, Closing parts)
            throws IOException {
        this.directory = directory;
        this.settings = settings;
        this.parts = parts;
        id = directory.self().getId();
        tls = new MemberTls(parts.add(TlsMaterial.loadIgnoringDates(directory.tls())));
        inProcess = new InProcessPort(parts.add(NetworkThreads.start()));
        PrometheusMeterRegistry meters = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
        meters.config().commonTags("component", "agent", "instance_name", id);
        TlsConfig required =
                new TlsConfig(
                        TlsMode.REQUIRE,
                        TlsMode.REQUIRE,
                        TlsMode.OFF,
                        directory.tls(),
                        settings.customCertificate(),
                        false);
        ServerTls ports =
                ServerTls.start(required, Role.MEMBER, settings.bind(), meters, Optional.of(tls));
        pages =
                new MachinePages(
                        meters,
                        header -> router.filter(each -> each.authenticates(header)).isPresent());
        parts.add(
                AdminServer.start(
                        settings.bind(), settings.port(Port.HTTP), pages::get, ports.http()));
        agent = parts.add(new Agent(directory, settings, tls, ports.connections("agent")));
    }

    private void startAgent() throws IOException {
        parts.add(this::stopControlPlane);
        followAppointment(agent.self().orElseThrow());
        Thread loop = Thread.ofPlatform().name("machine-agent").daemon().start(this::run);
        // The loop is stopped by a latch, because an interrupt would close a file in the middle of
        // a write.
        parts.add(() -> {
            closed.countDown();
            loop.join();
        });
    }

    private void run() {
        try {
            do {
                if (agent.refresh()) {
                    registered.countDown();
                }
                Optional<Machine> self = agent.self();
                if (self.isEmpty()) {
                    ended.complete(true);
                    return;
                }
                try {
                    followAppointment(self.get());
                } catch (IOException | UncheckedIOException e) {
                    LOG.warn("Cannot start or delete the control plane: {}", ProcessEnd.reason(e));
                }
            } while (!closed.await(PERIOD.toMillis(), TimeUnit.MILLISECONDS));
        } catch (InterruptedException | RuntimeException e) {
            ProcessEnd.inDoubt("the agent of " + id + " cannot continue", e);
        }
    }

    private void followAppointment(Machine self) throws IOException {
        if (self.getAppointment() != appointment
                || controlPlane.filter(each -> each.restartDue().isDone()).isPresent()) {
            stopControlPlane();
        }
        if (controlPlane.isPresent()) {
            return;
        }
        // Delete the directories of earlier appointments, because a control plane's state includes
        // the private key of the certificate authority. A directory is named after the version of
        // the member list that made the appointment. Only a list with a higher version shows that
        // the appointment has ended: an older list just does not have it yet, and its control plane
        // may still be a voter.
        for (String name : directory.names()) {
            long other =
                    name.matches("control-plane-\\d{1,18}")
                            ? Long.parseLong(name.replaceAll("\\D", ""))
                            : self.getAppointment();
            if (other != self.getAppointment() && other < agent.members().version()) {
                DirectoryContent.delete(directory.file(name));
            }
        }
        if (self.getAppointment() > 0) {
            Settings own = settings.controlPlane(self, agent.members().controlPlanes());
            controlPlane =
                    Optional.of(
                            ControlPlane.start(
                                    parsed("control-plane", own, ControlPlaneConfig::from),
                                    host(Part.CONTROL_PLANE),
                                    Optional.of(new MemberSigner())));
            appointment = self.getAppointment();
        }
    }

    private void stopControlPlane() {
        controlPlane.ifPresent(running -> {
            running.handOver();
            running.close();
        });
        controlPlane = Optional.empty();
    }

    private void startServers() throws IOException, InterruptedException {
        if (!directory.has(MachineDirectory.OWNER)) {
            directory.write(
                    MachineDirectory.OWNER,
                    "owner-" + id + " " + AccessKey.generate().secret() + "\n");
        }
        boolean isSeeding = directory.has(MachineDirectory.SEED);
        if (isSeeding) {
            registered.await();
        }
        StorageNode node =
                parts.add(
                        StorageNode.start(
                                parsed("node", settings.node(id), NodeConfig::from),
                                host(Part.NODE)));
        parts.add(node::handOver);
        var _ =
                node.restartDue()
                        .thenRun(() -> {
                            isRestartDue = true;
                            requestStop();
                        });
        Router started =
                parts.add(
                        Router.start(
                                parsed("router", settings.router(id), RouterConfig::from),
                                host(Part.ROUTER)));
        router = Optional.of(started);
        pages.watch(parts.add(new Readiness(id, started.core())));
        if (isSeeding && new Members(directory.members()).recoveries() == 0) {
            started.createFirstAdmin();
            started.storeAccount();
        }
        directory.delete(MachineDirectory.SEED);
        parts.add(() -> directory.delete(MachineDirectory.ENDPOINT));
        try {
            directory.publishEndpoint(settings.local(Port.GRPC));
        } catch (IOException e) {
            LOG.warn("The kvasir command will not find this machine: {}", e.toString());
        }
    }

    private static <C> C parsed(String role, Settings settings, Function<Settings, C> parse) {
        C config = parse.apply(settings);
        ProcessRecord.addSettings(role, settings);
        return config;
    }

    private ServerHost host(Part part) {
        return pages.host(part, tls, inProcess, settings.port(Port.HTTP));
    }

    public String id() {
        return id;
    }

    /// @return false if the machine was stopped or removed before it served clients
    public boolean awaitReady() throws InterruptedException {
        while (!ended.isDone() && pages.notReady().isPresent()) {
            Thread.sleep(READY_POLL);
        }
        return !ended.isDone();
    }

    /// Ends the waits, from any thread.
    public void requestStop() {
        ended.complete(false);
    }

    /// Whether the machine has ended only so that its node starts again under a new storage id.
    public boolean isRestartDue() {
        return isRestartDue;
    }

    /// Waits for [#requestStop] or the machine's removal.
    ///
    /// @return whether it was removed
    public boolean awaitEnd() {
        return ended.join();
    }

    @Override
    public void close() {
        parts.close();
    }
}
