package io.kvasir.cli.backup;

import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.proto.v1.BackupSetup.Rebuild;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// The options of `backup rebuild` that make a copy of a running cluster.
final class CopyOptions {
    @Option(
            names = "--copy",
            description =
                    "Restore a copy of a cluster that keeps running, for a drill or for staging. It only reads the archive, and then forgets it.")
    private boolean isCopy;

    @Option(
            names = "--table",
            paramLabel = "TABLE",
            description = "Copy only this table; may be repeated.")
    private List<String> tables = new ArrayList<>();

    @Option(
            names = "--at",
            paramLabel = "TIME",
            description = "Copy the items as of this time: " + TimeText.FORMS + ".")
    private @Nullable String at;

    @Option(
            names = "--users",
            description = "Give the copy the original's users, with their secrets.")
    private boolean withUsers;

    /// Returns a rebuild with only its options.
    ///
    /// @throws InvalidArgumentException if they contradict each other
    Rebuild parse(boolean atCommon) {
        if (!isCopy && (withUsers || at != null || !tables.isEmpty())) {
            throw new InvalidArgumentException(
                    "--table, --at and --users need --copy; a lost cluster is rebuilt in full");
        }
        Optional<Long> timeMs = TimeText.parse(at);
        if (timeMs.isPresent() && atCommon) {
            throw new InvalidArgumentException("pass either --at or --common");
        }
        if (timeMs.isPresent() && timeMs.get() > System.currentTimeMillis()) {
            throw new InvalidArgumentException("--at is '" + at + "'; it must be in the past");
        }
        Rebuild.Builder options =
                Rebuild.newBuilder()
                        .setIsCopy(isCopy)
                        .setAtCommon(atCommon)
                        .setWithUsers(withUsers)
                        .addAllTables(new TreeSet<>(tables));
        timeMs.ifPresent(options::setAtMs);
        return options.build();
    }
}
