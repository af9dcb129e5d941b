package io.kvasir.archive.rebuild;

import io.kvasir.archive.rebuild.RebuildState.Tables;
import io.kvasir.model.cluster.ClusterId;
import io.kvasir.proto.v1.BackupSetup.Rebuild;
import io.kvasir.proto.v1.BackupSetup.Rebuild.Stage;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/// The steps of `kvasir backup rebuild`, which restores a lost cluster into a new one (decision
/// 58).
///
/// It first only reads, and watches the archive for signs of the old cluster. Its first change
/// gives the new cluster the archive, and records the source, the options and a stage, from which a
/// repeated command continues:
///
/// - `STARTED`: restore the tables, and record which have failed. From then on a repeat changes
///   only those, because clients may have changed or deleted the others.
/// - `TABLES_TRIED`: restore the settings, shared names and users. The users come last, so that no
///   client works before the tables are recorded.
/// - `CONFIGURED`: only the failed tables are tried again. Restoring the users again could revive a
///   key that was removed since.
/// - `COMPLETE`: nothing is changed. The recovery file now stands for the new cluster. A copy
///   forgets the archive instead, and with it this progress.
///
/// Of two commands at once, the one that sees the other's change stops. The setup and the users are
/// replaced only in the version that was observed, so a command that has stalled undoes nothing
/// there.
///
/// @param wanted the progress with which this command would begin: its source and its options
public record RebuildPlan(Rebuild wanted) {
    /// Longer than the gap between the heartbeats of a running cluster.
    public static final Duration WATCH = Duration.ofSeconds(60);

    /// Longer than a plausible difference of clocks.
    private static final Duration SILENT_FOR_SURE = Duration.ofDays(1);

    /// The list is part of the cluster's secrets, whose size is limited.
    private static final int UNFINISHED_TABLES_MAX = 1000;

    /// Whether a command may change a table. Clients may have changed or deleted one that an
    /// earlier command has finished.
    ///
    /// @param table its id in the old cluster
    public static boolean isDue(Rebuild stored, String table) {
        return stored.getStage() == Stage.STARTED
                || stored.getUnfinishedTablesList().contains(table);
    }

    public RebuildStep next(RebuildState state) {
        return switch (state) {
            case RebuildState.Fresh fresh -> begin(fresh);
            case RebuildState.Begun begun -> resume(begun);
            case RebuildState.Overtaken _ ->
                    new RebuildStep.Stop(
                            "another command has changed the backup setup meanwhile; repeat this one when that has ended");
        };
    }

    private RebuildStep begin(RebuildState.Fresh fresh) {
        if (fresh.hasTables()) {
            return new RebuildStep.Reject(
                    wanted.getIsCopy()
                            ? "this cluster has tables; copy into a new cluster. A copy that has finished needs no repeat"
                            : "this cluster has tables; rebuild into a new cluster, because its users would be replaced");
        }
        if (wanted.getIsCopy()) {
            return new RebuildStep.Store(wanted);
        }
        if (fresh.hasWritten()) {
            return new RebuildStep.Stop(
                    "nothing was changed, because cluster %s is still running; stop all its machines, or pass --copy"
                            .formatted(source()));
        }
        return fresh.watched().compareTo(WATCH) < 0
                        && fresh.silence().compareTo(SILENT_FOR_SURE) <= 0
                ? new RebuildStep.Watch()
                : new RebuildStep.Store(wanted);
    }

    private RebuildStep resume(RebuildState.Begun begun) {
        Rebuild stored = begun.stored();
        if (stored.getIsCopy() != wanted.getIsCopy()) {
            return changed(given("--copy", stored.getIsCopy()));
        }
        Optional<String> other = otherOption(stored);
        if (other.isPresent()) {
            // A first attempt with --common restores nothing if the tables have no moment in
            // common.
            return stored.getStage() == Stage.STARTED && !begun.hasTables()
                    ? new RebuildStep.Store(withOptions(stored))
                    : changed(other.get());
        }
        if (stored.getAcceptsUnencrypted() != wanted.getAcceptsUnencrypted()
                && stored.getStage() != Stage.COMPLETE) {
            return new RebuildStep.Store(
                    stored.toBuilder()
                            .setAcceptsUnencrypted(wanted.getAcceptsUnencrypted())
                            .build());
        }
        if (begun.attempt().tables().isPresent()) {
            return afterTables(begun, begun.attempt().tables().get());
        }
        return stored.getStage() == Stage.COMPLETE
                ? new RebuildStep.Finish(stored, true)
                : new RebuildStep.RestoreTables();
    }

    private static RebuildStep afterTables(RebuildState.Begun begun, Tables tables) {
        if (tables.unfinished().size() > UNFINISHED_TABLES_MAX) {
            return new RebuildStep.Stop(
                    "%d tables are not restored, so the users and settings are not either; repeat the command"
                            .formatted(tables.unfinished().size()));
        }
        Rebuild stored = begun.stored();
        boolean configures =
                !begun.attempt().hasConfigured()
                        && (stored.getStage() == Stage.STARTED
                                || stored.getStage() == Stage.TABLES_TRIED);
        Stage last = tables.unfinished().isEmpty() ? Stage.COMPLETE : Stage.CONFIGURED;
        Rebuild next =
                stored.toBuilder()
                        .setStage(configures ? Stage.TABLES_TRIED : last)
                        .setLacksData(tables.lacksData())
                        .clearUnfinishedTables()
                        .addAllUnfinishedTables(tables.unfinished())
                        .build();
        // Each command stores once at least, because that also stores its credentials.
        if (!next.equals(stored) || !begun.attempt().hasStored()) {
            return new RebuildStep.Store(next);
        }
        return configures
                ? new RebuildStep.RestoreConfig(begun.usersVersion())
                : new RebuildStep.Finish(stored, false);
    }

    /// Describes an option with which the stored rebuild began, if this command has another.
    public Optional<String> otherOption(Rebuild stored) {
        List<String> own = options(wanted);
        return options(stored).stream().filter(option -> !own.contains(option)).findFirst();
    }

    private static List<String> options(Rebuild rebuild) {
        return List.of(
                given("--common", rebuild.getAtCommon()),
                given("--users", rebuild.getWithUsers()),
                rebuild.hasAtMs()
                        ? "with --at " + Instant.ofEpochMilli(rebuild.getAtMs())
                        : "without --at",
                rebuild.getTablesCount() > 0
                        ? "with --table " + String.join(" --table ", rebuild.getTablesList())
                        : "without --table");
    }

    private static String given(String option, boolean isGiven) {
        return (isGiven ? "with " : "without ") + option;
    }

    private Rebuild withOptions(Rebuild stored) {
        return wanted.toBuilder()
                .setSourceWrittenAtMs(stored.getSourceWrittenAtMs())
                .setLacksData(stored.getLacksData())
                .build();
    }

    /// A repeat keeps the tables that are restored, so another option would only seem to apply.
    private RebuildStep changed(String option) {
        return new RebuildStep.Reject(
                "this cluster's rebuild began %s; repeat it that way, or rebuild into a new cluster with --cluster %s"
                        .formatted(option, source()));
    }

    private ClusterId source() {
        return new ClusterId(wanted.getSourceCluster());
    }
}
