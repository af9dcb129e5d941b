package io.kvasir.router.config;

import io.grpc.Deadline;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.proto.HealthReports;
import io.kvasir.proto.internal.v1.ChangeConfigRequest;
import io.kvasir.proto.internal.v1.ClusterConfig;
import io.kvasir.proto.internal.v1.ConfigDocument;
import io.kvasir.proto.internal.v1.ConfigStoreGrpc;
import io.kvasir.proto.internal.v1.FetchConfigRequest;
import io.kvasir.proto.v1.ConfirmArchiveRequest;
import io.kvasir.proto.v1.ConfirmArchiveResponse;
import io.kvasir.proto.v1.HealthProblem;
import io.kvasir.proto.v1.HealthReport;
import io.kvasir.routing.DataPlane;
import io.kvasir.routing.control.ControlPlaneClient;
import java.util.Optional;
import java.util.function.Supplier;

/// A router's part in a [withholding][Withholdings]: it supplies the configuration that may be
/// archived, warns while secrets are missing from it, and serves `kvasir backup confirm`.
public final class ArchiveConfirmation {
    /// The default archive, which alone receives the users.
    public record Recipient(String location, String keyId) {}

    private record Filtered(ClusterConfig from, ClusterConfig to) {}

    private final ControlPlaneClient controlPlane;
    private final Supplier<ClusterConfig> applied;
    private final Supplier<Optional<Recipient>> recipient;
    private volatile Filtered filtered =
            new Filtered(ClusterConfig.getDefaultInstance(), ClusterConfig.getDefaultInstance());

    /// @param applied the newest configuration whose users and archives are in force here
    /// @param recipient empty unless the default archive is encrypted
    public ArchiveConfirmation(
            ControlPlaneClient controlPlane,
            Supplier<ClusterConfig> applied,
            Supplier<Optional<Recipient>> recipient) {
        this.controlPlane = controlPlane;
        this.applied = applied;
        this.recipient = recipient;
    }

    public ClusterConfig archivable() {
        ClusterConfig config = applied.get();
        Filtered last = filtered;
        if (!last.from.equals(config)) {
            ConfigDocument users = Withholdings.archivable(config.getUsers());
            last = new Filtered(config, config.toBuilder().setUsers(users).build());
            filtered = last;
        }
        return last.to;
    }

    public Optional<HealthProblem> problem() {
        return recipient
                .get()
                .filter(_ -> applied.get().getUsers().hasWithholding())
                .map(archive ->
                        HealthReports.degraded(
                                        "secrets-withheld",
                                        "warning: an administrator's access has ended, so new secrets of users are withheld from the archive %s with the key %s"
                                                .formatted(archive.location, archive.keyId),
                                        "if both are yours, run `kvasir backup confirm` with your recovery file or key file; otherwise replace them, as with `kvasir backup setup LOCATION --rotate-key`")
                                .toBuilder()
                                .setVerdict(HealthReport.Verdict.HEALTHY)
                                .build());
    }

    /// Blocks. Rejects the call unless this router is up to date, because it may otherwise have
    /// admitted the revoked key, or compare an archive that has been replaced.
    public ConfirmArchiveResponse confirm(ConfirmArchiveRequest request, Deadline deadline) {
        ClusterConfig own = applied.get();
        Optional<Recipient> archive = recipient.get();
        var all = FetchConfigRequest.newBuilder().setUsersVersion(0).setSecretsVersion(0);
        ClusterConfig held =
                DataPlane.await(
                                controlPlane.call(
                                        ConfigStoreGrpc.getFetchConfigMethod(),
                                        all.build(),
                                        false,
                                        deadline))
                        .getConfig();
        ConfigDocument users = held.getUsers();
        if (users.getVersion() != own.getUsers().getVersion()
                || held.getSettings().getVersion() != own.getSettings().getVersion()
                || held.getSecrets().getVersion() != own.getSecrets().getVersion()) {
            throw new RequestFailedException(
                    ErrorCode.UNAVAILABLE,
                    "this router has not applied the cluster's newest users and archives; see `kvasir cluster health`");
        }
        requireSame(request, archive);
        if (users.hasWithholding()) {
            var change =
                    ChangeConfigRequest.newBuilder().setUsers(users.toBuilder().clearWithholding());
            var _ =
                    DataPlane.await(
                            controlPlane.call(
                                    ConfigStoreGrpc.getChangeConfigMethod(),
                                    change.build(),
                                    true,
                                    deadline));
        }
        return ConfirmArchiveResponse.newBuilder().setWasWithheld(users.hasWithholding()).build();
    }

    private static void requireSame(ConfirmArchiveRequest request, Optional<Recipient> recipient) {
        Recipient archive =
                recipient.orElseThrow(() ->
                        new InvalidArgumentException(
                                "the cluster has no encrypted default archive, so none gets secrets"));
        if (!BackupSetupEditor.place(archive.location)
                        .equals(BackupSetupEditor.place(request.getLocation()))
                || !archive.keyId.equals(request.getKeyId())) {
            throw new InvalidArgumentException(
                    "the default archive is %s with the key %s, which is not what you have confirmed; unless your file is outdated, somebody has changed it: replace its location and key"
                            .formatted(archive.location, archive.keyId));
        }
    }
}
