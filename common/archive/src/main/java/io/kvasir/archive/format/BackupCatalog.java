package io.kvasir.archive.format;

import com.google.common.hash.Hashing;
import io.kvasir.proto.internal.v1.ArchiveFile;
import io.kvasir.proto.internal.v1.ArchiveRecord;
import io.kvasir.proto.internal.v1.BackupManifest;
import io.kvasir.proto.v1.Backup;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.random.RandomGenerator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The on-demand backups of an archive. A backup shares no object with another. It exists once it
/// has a manifest, and until it has a tombstone, which also hides what a stale worker writes later.
public final class BackupCatalog {
    private static final String ROOT = "backups/";
    private static final String DATA = "backup-data/";
    private static final Pattern ID = Pattern.compile("\\d{14}-[0-9a-f]{8}");
    private static final Pattern ENTRY =
            Pattern.compile("(" + ID + ")/(?:manifest|complete|deleted-([0-9a-f]{16}))");
    private static final Pattern LABEL =
            Pattern.compile("(" + ID + ")/of-([0-9a-f]{16})-([0-9a-f]{16})");
    private static final Duration TOMBSTONE_LIFETIME = Duration.ofDays(7);
    private static final Pattern IN_BACKUP = Pattern.compile(ID + "/.*");

    /// What S3 returns for one request.
    private static final int NAMES_PER_REQUEST = 1000;

    private final BackupStore archive;

    public BackupCatalog(BackupStore archive) {
        this.archive = archive;
    }

    public static String newId(long nowMs, RandomGenerator random) {
        return String.format(Locale.ROOT, "%014d-%08x", nowMs, random.nextInt());
    }

    public static long createdAtMs(String id) {
        return Long.parseLong(id.substring(0, id.indexOf('-')));
    }

    public static boolean isId(String text) {
        return ID.matcher(text).matches();
    }

    /// Returns the ids of the complete backups, oldest first.
    public List<String> ids() {
        return ids("", "");
    }

    /// Like [#ids()], without the backups whose labels show another table or name. Backups of
    /// earlier releases have no label, so the caller must still compare the manifests.
    ///
    /// @param table empty for any
    /// @param name empty for any
    public List<String> ids(String table, String name) {
        return listing().ids(table, name);
    }

    /// One listing of the archive's backups.
    public Listing listing() {
        return new Listing(archive.list(ROOT));
    }

    /// The backups in a range of ids.
    ///
    /// @param listing may also have names beyond the range
    /// @param incomplete see [#incomplete()]
    /// @param lastId the inclusive end of the range; empty if no backup follows
    public record Slice(Listing listing, List<Backup> incomplete, Optional<String> lastId) {}

    /// Lists the next few hundred backups, however many the archive has.
    ///
    /// @param afterId empty for the first
    public Slice slice(String afterId, boolean withIncomplete) {
        // Data first: a backup that completes meanwhile is then in the second listing.
        Names data =
                withIncomplete
                        ? namesAfter(DATA, afterId, 0)
                        : new Names(List.of(), Optional.empty());
        Names entries = namesAfter(ROOT, afterId, 1);
        Set<String> incomplete = new TreeSet<>(ids(data.names()));
        matches(ENTRY, entries.names()).forEach(entry -> incomplete.remove(entry.group(1)));
        return new Slice(
                new Listing(entries.names()),
                incomplete.stream().map(BackupCatalog::incomplete).toList(),
                Stream.concat(data.lastId().stream(), entries.lastId().stream())
                        .min(Comparator.naturalOrder()));
    }

    private record Names(List<String> names, Optional<String> lastId) {}

    /// @param cutOff the number of backups at the end of a full response that do not count, because
    ///   more of their names may follow
    private Names namesAfter(String directory, String afterId, int cutOff) {
        List<String> names = new ArrayList<>();
        // `0` follows `/`, so this skips all names of that backup.
        String after = afterId.isEmpty() ? "" : afterId + "0";
        while (true) {
            List<String> more = archive.listAfter(directory, after, NAMES_PER_REQUEST);
            more.stream().filter(IN_BACKUP.asMatchPredicate()).forEach(names::add);
            if (more.size() < NAMES_PER_REQUEST) {
                return new Names(names, Optional.empty());
            }
            List<String> ids = ids(names);
            if (ids.size() > cutOff) {
                return new Names(names, Optional.of(ids.reversed().get(cutOff)));
            }
            after = more.getLast();
        }
    }

    private static List<String> ids(List<String> names) {
        return names.stream().map(name -> name.substring(0, name.indexOf('/'))).distinct().toList();
    }

    /// The names of backups' manifests, markers and labels.
    public static final class Listing {
        private final NavigableSet<String> ids = new TreeSet<>();
        private final NavigableSet<String> unlabelled;
        private final Map<String, List<Matcher>> labelsByTable;

        private final List<String> names;

        private Listing(List<String> names) {
            this.names = names;
            List<Matcher> entries = matches(ENTRY, names);
            List<Matcher> labels = matches(LABEL, names);
            entries.forEach(entry -> ids.add(entry.group(1)));
            entries.stream()
                    .filter(entry -> entry.group(2) != null)
                    .forEach(entry -> ids.remove(entry.group(1)));
            unlabelled = new TreeSet<>(ids);
            labels.forEach(label -> unlabelled.remove(label.group(1)));
            labelsByTable = labels.stream().collect(Collectors.groupingBy(label -> label.group(2)));
        }

        public List<String> names() {
            return names;
        }

        /// See [BackupCatalog#ids(String, String)].
        public List<String> ids(String table, String name) {
            NavigableSet<String> found = new TreeSet<>(unlabelled);
            String nameHash = hash(name);
            Stream<Matcher> labels =
                    table.isEmpty()
                            ? labelsByTable.values().stream().flatMap(List::stream)
                            : labelsByTable.getOrDefault(hash(table), List.of()).stream();
            labels.filter(label -> name.isEmpty() || label.group(3).equals(nameHash))
                    .map(label -> label.group(1))
                    .filter(ids::contains)
                    .forEach(found::add);
            return List.copyOf(found);
        }
    }

    private static String hash(String text) {
        return BackupStore.hex(Hashing.sha256().hashString(text, StandardCharsets.UTF_8).asLong());
    }

    /// @throws CorruptArchiveException if the backup's manifest is corrupt or lost
    public Optional<Backup> describe(String id) {
        return find(id).or(() -> isMarked(id) ? Optional.of(manifest(id)) : Optional.empty())
                .map(BackupManifest::getBackup);
    }

    /// Like [#describe], with one request for a backup that a listing has just shown.
    public Optional<Backup> describeListed(String id) {
        return archive.find(manifestName(id), BackupManifest.parser())
                .map(BackupManifest::getBackup)
                .or(() -> describe(id));
    }

    public Optional<BackupManifest> find(String id) {
        return !isId(id) || isDeleted(id)
                ? Optional.empty()
                : archive.find(manifestName(id), BackupManifest.parser());
    }

    BackupManifest manifest(String id) {
        return find(id).orElseThrow(
                        () -> new CorruptArchiveException(manifestName(id), "is missing"));
    }

    /// Returns the backups that have data, but neither a manifest nor a marker. Their tables are
    /// unknown.
    public List<Backup> incomplete() {
        Set<String> ids = new TreeSet<>(archive.directories(DATA));
        entries().forEach(entry -> ids.remove(entry.group(1)));
        return ids.stream()
                .filter(id -> isId(id) && !archive.listFirst(DATA + id + "/", 1).isEmpty())
                .map(BackupCatalog::incomplete)
                .toList();
    }

    private static Backup incomplete(String id) {
        String cause = " is missing: the backup is still running, was abandoned, or has lost it";
        return Backup.newBuilder()
                .setId(id)
                .setTimeMs(createdAtMs(id))
                .setState(Backup.State.CREATING)
                .setError(manifestName(id) + cause)
                .build();
    }

    public DataWriter writer(String id, List<ArchiveFile> earlier, RandomGenerator random) {
        return new DataWriter(archive, DATA + id + "/", earlier, random);
    }

    /// Completes a backup by writing its label, its manifest and then a marker. If the manifest is
    /// missing later, the marker shows that it was lost rather than never written.
    public void commit(BackupManifest manifest) {
        String id = manifest.getBackup().getId();
        archive.mark(
                ROOT
                        + id
                        + "/of-"
                        + hash(manifest.getBackup().getTable().getName())
                        + "-"
                        + hash(manifest.getBackup().getName()));
        archive.put(manifestName(id), manifest);
        archive.mark(markerName(id));
    }

    /// Returns the items that the table had at the backup's version, in key order.
    public Cursor<ArchiveRecord> items(String id, KeySelection keys) {
        BackupManifest manifest = manifest(id);
        TableReader reader = new TableReader(archive, keys);
        return reader.items(
                manifest.getBaseList(),
                reader.changes(
                        manifest.getUndoList(),
                        manifest.getVersion(),
                        Long.MAX_VALUE,
                        TableReader.FIRST));
    }

    /// Returns the id of a backup's key, if this store lacks it.
    public Optional<String> missingKey(String id) {
        return archive.keyIdOf(manifestName(id)).filter(key -> !archive.keyIds().contains(key));
    }

    /// Deletes a backup, and the expired tombstones of others. Safe to repeat.
    public void delete(String id, long nowMs) {
        deleteAlone(id, nowMs);
        deleteExpiredTombstones(nowMs);
    }

    /// Deletes a backup without listing the others. Safe to repeat.
    public void deleteAlone(String id, long nowMs) {
        try {
            if (!isDeleted(id)) {
                archive.mark(ROOT + id + "/deleted-" + BackupStore.hex(nowMs));
            }
        } finally {
            // Purge even if the tombstone could not be written: a full archive has no space for it
            // until the data is deleted.
            purge(id);
        }
    }

    /// Deletes old tombstones, and whatever stale workers have written under them.
    public void deleteExpiredTombstones(long nowMs) {
        for (Matcher entry : entries()) {
            String deletedAt = entry.group(2);
            if (deletedAt != null
                    && nowMs - HexFormat.fromHexDigitsToLong(deletedAt)
                            > TOMBSTONE_LIFETIME.toMillis()) {
                purge(entry.group(1));
                archive.delete(ROOT + entry.group());
            }
        }
    }

    private void purge(String id) {
        archive.delete(markerName(id));
        archive.delete(manifestName(id));
        archive.list(ROOT + id + "/").stream()
                .filter(name -> name.startsWith("of-"))
                .forEach(name -> archive.delete(ROOT + id + "/" + name));
        archive.deleteAll(DATA + id + "/");
    }

    private boolean isMarked(String id) {
        return isId(id) && !archive.list(markerName(id)).isEmpty() && !isDeleted(id);
    }

    boolean isDeleted(String id) {
        return archive.list(ROOT + id + "/").stream().anyMatch(name -> name.startsWith("deleted-"));
    }

    private List<Matcher> entries() {
        return matches(ENTRY, archive.list(ROOT));
    }

    private static List<Matcher> matches(Pattern pattern, List<String> names) {
        return names.stream().map(pattern::matcher).filter(Matcher::matches).toList();
    }

    private static String markerName(String id) {
        return ROOT + id + "/complete";
    }

    private static String manifestName(String id) {
        return ROOT + id + "/manifest";
    }
}
