package io.kvasir.cli.backup;

import io.kvasir.archive.format.ArchiveKeys;
import io.kvasir.archive.format.ArchiveMarks;
import io.kvasir.archive.format.ArchiveVerifier;
import io.kvasir.archive.format.ArchiveVerifier.Report;
import io.kvasir.archive.format.BackupStore;
import io.kvasir.archive.format.CorruptArchiveException;
import io.kvasir.archive.format.PlainObjects;
import io.kvasir.archive.setup.ArchivedCluster;
import io.kvasir.archive.setup.RecoveryFile;
import io.kvasir.archive.store.Archive;
import io.kvasir.archive.store.ArchiveLocation;
import io.kvasir.archive.store.ObjectStore;
import io.kvasir.cli.option.Output;
import io.kvasir.cli.terminal.Figures;
import io.kvasir.cli.terminal.ProgressDisplay;
import io.kvasir.cli.terminal.Screen;
import io.kvasir.model.Plural;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.runtime.json.Json;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// The `backup verify` command, which checks an archive without a cluster.
@Command(
        name = "verify",
        description = {
            "Read every object of an archive and check its checksum. It needs no cluster.",
            "The exit status is 1 if an object is corrupt or missing, or there is nothing to verify."
        },
        mixinStandardHelpOptions = true)
public final class VerifyArchiveCommand implements Callable<Integer> {
    private final Screen screen;

    @Mixin private Output output;

    @Parameters(
            arity = "0..1",
            paramLabel = "LOCATION",
            description =
                    "A directory, or a location as in the router setting archives, such as"
                            + " s3://BUCKET/PREFIX?endpoint=URL (default: data/archive, that of `dev`).")
    private String location = "data/archive";

    @Option(names = "--backup", paramLabel = "ID", description = "Verify only this backup.")
    private @Nullable String backup;

    @Option(
            names = "--key-file",
            paramLabel = "FILE",
            description = "The keys of an encrypted archive.")
    private @Nullable Path keyFile;

    @Option(
            names = "--recovery-file",
            paramLabel = "FILE",
            description =
                    "Take the location, credentials and keys from the file of `backup setup`.")
    private @Nullable Path recoveryFile;

    @Option(
            names = "--accept-unencrypted",
            description =
                    "Also accept unencrypted objects that 0.6.0 left unsealed in an encrypted archive.")
    private boolean acceptsUnencrypted;

    public VerifyArchiveCommand(Screen screen) {
        this.screen = screen;
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        Optional<String> id =
                Optional.ofNullable(backup)
                        .map(text ->
                                BackupNames.id(text)
                                        .orElseThrow(() ->
                                                new InvalidArgumentException(
                                                        "--backup is '"
                                                                + text
                                                                + "'; it must be a backup's ID or ARN")));
        Optional<RecoveryFile> recovery =
                recoveryFile == null
                        ? Optional.empty()
                        : Optional.of(RecoveryFile.read(recoveryFile));
        if (acceptsUnencrypted) {
            recovery.ifPresent(RecoveryFile::requireUnsealed);
        }
        Archive archive =
                recovery.map(file ->
                                Archive.of(
                                        file.access().toBuilder().setArchive("to verify").build()))
                        .orElseGet(this::archive);
        AtomicLong objects = new AtomicLong();
        AtomicLong bytes = new AtomicLong();
        try (ObjectStore store = archive.store()) {
            Optional<ArchivedCluster> cluster =
                    recovery.map(file -> ArchivedCluster.latest(store, file, 0));
            BackupStore opened =
                    cluster.map(ArchivedCluster::store)
                            .orElseGet(() -> new BackupStore(store, keys(archive)))
                            .with(acceptsUnencrypted ? PlainObjects.ALL : PlainObjects.SEALED);
            return print(
                    cluster.filter(_ -> id.isEmpty())
                            .flatMap(each ->
                                    new ArchiveMarks(opened, each.id().value()).copiesProblem()),
                    ProgressDisplay.showing(
                            screen,
                            () ->
                                    "verified "
                                            + objects
                                            + " data objects, "
                                            + Figures.bytes(bytes.get()),
                            () ->
                                    ArchiveVerifier.verify(
                                            opened,
                                            id,
                                            report -> {
                                                objects.set(report.objects());
                                                bytes.set(report.bytes());
                                            })));
        } catch (CorruptArchiveException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    private ArchiveKeys keys(Archive archive) {
        return Optional.ofNullable(keyFile)
                .or(archive::keyFile)
                .map(ArchiveKeys::read)
                .orElse(ArchiveKeys.NONE);
    }

    private Archive archive() {
        if (!ArchiveLocation.hasScheme(location) && !Files.isDirectory(Path.of(location))) {
            throw new InvalidArgumentException(
                    "'"
                            + location
                            + "' is not a directory; pass the archive's directory or s3: location, and select a backup with --backup");
        }
        return Archive.parse("to verify", ArchiveLocation.of(location));
    }

    /// @param ofCopies why a rebuild would reject the map or the users
    private int print(Optional<String> ofCopies, Report report) {
        List<String> problems =
                Stream.concat(report.problems().stream(), ofCopies.stream()).distinct().toList();
        boolean isEmpty = report.backups() == 0 && report.tables() == 0;
        boolean isIntact = problems.isEmpty() && !isEmpty;
        if (output.isJson()) {
            Json json =
                    Json.object()
                            .put("intact", isIntact)
                            .put("backups", report.backups())
                            .put("tables", report.tables())
                            .put("objects", report.objects())
                            .put("bytes", report.bytes())
                            .put("problems", problems)
                            .put("gaps", report.gaps());
            screen.out().println(json.text());
        } else {
            Screen safe = screen.escapingControls();
            report.gaps().forEach(safe::warn);
            problems.forEach(safe.out()::println);
            screen.out()
                    .printf(
                            Locale.ROOT,
                            "verified %s and the recovery data of %s (%s, %s): %s%n",
                            Plural.of(report.backups(), "backup"),
                            Plural.of(report.tables(), "table"),
                            Plural.of(report.objects(), "data object"),
                            Figures.bytes(report.bytes()),
                            isIntact ? "intact" : Plural.of(problems.size(), "problem"));
        }
        if (isEmpty) {
            screen.err().println("error: the location holds no backups and no recovery data");
        }
        return isIntact ? 0 : 1;
    }
}
