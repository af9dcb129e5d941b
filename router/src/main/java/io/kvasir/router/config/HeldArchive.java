package io.kvasir.router.config;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.kvasir.archive.format.ArchiveKeys;
import io.kvasir.archive.format.ArchiveMarks;
import io.kvasir.archive.format.BackupStore;
import io.kvasir.archive.format.PlainObjects;
import io.kvasir.archive.store.Archive;
import io.kvasir.archive.store.Archives;
import io.kvasir.archive.store.StoreProbe;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.proto.internal.v1.HeldBackupSetup;
import io.kvasir.proto.v1.BackupSetup;
import io.kvasir.runtime.config.ClusterSecrets;
import io.kvasir.runtime.config.Progress;
import io.kvasir.runtime.config.StillApplyingException;
import java.io.IOException;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.UnaryOperator;

/// A router's use of the archive that the cluster's secret `backup` describes. It applies the
/// active setup, and tests a proposed one. A test that is unfinished or has failed is reported as
/// this router's problem in applying the secrets, and [BackupSetupEditor] polls those reports.
public final class HeldArchive implements Consumer<Map<String, ByteString>> {
    private final Consumer<HeldBackupSetup> router;
    private final UnaryOperator<Archives> guard;
    private final LongSupplier cluster;
    private String tested = "";
    private CompletableFuture<String> problem = CompletableFuture.completedFuture("");
    private volatile HeldBackupSetup applied = HeldBackupSetup.getDefaultInstance();

    /// @param router switches to a setup, or throws without an effect
    /// @param guard makes the calls to a directory archive time out, and keeps them from the
    ///   router's private files
    public HeldArchive(
            Consumer<HeldBackupSetup> router, UnaryOperator<Archives> guard, LongSupplier cluster) {
        this.router = router;
        this.guard = guard;
        this.cluster = cluster;
    }

    public static HeldBackupSetup parse(Map<String, ByteString> secrets) {
        try {
            return HeldBackupSetup.parseFrom(
                    secrets.getOrDefault(ClusterSecrets.BACKUP, ByteString.EMPTY));
        } catch (InvalidProtocolBufferException e) {
            throw new InvalidArgumentException("the cluster's backup setup is corrupt");
        }
    }

    /// Whether the router uses the archive and the key that these secrets name.
    public boolean hasApplied(Map<String, ByteString> secrets) {
        return applied.toByteString()
                .equals(secrets.getOrDefault(ClusterSecrets.BACKUP, ByteString.EMPTY));
    }

    /// The name of the archive; empty if backups are not set up.
    public String name() {
        return applied.getActive().getArchive();
    }

    /// Applies the active setup, and tests a proposed one in the background. Until that test has
    /// passed, this throws, so that the caller repeats it every second.
    @Override
    public void accept(Map<String, ByteString> secrets) {
        HeldBackupSetup held = parse(secrets);
        router.accept(held);
        applied = held;
        if (!held.hasProposed()) {
            return;
        }
        if (!tested.equals(held.getProposed().getRevision())) {
            tested = held.getProposed().getRevision();
            problem =
                    CompletableFuture.supplyAsync(
                            () -> test(held.getProposed()),
                            Thread.ofVirtual().name("kvasir-archive-test")::start);
        }
        if (!problem.isDone()) {
            throw new StillApplyingException(Progress.TESTING_ARCHIVE);
        }
        String outcome = problem.join();
        if (!outcome.isEmpty()) {
            throw new IllegalStateException(outcome);
        }
    }

    private String test(BackupSetup proposed) {
        try (Archives opened = open(proposed)) {
            if (proposed.getRebuild().getIsCopy()) {
                BackupStore store = marks(opened, proposed).archive();
                return new ArchiveMarks(store, proposed.getRebuild().getSourceCluster())
                                .list()
                                .hasSetup()
                        ? ""
                        : "does not find the original's backups; a directory must be shared by all machines";
            }
            return probe(opened, proposed).test()
                    ? ""
                    : "does not see what `kvasir backup setup` wrote to the archive; a directory must be shared by all machines";
        } catch (IOException | RuntimeException e) {
            return "failed the test of `kvasir backup setup`: " + e.getMessage();
        }
    }

    Archives open(BackupSetup setup) {
        return guard.apply(Archives.of(Archive.of(setup)));
    }

    StoreProbe probe(Archives opened, BackupSetup setup) {
        return new StoreProbe(
                opened.get("").store(), marks(opened, setup).directory(), setup.getRevision());
    }

    /// The store accepts unsealed objects, because it only checks for a history, and seals come
    /// after the setup.
    ArchiveMarks marks(Archives opened, BackupSetup setup) {
        return new ArchiveMarks(
                new BackupStore(opened.get("").store(), ArchiveKeys.of(setup.getKeysList()))
                        .with(PlainObjects.ALL),
                cluster.getAsLong());
    }
}
