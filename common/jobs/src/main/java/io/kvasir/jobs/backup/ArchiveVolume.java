package io.kvasir.jobs.backup;

import com.google.common.hash.Hashing;
import com.google.protobuf.Empty;
import com.google.protobuf.StringValue;
import io.kvasir.archive.format.MapCopies;
import io.kvasir.archive.store.DirectoryObjectStore;
import io.kvasir.archive.store.ObjectKeys;
import io.kvasir.archive.store.ObjectStore;
import io.kvasir.jobs.Jobs;
import io.kvasir.model.error.RequestFailedException;
import java.io.Closeable;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/// The volume that holds an archive directory, recognized by its identity. Thread-safe.
///
/// While the volume is not mounted, its mount point accepts writes. They would land on the router's
/// own disk, and be hidden when the volume returns. The mount point need not be empty, and another
/// archive's volume can be mounted there by mistake. The cluster therefore records which identity
/// belongs to the directory's path. A router is in one of these states:
///
/// - *Unused*: the cluster has not written here. Reads are not checked, because the directory may
///   be a read-only source of imports. The first write gives it an identity, unless it has one.
/// - *Seen*: this router has accessed only below `maps/`, and requires that there is an identity.
///   Nothing is recorded yet, because a cluster without jobs has no table to record it in.
/// - *Recorded*: the job table has the identity, since before the first other write. Every call
///   requires it, on all routers and after a restart.
///
/// A recorded identity never changes. To start again on a new volume, an operator gives it that
/// identity. An archive that release 0.6.0 has used gets one with the next write, unless it is
/// empty.
final class ArchiveVolume {
    private static final String KIND = "archive";

    interface Access<T> {
        T apply(ObjectStore store) throws IOException;
    }

    private final DirectoryObjectStore directory;
    private final Jobs jobs;

    /// The record that the cluster has written here. Release 0.6.0 knows only this one.
    private final String useId;

    private final String identityId;
    private volatile boolean isUsed;
    private volatile Optional<String> seen = Optional.empty();
    private volatile Optional<String> recorded = Optional.empty();

    ArchiveVolume(DirectoryObjectStore directory, Jobs jobs) {
        this.directory = directory;
        this.jobs = jobs;
        useId =
                Hashing.sha256()
                        .hashString(directory.toString(), StandardCharsets.UTF_8)
                        .toString();
        identityId = useId + "/identity";
    }

    /// Reads or deletes.
    ///
    /// @param key the key or prefix that is accessed
    <T> T access(String key, Access<T> access) throws IOException {
        Optional<String> identity = expected(key);
        return identity.isPresent() ? onVolume(identity.get(), access) : access.apply(directory);
    }

    void put(String key, byte[] content) throws IOException {
        Optional<String> expected = expected(ObjectKeys.check(key));
        String identity = expected.isPresent() ? expected.get() : firstIdentity();
        if (recorded.isEmpty() && (isUsed || !key.startsWith(MapCopies.ROOT))) {
            require(identity);
            jobs.record(KIND, useId, Empty.getDefaultInstance());
            jobs.record(KIND, identityId, StringValue.of(identity));
            // Another router's record may have come first.
            identity = readRecord().orElse(identity);
        }
        onVolume(
                identity,
                store -> {
                    store.put(key, content);
                    return true;
                });
    }

    private synchronized String firstIdentity() throws IOException {
        if (seen.isEmpty()) {
            Optional<String> found = directory.identity();
            seen = Optional.of(found.isPresent() ? found.get() : directory.identify());
        }
        return seen.orElseThrow();
    }

    /// Returns the identity that the directory must have; empty while it is unused. The objects
    /// below `maps/` must not depend on the job table, because they serve to recover from its loss.
    private Optional<String> expected(String key) throws IOException {
        if (recorded.isPresent()) {
            return recorded;
        }
        boolean isMap = key.startsWith(MapCopies.ROOT);
        Optional<String> known = seen;
        if (isMap && known.isPresent() && directory.hasIdentity(known.get())) {
            return known;
        }
        Optional<String> found = directory.identity();
        try {
            if (readRecord().isPresent()) {
                return recorded;
            }
            isUsed = jobs.get(KIND, useId).isPresent();
        } catch (RequestFailedException e) {
            if (!isMap || found.isEmpty()) {
                throw e;
            }
        }
        if (isUsed && directory.isBare()) {
            throw new IOException(
                    "the archive "
                            + directory
                            + " is empty, although this cluster has written to it. Mount its volume, or create any file in it to start a new archive there");
        }
        // Content without an identity is a volume that was mounted after this router's first write.
        if (found.isPresent()
                ? isMap || known.isPresent()
                : known.isPresent() && !isUsed && !directory.isBare()) {
            seen = found;
        }
        return seen;
    }

    private Optional<String> readRecord() {
        Optional<String> identity =
                jobs.get(KIND, identityId).map(job -> job.state(StringValue.parser()).getValue());
        if (identity.isPresent()) {
            recorded = identity;
        }
        return identity;
    }

    /// Checks the identity afterwards too, because an absent volume looks like a missing object.
    private <T> T onVolume(String identity, Access<T> access) throws IOException {
        require(identity);
        T result;
        try {
            result = access.apply(directory.onVolume(identity));
        } catch (IOException e) {
            require(identity);
            throw e;
        }
        // An open file is on the volume.
        if (!(result instanceof Closeable)) {
            require(identity);
        }
        return result;
    }

    private void require(String identity) throws IOException {
        if (!directory.hasIdentity(identity)) {
            throw new IOException(
                    "the archive %s is not the one that this cluster has written to. Mount its volume, or to start a new archive there, create the directory %s"
                            .formatted(directory, directory.pathOf(identity)));
        }
    }
}
