package io.kvasir.archive.format;

import io.kvasir.proto.internal.v1.ArchivedSetup;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;

/// The objects by which a cluster's routers agree on an archive and its key (decision 58).
///
/// Each router has its own key file and mount, and can read back whatever it has written. A router
/// with another key, or with a directory that is not shared, therefore notices nothing, and only a
/// restore fails. So routers leave *marks* beside the cluster's maps. Their names are their only
/// content, which makes them readable without a key:
///
/// - `id-RANDOM` identifies the archive. Routers that list different ones do not share it.
/// - `key-NUMBER-KEYID` claims a key before the first object is encrypted with it. The claim with
///   the highest number is the *required* key. A router that lacks it must not write, and one that
///   has it may claim another.
/// - `successor-CLUSTER` names a cluster that was rebuilt from this one.
/// - `moved-REVISION` says that the cluster left this location when its setup had that revision. It
///   has no effect in a copy to which the cluster has written a later setup.
/// - `beat-…` are the [Heartbeats].
///
/// Stores have no conditional writes, so two routers can claim one number for different keys. Each
/// lists the marks again after its claim, and withdraws it if it sees the other. At least one of
/// them does.
///
/// Example: the required key is A. An operator adds B as the last line of all key files, which
/// changes nothing, and then moves it to the first line on one router. That router claims B. The
/// others have B too, so they continue. A router that never got B stops writing.
public record ArchiveMarks(BackupStore archive, long cluster) {
    private static final String IDENTITY = "id-";
    private static final String SUCCESSOR = "successor-";
    private static final String MOVED = "moved-";
    private static final String SETUP = "setup";
    private static final String CLAIM_FORM = "key-[0-9]{6}-[0-9a-f]{16}";
    private static final int NUMBER_START = "key-".length();
    private static final int KEY_START = "key-000000-".length();

    /// The sorted names in the cluster's directory.
    public record Listing(List<String> names) {
        /// Empty if there is none yet. Of several that were created at once, the first counts.
        public String identity() {
            return after(IDENTITY).findFirst().orElse("");
        }

        public List<Long> successors() {
            return after(SUCCESSOR)
                    .filter(id -> id.matches("[0-9a-f]{16}"))
                    .map(HexFormat::fromHexDigitsToLong)
                    .toList();
        }

        public boolean hasSetup() {
            return names.contains(SETUP);
        }

        /// Whether the cluster has left this location with the setup of that revision.
        public boolean hasMovedSince(String revision) {
            return names.contains(MOVED + revision);
        }

        /// Whether the cluster has left this location, or the one from which it was copied.
        public boolean hasMoved() {
            return after(MOVED).findAny().isPresent();
        }

        private Stream<String> after(String prefix) {
            return names.stream()
                    .filter(name -> name.startsWith(prefix))
                    .map(name -> name.substring(prefix.length()));
        }

        private Stream<String> claims() {
            return names.stream().filter(name -> name.matches(CLAIM_FORM));
        }

        private static int number(String claim) {
            return Integer.parseInt(claim, NUMBER_START, KEY_START - 1, 10);
        }

        private int newest() {
            return claims().mapToInt(Listing::number).max().orElse(0);
        }

        private List<String> keys(int number) {
            return claims().filter(claim -> number(claim) == number)
                    .map(claim -> claim.substring(KEY_START))
                    .toList();
        }
    }

    /// Returns the marks of each cluster that has written to an archive.
    public static List<ArchiveMarks> all(BackupStore archive) {
        return archive.directories(MapCopies.ROOT).stream()
                .filter(name -> name.matches("[0-9a-f]{16}"))
                .map(name -> new ArchiveMarks(archive, HexFormat.fromHexDigitsToLong(name)))
                .toList();
    }

    /// Such as `maps/0123456789abcdef/`.
    public String directory() {
        return MapCopies.directory(cluster);
    }

    public Listing list() {
        return new Listing(archive.list(directory()));
    }

    /// Returns the id of the required key, if the store lacks it. Releases before 0.6.0 claimed no
    /// keys, so until the first claim, the key of the newest map counts.
    public Optional<String> missingKey(Listing marks) {
        List<String> own = archive.keyIds();
        List<String> required =
                marks.newest() > 0 || own.isEmpty()
                        ? marks.keys(marks.newest())
                        : marks.names().reversed().stream()
                                .filter(name -> name.matches("[0-9a-f]{16}"))
                                .limit(1)
                                .flatMap(name -> archive.keyIdOf(directory() + name).stream())
                                .toList();
        return required.stream().filter(id -> !own.contains(id)).findFirst();
    }

    /// Whether the cluster encrypts here, as a store without keys sees it. A writer of the archive
    /// can delete a claim unnoticed, but a rebuild needs the setup.
    public boolean showKey(Listing marks) {
        return marks.hasSetup() || missingKey(marks).isPresent();
    }

    /// Whether a later claim has replaced the store's first key.
    public boolean encryptsWithOldKey(Listing marks) {
        String key = archive.keyIds().getFirst();
        return marks.claims().anyMatch(claim -> claim.endsWith(key))
                && !marks.keys(marks.newest()).contains(key);
    }

    /// Returns the marks after giving the archive an identity, if it has none.
    public Listing identify(Listing marks) {
        if (!marks.identity().isEmpty()) {
            return marks;
        }
        archive.mark(directory() + IDENTITY + UUID.randomUUID());
        return list();
    }

    /// Returns the marks after claiming the store's first key, if that was never claimed. Call it
    /// only if no key is missing.
    ///
    /// @return empty if the claim was withdrawn
    public Optional<Listing> claim(Listing marks) {
        Optional<String> key = archive.keyIds().stream().findFirst();
        if (key.isEmpty() || marks.claims().anyMatch(claim -> claim.endsWith(key.get()))) {
            return Optional.of(marks);
        }
        int number = marks.newest() + 1;
        String claim = directory() + String.format(Locale.ROOT, "key-%06d-%s", number, key.get());
        archive.mark(claim);
        Listing after = list();
        if (archive.keyIds().containsAll(after.keys(number))) {
            return Optional.of(after);
        }
        archive.delete(claim);
        return Optional.empty();
    }

    /// Stores what a rebuild needs, and tells the readers of the predecessor's marks.
    public void writeSetup(ArchivedSetup setup) {
        archive.put(directory() + SETUP, withoutCredentials(setup).build());
        if (setup.getSetup().hasRebuild() && !setup.getSetup().getRebuild().getIsCopy()) {
            archive.mark(
                    MapCopies.directory(setup.getSetup().getRebuild().getSourceCluster())
                            + SUCCESSOR
                            + BackupStore.hex(cluster));
        }
    }

    /// Whether the stored setup is intact, and differs from this one at most in its time.
    public boolean holdsSetup(ArchivedSetup setup) {
        try {
            return readSetup().toBuilder()
                    .clearWrittenAtMs()
                    .build()
                    .equals(withoutCredentials(setup).clearWrittenAtMs().build());
        } catch (CorruptArchiveException e) {
            return false;
        }
    }

    private static ArchivedSetup.Builder withoutCredentials(ArchivedSetup setup) {
        ArchivedSetup.Builder stored = setup.toBuilder();
        stored.getSetupBuilder().clearAccessKeyId().clearSecretAccessKey();
        return stored;
    }

    public void markMoved(String revision) {
        archive.mark(directory() + MOVED + revision);
    }

    /// Returns the name of the mark, if the cluster has left this location with that setup.
    public Optional<String> moved(Listing marks, String revision) {
        return Optional.of(MOVED + revision)
                .filter(marks.names()::contains)
                .map(directory()::concat);
    }

    public ArchivedSetup readSetup() {
        return archive.getAuthentic(directory() + SETUP, ArchivedSetup.parser());
    }

    /// Like [#readSetup], but accepts only the store's first key.
    public ArchivedSetup readCurrentSetup() {
        return archive.getCurrent(directory() + SETUP, ArchivedSetup.parser());
    }

    /// Like [#readCurrentSetup], but empty if the setup is corrupt or may be forged.
    public Optional<ArchivedSetup> findCurrentSetup() {
        try {
            return Optional.of(readCurrentSetup());
        } catch (CorruptArchiveException _) {
            return Optional.empty();
        }
    }

    /// Returns the cluster that this one has replaced, if a readable setup names one.
    public Optional<Long> predecessor() {
        try {
            return Optional.of(list())
                    .filter(Listing::hasSetup)
                    .map(_ -> readSetup().getSetup())
                    .filter(setup -> setup.hasRebuild() && !setup.getRebuild().getIsCopy())
                    .map(setup -> setup.getRebuild().getSourceCluster());
        } catch (CorruptArchiveException _) {
            return Optional.empty();
        }
    }

    /// Returns why a rebuild would reject the cluster's newest map or users.
    public Optional<String> copiesProblem() {
        try {
            var _ = MapCopies.newestAuthentic(archive, cluster);
            var _ = ConfigCopies.newest(archive, cluster);
            return Optional.empty();
        } catch (CorruptArchiveException e) {
            return Optional.ofNullable(e.getMessage());
        }
    }
}
