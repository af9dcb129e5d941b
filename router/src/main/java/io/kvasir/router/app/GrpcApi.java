package io.kvasir.router.app;

import io.grpc.BindableService;
import io.grpc.ServerInterceptor;
import io.kvasir.cache.ChangeLists;
import io.kvasir.partiql.StatementService;
import io.kvasir.router.access.RegionAccess;
import io.kvasir.router.access.TableWarnings;
import io.kvasir.router.console.ConsoleLink;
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
import io.kvasir.router.grpc.LoadService;
import io.kvasir.router.grpc.MachinesProxy;
import io.kvasir.router.grpc.MaintenanceProxy;
import io.kvasir.router.grpc.ResponseAccounting;
import io.kvasir.router.grpc.SessionsService;
import io.kvasir.router.grpc.TablesProxy;
import io.kvasir.router.region.LinkStore;
import io.kvasir.router.region.RegionLinker;
import io.kvasir.router.region.RegionName;
import io.kvasir.routing.DataPlane;
import io.kvasir.routing.RoutingCore;
import io.kvasir.runtime.diagnostics.InspectionService;
import io.kvasir.runtime.http.ServerHost;
import io.kvasir.runtime.lifecycle.Closing;
import io.kvasir.runtime.rpc.RpcServer;
import io.kvasir.runtime.trace.GrpcTracing;
import io.kvasir.streams.group.GroupService;
import io.kvasir.streams.watch.TableWatches;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.stream.Stream;

/// The assembly of a router's gRPC services.
final class GrpcApi {
    private GrpcApi() {}

    static RpcServer start(
            RouterServices shared,
            ServerHost host,
            InspectionService own,
            ConsoleLink console,
            Closing parts) {
        RouterConfig config = shared.config();
        RoutingCore core = shared.core();
        CallDispatcher dispatcher =
                new CallDispatcher(
                        shared.limit(),
                        shared.metrics(),
                        config.requestTimeout(),
                        System::nanoTime);
        DataPlane data = shared.served(shared.cache().data());
        DataService dataService = dataService(config, core, data, dispatcher, shared.threads());
        ChangesService changes =
                new ChangesService(new TableWatches(shared.streams(), core.tables()), dispatcher);
        shared.metrics()
                .gauge("kvasir.change.watches", "Open change stream watches", changes::watches);
        Optional<RegionLinker> linker = host.memberTls().map(_ -> parts.add(linker(shared)));
        linker.ifPresent(links -> own.addCheck(links::check));
        var maintenance =
                new MaintenanceProxy(core, dispatcher, own, host.deployment(), shared.threads());
        console.offer(maintenance.forConsole());
        Stream<BindableService> services =
                Stream.of(
                        dataService,
                        changes,
                        new CacheService(new ChangeLists(core), dispatcher),
                        tablesProxy(shared, dispatcher),
                        new GroupsService(
                                new GroupService(core, shared.streams(), shared.threads()),
                                dispatcher),
                        maintenance,
                        new ConfigurationService(shared.editor(), dispatcher),
                        new MachinesProxy(core, dispatcher),
                        new LinkedRegionsService(linker, dispatcher),
                        load(shared, dispatcher, console),
                        new ClusterProxy(core, dispatcher));
        var ofJobs = shared.jobs().grpc(dispatcher, shared.operations(), shared.encryption());
        Stream<BindableService> guarded =
                Stream.concat(services, ofJobs).map(shared::served).map(console::offer);
        RpcServer grpc =
                RpcServer.start(
                        shared.network(),
                        config.host(),
                        config.grpcPort(),
                        Stream.concat(guarded, withoutUsers(shared, linker, dispatcher)).toList(),
                        interceptors(shared, host),
                        DataService.NEVER_BLOCKING,
                        config.grpcConnectionAge(),
                        shared.tls().grpc());
        parts.add(grpc);
        parts.add(dataService);
        parts.add(changes);
        return grpc;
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

    private static LoadService load(
            RouterServices shared, CallDispatcher dispatcher, ConsoleLink console) {
        LoadService load =
                new LoadService(shared.config().name(), shared.load(), shared.core(), dispatcher);
        console.offer(load.forOtherRouters());
        return load;
    }

    private static TablesProxy tablesProxy(RouterServices shared, CallDispatcher dispatcher) {
        DynamoDbConfig dynamodb = shared.config().dynamodb();
        return new TablesProxy(
                shared.core(),
                shared.jobs().features().regions().tables(),
                dispatcher,
                tableWarnings(shared, shared.core()),
                dynamodb.arn(),
                shared.review(),
                dynamodb.emulation().storesPolicies(),
                shared.encryption()::requireForGrpc);
    }

    private static TableWarnings tableWarnings(RouterServices shared, RoutingCore core) {
        TableWarnings warnings = new TableWarnings(shared::hasEncryptedVolumes, shared.access());
        var _ = core.cache().watch(warnings::log);
        warnings.log(core.map());
        return warnings;
    }

    /// The services that authenticate their callers themselves.
    private static Stream<BindableService> withoutUsers(
            RouterServices shared, Optional<RegionLinker> linker, CallDispatcher dispatcher) {
        return Stream.concat(
                        Stream.of(new SessionsService(shared.roles(), dispatcher)),
                        linker.map(RegionLinker::service).stream())
                .map(ErrorStatusAdapter::of);
    }

    private static RegionLinker linker(RouterServices shared) {
        RouterConfig config = shared.config();
        LinkStore store =
                new LinkStore(
                        new LinkStore.Self(
                                config.name(),
                                config.dynamodb().region(),
                                config.jobs().regionAddress(),
                                config.grpcPort()),
                        shared.held().orElseThrow().secrets(),
                        shared.core().controlPlane(),
                        Clock.systemUTC());
        return new RegionLinker(
                store,
                new RegionName(shared.editor().orElseThrow()),
                shared.jobs().features().regions(),
                new RegionAccess(
                        shared.access().orElseThrow(),
                        AccessSetup.unrestrictedKeys(config).keySet()),
                () -> shared.core().map().tables());
    }

    /// Under `kvasir start`, gRPC's health and reflection services require credentials. A separate
    /// router serves them to anyone.
    private static List<ServerInterceptor> interceptors(RouterServices shared, ServerHost host) {
        List<ServerInterceptor> interceptors = new ArrayList<>(GrpcTracing.of(shared.tracing()));
        interceptors.add(new ResponseAccounting(shared.unsent(), shared.network()::disconnect));
        if (host.memberTls().isPresent()) {
            interceptors.add(
                    new AccessInterceptor(shared.access().orElseThrow(), shared.metrics())
                            .forStandardServices());
        }
        return interceptors;
    }
}
