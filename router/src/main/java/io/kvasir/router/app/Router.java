package io.kvasir.router.app;

import io.grpc.BindableService;
import io.grpc.Deadline;
import io.grpc.ServerInterceptor;
import io.kvasir.access.audit.AuditLog;
import io.kvasir.access.policy.Account;
import io.kvasir.access.role.SessionCredentials;
import io.kvasir.access.user.Users;
import io.kvasir.access.user.UsersFile;
import io.kvasir.cache.ChangeLists;
import io.kvasir.model.cluster.Node;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.partiql.StatementService;
import io.kvasir.proto.internal.v1.ClusterConfig;
import io.kvasir.proto.tls.Role;
import io.kvasir.proto.v1.HealthProblem;
import io.kvasir.router.access.AccessControl;
import io.kvasir.router.access.DenyReview;
import io.kvasir.router.access.IgnoredPolicies;
import io.kvasir.router.access.OtherRegions;
import io.kvasir.router.access.Principals;
import io.kvasir.router.access.RegionAccess;
import io.kvasir.router.access.RoleAccess;
import io.kvasir.router.access.TableWarnings;
import io.kvasir.router.auth.Authenticator;
import io.kvasir.router.auth.CredentialsFile;
import io.kvasir.router.cache.RouterCache;
import io.kvasir.router.config.ConfigEditor;
import io.kvasir.router.console.ConsoleLink;
import io.kvasir.router.console.NodePings;
import io.kvasir.router.console.RouterReports;
import io.kvasir.router.dynamodb.ApiOperations;
import io.kvasir.router.dynamodb.DynamoDbEndpoint;
import io.kvasir.router.dynamodb.TracedEndpoint;
import io.kvasir.router.dynamodb.UnknownMembers;
import io.kvasir.router.dynamodb.operation.ArnScope;
import io.kvasir.router.dynamodb.operation.TableArn;
import io.kvasir.router.grpc.AccessInterceptor;
import io.kvasir.router.grpc.CacheService;
import io.kvasir.router.grpc.CallDispatcher;
import io.kvasir.router.grpc.ChangesService;
import io.kvasir.router.grpc.ClusterProxy;
import io.kvasir.router.grpc.ConfigurationService;
import io.kvasir.router.grpc.DataService;
import io.kvasir.router.grpc.ErrorStatusAdapter;
import io.kvasir.router.grpc.GroupsService;
import io.kvasir.router.grpc.LinkedRegionsService;
import io.kvasir.router.grpc.MachinesProxy;
import io.kvasir.router.grpc.MaintenanceProxy;
import io.kvasir.router.grpc.ResponseAccounting;
import io.kvasir.router.grpc.SessionsService;
import io.kvasir.router.grpc.TablesProxy;
import io.kvasir.router.http.HttpServer;
import io.kvasir.router.http.NettyHttpServer;
import io.kvasir.router.limit.FairWindows;
import io.kvasir.router.limit.RequestLimit;
import io.kvasir.router.limit.UnsentResponses;
import io.kvasir.router.metrics.RouterMetrics;
import io.kvasir.router.region.LinkStore;
import io.kvasir.router.region.MultiRegion;
import io.kvasir.router.region.RegionLinker;
import io.kvasir.router.region.RegionName;
import io.kvasir.router.sts.StsEndpoint;
import io.kvasir.routing.DataPlane;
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
import io.kvasir.runtime.trace.GrpcTracing;
import io.kvasir.runtime.trace.Tracing;
import io.kvasir.streams.ChangeStreams;
import io.kvasir.streams.group.GroupService;
import io.kvasir.streams.watch.TableWatches;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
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
    private final Shared shared;

    private Router(
            Shared shared,
            RpcServer grpc,
            ServerHost.HttpPort http,
            HttpServer dynamodb,
            Closing parts) {
        this.shared = shared;
        this.config = shared.config;
        this.core = shared.core;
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

    /// The components that both APIs use.
    private record Shared(
            RouterConfig config,
            NetworkThreads network,
            ServerTls tls,
            Optional<Tracing> tracing,
            RoutingCore core,
            ChangeStreams streams,
            RouterCache cache,
            RequestLimit limit,
            MemoryLimit bodies,
            UnsentResponses unsent,
            RouterMetrics metrics,
            ExecutorService threads,
            JobServices jobs,
            Optional<AccessControl> access,
            RoleAccess roles,
            Optional<RouterClusterConfig> held) {
        Optional<ConfigEditor> editor() {
            return held.map(cluster -> cluster.editor(core, unrestrictedKeys(config).keySet()));
        }

        Optional<DenyReview> review() {
            return access.flatMap(DenyReview::of);
        }

        boolean hasEncryptedVolumes() {
            return held.map(RouterClusterConfig::config)
                    .orElse(config)
                    .security()
                    .encryptedVolumes();
        }

        DataPlane served(DataPlane cached) {
            return metrics.measuring(guarded(config, cached));
        }

        ApiOperations operations() {
            return ApiOperations.of(
                    served(cache.dataWithExpired()),
                    core.tables(),
                    streams,
                    jobs.features(),
                    new ArnScope(
                            config.dynamodb().arn(),
                            jobs.features().regions().linked(),
                            () -> stretchedRegions(config, core),
                            config.dynamodb().strictArns()),
                    config.requestTimeout(),
                    Clock.systemUTC(),
                    config.dynamodb().emulation(),
                    this::hasEncryptedVolumes,
                    new UnknownMembers(metrics::unknownMember));
        }

        BindableService served(BindableService service) {
            return ErrorStatusAdapter.of(
                    access.map(control -> new AccessInterceptor(control, metrics).guard(service))
                            .orElse(service));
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
        RequestLimit limit = limit(config, bodies, network, metrics, slow);
        RouterCache cache = parts.add(new RouterCache(core, limit, config.cacheBytes(), registry));
        measure(metrics, limit, core);
        JobServices jobs = new JobServices(config, core, cache, registry, parts);
        InspectionService own = new InspectionService("router", config.name(), registry);
        Optional<Principals> principals = principals(config, held, own, registry, parts);
        var access = accessControl(config, core, jobs, principals, registry, parts);
        held.ifPresent(cluster -> cluster.follow(jobs, access.orElseThrow(), slow, parts));
        jobs.start(access, registry, parts);
        ExecutorService threads = routed.newVirtualThreads();
        parts.add(threads::shutdownNow);
        Shared shared =
                new Shared(
                        config,
                        network,
                        tls,
                        tracing,
                        core,
                        ChangeStreams.of(core),
                        cache,
                        limit,
                        bodies,
                        unsentResponses(metrics),
                        metrics,
                        threads,
                        jobs,
                        access,
                        new RoleAccess(access),
                        held);
        threads.execute(shared.roles::refreshKeys);
        return serve(shared, host, own, registry, slow, parts);
    }

    private static Router serve(
            Shared shared,
            ServerHost host,
            InspectionService own,
            PrometheusMeterRegistry registry,
            SlowRequests slow,
            Closing parts) {
        RouterConfig config = shared.config;
        RoutingCore core = shared.core;
        JobServices jobs = shared.jobs;
        ConsoleLink console = parts.add(new ConsoleLink(config.security().hasUsers()));

        core.connect(shared.tls.mode().dialsTls() ? HANDSHAKES_MAX : Duration.ZERO);
        RpcServer grpc = startGrpc(shared, host, own, console, parts);
        // Open this port before the admin port, whose readiness check must not pass until clients
        // can connect to both APIs.
        HttpServer dynamodb = parts.add(startDynamoDb(shared));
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

    private static Supplier<List<HealthProblem>> problems(Shared shared) {
        IgnoredPolicies policies =
                new IgnoredPolicies(
                        shared.review(),
                        shared.config.dynamodb().emulation().storesPolicies(),
                        shared.core.tables());
        return () ->
                Stream.concat(shared.jobs.problems().stream(), policies.problem().stream())
                        .toList();
    }

    private static void addChecks(Shared shared, InspectionService own) {
        own.addCheck(shared.tls::check);
        own.addCheck(shared.jobs::check);
        own.addCheck(new NodePings(shared.core.execution().calls()::connections)::check);
        ComparedRouterSettings.report(
                own,
                shared.config,
                shared.jobs.features().regions().configured(),
                unrestrictedKeys(shared.config).keySet());
        shared.held.ifPresent(cluster -> own.addCheck(cluster::check));
    }

    private static ServerHost.HttpPort startAdmin(
            Shared shared, ServerHost process, PrometheusMeterRegistry registry) {
        String host = shared.config.host();
        int port = shared.config.httpPort();
        return process.serve(
                host, port, registry, shared.core::notReady, Page.Source.NONE, shared.tls.http());
    }

    private static RequestLimit limit(
            RouterConfig config,
            MemoryLimit bodies,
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
        return new RequestLimit(config.requestsMax(), windows, bodies, network::after, slow);
    }

    private static RpcServer startGrpc(
            Shared shared,
            ServerHost host,
            InspectionService own,
            ConsoleLink console,
            Closing parts) {
        RouterConfig config = shared.config;
        RoutingCore core = shared.core;
        CallDispatcher dispatcher =
                new CallDispatcher(
                        shared.limit, shared.metrics, config.requestTimeout(), System::nanoTime);
        DataPlane data = shared.served(shared.cache.data());
        DataService dataService = dataService(config, core, data, dispatcher, shared.threads);
        ChangesService changes =
                new ChangesService(new TableWatches(shared.streams, core.tables()), dispatcher);
        shared.metrics.gauge(
                "kvasir.change.watches", "Open change stream watches", changes::watches);
        Optional<RegionLinker> linker = host.memberTls().map(_ -> parts.add(linker(shared)));
        linker.ifPresent(links -> own.addCheck(links::check));
        var maintenance =
                new MaintenanceProxy(core, dispatcher, own, host.deployment(), shared.threads);
        console.offer(maintenance.forConsole());
        Stream<BindableService> services =
                Stream.of(
                        dataService,
                        changes,
                        new CacheService(new ChangeLists(core), dispatcher),
                        tablesProxy(shared, dispatcher),
                        new GroupsService(
                                new GroupService(core, shared.streams, shared.threads), dispatcher),
                        maintenance,
                        new ConfigurationService(shared.editor(), dispatcher),
                        new MachinesProxy(core, dispatcher),
                        new LinkedRegionsService(linker, dispatcher),
                        new ClusterProxy(core, dispatcher));
        Stream<BindableService> guarded =
                Stream.concat(services, shared.jobs.grpc(dispatcher, shared.operations()))
                        .map(shared::served)
                        .map(console::offer);
        RpcServer grpc =
                RpcServer.start(
                        shared.network,
                        config.host(),
                        config.grpcPort(),
                        Stream.concat(guarded, withoutUsers(shared, linker, dispatcher)).toList(),
                        interceptors(shared, host),
                        DataService.NEVER_BLOCKING,
                        config.grpcConnectionAge(),
                        shared.tls.grpc());
        parts.add(grpc);
        parts.add(dataService);
        parts.add(changes);
        return grpc;
    }

    private static TablesProxy tablesProxy(Shared shared, CallDispatcher dispatcher) {
        DynamoDbConfig dynamodb = shared.config.dynamodb();
        return new TablesProxy(
                shared.core,
                shared.jobs.features().regions().tables(),
                dispatcher,
                tableWarnings(shared, shared.core),
                dynamodb.arn(),
                shared.review(),
                dynamodb.emulation().storesPolicies());
    }

    /// The services that authenticate their callers themselves.
    private static Stream<BindableService> withoutUsers(
            Shared shared, Optional<RegionLinker> linker, CallDispatcher dispatcher) {
        return Stream.concat(
                        Stream.of(new SessionsService(shared.roles, dispatcher)),
                        linker.map(RegionLinker::service).stream())
                .map(ErrorStatusAdapter::of);
    }

    private static RegionLinker linker(Shared shared) {
        RouterConfig config = shared.config;
        LinkStore store =
                new LinkStore(
                        new LinkStore.Self(
                                config.name(),
                                config.dynamodb().region(),
                                config.jobs().regionAddress(),
                                config.grpcPort()),
                        shared.held.orElseThrow().secrets(),
                        shared.core.controlPlane(),
                        Clock.systemUTC());
        return new RegionLinker(
                store,
                new RegionName(shared.editor().orElseThrow()),
                shared.jobs.features().regions(),
                new RegionAccess(shared.access.orElseThrow(), unrestrictedKeys(config).keySet()),
                () -> shared.core.map().tables());
    }

    /// Under `kvasir start`, gRPC's health and reflection services require credentials. A separate
    /// router serves them to anyone.
    private static List<ServerInterceptor> interceptors(Shared shared, ServerHost host) {
        List<ServerInterceptor> interceptors = new ArrayList<>(GrpcTracing.of(shared.tracing));
        interceptors.add(new ResponseAccounting(shared.unsent, shared.network::disconnect));
        if (host.memberTls().isPresent()) {
            interceptors.add(
                    new AccessInterceptor(shared.access.orElseThrow(), shared.metrics)
                            .forStandardServices());
        }
        return interceptors;
    }

    static DataPlane guarded(RouterConfig config, DataPlane data) {
        return config.security().guardsRequests() ? AccessControl.guard(data) : data;
    }

    private static Optional<AccessControl> accessControl(
            RouterConfig config,
            RoutingCore core,
            JobServices jobs,
            Optional<Principals> principals,
            PrometheusMeterRegistry registry,
            Closing parts) {
        SecurityConfig security = config.security();
        if (!security.guardsRequests()) {
            return Optional.empty();
        }
        Clock clock = Clock.systemUTC();
        Account account = new Account(config.dynamodb().region(), config.dynamodb().account());
        AuditLog audit =
                parts.add(AuditLog.open(security.audit(), security.auditFile(), clock, registry));
        AccessControl control =
                new AccessControl(
                        principals,
                        account,
                        core.tables(),
                        audit,
                        clock,
                        config.requestTimeout(),
                        jobs.features().backups());
        MultiRegion regions = jobs.features().regions();
        control.setOtherRegions(
                new OtherRegions(
                        () -> stretchedRegions(config, core),
                        regions.linked(),
                        (table, region) -> ApiOperations.replica(regions, table, region)));
        return Optional.of(control);
    }

    /// In a stretched cluster, the zone of each router and node is its region.
    private static List<String> stretchedRegions(RouterConfig config, RoutingCore core) {
        return config.zone().equals(config.dynamodb().region())
                ? core.map().nodes().stream()
                        .map(Node::zone)
                        .filter(zone -> !zone.isEmpty())
                        .distinct()
                        .sorted()
                        .toList()
                : List.of();
    }

    private static Optional<Principals> principals(
            RouterConfig config,
            Optional<RouterClusterConfig> held,
            InspectionService own,
            PrometheusMeterRegistry registry,
            Closing parts) {
        Optional<Path> path = config.security().users();
        if (path.isEmpty()) {
            return held.map(cluster -> cluster.principals(unrestrictedKeys(config)));
        }
        Account account = new Account(config.dynamodb().region(), config.dynamodb().account());
        UsersFile file = parts.add(UsersFile.watch(path.get(), registry, account));
        own.addCheck(file::check);
        return Optional.of(new Principals(file::current, unrestrictedKeys(config)));
    }

    private static Map<String, String> unrestrictedKeys(RouterConfig config) {
        return config.dynamodb().credentials().map(CredentialsFile::read).orElse(Map.of());
    }

    private static Authenticator authenticator(Shared shared, String service, Clock clock) {
        Optional<Principals> principals = shared.access.flatMap(AccessControl::principals);
        if (principals.isPresent()) {
            return Authenticator.verifying(principals.get()::secret, service, clock);
        }
        return shared.config.dynamodb().credentials().isPresent()
                ? Authenticator.verifying(unrestrictedKeys(shared.config), service, clock)
                : Authenticator.accepting(clock);
    }

    private static TableWarnings tableWarnings(Shared shared, RoutingCore core) {
        TableWarnings warnings = new TableWarnings(shared::hasEncryptedVolumes, shared.access);
        var _ = core.cache().watch(warnings::log);
        warnings.log(core.map());
        return warnings;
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

    private static DataService dataService(
            RouterConfig config,
            RoutingCore core,
            DataPlane data,
            CallDispatcher dispatcher,
            ExecutorService threads) {
        return new DataService(
                data,
                new StatementService(data, core.tables()::serving, threads),
                dispatcher,
                // An `Exchange` call is renewed at 1.2 times the connection's maximum age. gRPC's
                // jitter adds at most a tenth to that age, so the new call gets a new connection.
                config.grpcConnectionAge().multipliedBy(6).dividedBy(5),
                System::nanoTime);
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

    private static HttpServer startDynamoDb(Shared shared) {
        RouterConfig config = shared.config;
        TableArn arn = config.dynamodb().arn();
        Clock clock = Clock.systemUTC();
        MemoryLimit bodies = shared.bodies;
        DynamoDbEndpoint endpoint =
                new DynamoDbEndpoint(
                        shared.operations(),
                        authenticator(shared, "dynamodb", clock),
                        shared.access,
                        arn,
                        shared.limit,
                        (operation, outcome, nanos) ->
                                shared.metrics.requested("dynamodb", operation, outcome, nanos),
                        bodies,
                        shared.unsent,
                        shared.threads);
        return NettyHttpServer.start(
                shared.network,
                config.host(),
                config.dynamodbPort(),
                DynamoDbEndpoint.BODY_BYTES_MAX,
                bodies,
                shared.unsent,
                new StsEndpoint(
                        TracedEndpoint.of(endpoint, shared.tracing),
                        shared.roles,
                        new Account(arn.region(), arn.account()),
                        authenticator(shared, "sts", clock),
                        shared.threads),
                shared.tls.dynamoDb());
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
        return shared.access
                .flatMap(AccessControl::principals)
                .flatMap(known -> known.verify(authorization))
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
