package io.kvasir.control.app;

import io.grpc.BindableService;
import io.kvasir.access.audit.AuditLevel;
import io.kvasir.access.audit.AuditLog;
import io.kvasir.access.user.Users;
import io.kvasir.access.user.UsersFile;
import io.kvasir.control.app.ControlPlaneConfig.Peer;
import io.kvasir.control.console.Console;
import io.kvasir.control.console.ConsoleLogin;
import io.kvasir.control.console.DataAccess;
import io.kvasir.control.console.Documents;
import io.kvasir.control.console.HistoryRecorder;
import io.kvasir.control.console.OpenConsole;
import io.kvasir.control.console.RouterLinks;
import io.kvasir.control.log.ControlStateMachine;
import io.kvasir.control.machine.Signer;
import io.kvasir.control.reconcile.LiveCluster;
import io.kvasir.control.reconcile.Reconciler;
import io.kvasir.control.service.AccountRecorder;
import io.kvasir.control.service.ConfigService;
import io.kvasir.control.service.LeaderGate;
import io.kvasir.control.service.MachinesService;
import io.kvasir.control.service.MaintenanceService;
import io.kvasir.control.service.MemberAddresses;
import io.kvasir.control.service.Servers;
import io.kvasir.control.service.TlsReports;
import io.kvasir.model.cluster.Deployment;
import io.kvasir.model.cluster.Level;
import io.kvasir.model.cluster.NodeId;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.partition.ReplicaId;
import io.kvasir.proto.internal.v1.IdentifyResponse;
import io.kvasir.proto.tls.Role;
import io.kvasir.replication.GroupId;
import io.kvasir.replication.ReplicaStatus;
import io.kvasir.replication.ReplicationMetrics;
import io.kvasir.replication.ratis.OwnAddress;
import io.kvasir.replication.ratis.RatisConfig;
import io.kvasir.replication.ratis.RatisReplicationServer;
import io.kvasir.replication.ratis.StoredMembers;
import io.kvasir.replication.ratis.transport.PeerTls;
import io.kvasir.runtime.diagnostics.InspectionService;
import io.kvasir.runtime.http.DiskSpace;
import io.kvasir.runtime.http.Metrics;
import io.kvasir.runtime.http.Page;
import io.kvasir.runtime.http.ServerHost;
import io.kvasir.runtime.lifecycle.CarrierWatchdog;
import io.kvasir.runtime.lifecycle.Closing;
import io.kvasir.runtime.lifecycle.ProcessEnd;
import io.kvasir.runtime.rpc.RpcServer;
import io.kvasir.runtime.time.Timers;
import io.kvasir.runtime.tls.ServerTls;
import io.kvasir.runtime.tls.TlsMode;
import io.kvasir.runtime.tls.TlsProvider;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A running control plane server.
public final class ControlPlane implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ControlPlane.class);
    private static final long LEADER_POLL_MILLIS = 20;

    /// The time that one column of the heat map covers. All retained columns together cover one
    /// hour.
    private static final Duration HEAT_PERIOD = Duration.ofSeconds(10);

    private final Parts parts;
    private final Closing closing;
    private final RpcServer rpc;
    private final ServerHost.HttpPort admin;

    /// The components behind the services.
    private record Parts(
            ControlPlaneConfig config,
            ReplicaId self,
            PeerDirectory peers,
            DeferredLog log,
            PrometheusMeterRegistry meters,
            ServerTls tls,
            TlsReports tlsReports,
            Servers servers,
            RouterLinks routers,
            PeerClient client,
            ControlStateMachine stateMachine,
            RatisReplicationServer replication,
            DiskWatch disk,
            LiveCluster cluster,
            MemberAddresses addresses,
            LeaderGate gate,
            Optional<AuditLog> audit,
            Optional<ControlPlaneClusterConfig> held) {
        /// The configuration with the cluster's current settings.
        ControlPlaneConfig live() {
            return held.map(ControlPlaneClusterConfig::config).orElse(config);
        }
    }

    private ControlPlane(Parts parts, Closing closing, RpcServer rpc, ServerHost.HttpPort admin) {
        this.parts = parts;
        this.closing = closing;
        this.rpc = rpc;
        this.admin = admin;
        String raft = parts.peers().self().raftAddress();
        parts.servers().own().listensOn(host(raft), rpc.port(), admin.port());
    }

    /// Starts the server. The ports are open on return; the Raft group forms once all members run,
    /// see `awaitLeader`.
    ///
    /// @throws IOException if a port cannot be bound or the data directory cannot be used
    public static ControlPlane start(ControlPlaneConfig config) throws IOException {
        return start(config, ServerHost.SEPARATE, Optional.empty());
    }

    /// @param signer present if the cluster manages its machines
    public static ControlPlane start(
            ControlPlaneConfig config, ServerHost host, Optional<Signer> signer)
            throws IOException {
        CarrierWatchdog.start();
        Closing closing = new Closing();
        try {
            return serve(open(config, host, closing), host, signer, closing);
        } catch (IOException | RuntimeException e) {
            closing.close();
            throw e;
        }
    }

    private static Parts open(ControlPlaneConfig config, ServerHost host, Closing closing)
            throws IOException {
        ReplicaId self =
                new ReplicaId(
                        new NodeId(config.id()),
                        StorageIdentity.of(config.data(), new SecureRandom()));
        requireOwnData(config, self);
        PrometheusMeterRegistry meters = Metrics.registry("control-plane", config.id());
        ServerTls tls =
                closing.add(
                        ServerTls.start(
                                config.tls(),
                                Role.MEMBER,
                                config.host(),
                                meters,
                                host.memberTls()));
        PeerDirectory peers = new PeerDirectory(config.id(), config.peers());
        PeerClient client = closing.add(new PeerClient(peers, tls.credentials()));
        ControlStateMachine stateMachine =
                closing.add(ControlStateMachine.open(config.data(), client));
        ownAddress(config).ifPresent(own -> own.requireKnown(raftDirectory(config), self));
        RatisReplicationServer replication =
                closing.add(
                        new RatisReplicationServer(
                                raftConfig(config, self, tls),
                                ProcessEnd::inDoubt,
                                ReplicationMetrics.NONE));
        DeferredLog log = new DeferredLog();
        MemberAddresses addresses = new MemberAddresses();
        setAddresses(addresses, config.peers());
        LiveCluster cluster =
                new LiveCluster(
                        stateMachine::state,
                        config.nodeDeadAfter(),
                        System::nanoTime,
                        InstantSource.system(),
                        config.zones());
        InspectionService own = new InspectionService("control-plane", config.id(), meters);
        Optional<AuditLog> audit = audit(config, meters).map(closing::add);
        return new Parts(
                config,
                self,
                peers,
                log,
                meters,
                tls,
                new TlsReports(config.id(), tls::status),
                new Servers(cluster, addresses, own, tls.credentials()),
                new RouterLinks(() -> stateMachine.state().level()),
                client,
                stateMachine,
                replication,
                new DiskWatch(config, replication, client, () -> stateMachine.state().level()),
                cluster,
                addresses,
                new LeaderGate(log, addresses, Timers.SYSTEM),
                audit,
                clusterConfig(config, stateMachine, audit));
    }

    private static Optional<ControlPlaneClusterConfig> clusterConfig(
            ControlPlaneConfig config, ControlStateMachine stateMachine, Optional<AuditLog> audit) {
        return config.overridable()
                .map(own ->
                        new ControlPlaneClusterConfig(
                                own, stateMachine::state, audit.orElseThrow()));
    }

    private static Optional<AuditLog> audit(ControlPlaneConfig config, MeterRegistry meters) {
        return config.hasUsers()
                ? Optional.of(
                        AuditLog.open(
                                AuditLevel.OFF, config.auditFile(), Clock.systemUTC(), meters))
                : Optional.empty();
    }

    private static void requireOwnData(ControlPlaneConfig config, ReplicaId self) {
        Optional<NodeId> owner =
                StoredMembers.otherOwner(raftDirectory(config), GroupId.CONTROL_PLANE, self);
        if (owner.isPresent()) {
            throw new InvalidArgumentException(
                    "the data directory %s belongs to control plane %s, but the setting id is %s; restore the id, or the directory that belongs to it"
                            .formatted(config.data(), owner.get(), config.id()));
        }
    }

    private static void setAddresses(MemberAddresses addresses, List<Peer> peers) {
        Map<String, String> byId = new TreeMap<>();
        peers.forEach(peer -> byId.put(peer.id(), peer.grpcAddress()));
        addresses.set(byId);
    }

    private static RatisConfig raftConfig(
            ControlPlaneConfig config, ReplicaId self, ServerTls tls) {
        return RatisConfig.of(self, config.host(), config.raftPort(), raftDirectory(config))
                .withElectionTimeouts(config.electionTimeoutMin(), config.electionTimeoutMax())
                .withTls(raftTls(tls));
    }

    private static Optional<PeerTls> raftTls(ServerTls tls) {
        return tls.material()
                .map(material ->
                        new PeerTls(
                                material.keyManager(),
                                tls.memberTrust(),
                                tls.betweenServers() == TlsProvider.BORINGSSL,
                                tls.mode().dialsTls(),
                                tls.mode() == TlsMode.REQUIRE,
                                tls.raft()::addPlain,
                                tls.raft()::rejected,
                                tls::track,
                                tls.members()
                                        .map(book ->
                                                new PeerTls.Routes(
                                                        book::resolve,
                                                        book::watch,
                                                        book::trackDialed))));
    }

    private static Path raftDirectory(ControlPlaneConfig config) {
        return config.data().resolve("raft");
    }

    /// Empty if there are no peers or the port is ephemeral.
    private static Optional<OwnAddress> ownAddress(ControlPlaneConfig config) {
        return config.peers().stream()
                .filter(peer -> peer.id().equals(config.id()) && config.raftPort() != 0)
                .map(peer -> new OwnAddress(peer.raftAddress(), config.host(), config.raftPort()))
                .findFirst();
    }

    private static ControlPlane serve(
            Parts parts, ServerHost process, Optional<Signer> signer, Closing closing) {
        ControlPlaneConfig config = parts.config();
        addChecks(parts);
        ControlCore core =
                new ControlCore(
                        new ControlCore.Server(
                                parts.log(),
                                parts.stateMachine(),
                                parts.cluster(),
                                parts.addresses(),
                                parts.gate(),
                                InstantSource.system(),
                                parts.meters()),
                        () -> parts.live().limits(),
                        Timers.SYSTEM,
                        new SecureRandom());
        closing.add(core.commands);
        Reconciler reconciler = closing.add(core.reconciler);
        Console console = console(parts, reconciler, process.deployment(), closing);
        PeersService peersService = peersService(parts, console);
        VoterChanges membership = voterChanges(parts, peersService, signer.isPresent());
        List<BindableService> services = services(parts, core, peersService, membership, closing);
        services.addAll(machines(parts, core, membership, signer, closing));
        RpcServer rpc =
                closing.add(
                        RpcServer.start(
                                config.host(),
                                config.grpcPort(),
                                services,
                                core.interceptors(),
                                Set.of(),
                                parts.tls().grpc()));
        if (config.peers().isEmpty()) {
            String host = config.host() + ":";
            Peer sole = new Peer(config.id(), host + rpc.port(), host + parts.replication().port());
            parts.peers().configure(sole);
            setAddresses(parts.addresses(), List.of(sole));
        }
        bindMetrics(parts, reconciler);
        ServerHost.HttpPort admin = admin(parts, process, console, closing);
        closing.add(core.publisher);
        closing.add(parts.routers());
        form(parts, peersService, process.deployment(), closing);
        closing.add(membership).start();
        rpc.setServing(true);
        return new ControlPlane(parts, closing, rpc, admin);
    }

    private static List<BindableService> machines(
            Parts parts,
            ControlCore core,
            VoterChanges voters,
            Optional<Signer> signer,
            Closing closing) {
        FleetLoop loop =
                new FleetLoop(
                        parts.cluster(),
                        core.commands,
                        voters,
                        () -> core.reconciler.limits().elastic().repairAfter());
        if (signer.isPresent()) {
            parts.addresses().advertise();
            parts.servers().recordMembership(() -> loop.fleet().problems());
            closing.add(loop).start();
        }
        MachinesService service =
                new MachinesService(loop::fleet, parts.gate(), core.commands, signer, parts.held());
        return List.of(service, service.enrollment());
    }

    private static void addChecks(Parts parts) {
        InspectionService own = parts.servers().own();
        parts.tls().report(own, parts.config().exposure());
        own.addCheck(parts.disk()::check);
        parts.gate()
                .reportReverted(
                        () -> Optional.of(parts.config().id()).filter(_ -> parts.disk().isOut()));
        own.addCheck(parts.routers()::check);
        ComparedControlPlaneSettings.report(own, parts.config());
        parts.held().ifPresent(held -> own.addCheck(held::check));
        if (!parts.config().peers().isEmpty()) {
            Peer self = parts.peers().self();
            parts.tls().keepNames(List.of(host(self.grpcAddress()), host(self.raftAddress())));
        }
    }

    private static String host(String address) {
        return address.replaceFirst(":\\d+$", "");
    }

    private static void bindMetrics(Parts parts, Reconciler reconciler) {
        new DiskSpace(parts.config().data()).bind(parts.meters());
        ControlMetrics.bind(
                parts.meters(),
                parts.cluster(),
                reconciler,
                parts.stateMachine(),
                parts.log(),
                parts.servers());
    }

    private static PeersService peersService(Parts parts, Console console) {
        return new PeersService(
                parts.self(),
                parts.log(),
                parts.stateMachine(),
                console,
                () -> parts.replication().isStored(GroupId.CONTROL_PLANE),
                parts.tls()::status,
                parts.servers().own(),
                parts.config().holdLevel(),
                parts.peers(),
                parts.disk()::isOut);
    }

    private static VoterChanges voterChanges(Parts parts, PeersService own, boolean isManaged) {
        RivalControlPlanes rivals = new RivalControlPlanes(parts.config().id());
        parts.servers().recordRivals(rivals::problems);
        return new VoterChanges(
                parts.log(),
                parts.peers(),
                peer ->
                        peer.equals(parts.peers().self())
                                ? Optional.of(own.describe())
                                : parts.client().identify(peer),
                parts.cluster(),
                roster -> {
                    rivals.record(roster, parts.cluster().isLeading(), parts.cluster().nowNanos());
                    publish(parts, roster, isManaged);
                },
                VoterChanges.Timing.DEFAULT);
    }

    private static void publish(Parts parts, Roster roster, boolean isManaged) {
        for (Peer peer : parts.peers().voters()) {
            Optional<IdentifyResponse> self = Optional.ofNullable(roster.running().get(peer));
            parts.tlsReports().recordControlPlane(peer.id(), self.map(IdentifyResponse::getTls));
            parts.servers().recordPeer(peer.id(), self);
        }
        setAddresses(parts.addresses(), parts.peers().voters());
        if (!isManaged) {
            parts.servers().recordMembership(roster::problems);
        }
    }

    private static ServerHost.HttpPort admin(
            Parts parts, ServerHost host, Console console, Closing closing) {
        ControlPlaneConfig config = parts.config();
        Page.Source pages =
                config.hasUsers()
                        ? new ConsoleLogin(
                                console::get,
                                () ->
                                        parts.routers()
                                                .accounts(
                                                        parts.stateMachine()
                                                                .state()
                                                                .config()
                                                                .settings()
                                                                .getValuesMap()),
                                users(parts, closing),
                                parts.audit().orElseThrow(),
                                Clock.systemUTC())
                        : config.tls().allowsInsecure()
                                ? console
                                : new OpenConsole(console, parts.routers()::haveUsers);
        return closing.add(
                host.serve(
                        config.host(),
                        config.adminPort(),
                        parts.meters(),
                        () -> notReady(parts),
                        pages,
                        parts.tls().http()));
    }

    private static Supplier<Users> users(Parts parts, Closing closing) {
        if (parts.config().users().isEmpty()) {
            return parts.held().orElseThrow()::users;
        }
        UsersFile file = closing.add(UsersFile.watch(parts.config().users().get(), parts.meters()));
        parts.servers().own().addCheck(file::check);
        return file::current;
    }

    private static Console console(
            Parts parts, Reconciler reconciler, Deployment deployment, Closing closing) {
        HistoryRecorder heat = closing.add(HistoryRecorder.start(parts.cluster(), HEAT_PERIOD));
        Documents documents =
                new Documents(
                        parts.cluster(),
                        reconciler,
                        heat,
                        parts.gate(),
                        parts.config().id(),
                        parts.servers(),
                        System::nanoTime);
        parts.servers().listRouters(parts.routers()::routers, parts.routers()::problems);
        return new Console(
                parts.gate(),
                () -> parts.cluster().snapshot().state(),
                documents,
                parts.client()::showConsole,
                parts.routers(),
                DataAccess.of(parts.config().hasUsers(), parts.config().consoleData()),
                parts.config().consoleTableChanges(),
                deployment);
    }

    private static List<BindableService> services(
            Parts parts,
            ControlCore core,
            PeersService peersService,
            VoterChanges membership,
            Closing closing) {
        List<BindableService> services =
                new ArrayList<>(
                        core.services(
                                () -> parts.live().enforceCapacity(),
                                parts.tlsReports(),
                                parts.servers().heartbeats()));
        services.add(
                new MaintenanceService(
                        parts.cluster(),
                        parts.gate(),
                        core.commands,
                        parts.servers(),
                        () -> parts.routers().below(Level.OF_BUILD),
                        membership,
                        core.reconciler::limits));
        AccountRecorder accounts =
                new AccountRecorder(
                        parts.stateMachine()::state,
                        parts.gate(),
                        core.commands,
                        parts.servers(),
                        parts.config().zones().isStretched());
        if (parts.held().isPresent()) {
            closing.add(accounts).start();
        }
        services.add(
                new ConfigService(
                        parts.stateMachine()::state,
                        parts.gate(),
                        core.commands,
                        parts.servers(),
                        accounts,
                        parts.held()));
        services.addAll(
                List.of(parts.servers().own(), parts.routers(), peersService, parts.disk()));
        return services;
    }

    private static void form(
            Parts parts, PeersService peersService, Deployment deployment, Closing closing) {
        Bootstrap formation =
                new Bootstrap(
                        parts.self(),
                        parts.peers().configured(),
                        parts.replication(),
                        parts.stateMachine(),
                        parts.client(),
                        peersService,
                        deployment);
        closing.add(
                        new MemberThread(
                                parts.self(),
                                parts.config().data(),
                                formation,
                                parts.disk(),
                                parts.log()))
                .start();
    }

    private static Optional<String> notReady(Parts parts) {
        if (parts.log().status().role() == ReplicaStatus.Role.LEARNER) {
            return Optional.of("the control plane is not a voter; see `kvasir cluster health`");
        }
        return parts.log().leadership().leader().isPresent()
                ? Optional.empty()
                : Optional.of("the control plane has no leader");
    }

    public String id() {
        return parts.config().id();
    }

    /// `host:port` of the gRPC server, as bound.
    public String grpcAddress() {
        return parts.config().host() + ":" + rpc.port();
    }

    /// `host:port` of the admin HTTP server, as bound.
    public String adminAddress() {
        return parts.config().host() + ":" + admin.port();
    }

    public boolean isLeading() {
        return parts.gate().isLeading();
    }

    /// The id of the control plane leader, if known.
    public Optional<String> leader() {
        return parts.gate().leader();
    }

    /// The size of the Raft group, as known to this member; 0 until it is a voter itself.
    public int votingMembers() {
        ReplicaStatus status = parts.log().status();
        return status.role() == ReplicaStatus.Role.LEARNER ? 0 : status.members().size();
    }

    /// Waits until this member knows a leader and, if it is the leader itself, is ready to serve.
    ///
    /// @return false on timeout
    public boolean awaitLeader(Duration timeout) throws InterruptedException {
        long end = System.nanoTime() + timeout.toNanos();
        while (!knowsServingLeader()) {
            if (System.nanoTime() > end) {
                return false;
            }
            Thread.sleep(LEADER_POLL_MILLIS);
        }
        return true;
    }

    private boolean knowsServingLeader() {
        Optional<String> leader = leader();
        return leader.isPresent() && (!leader.get().equals(id()) || isLeading());
    }

    /// Completes once this member has lost its vote to a disk that went back in time, and the
    /// others can replace it. It must then be closed and started again.
    public CompletableFuture<Void> restartDue() {
        return parts.disk().replaceable();
    }

    /// Transfers the leadership before a graceful shutdown, to avoid an election. Each attempt is
    /// bounded by the election timeout.
    public void handOver() {
        for (ReplicaId follower : parts.log().status().followers().keySet()) {
            if (isLeading()) {
                parts.log().transferLeadership(follower).join();
            }
        }
    }

    @Override
    public void close() {
        rpc.setServing(false);
        closing.close();
        try {
            parts.disk().moveFilesAside();
        } catch (IOException e) {
            LOG.warn("Cannot move the old files aside; the next start tries again", e);
        }
    }
}
