package io.kvasir.router.app;

import io.kvasir.access.policy.Account;
import io.kvasir.access.user.ClusterUsers;
import io.kvasir.model.table.managed.Recovery;
import io.kvasir.proto.internal.v1.ClusterConfig;
import io.kvasir.proto.internal.v1.ConfigState;
import io.kvasir.proto.internal.v1.DocumentState;
import io.kvasir.proto.internal.v1.SelfCheck;
import io.kvasir.proto.v1.ChangeSettingsRequest;
import io.kvasir.router.access.AccessControl;
import io.kvasir.router.access.DenyReview;
import io.kvasir.router.access.Principals;
import io.kvasir.router.config.ArchivesCheck;
import io.kvasir.router.config.ConfigEditor;
import io.kvasir.router.config.HeldArchive;
import io.kvasir.router.config.PrivateFiles;
import io.kvasir.router.region.RegionName;
import io.kvasir.routing.ControlPlaneCalls;
import io.kvasir.routing.RoutingCore;
import io.kvasir.runtime.config.AppliedSettings;
import io.kvasir.runtime.config.ClusterSecrets;
import io.kvasir.runtime.config.ClusterSetting;
import io.kvasir.runtime.config.ConfigFile;
import io.kvasir.runtime.config.ConfigFollower;
import io.kvasir.runtime.config.FollowedSecrets;
import io.kvasir.runtime.diagnostics.SlowRequests;
import io.kvasir.runtime.lifecycle.Closing;
import io.kvasir.runtime.settings.Settings;
import io.kvasir.runtime.settings.SettingsException;
import io.kvasir.runtime.tls.ServerTls;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A router's use of the users and settings that the cluster holds.
final class RouterClusterConfig {
    private static final Logger LOG = LoggerFactory.getLogger(RouterClusterConfig.class);

    private final RouterConfig own;
    private final AppliedSettings<RouterConfig> settings;
    private final ConfigFollower follower;
    private final FollowedSecrets secrets;
    private final PrivateFiles privateFiles;
    private final ClusterUsers users = new ClusterUsers();
    private final Set<String> localKeyIds = ConcurrentHashMap.newKeySet();
    private volatile long warnedVersion;
    private volatile Optional<DenyReview> review = Optional.empty();
    private volatile Supplier<String> heldArchive = () -> "";

    /// The configuration that may be copied to the backup archive, with the users' secrets. It is
    /// updated only while this router has applied the cluster's `archives` setting. An operator may
    /// have changed that setting because the old archive or its key has leaked, and a router that
    /// still uses the old archive must not write new secrets to it.
    private volatile ClusterConfig archivable = ClusterConfig.getDefaultInstance();

    /// Blocks as [ConfigFollower#open] does.
    RouterClusterConfig(RouterConfig own, ServerTls tls, Closing parts) {
        this.own = own;
        Path mapCache =
                own.mapCache()
                        .orElseThrow(() ->
                                new SettingsException(
                                        "cluster-config needs map-cache, beside which the router keeps its copy of the users"));
        privateFiles = privateFiles(own, mapCache);
        settings =
                new AppliedSettings<>(
                        "router",
                        own.security().overridable().orElseThrow(),
                        given -> parse(own, given));
        var leader = parts.add(new ControlPlaneCalls(own.controlPlanes(), tls.credentials()));
        follower = ConfigFollower.open(file(mapCache), true, leader::repeat);
        secrets = new FollowedSecrets(follower::current, leader::repeat);
        var _ = settings.atStart(follower.current().getSettings());
        var _ = updateUsers(follower.current());
    }

    static ConfigFile file(Path mapCache) {
        return new ConfigFile(Path.of(mapCache + ".config"));
    }

    /// The paths that the cluster's settings and users must not refer to, because they hold this
    /// router's secrets. They include the directory of the map cache, which is the router's data
    /// directory, or the whole machine's under `kvasir start`. They also include `/proc`, which
    /// exposes the environment and links to all open files.
    private static PrivateFiles privateFiles(RouterConfig own, Path mapCache) {
        return new PrivateFiles(
                Stream.of(
                                Optional.ofNullable(mapCache.toAbsolutePath().getParent()),
                                Optional.of(Path.of("/proc")),
                                own.security().tls().files().key(),
                                own.security().tls().clientFiles().key(),
                                own.security().users(),
                                own.dynamodb().credentials(),
                                own.jobs().regions())
                        .flatMap(Optional::stream)
                        .toList());
    }

    /// Returns the paths that these archives must not use. There are none if the archives come from
    /// the router's own settings, which its operator controls.
    private PrivateFiles excludedFrom(List<String> archives) {
        return archives.equals(own.jobs().archives()) ? PrivateFiles.NONE : privateFiles;
    }

    private static RouterConfig parse(RouterConfig own, Settings given) {
        RouterConfig config = RouterConfig.from(given);
        if (own.jobs().regions().isPresent()
                && !config.dynamodb().region().equals(own.dynamodb().region())) {
            throw new SettingsException(
                    "dynamodb-region must stay "
                            + own.dynamodb().region()
                            + " on a router with the setting regions");
        }
        return config.withPorts(own.grpcPort(), own.httpPort(), own.dynamodbPort());
    }

    ClusterSecrets secrets() {
        return secrets;
    }

    RouterConfig config() {
        return settings.current();
    }

    /// Combines the cluster's users with the keys of the router's `dynamodb-credentials` file. A
    /// key id that is in both is ignored in the file instead of causing an error. Otherwise a
    /// change of the cluster's users could keep a router from starting.
    Principals principals(Map<String, String> localKeys) {
        Map<String, String> kept = new HashMap<>(localKeys);
        if (kept.keySet().removeAll(users.current().secrets().keySet())) {
            LOG.warn("Ignoring the keys of dynamodb-credentials that the cluster's users have too");
        }
        localKeyIds.addAll(kept.keySet());
        return new Principals(users::current, kept);
    }

    /// Applies the configuration now, and whenever it changes.
    void follow(JobServices jobs, AccessControl access, SlowRequests slow, Closing parts) {
        Consumer<RouterConfig> router =
                changed -> {
                    List<String> archives = changed.jobs().archives();
                    jobs.useArchives(archives, excludedFrom(archives));
                    jobs.useSchedule(changed.jobs().backupSchedule());
                    access.setAuditLevel(changed.security().audit());
                    slow.setThreshold(changed.slowRequest());
                };
        HeldArchive archive = jobs.holdArchive(secrets, privateFiles);
        heldArchive = archive::name;
        secrets.watch(archive::accept);
        review = DenyReview.of(access);
        Consumer<ClusterConfig> policies =
                held -> {
                    // First, so that restored users are never in force without their account.
                    access.setClusterAccount(account(held.getSettings().getValuesMap()));
                    users.update(held.getUsers());
                };
        parts.add(follower).start(policies, held -> apply(held, router, archive));
        jobs.archiveConfig(() -> archivable);
    }

    private ConfigState apply(
            ClusterConfig held, Consumer<RouterConfig> router, HeldArchive archive) {
        ConfigState state =
                ConfigState.newBuilder()
                        .setUsers(updateUsers(held))
                        .setSecrets(secrets.update(held.getSecrets()))
                        .setSettings(settings.update(held.getSettings(), router))
                        .build();
        if (settings.hasApplied(ClusterSetting.ARCHIVES, held.getSettings())
                && archive.hasApplied(held.getSecrets().getEntriesMap())) {
            archivable = held;
        }
        return state;
    }

    private DocumentState updateUsers(ClusterConfig held) {
        DocumentState state = users.update(held.getUsers());
        if (state.getVersion() != warnedVersion) {
            warnedVersion = state.getVersion();
            users.current()
                    .warnings(account())
                    .forEach(warning -> LOG.warn("The cluster's {}", warning));
        }
        // Report the version in the stored copy, although a newer one may already be in force.
        return state.toBuilder()
                .setVersion(held.getUsers().getVersion())
                .setProblem(problem(state))
                .build();
    }

    private Account account() {
        return new Account(config().dynamodb().region(), config().dynamodb().account());
    }

    /// Returns the region and account that these shared settings give the router when it starts.
    private Account account(Map<String, String> shared) {
        return new Account(
                shared.getOrDefault(ClusterSetting.DYNAMODB_REGION.key(), own.dynamodb().region()),
                shared.getOrDefault(
                        ClusterSetting.DYNAMODB_ACCOUNT.key(), own.dynamodb().account()));
    }

    private void checkRename(ChangeSettingsRequest change, Set<String> localKeys) {
        Map<String, String> values = new HashMap<>(follower.current().getSettings().getValuesMap());
        Account present = account(values);
        values.putAll(change.getSetMap());
        change.getResetList().forEach(values::remove);
        if (!account(values).equals(present)) {
            review.filter(_ -> !change.getRestores())
                    .ifPresent(denies -> denies.checkRename(account(values)));
            if (localKeys.isEmpty()) {
                ConfigEditor.requireAdministratorKept(users.current(), present, account(values));
            }
        }
    }

    private String problem(DocumentState state) {
        if (own.security().users().isPresent()) {
            return state.getVersion() == 0 ? "" : ClusterUsers.USES_FILE;
        }
        if (state.getVersion() == 0 && localKeyIds.isEmpty()) {
            return "denies everybody, because the cluster has no users; add or import some";
        }
        return localKeyIds.stream().anyMatch(users.current().secrets()::containsKey)
                ? "a user's key is also in its dynamodb-credentials, where no policy binds it"
                : state.getProblem();
    }

    void check(SelfCheck.Builder check) {
        settings.check(check.setConfig(follower.state()));
    }

    ConfigEditor editor(RoutingCore core, Set<String> localKeys) {
        return new ConfigEditor(
                core.controlPlane(),
                follower::current,
                account(),
                localKeys,
                privateFiles,
                change -> {
                    RouterConfig changed = settings.preview(change.getSetMap());
                    RegionName.requireKept(change, secrets, core.map().tables());
                    checkRename(change, localKeys);
                    String archives = ClusterSetting.ARCHIVES.key();
                    if (change.containsSet(archives) || change.getResetList().contains(archives)) {
                        ArchivesCheck.require(
                                config().jobs().archives(),
                                changed.jobs().archives(),
                                core.map().tables().stream()
                                        .filter(table ->
                                                !table.managed()
                                                        .recovery()
                                                        .map(Recovery::archive)
                                                        .equals(Optional.of(heldArchive.get())))
                                        .toList(),
                                excludedFrom(changed.jobs().archives()));
                    }
                });
    }
}
