package io.kvasir.control.app;

import io.kvasir.access.audit.AuditEvent;
import io.kvasir.access.audit.AuditLog;
import io.kvasir.access.user.ClusterUsers;
import io.kvasir.access.user.Users;
import io.kvasir.control.service.ConfigService;
import io.kvasir.control.state.ClusterState;
import io.kvasir.control.state.HeldConfig;
import io.kvasir.proto.internal.v1.ConfigDocument;
import io.kvasir.proto.internal.v1.DocumentState;
import io.kvasir.proto.internal.v1.SelfCheck;
import io.kvasir.runtime.config.AppliedSettings;
import io.kvasir.runtime.settings.Settings;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/// A control plane's use of the users and settings in its own state.
final class ControlPlaneClusterConfig implements ConfigService.Holder {
    private final Supplier<ClusterState> state;
    private final AuditLog audit;
    private final AppliedSettings<ControlPlaneConfig> settings;
    private final ClusterUsers users = new ClusterUsers();
    private DocumentState applied = DocumentState.getDefaultInstance();

    /// Makes the data directory private, because the log and snapshots will hold secrets.
    ControlPlaneClusterConfig(Settings own, Supplier<ClusterState> state, AuditLog audit) {
        this.state = state;
        this.audit = audit;
        settings = new AppliedSettings<>("control-plane", own, ControlPlaneConfig::from);
        Path data = settings.current().data();
        try {
            Files.setPosixFilePermissions(data, PosixFilePermissions.fromString("rwx------"));
        } catch (IOException e) {
            throw new UncheckedIOException(
                    "with cluster-config, the control plane must own its data directory " + data,
                    e);
        }
    }

    ControlPlaneConfig config() {
        var _ = applySettings();
        return settings.current();
    }

    private synchronized DocumentState applySettings() {
        ConfigDocument held = state.get().config().settings();
        if (held.getVersion() != applied.getVersion()) {
            applied = settings.update(held, _ -> {});
        }
        return applied;
    }

    @Override
    public AuditLog audit() {
        return audit;
    }

    @Override
    public Users users() {
        var _ = users.update(state.get().config().users());
        return users.current();
    }

    void check(SelfCheck.Builder check) {
        check.getConfigBuilder()
                .setSettings(applySettings())
                .setUsers(users.update(state.get().config().users()));
        if (settings.current().users().isPresent()
                && check.getConfig().getUsers().getVersion() > 0) {
            check.getConfigBuilder().getUsersBuilder().setProblem(ClusterUsers.USES_FILE);
        }
        settings.check(check);
    }

    @Override
    public void checkSettings(Map<String, String> values) {
        var _ = settings.preview(values);
    }

    @Override
    public void auditRestore(HeldConfig restored) {
        audit.record(
                new AuditEvent(
                        AuditEvent.Kind.ADMINISTRATION,
                        "",
                        "",
                        "",
                        "grpc",
                        "RestoreConfig",
                        "*",
                        "done",
                        List.of(),
                        Map.of(
                                "usersVersion",
                                restored.users().getVersion(),
                                "settingsVersion",
                                restored.settings().getVersion(),
                                "secretsVersion",
                                restored.secrets().getVersion())));
    }
}
