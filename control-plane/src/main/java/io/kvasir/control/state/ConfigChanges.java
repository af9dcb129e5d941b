package io.kvasir.control.state;

import io.kvasir.model.error.ErrorCode;
import io.kvasir.proto.internal.v1.ChangeConfigRequest;
import io.kvasir.proto.internal.v1.ConfigDocument;
import java.util.List;
import java.util.Optional;

/// The evaluation of changes to the users, shared settings and named secrets.
final class ConfigChanges {
    private static final ConfigDocument UNCHANGED = ConfigDocument.getDefaultInstance();

    private ConfigChanges() {}

    static Evaluation change(ClusterState state, Command.ChangeConfig change) {
        if (state.isRecoverable()) {
            return Evaluator.rejected(
                    ErrorCode.UNAVAILABLE, "the cluster has not formed yet, or is being recovered");
        }

        ChangeConfigRequest request = change.request();
        HeldConfig held = state.config();
        ConfigDocument next =
                request.hasUsers()
                        ? request.getUsers()
                        : request.hasSecrets() ? request.getSecrets() : request.getSettings();
        ConfigDocument present = held.changedBy(request);
        long version = present.getVersion();
        if (next.getVersion() != version) {
            return Evaluator.rejected(
                    ErrorCode.CONDITION_FAILED, "another change came first; repeat the command");
        }
        if (request.hasUsers()
                && version == 0
                && held.recoveredVersion() > 0
                && !request.getDiscardCopies()) {
            return Evaluator.rejected(
                    ErrorCode.PRECONDITION_FAILED,
                    "the recovered control plane has no users; start a router that has a copy, run `kvasir cluster restore-config`, or start over with `kvasir user import --replace`");
        }
        ConfigDocument written =
                next.toBuilder()
                        .setVersion(Math.max(version, state.version()) + 1)
                        .setRestoredVersion(
                                version < held.recoveredVersion()
                                        ? version
                                        : present.getRestoredVersion())
                        .setChangedAtMs(change.now().toEpochMilli())
                        .build();
        return switch (request.getDocumentCase()) {
            case USERS -> put(written, UNCHANGED, UNCHANGED);
            case SECRETS -> put(UNCHANGED, UNCHANGED, written);
            case SETTINGS, DOCUMENT_NOT_SET -> put(UNCHANGED, written, UNCHANGED);
        };
    }

    static Evaluation restore(ClusterState state, Command.RestoreConfig restore) {
        if (!state.id().equals(Optional.of(restore.cluster()))) {
            return Evaluator.rejected(
                    ErrorCode.PRECONDITION_FAILED, "the copy belongs to another cluster");
        }
        HeldConfig held = state.config();
        HeldConfig copy = restore.copy();
        return put(
                held.misses(held.users(), copy.users().getVersion()) ? copy.users() : UNCHANGED,
                held.misses(held.settings(), copy.settings().getVersion())
                        ? copy.settings()
                        : UNCHANGED,
                held.misses(held.secrets(), copy.secrets().getVersion())
                        ? copy.secrets()
                        : UNCHANGED);
    }

    private static Evaluation put(
            ConfigDocument users, ConfigDocument settings, ConfigDocument secrets) {
        HeldConfig written = new HeldConfig(users, settings, secrets, 0);
        return written.equals(HeldConfig.NONE)
                ? Evaluation.unchanged(new Reply.Done())
                : new Evaluation(
                        List.of(new StateRecord.ConfigPut(written)), new Reply.OfConfig(written));
    }
}
