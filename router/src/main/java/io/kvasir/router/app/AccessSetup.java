package io.kvasir.router.app;

import io.kvasir.access.audit.AuditLog;
import io.kvasir.access.policy.Account;
import io.kvasir.access.user.Users;
import io.kvasir.access.user.UsersDocument;
import io.kvasir.access.user.UsersFile;
import io.kvasir.router.access.AccessControl;
import io.kvasir.router.access.OtherRegions;
import io.kvasir.router.access.Principals;
import io.kvasir.router.auth.CredentialsFile;
import io.kvasir.router.dynamodb.ApiOperations;
import io.kvasir.router.region.MultiRegion;
import io.kvasir.routing.DataPlane;
import io.kvasir.routing.RoutingCore;
import io.kvasir.runtime.diagnostics.InspectionService;
import io.kvasir.runtime.lifecycle.Closing;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.nio.file.Path;
import java.time.Clock;
import java.util.Map;
import java.util.Optional;

/// The assembly of a router's users and access control from its settings.
final class AccessSetup {
    private AccessSetup() {}

    /// Even without users of its own, a router has to respect the policies of other regions.
    static boolean guardsRequests(RouterConfig config) {
        return config.security().guardsRequests()
                || (config.jobs().regions().isPresent()
                        && !config.dynamodb().emulation().isTrial());
    }

    static DataPlane guarded(RouterConfig config, DataPlane data) {
        return guardsRequests(config) ? AccessControl.guard(data) : data;
    }

    static Optional<AccessControl> accessControl(
            RouterConfig config,
            RoutingCore core,
            JobServices jobs,
            Optional<Principals> principals,
            PrometheusMeterRegistry registry,
            Closing parts) {
        SecurityConfig security = config.security();
        if (!guardsRequests(config)) {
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
                        new StretchedRegions(config, core),
                        regions.linked(),
                        (table, region, action) ->
                                ApiOperations.replica(regions, table, region, action)));
        return Optional.of(control);
    }

    static Optional<Principals> principals(
            RouterConfig config,
            Optional<RouterClusterConfig> held,
            InspectionService own,
            PrometheusMeterRegistry registry,
            Closing parts) {
        Optional<Path> path = config.security().users();
        if (path.isEmpty()) {
            if (held.isEmpty() && config.security().localKeysAreUsers()) {
                Users none = Users.parse(UsersDocument.EMPTY);
                return Optional.of(new Principals(() -> none, unrestrictedKeys(config)));
            }
            return held.map(cluster -> cluster.principals(unrestrictedKeys(config)));
        }
        Account account = new Account(config.dynamodb().region(), config.dynamodb().account());
        UsersFile file = parts.add(UsersFile.watch(path.get(), registry, account));
        own.addCheck(file::check);
        return Optional.of(new Principals(file::current, unrestrictedKeys(config)));
    }

    static Map<String, String> unrestrictedKeys(RouterConfig config) {
        return config.dynamodb().credentials().map(CredentialsFile::read).orElse(Map.of());
    }
}
