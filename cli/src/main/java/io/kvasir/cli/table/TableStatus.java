package io.kvasir.cli.table;

import io.kvasir.cli.backup.RecoveryOutput;
import io.kvasir.cli.terminal.Screen;
import io.kvasir.cli.terminal.TextTable;
import io.kvasir.client.KvasirClient;
import io.kvasir.client.KvasirException;
import io.kvasir.client.TableDescription;
import io.kvasir.model.Plural;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.proto.v1.RecoveryStatus;
import io.kvasir.proto.v1.RejectedSetting;
import io.kvasir.proto.v1.ReplicasResponse;
import io.kvasir.proto.v1.Restore;
import io.kvasir.proto.v1.TableReplica;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/// The parts of `table describe` that other APIs report: recovery, a running restore, and replicas.
record TableStatus(
        Optional<RecoveryStatus> recovery,
        Optional<Restore> restore,
        Optional<ReplicasResponse> replicas) {
    static final TableStatus NONE =
            new TableStatus(Optional.empty(), Optional.empty(), Optional.empty());

    static TableStatus of(KvasirClient client, TableDescription table, Screen screen) {
        String name = table.name();
        return new TableStatus(
                optional("recovery", screen, () -> client.backups().describeRecovery(name)),
                table.state() == TableDescription.State.CREATING
                        ? optional("restore", screen, () -> client.backups().describeRestore(name))
                                .filter(each -> each.getState() == Restore.State.RUNNING)
                        : Optional.empty(),
                optional("replication", screen, () -> client.replicas(name).list())
                        .filter(each -> each.getReplicasCount() > 0));
    }

    /// Routers without the feature and narrow policies reject these calls.
    private static <T> Optional<T> optional(String part, Screen screen, Supplier<T> call) {
        try {
            return Optional.of(call.get());
        } catch (KvasirException e) {
            if (e.code() == ErrorCode.UNAVAILABLE
                    || e.code() == ErrorCode.DEADLINE_EXCEEDED
                    || e.isOutcomeUnknown()) {
                screen.warn("the " + part + " status is unknown: " + e.getMessage());
            }
            return Optional.empty();
        }
    }

    void addRows(TextTable rows) {
        restore.ifPresent(each -> RecoveryOutput.addRows(rows, each));
        recovery.ifPresent(each -> RecoveryOutput.addRows(rows, each));
        replicas.ifPresent(state -> {
            rows.row(List.of("global table", mode(state)));
            state.getReplicasList()
                    .forEach(each -> addRows(rows, "replica " + each.getRegion(), each));
        });
    }

    static String mode(ReplicasResponse state) {
        return state.getStrong() ? "strongly consistent" : "eventually consistent";
    }

    static String shown(TableReplica replica) {
        return replica.getState()
                + (replica.getLocal() ? ", this region" : "")
                + (replica.hasLagMs() ? ", lag " + replica.getLagMs() + " ms" : "")
                + (replica.hasLagMs() || replica.getConflicts() > 0
                        ? ", " + Plural.of(replica.getConflicts(), "conflict")
                        : "")
                + (replica.hasScanPercent()
                        ? ", catching up " + replica.getScanPercent() + "%"
                        : "")
                + (replica.getError().isEmpty() ? "" : ", failing: " + replica.getError());
    }

    /// Adds a replica's row, and one for each setting that it cannot apply.
    static void addRows(TextTable rows, String label, TableReplica replica) {
        rows.row(List.of(label, shown(replica)));
        for (RejectedSetting setting : replica.getRejectedSettingsList()) {
            rows.row(List.of("", "cannot apply " + setting.getName() + ": " + setting.getReason()));
            rows.row(List.of("", "remedy: " + setting.getRemedy()));
        }
    }
}
