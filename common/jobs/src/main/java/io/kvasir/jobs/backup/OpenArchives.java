package io.kvasir.jobs.backup;

import com.google.protobuf.ByteString;
import io.kvasir.archive.format.ArchiveKeys;
import io.kvasir.archive.format.ArchiveMarks;
import io.kvasir.archive.format.BackupStore;
import io.kvasir.archive.format.PinsOnlyStore;
import io.kvasir.archive.format.ReadAhead;
import io.kvasir.archive.store.Archive;
import io.kvasir.archive.store.Archives;
import io.kvasir.archive.store.ObjectStore;
import io.kvasir.jobs.Job;
import io.kvasir.jobs.JobResult;
import io.kvasir.jobs.Jobs;
import io.kvasir.jobs.Lease;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.proto.HealthReports;
import io.kvasir.proto.internal.v1.HeldBackupSetup;
import io.kvasir.proto.v1.BackupSetup;
import io.kvasir.proto.v1.HealthProblem;
import io.kvasir.proto.v1.HealthReport;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/// The archives that a router uses, with their keys. The first is the default.
///
/// @param setup present if the first is that of `kvasir backup setup`
/// @param seals by name
record OpenArchives(
        List<Archive> archives,
        List<CheckedArchive> checked,
        SequencedMap<String, BackupStore> stores,
        Optional<BackupSetup> setup,
        SequencedMap<String, ArchiveSeal> seals) {
    static final OpenArchives NONE =
            new OpenArchives(
                    List.of(),
                    List.of(),
                    new LinkedHashMap<>(),
                    Optional.empty(),
                    new LinkedHashMap<>());

    private static final int BUCKET_READS_MAX = 128;

    /// Each takes one of the few threads of a [MountedDirectory].
    private static final int DIRECTORY_READS_MAX = 16;

    /// Reads the key files, but does not access the stores.
    static OpenArchives of(
            Archives archives, HeldBackupSetup held, LongSupplier cluster, Jobs jobs) {
        Optional<BackupSetup> setup = Optional.of(held.getActive()).filter(_ -> held.hasActive());
        List<ByteString> keys =
                Stream.concat(
                                held.getActive().getKeysList().stream(),
                                held.getProposed().getKeysList().stream())
                        .distinct()
                        .toList();
        List<Archive> all = archives.all();
        SequencedMap<String, ArchiveSeal> seals = new LinkedHashMap<>();
        List<CheckedArchive> checked =
                all.stream()
                        .map(archive -> {
                            boolean isFirst = archive.equals(all.getFirst());
                            boolean isBucket = !(archive.store() instanceof MountedDirectory);
                            BackupStore store =
                                    isFirst && setup.isPresent()
                                            ? new BackupStore(
                                                    limited(archive.store(), held),
                                                    ArchiveKeys.of(keys))
                                            : BackupStore.of(archive);
                            ArchiveSeal seal =
                                    new ArchiveSeal(
                                            archive,
                                            store,
                                            cluster,
                                            jobs,
                                            isFirst && isWaived(held),
                                            System::nanoTime);
                            seals.put(archive.name(), seal);
                            return new CheckedArchive(
                                    archive.name(),
                                    store.with(seal).with(readAhead(isBucket)),
                                    setup.filter(_ -> isFirst),
                                    isFirst,
                                    cluster,
                                    Optional.of(
                                                    new ArchiveTurns(
                                                            jobs,
                                                            archive.name(),
                                                            Thread::startVirtualThread))
                                            .filter(_ -> isBucket),
                                    System::nanoTime);
                        })
                        .toList();
        SequencedMap<String, BackupStore> stores = new LinkedHashMap<>();
        checked.forEach(each -> stores.put(each.view().getName(), each.store()));
        return new OpenArchives(all, checked, stores, setup, seals);
    }

    private static ReadAhead readAhead(boolean isBucket) {
        return new ReadAhead(isBucket ? BUCKET_READS_MAX : DIRECTORY_READS_MAX);
    }

    private static boolean isWaived(HeldBackupSetup held) {
        BackupSetup.Rebuild rebuild = held.getActive().getRebuild();
        return rebuild.getAcceptsUnencrypted()
                && rebuild.getStage() != BackupSetup.Rebuild.Stage.COMPLETE;
    }

    /// Polls every seal, even if the store of one fails.
    void pollSeals() {
        RuntimeException failure = null;
        for (ArchiveSeal seal : seals.values()) {
            try {
                seal.poll();
            } catch (RuntimeException e) {
                failure = e;
            }
        }
        if (failure != null) {
            throw failure;
        }
    }

    private Stream<String> encrypted() {
        return stores.entrySet().stream()
                .filter(each -> each.getValue().isEncrypted())
                .map(Map.Entry::getKey);
    }

    /// Runs a job of [ArchiveSeal#KIND].
    JobResult seal(Lease lease) {
        return sealedBy(lease.job())
                .map(name -> seal(name).run(lease, Objects.requireNonNull(stores.get(name))))
                .orElse(JobResult.again(Duration.ZERO));
    }

    private Optional<String> sealedBy(Job job) {
        return encrypted().filter(name -> seal(name).owns(job)).findFirst();
    }

    ArchiveSeal seal(String name) {
        return encrypted()
                .filter(name::equals)
                .findFirst()
                .map(seals::get)
                .orElseThrow(() ->
                        new InvalidArgumentException(
                                "the archive " + name + " has no key, and so needs no seal"));
    }

    /// The warning of an encrypted archive that still accepts all unencrypted objects.
    Optional<HealthProblem> sealProblem() {
        return encrypted()
                .filter(name -> seal(name).acceptedUnsealed())
                .findFirst()
                .map(name ->
                        HealthReports.degraded(
                                        "archive-unsealed",
                                        "warning: the archive %s still accepts objects that were written without its key"
                                                .formatted(name),
                                        "finish a running upgrade or rebuild; `kvasir backup seal` shows the progress of sealing")
                                .toBuilder()
                                .setVerdict(HealthReport.Verdict.HEALTHY)
                                .build());
    }

    private static ObjectStore limited(ObjectStore store, HeldBackupSetup held) {
        return held.getActive().getRebuild().getIsCopy() ? new PinsOnlyStore(store) : store;
    }

    /// Whether this cluster is a copy, and an archive is that of its original.
    ///
    /// @param archive empty for the default
    boolean isOriginal(String archive) {
        return setup.filter(held -> held.getRebuild().getIsCopy())
                .filter(held -> archive.isEmpty() || archive.equals(held.getArchive()))
                .isPresent();
    }

    /// The cluster that this one has replaced, or 0.
    long predecessor() {
        return setup.map(BackupSetup::getRebuild)
                .filter(rebuild -> !rebuild.getIsCopy())
                .map(BackupSetup.Rebuild::getSourceCluster)
                .orElse(0L);
    }

    /// See [CheckedArchive#latest].
    Optional<ArchiveMarks.Listing> defaultMarks() {
        return checked.stream().findFirst().flatMap(CheckedArchive::latest);
    }

    /// Returns the default archive with the keys that its file has now, so that new secrets never
    /// get a replaced key.
    BackupStore rereadDefault() {
        return setup.isPresent()
                ? checked.getFirst().store()
                : BackupStore.of(archives.getFirst()).guardedBy(checked.getFirst()::requireUsable);
    }

    /// A mismatch of the default archive excludes all jobs. One of another archive must not stop
    /// the rest, so it excludes the jobs whose id ends in its name. The other jobs on that archive
    /// fail at their first write, and so pass to another router.
    boolean allows(Job job) {
        if (job.kind().equals(ArchiveSeal.KIND) && sealedBy(job).isEmpty()) {
            return false;
        }
        return checked.stream()
                .filter(each ->
                        each.equals(checked.getFirst())
                                || ("/" + job.id()).endsWith("/" + each.view().getName()))
                .allMatch(CheckedArchive::allowsJobs);
    }
}
