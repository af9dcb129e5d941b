package io.kvasir.archive.setup;

import com.google.common.hash.Hasher;
import com.google.common.hash.Hashing;
import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.kvasir.archive.format.ArchiveKeys;
import io.kvasir.archive.format.ArchiveMarks;
import io.kvasir.archive.format.BackupStore;
import io.kvasir.archive.format.ConfigCopies;
import io.kvasir.archive.format.Heartbeats;
import io.kvasir.archive.format.MapCopies;
import io.kvasir.archive.store.ObjectStore;
import io.kvasir.model.cluster.ClusterId;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.proto.internal.v1.ArchivedSetup;
import io.kvasir.proto.internal.v1.ClusterConfig;
import io.kvasir.proto.v1.BackupSetup.Rebuild;
import io.kvasir.proto.v1.MapUpdate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/// A cluster as its archive describes it. Methods only read, and throw as [BackupStore] does.
///
/// @param store has all keys of the cluster, including those that its recovery file lacks
/// @param requiredDigest present if its key is retired, so that only the [Content#digest] that its
///   successor has recorded vouches for it
public record ArchivedCluster(
        ClusterId id,
        ArchivedSetup archived,
        List<Heartbeats.Beat> heartbeats,
        BackupStore store,
        Optional<ByteString> requiredDigest) {
    /// The newest map, users and settings.
    ///
    /// @param digest a hash of them and of the setup
    public record Content(Optional<MapUpdate> map, ClusterConfig config, ByteString digest) {}

    /// @throws InvalidArgumentException if the file does not fit the archive
    public static ArchivedCluster open(ObjectStore objects, RecoveryFile file, ClusterId id) {
        return open(objects, file, id, true);
    }

    /// Only the file's first key vouches for a cluster, because the others may have leaked.
    ///
    /// @param mayBeSource excepts the cluster from which the file's own was rebuilt, while it is as
    ///   it was then
    private static ArchivedCluster open(
            ObjectStore objects, RecoveryFile file, ClusterId id, boolean mayBeSource) {
        BackupStore store = new BackupStore(objects, ArchiveKeys.of(file.access().getKeysList()));
        ArchiveMarks marks = new ArchiveMarks(store, id.value());
        ArchiveMarks.Listing listing = marks.list();
        if (!listing.hasSetup()) {
            throw new InvalidArgumentException(
                    "%s holds no backups of cluster %s; the recovery file belongs to another archive, or its location has changed"
                            .formatted(objects, id));
        }
        marks.missingKey(listing)
                .ifPresent(key -> {
                    throw new InvalidArgumentException(
                            "the recovery file is outdated or wrong: cluster %s encrypts with the key %s, and the file has only %s; use the file of the last `kvasir backup setup`"
                                    .formatted(id, key, String.join(", ", store.keyIds())));
                });
        Optional<ByteString> digest =
                mayBeSource && marks.findCurrentSetup().isEmpty()
                        ? digestOfSource(new ArchiveMarks(store, file.cluster().value()), id)
                        : Optional.empty();
        ArchivedSetup archived = digest.isPresent() ? marks.readSetup() : marks.readCurrentSetup();
        // The mark counts wherever it is found, because the old location can have several names.
        marks.moved(listing, archived.getSetup().getRevision())
                .ifPresent(mark -> {
                    throw new InvalidArgumentException(
                            "the recovery file is outdated: cluster %s has moved its archive away from %s; use the file of the last `kvasir backup setup`, or delete the object %s to accept the old data. If this is the new location, the mark was copied here: delete it"
                                    .formatted(id, objects, mark));
                });
        ArchivedCluster cluster =
                new ArchivedCluster(
                        id,
                        archived,
                        Heartbeats.in(listing),
                        store.withKeys(ArchiveKeys.of(archived.getSetup().getKeysList())),
                        digest);
        if (digest.isPresent()) {
            var _ = cluster.content();
        }
        return cluster;
    }

    /// Returns what a cluster has recorded of another, if it was rebuilt from that one.
    private static Optional<ByteString> digestOfSource(ArchiveMarks rebuilt, ClusterId source) {
        if (rebuilt.cluster() == source.value() || !rebuilt.list().hasSetup()) {
            return Optional.empty();
        }
        Rebuild rebuild = rebuilt.readCurrentSetup().getSetup().getRebuild();
        return Optional.of(rebuild.getSourceDigest())
                .filter(digest ->
                        !digest.isEmpty() && rebuild.getSourceCluster() == source.value());
    }

    /// @throws InvalidArgumentException if it lacks the required digest
    public Content content() {
        Optional<MapUpdate> map = MapCopies.newestAuthentic(store, id.value());
        ClusterConfig config =
                ConfigCopies.stored(store, id.value()).orElse(ClusterConfig.getDefaultInstance());
        Hasher hasher = Hashing.sha256().newHasher();
        for (MessageLite part :
                List.of(archived, map.orElse(MapUpdate.getDefaultInstance()), config)) {
            hasher.putInt(part.getSerializedSize()).putBytes(part.toByteArray());
        }
        ByteString digest = ByteString.copyFrom(hasher.hash().asBytes());
        if (!requiredDigest.orElse(digest).equals(digest)) {
            throw new InvalidArgumentException(
                    "the setup, tables or users of cluster %s have changed since it was rebuilt, under a retired key, so they may be forged"
                            .formatted(id));
        }
        return new Content(map, ConfigCopies.withSessionKey(config), digest);
    }

    /// Finds the cluster that a recovery file stands for. That is the file's own cluster, unless
    /// another was rebuilt from it: the file stays valid for that one, whose data is newer.
    ///
    /// @param ignored the cluster that is being rebuilt
    /// @throws InvalidArgumentException if the file does not fit, or the archive cannot tell which
    ///   cluster has the newest data
    public static ArchivedCluster latest(ObjectStore objects, RecoveryFile file, long ignored) {
        List<ArchivedCluster> candidates = new ArrayList<>();
        open(objects, file, file.cluster())
                .collect(
                        objects,
                        file,
                        new HashSet<>(List.of(ignored, file.cluster().value())),
                        candidates);
        if (candidates.size() > 1) {
            throw new InvalidArgumentException(
                    "the recovery file fits several clusters, because a rebuild was not finished or an old cluster ran again: %s; choose one with --cluster"
                            .formatted(
                                    candidates.stream()
                                            .map(ArchivedCluster::toString)
                                            .collect(Collectors.joining(", "))));
        }
        return candidates.getFirst();
    }

    private void collect(
            ObjectStore objects,
            RecoveryFile file,
            Set<Long> seen,
            List<ArchivedCluster> candidates) {
        boolean isSuperseded = false;
        for (long successor : new ArchiveMarks(store, id.value()).list().successors()) {
            if (seen.contains(successor)) {
                continue;
            }
            // The successor may have had newer data, so skipping it could restore an old state.
            if (!new ArchiveMarks(store, successor).list().hasSetup()) {
                throw new InvalidArgumentException(
                        "cluster %s has a mark that names cluster %s as its successor, but %s holds no setup of that one; copy its objects back, or rebuild the earlier cluster with `kvasir backup rebuild --cluster %1$s`"
                                .formatted(id, new ClusterId(successor), objects));
            }
            ArchivedCluster next = open(objects, file, new ClusterId(successor), false);
            Rebuild rebuild = next.archived.getSetup().getRebuild();
            // A mark needs no key, so it counts only if the successor's own setup confirms it.
            if (rebuild.getSourceCluster() == id.value() && !rebuild.getIsCopy()) {
                seen.add(successor);
                isSuperseded |=
                        rebuild.getStage() == Rebuild.Stage.COMPLETE
                                && rebuild.getSourceWrittenAtMs() == lastSeenMs();
                next.collect(objects, file, seen, candidates);
            }
        }
        if (!isSuperseded) {
            candidates.add(this);
        }
    }

    /// When one of its routers last wrote to the archive, by that router's clock.
    public long lastSeenMs() {
        return heartbeats.stream()
                .mapToLong(Heartbeats.Beat::atMs)
                .reduce(archived.getWrittenAtMs(), Math::max);
    }

    /// Whether one of its routers has written to the archive since this was read. Routers of 0.6.0
    /// write no heartbeats, and rewrite the setup instead.
    public boolean hasWrittenSince() {
        ArchiveMarks marks = new ArchiveMarks(store, id.value());
        return !heartbeats.containsAll(Heartbeats.in(marks.list()))
                || marks.readSetup().getWrittenAtMs() != archived.getWrittenAtMs();
    }

    /// The cluster from which this one was being rebuilt, if that was not finished. This one may
    /// then lack some of that one's tables, and its users.
    public Optional<ClusterId> unfinishedFrom() {
        Rebuild rebuild = archived.getSetup().getRebuild();
        return archived.getSetup().hasRebuild() && rebuild.getStage() != Rebuild.Stage.COMPLETE
                ? Optional.of(new ClusterId(rebuild.getSourceCluster()))
                : Optional.empty();
    }

    /// Describes the copy that is from an abandoned history, if the newest map and the newest users
    /// are from different ones.
    public Optional<String> historyMismatch() {
        long ofMap = MapCopies.history(store, id.value()).orElse(0L);
        return ConfigCopies.history(store, id.value())
                .filter(ofConfig -> ofConfig != ofMap)
                .map(ofConfig ->
                        "cluster %s went back to an earlier state, but the archive has %s only from before that"
                                .formatted(
                                        id,
                                        ofConfig < ofMap
                                                ? "its users and settings"
                                                : "its list of tables"));
    }

    /// Omits the secrets.
    @Override
    public String toString() {
        return "%s (last seen %s%s)"
                .formatted(
                        id,
                        Instant.ofEpochMilli(lastSeenMs()),
                        unfinishedFrom()
                                .map(from -> ", an unfinished rebuild of " + from)
                                .orElse(""));
    }
}
