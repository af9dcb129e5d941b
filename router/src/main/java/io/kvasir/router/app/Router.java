package io.kvasir.router.app;

import io.grpc.Deadline;
import io.kvasir.access.role.SessionCredentials;
import io.kvasir.access.user.AccessKey;
import io.kvasir.access.user.Users;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.proto.internal.v1.ClusterConfig;
import io.kvasir.proto.tls.Role;
import io.kvasir.proto.v1.HealthProblem;
import io.kvasir.router.access.AccessControl;
import io.kvasir.router.access.IgnoredPolicies;
import io.kvasir.router.access.Principals;
import io.kvasir.router.access.RoleAccess;
import io.kvasir.router.cache.RouterCache;
import io.kvasir.router.console.ConsoleLink;
import io.kvasir.router.console.NodePings;
import io.kvasir.router.console.RouterReports;
import io.kvasir.router.dynamodb.DynamoDbEndpoint;
import io.kvasir.router.http.HttpServer;
import io.kvasir.router.limit.FairWindows;
import io.kvasir.router.limit.RequestLimit;
import io.kvasir.router.limit.ResponseBudget;
import io.kvasir.router.limit.UnsentResponses;
import io.kvasir.router.load.LoadMeter;
import io.kvasir.router.metrics.RouterMetrics;
import io.kvasir.routing.RoutingConfig;
import io.kvasir.routing.RoutingCore;
import io.kvasir.runtime.diagnostics.InspectionService;
import io.kvasir.runtime.diagnostics.SlowRequests;
import io.kvasir.runtime.http.Metrics;
import io.kvasir.runtime.http.Page;
import io.kvasir.runtime.http.ServerHost;
import io.kvasir.runtime.lifecycle.CarrierWatchdog;
import io.kvasir.runtime.lifecycle.Closing;
import io.kvasir.runtime.limit.MemoryLimit;
import io.kvasir.runtime.rpc.NetworkThreads;
import io.kvasir.runtime.rpc.RpcServer;
import io.kvasir.runtime.tls.ServerTls;
import io.kvasir.runtime.trace.Tracing;
import io.kvasir.streams.ChangeStreams;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A running router. It serves requests once it has a partition map.
public final class Router implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Router.class);

    /// Unsent responses may use 1/`UNSENT_HEAP_PART` of the heap before reads are throttled.
    private static final int UNSENT_HEAP_PART = 8;

    /// With TLS, a router connects to the nodes before it listens.
    private static final Duration HANDSHAKES_MAX = Duration.ofSeconds(5);

    private final RouterConfig config;
    private final RoutingCore core;
    private final RpcServer grpc;
    private final ServerHost.HttpPort http;
    private final HttpServer dynamodb;
    private final Closing parts;
    private final RouterServices shared;

    private Router(
            RouterServices shared,
            RpcServer grpc,
            ServerHost.HttpPort http,
            HttpServer dynamodb,
            Closing parts) {
        this.shared = shared;
        this.config = shared.config();
        this.core = shared.core();
        this.grpc = grpc;
        this.http = http;
        this.dynamodb = dynamodb;
        this.parts = parts;
    }

    /// @throws java.io.UncheckedIOException if an address cannot be bound; nothing is left open
    public static Router start(RouterConfig config) {
        return start(config, ServerHost.SEPARATE);
    }

    public static Router start(RouterConfig config, ServerHost host) {
        CarrierWatchdog.start();
        Closing parts = new Closing();
        try {
            return start(config, host, parts);
        } catch (RuntimeException e) {
            parts.close();
            throw e;
        }
    }

    private static Router start(RouterConfig local, ServerHost host, Closing parts) {
        PrometheusMeterRegistry registry = Metrics.registry("router", local.name());
        parts.add(registry::close);
        SlowRequests slow = new SlowRequests(local.name(), local.slowRequest());
        RouterMetrics metrics = new RouterMetrics(registry, slow);
        ServerTls tls =
                parts.add(
                        ServerTls.start(
                                local.security().tls(),
                                Role.ROUTER,
                                local.host(),
                                registry,
                                host.memberTls()));
        var held =
                local.security().overridable().map(_ -> new RouterClusterConfig(local, tls, parts));
        RouterConfig config = held.map(RouterClusterConfig::config).orElse(local);
        var tracing = Tracing.start(config.tracing(), "router", config.name()).map(parts::add);
        NetworkThreads network = host.networkThreads(parts);
        RoutedNetwork routed =
                new RoutedNetwork(network, host.inProcess(), tls.credentials(), tracing);
        RoutingCore core = parts.add(RoutingCore.start(routing(config), metrics, routed));
        MemoryLimit bodies = MemoryLimit.ofHeap(DynamoDbEndpoint.BODY_BYTES_MAX);
        UnsentResponses unsent = unsentResponses(metrics);
        RequestLimit limit = limit(config, bodies, unsent, network, metrics, slow);
        RouterCache cache = parts.add(new RouterCache(core, limit, config.cacheBytes(), registry));
        measure(metrics, limit, core);
        JobServices jobs = new JobServices(config, core, cache, registry, parts);
        InspectionService own = new InspectionService("router", config.name(), registry);
        Optional<Principals> principals =
                AccessSetup.principals(config, held, own, registry, parts);
        var access = AccessSetup.accessControl(config, core, jobs, principals, registry, parts);
        held.ifPresent(cluster -> cluster.follow(jobs, access.orElseThrow(), slow, parts));
        jobs.start(access, registry, parts);
        ExecutorService threads = routed.newVirtualThreads();
        parts.add(threads::shutdownNow);
        RouterServices shared =
                new RouterServices(
                        config,
                        network,
                        tls,
                        tracing,
                        core,
                        limit.guard(ChangeStreams.of(core)),
                        cache,
                        limit,
                        bodies,
                        unsent,
                        metrics,
                        new LoadMeter(core.tables()::cached),
                        threads,
                        jobs,
                        access,
                        new RoleAccess(access),
                        held);
        threads.execute(shared.roles()::refreshKeys);
        return serve(shared, host, own, registry, slow, parts);
    }

    private static Router serve(
            RouterServices shared,
            ServerHost host,
            InspectionService own,
            PrometheusMeterRegistry registry,
            SlowRequests slow,
            Closing parts) {
        RouterConfig config = shared.config();
        RoutingCore core = shared.core();
        JobServices jobs = shared.jobs();
        ConsoleLink console = parts.add(new ConsoleLink(config.security().hasUsers()));

        core.connect(shared.tls().mode().dialsTls() ? HANDSHAKES_MAX : Duration.ZERO);
        RpcServer grpc = GrpcApi.start(shared, host, own, console, parts);
        // Open this port before the admin port, whose readiness check must not pass until clients
        // can connect to both APIs.
        HttpServer dynamodb = parts.add(DynamoDbApi.start(shared));
        ServerHost.HttpPort http = parts.add(startAdmin(shared, host, registry));
        own.listensOn(config.host(), grpc.port(), http.port());
        addChecks(shared, own);
        console.start(
                core.controlPlane()::voters,
                new RouterReports(registry, own, jobs::running, problems(shared), slow));
        var _ = core.cache().watch(map -> grpc.setServing(map.isComplete()));
        grpc.setServing(core.map().isComplete());
        return new Router(shared, grpc, http, dynamodb, parts).logAddresses();
    }

    private static Supplier<List<HealthProblem>> problems(RouterServices shared) {
        IgnoredPolicies policies =
                new IgnoredPolicies(
                        shared.review(),
                        shared.config().dynamodb().emulation().storesPolicies(),
                        shared.core().tables());
        return () ->
                Stream.concat(shared.jobs().problems().stream(), policies.problem().stream())
                        .toList();
    }

    private static void addChecks(RouterServices shared, InspectionService own) {
        shared.tls().report(own, shared.config().exposure());
        own.addCheck(shared.jobs()::check);
        own.addCheck(new NodePings(shared.core().execution().calls()::connections)::check);
        ComparedRouterSettings.report(
                own,
                shared.config(),
                shared.jobs().features().regions().configured(),
                AccessSetup.unrestrictedKeys(shared.config()).keySet());
        shared.held().ifPresent(cluster -> own.addCheck(cluster::check));
    }

    private static ServerHost.HttpPort startAdmin(
            RouterServices shared, ServerHost process, PrometheusMeterRegistry registry) {
        String host = shared.config().host();
        int port = shared.config().httpPort();
        return process.serve(
                host,
                port,
                registry,
                shared.core()::notReady,
                Page.Source.NONE,
                shared.tls().http());
    }

    private static RequestLimit limit(
            RouterConfig config,
            MemoryLimit bodies,
            UnsentResponses unsent,
            NetworkThreads network,
            RouterMetrics metrics,
            SlowRequests slow) {
        FairWindows windows =
                new FairWindows(config.queueDelayMax(), System::nanoTime, network::after);
        metrics.gauge(
                "kvasir.requests.window",
                "The requests that each table may have in flight; 0 if there is no limit",
                windows::window);
        metrics.gauge(
                "kvasir.requests.window.bytes",
                "The bytes of similar large requests that may be in flight; 0 if there is no limit",
                windows::windowBytes);
        metrics.gauge(
                "kvasir.requests.waiting", "Requests that wait for their window", windows::waiting);
        ResponseBudget responses = new ResponseBudget(unsent, network::after);
        metrics.measure(responses);
        return new RequestLimit(
                config.requestsMax(), windows, bodies, responses, network::after, slow);
    }

    private Router logAddresses() {
        LOG.info(
                "Router {} listens: gRPC {}:{}, DynamoDB {}:{}, metrics and health {}:{}",
                config.name(),
                config.host(),
                grpc.port(),
                config.host(),
                dynamodb.port(),
                config.host(),
                http.port());
        return this;
    }

    private static RoutingConfig routing(RouterConfig config) {
        RoutingConfig routing =
                RoutingConfig.of(config.controlPlanes())
                        .withZone(config.zone())
                        .withStrongIndexReads(config.strongIndexReads());
        return config.mapCache().map(routing::withMapFile).orElse(routing);
    }

    private static UnsentResponses unsentResponses(RouterMetrics metrics) {
        UnsentResponses unsent =
                new UnsentResponses(
                        Runtime.getRuntime().maxMemory() / UNSENT_HEAP_PART, System::nanoTime);
        metrics.measure(unsent);
        return unsent;
    }

    private static void measure(RouterMetrics metrics, RequestLimit limit, RoutingCore core) {
        metrics.followTables(core.cache());
        metrics.gauge("kvasir.requests.under.way", "Requests in flight", limit::inFlight);
        metrics.gauge(
                "kvasir.storage.calls.in.flight", "Storage node calls in flight", core::inFlight);
        metrics.gauge(
                "kvasir.map.watching",
                "1 if the router receives map updates from a control plane",
                () -> core.isWatching() ? 1 : 0);
    }

    /// Adds the user `admin`, unless the cluster has ever held users. Needs `cluster-config`, and
    /// waits up to a minute for the cluster to form.
    ///
    /// @throws io.kvasir.model.error.RequestFailedException if it should be called again
    public void createFirstAdmin() {
        shared.editor().orElseThrow().createFirstAdmin(Deadline.after(1, TimeUnit.MINUTES));
    }

    /// Stores the region and account of a cluster's first router, so that no other joins without
    /// them. Needs `cluster-config`.
    ///
    /// @throws io.kvasir.model.error.RequestFailedException if it should be called again
    public void storeAccount() {
        try {
            shared.editor().orElseThrow().storeAccount(Deadline.after(1, TimeUnit.MINUTES));
        } catch (InvalidArgumentException e) {
            LOG.warn(
                    "Give every machine the same region and account, because the cluster cannot hold them: {}",
                    e.getMessage());
        }
    }

    /// Reads the users in the copy of a router with `cluster-config`.
    public static Optional<Users> storedUsers(Path mapCache) throws IOException {
        return RouterClusterConfig.file(mapCache)
                .read()
                .map(copy -> copy.getUsers().getText())
                .filter(text -> !text.isEmpty())
                .map(Users::parse);
    }

    /// Reads that copy whole.
    public static Optional<ClusterConfig> storedConfig(Path mapCache) throws IOException {
        return RouterClusterConfig.file(mapCache).read();
    }

    /// Reads the shared settings in that copy.
    public static Map<String, String> storedSettings(Path mapCache) throws IOException {
        return RouterClusterConfig.file(mapCache)
                .read()
                .map(copy -> copy.getSettings().getValuesMap())
                .orElse(Map.of());
    }

    /// Whether a Basic authorization header has a valid access key.
    public boolean authenticates(String authorization) {
        return shared.access()
                .flatMap(AccessControl::principals)
                .flatMap(known -> AccessKey.ofHeader(authorization).filter(known::isValid))
                .map(AccessKey::id)
                .filter(id -> !SessionCredentials.isKeyId(id))
                .isPresent();
    }

    /// The `host:port` of the gRPC API.
    public String grpcAddress() {
        return config.host() + ":" + grpc.port();
    }

    public int grpcPort() {
        return grpc.port();
    }

    public int httpPort() {
        return http.port();
    }

    public int dynamodbPort() {
        return dynamodb.port();
    }

    public RoutingCore core() {
        return core;
    }

    /// Returns the reason why the router cannot serve requests, or empty if it is ready.
    public Optional<String> notReady() {
        return core.notReady();
    }

    @Override
    public void close() {
        parts.close();
    }
}
