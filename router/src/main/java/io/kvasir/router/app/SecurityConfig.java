package io.kvasir.router.app;

import io.kvasir.access.audit.AuditLevel;
import io.kvasir.runtime.config.ClusterSetting;
import io.kvasir.runtime.settings.Settings;
import io.kvasir.runtime.tls.TlsConfig;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/// The security settings of a router.
///
/// @param users the users file; it takes precedence over the cluster's users
/// @param localKeysAreUsers whether the keys of `dynamodb-credentials` stand in for users, so that
///   they protect the gRPC port too
/// @param audit the data requests to audit
/// @param auditFile if absent, the audit log goes to standard error
/// @param encryptedVolumes whether the operator declares that all data is on encrypted volumes
/// @param overridable the source of the router's settings, if `cluster-config` is on
public record SecurityConfig(
        TlsConfig tls,
        Optional<Path> users,
        boolean localKeysAreUsers,
        AuditLevel audit,
        Optional<Path> auditFile,
        boolean encryptedVolumes,
        Optional<Settings> overridable) {
    public static final SecurityConfig OFF =
            new SecurityConfig(
                    TlsConfig.OFF,
                    Optional.empty(),
                    false,
                    AuditLevel.OFF,
                    Optional.empty(),
                    false,
                    Optional.empty());

    static SecurityConfig from(Settings settings) {
        settings.rejectBlank("users");
        settings.rejectBlank("dynamodb-credentials");
        TlsConfig tls = TlsConfig.forRouter(settings);
        return new SecurityConfig(
                tls,
                settings.optionalPath("users"),
                settings.optionalPath("dynamodb-credentials").isPresent() && !tls.allowsInsecure(),
                settings.choice(
                        ClusterSetting.AUDIT.key(), AuditLevel.OFF, List.of(AuditLevel.values())),
                settings.optionalPath("audit-file"),
                ClusterSetting.ENCRYPTED_VOLUMES.flag(settings, false),
                ClusterSetting.overridable(settings));
    }

    /// Whether callers are authenticated, and policies enforced.
    boolean hasUsers() {
        return users.isPresent() || overridable.isPresent() || localKeysAreUsers;
    }

    /// Whether requests are authorized or audited.
    boolean guardsRequests() {
        return hasUsers() || audit != AuditLevel.OFF || auditFile.isPresent();
    }
}
