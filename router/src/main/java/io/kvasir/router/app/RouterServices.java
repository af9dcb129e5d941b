package io.kvasir.router.app;

import io.grpc.BindableService;
import io.kvasir.router.access.AccessControl;
import io.kvasir.router.access.DenyReview;
import io.kvasir.router.access.RoleAccess;
import io.kvasir.router.cache.RouterCache;
import io.kvasir.router.config.ConfigEditor;
import io.kvasir.router.dynamodb.ApiOperations;
import io.kvasir.router.dynamodb.UnknownMembers;
import io.kvasir.router.dynamodb.operation.ArnScope;
import io.kvasir.router.dynamodb.operation.TableEncryption;
import io.kvasir.router.grpc.AccessInterceptor;
import io.kvasir.router.grpc.ErrorStatusAdapter;
import io.kvasir.router.grpc.OpenAccess;
import io.kvasir.router.limit.RequestLimit;
import io.kvasir.router.limit.UnsentResponses;
import io.kvasir.router.load.LoadMeter;
import io.kvasir.router.metrics.RouterMetrics;
import io.kvasir.routing.DataPlane;
import io.kvasir.routing.RoutingCore;
import io.kvasir.runtime.limit.MemoryLimit;
import io.kvasir.runtime.rpc.NetworkThreads;
import io.kvasir.runtime.tls.ServerTls;
import io.kvasir.runtime.trace.Tracing;
import io.kvasir.streams.ChangeStreams;
import java.time.Clock;
import java.util.Optional;
import java.util.concurrent.ExecutorService;

/// The components that both APIs use.
record RouterServices(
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
        LoadMeter load,
        ExecutorService threads,
        JobServices jobs,
        Optional<AccessControl> access,
        RoleAccess roles,
        Optional<RouterClusterConfig> held) {
    Optional<ConfigEditor> editor() {
        return held.map(
                cluster -> cluster.editor(core, AccessSetup.unrestrictedKeys(config).keySet()));
    }

    Optional<DenyReview> review() {
        return access.flatMap(DenyReview::of);
    }

    boolean hasEncryptedVolumes() {
        return held.map(RouterClusterConfig::config).orElse(config).security().encryptedVolumes();
    }

    TableEncryption encryption() {
        return TableEncryption.of(config.dynamodb().emulation(), this::hasEncryptedVolumes);
    }

    DataPlane served(DataPlane cached) {
        return metrics.measuring(load.metering(AccessSetup.guarded(config, cached)));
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
                        new StretchedRegions(config, core),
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
                        .orElseGet(() -> OpenAccess.guard(service)));
    }
}
