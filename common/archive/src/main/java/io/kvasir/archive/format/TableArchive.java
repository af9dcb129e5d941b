package io.kvasir.archive.format;

import com.google.common.collect.Iterators;
import com.google.common.collect.PeekingIterator;
import com.google.common.collect.Streams;
import com.google.common.hash.Hashing;
import io.kvasir.model.Versions;
import io.kvasir.proto.internal.v1.ArchiveFile;
import io.kvasir.proto.internal.v1.ArchiveRecord;
import io.kvasir.proto.internal.v1.RecoveryManifest;
import io.kvasir.proto.v1.Table;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The bases and log segments of one table, for point-in-time recovery. A *base* is a scan of the
/// table, and a *log segment* holds the changes of a range of versions. Each has a manifest that
/// lists its data objects. Table ids are random UUIDs, so clusters can share an archive.
public final class TableArchive {
    private static final String TABLES = "tables/";
    private static final Pattern ENTRY = Pattern.compile("([0-9a-f]{64}/)?[0-9A-Za-z-]{1,64}");
    private static final Pattern TWO_NUMBERS = Pattern.compile("([0-9a-f]{16})-([0-9a-f]{16})");
    private static final String EXPIRED = "expired-";
    private static final Pattern EXPIRY = Pattern.compile(EXPIRED + "([0-9a-f]{16})(-all)?");
    private static final int LISTINGS_MAX = 4;

    /// Enough to pass the records of expiry, which sort before the log segments.
    private static final int FIRST_NAMES = 100;

    /// The data objects that one garbage collection deletes. Archiving waits meanwhile.
    static final int DELETIONS_MAX = 2_000;

    /// The result of a garbage collection.
    public enum Remains {
        NOTHING,
        /// Only objects that are still needed.
        HISTORY,
        /// More expired objects than one collection deletes.
        GARBAGE
    }

    private final BackupStore archive;
    private final String id;
    private final String manifests;
    private final String data;
    private final String pins;

    public TableArchive(BackupStore archive, String tableId) {
        this.archive = archive;
        this.id = tableId;
        this.manifests = "recovery/" + tableId + "/manifests/";
        this.data = "recovery/" + tableId + "/data/";
        this.pins = "recovery/" + tableId + "/pins/";
    }

    /// Returns the archived tables that have had a name, or all if it is empty.
    public static List<TableArchive> all(BackupStore archive, String tableName) {
        Set<String> listed =
                archive.list(tableName.isEmpty() ? TABLES : directory(tableName)).stream()
                        .filter(ENTRY.asMatchPredicate())
                        .map(entry -> entry.substring(entry.indexOf('/') + 1))
                        .collect(Collectors.toCollection(LinkedHashSet::new));
        // Also look for the tables' directories, so that a table whose entry in the list is lost is
        // still found.
        List<String> unlisted =
                tableName.isEmpty()
                        ? archive.directories("recovery/").stream()
                                .filter(ENTRY.asMatchPredicate())
                                .filter(id -> !listed.contains(id))
                                .toList()
                        : List.of();
        Iterator<Optional<TableArchive>> stored =
                archive.readAhead()
                        .map(
                                unlisted,
                                id ->
                                        Optional.of(new TableArchive(archive, id))
                                                .filter(TableArchive::hasManifests));
        return Stream.concat(
                        listed.stream().map(id -> new TableArchive(archive, id)),
                        Streams.stream(stored).flatMap(Optional::stream))
                .toList();
    }

    private boolean hasManifests() {
        return archive.listFirst(manifests, FIRST_NAMES).stream()
                .anyMatch(name -> Span.parse(name).isPresent());
    }

    /// Names are hashed, because some are not valid or not distinct in file systems.
    private static String directory(String tableName) {
        return TABLES + Hashing.sha256().hashString(tableName, StandardCharsets.UTF_8) + "/";
    }

    public String id() {
        return id;
    }

    /// Adds the table to the archive's list of tables, unless it is there: stores limit the
    /// versions of one object.
    public void register(String tableName) {
        if (!archive.list(directory(tableName)).contains(id)) {
            archive.mark(directory(tableName) + id);
        }
    }

    /// Returns the name of the table's entry in the archive's list of tables, if that entry is
    /// lost. It is written before the first base, so it must exist if there is a base.
    Optional<String> lostEntry(String tableName, Timeline timeline) {
        return Optional.of(directory(tableName) + id)
                .filter(_ ->
                        !timeline.bases().isEmpty()
                                && !archive.list(directory(tableName)).contains(id));
    }

    /// Returns the manifest of the last segment, or of the newest base if that one is corrupt or
    /// lost.
    public Optional<RecoveryManifest> newestManifest(Timeline timeline) {
        try {
            return timeline.lastSegment().or(timeline::newestBase).map(this::manifest);
        } catch (CorruptArchiveException e) {
            return Optional.of(manifest(timeline.newestBase().orElseThrow(() -> e)));
        }
    }

    /// The end of the archive, from which the next manifest continues.
    ///
    /// @param logMarker that of the last segment; 0 if it has none
    /// @param baseMarker that of a base that ends after the last segment, or else 0
    /// @param historyFrom see [RecoveryManifest#getHistoryFrom]
    /// @param days the recovery period of the last segment; 0 if there is none
    public record Head(
            Timeline timeline, long logMarker, long baseMarker, long historyFrom, int days) {}

    /// A corrupt manifest counts as one without a marker. Nothing continues from it anyway.
    public Head head() {
        try {
            return withTimeline(timeline -> {
                RecoveryManifest last =
                        timeline.lastSegment()
                                .map(this::manifest)
                                .orElse(RecoveryManifest.getDefaultInstance());
                return new Head(
                        timeline,
                        last.getMarker(),
                        baseMarker(timeline),
                        last.getHistoryFrom(),
                        last.getDays());
            });
        } catch (CorruptArchiveException _) {
            return new Head(timeline(), 0, 0, 0, 0);
        }
    }

    private long baseMarker(Timeline timeline) {
        try {
            return timeline.newestBase()
                    .filter(base -> base.to() > timeline.end())
                    .map(base -> manifest(base).getMarker())
                    .orElse(0L);
        } catch (CorruptArchiveException _) {
            return 0;
        }
    }

    /// Returns the longest recovery period with which a history before this version ended, or 0 if
    /// none is left.
    public int abandonedDays(Timeline timeline, long historyFrom) {
        try {
            return timeline.lastSegmentBefore(historyFrom)
                    .map(this::manifest)
                    .map(last ->
                            Math.max(
                                    last.getDays(), abandonedDays(timeline, last.getHistoryFrom())))
                    .orElse(0);
        } catch (CorruptArchiveException _) {
            return 0;
        }
    }

    public Timeline timeline() {
        List<String> names = archive.list(manifests);
        return new Timeline(
                names.stream().map(Span::parse).flatMap(Optional::stream).toList(),
                names.stream()
                        .map(EXPIRY::matcher)
                        .filter(Matcher::matches)
                        .map(name ->
                                new Timeline.Expiry(
                                        HexFormat.fromHexDigitsToLong(name.group(1)),
                                        name.group(2) != null))
                        .reduce(Timeline.Expiry.NONE, (_, later) -> later));
    }

    public RecoveryManifest manifest(Span span) {
        return archive.get(name(span), RecoveryManifest.parser());
    }

    /// Returns the manifest of a segment, or of the one that has superseded it since it was listed.
    RecoveryManifest manifestOrSuccessor(Span segment) {
        try {
            return manifest(segment);
        } catch (CorruptArchiveException e) {
            return withTimeline(timeline ->
                    manifest(
                            timeline.segments().stream()
                                    .filter(other ->
                                            other.from() <= segment.from()
                                                    && segment.to() <= other.to())
                                    .findFirst()
                                    .orElseThrow(() -> e)));
        }
    }

    String name(Span span) {
        return manifests + span.name();
    }

    /// Reads manifests, with a new listing if one was superseded and deleted meanwhile.
    public <T> T withTimeline(Function<Timeline, T> reader) {
        for (int listings = 1; ; listings++) {
            try {
                return reader.apply(timeline());
            } catch (CorruptArchiveException e) {
                if (listings == LISTINGS_MAX) {
                    throw e;
                }
            }
        }
    }

    /// @param version a base's `from` or a segment's `to`, by which garbage collection finds the
    ///   objects even if no manifest lists them
    public DataWriter writer(long version, List<ArchiveFile> earlier, RandomGenerator random) {
        return new DataWriter(archive, data + BackupStore.hex(version) + "-", earlier, random);
    }

    public void commit(Span span, RecoveryManifest manifest) {
        archive.put(name(span), manifest);
    }

    /// Merges the small data objects of a segment that has a successor. See [SegmentMerge].
    public void mergeSmallObjects(Span segment, RandomGenerator random) {
        new SegmentMerge(archive, writer(segment.to(), List.of(), random))
                .merged(manifest(segment))
                .ifPresent(merged -> commit(segment, merged));
    }

    /// Ends the log of a table that no longer exists, so that nothing restores it unasked.
    ///
    /// @return the manifest of the last segment; empty if there is none, or it is corrupt
    public Optional<RecoveryManifest> commitDeletion() {
        try {
            return withTimeline(timeline ->
                    timeline.lastSegment()
                            .map(last -> {
                                RecoveryManifest manifest = manifest(last);
                                if (!manifest.getDeleted()) {
                                    commit(last, manifest.toBuilder().setDeleted(true).build());
                                }
                                return manifest;
                            }));
        } catch (CorruptArchiveException _) {
            return Optional.empty();
        }
    }

    /// Extends the last segment over the table's span among the [IdleSpans], if it has one.
    public void commitIdleSpan() {
        IdleSpans idle = IdleSpans.read(archive);
        if (idle.of(id).isEmpty()) {
            return;
        }
        try {
            var _ =
                    withTimeline(timeline -> {
                        long to = idle.reach(id, timeline.end());
                        Optional<Span> last =
                                timeline.lastSegment().filter(segment -> segment.to() < to);
                        last.ifPresent(segment ->
                                commit(
                                        new Span(Span.Kind.LOG, segment.from(), to),
                                        manifest(segment)));
                        return last;
                    });
        } catch (CorruptArchiveException _) {
            // The writer of the next segment will find the same corruption, and start a new base.
        }
    }

    /// Returns the table's definition as it was archived with a restorable version.
    public Table definition(long version) {
        return withTimeline(timeline ->
                manifest(
                                timeline.segmentsBetween(version - 1, version).stream()
                                        .findFirst()
                                        .orElseGet(() -> base(timeline, version)))
                        .getTable());
    }

    /// Returns the items that the table had at a version, in key order.
    public Cursor<ArchiveRecord> items(long version, KeySelection keys) {
        return items(version, keys, _ -> {});
    }

    /// Like `items`. If a base is damaged, it continues from an older one.
    ///
    /// @param onDamage told of each corrupt or missing object
    public Cursor<ArchiveRecord> items(
            long version, KeySelection keys, Consumer<CorruptArchiveException> onDamage) {
        List<Span> bases =
                withTimeline(timeline -> {
                    var _ = base(timeline, version);
                    return timeline.basesFor(version);
                });
        return new FallbackCursor(
                bases,
                keys,
                (base, rest) ->
                        new TableReader(archive, rest)
                                .items(
                                        manifest(base).getFilesList(),
                                        lastChanges(base.from(), version, rest)),
                onDamage);
    }

    /// Returns the items written after `from` and up to `to`, in key order, except those that exist
    /// at neither version. If they are few, it reads only the objects that can hold them.
    public Cursor<ItemChange> changes(long from, long to, KeySelection keys) {
        Cursor<ArchiveRecord> changes = lastChanges(from, to, keys);
        try {
            List<ArchiveRecord> first = firstObject(changes);
            Cursor<ArchiveRecord> items =
                    items(
                            from,
                            changes.hasNext()
                                    ? keys
                                    : keys.narrowedTo(
                                            first.stream().map(ArchiveRecord::getKey).toList()));
            PeekingIterator<ArchiveRecord> before = Iterators.peekingIterator(items);
            Iterator<ItemChange> all =
                    Iterators.transform(
                            Iterators.concat(first.iterator(), changes),
                            change -> withOldItem(change, before));
            return Cursor.of(
                    Iterators.filter(
                            all,
                            change -> change.oldItem().isPresent() || change.newItem().isPresent()),
                    () -> {
                        items.close();
                        changes.close();
                    });
        } catch (RuntimeException e) {
            changes.close();
            throw e;
        }
    }

    /// Reads as many records as fill one data object.
    private List<ArchiveRecord> firstObject(Iterator<ArchiveRecord> records) {
        List<ArchiveRecord> first = new ArrayList<>();
        for (long bytes = 0; bytes < archive.objectBytes() && records.hasNext(); ) {
            first.add(records.next());
            bytes += first.getLast().getSerializedSize() + DataWriter.RECORD_OVERHEAD_BYTES;
        }
        return first;
    }

    private static ItemChange withOldItem(
            ArchiveRecord change, PeekingIterator<ArchiveRecord> before) {
        while (before.hasNext() && RecordSorter.BY_KEY.compare(before.peek(), change) < 0) {
            before.next();
        }
        boolean existed = before.hasNext() && before.peek().getKey().equals(change.getKey());
        return new ItemChange(
                change.getKey(),
                change.getVersion(),
                existed ? Optional.of(before.peek().getItem()) : Optional.empty(),
                change.hasItem() ? Optional.of(change.getItem()) : Optional.empty());
    }

    /// Returns the last change of each key after one version and up to another, in key order.
    public Cursor<ArchiveRecord> lastChanges(long after, long until, KeySelection keys) {
        List<ArchiveFile> files = withTimeline(timeline -> logFiles(timeline, after, until));
        return new TableReader(archive, keys).changes(files, after, until, TableReader.LAST);
    }

    private List<ArchiveFile> logFiles(Timeline timeline, long after, long until) {
        if (timeline.reach(after) < until) {
            throw missing(timeline, timeline.reach(after) + 1);
        }
        List<ArchiveFile> files = new ArrayList<>();
        archive.readAhead()
                .map(timeline.segmentsBetween(after, until), this::manifest)
                .forEachRemaining(manifest -> files.addAll(manifest.getFilesList()));
        return files;
    }

    private Span base(Timeline timeline, long version) {
        return timeline.baseFor(version).orElseThrow(() -> missing(timeline, version));
    }

    private CorruptArchiveException missing(Timeline timeline, long version) {
        return new CorruptArchiveException(
                lostManifests(timeline).stream()
                        .findFirst()
                        .orElse(manifests + "* for " + Versions.instant(version)),
                "is missing");
    }

    /// Whether a version was never archived, as opposed to archived and lost.
    public boolean isInGap(long version) {
        return withTimeline(
                timeline -> timeline.isInGap(version) && lostManifests(timeline).isEmpty());
    }

    /// Describes a lost or corrupt manifest that makes times unrestorable. It reads few manifests.
    public Optional<String> corruption() {
        try {
            return withTimeline(timeline -> lostManifests(timeline.unexpired(), Timeline::edges))
                    .stream()
                    .findFirst()
                    .map(name -> new CorruptArchiveException(name, "is missing").getMessage());
        } catch (CorruptArchiveException e) {
            return Optional.ofNullable(e.getMessage());
        }
    }

    /// Returns the names of the manifests that are absent although they have not expired. If no
    /// other manifest refers to a lost one, its exact name is unknown, and the name returned ends
    /// in `*`.
    public List<String> lostManifests(Timeline timeline) {
        return lostManifests(timeline.unexpired(), Timeline::segments);
    }

    private List<String> lostManifests(
            Timeline timeline, Function<Timeline, List<Span>> referrers) {
        SortedSet<String> lost = new TreeSet<>();
        long oldestBase = timeline.start();
        for (Span segment : referrers.apply(timeline)) {
            RecoveryManifest manifest = manifest(segment);
            Span.parse(manifest.getPrevious())
                    .filter(previous ->
                            previous.to() > oldestBase
                                    && timeline.reach(Math.max(oldestBase, previous.from()))
                                            < previous.to())
                    .ifPresent(previous -> lost.add(name(previous)));
            Span.parse(manifest.getBase())
                    .filter(base ->
                            !timeline.bases().contains(base) && !timeline.expiry().covers(base))
                    // A missing base is lost unless it has expired. Garbage collection deletes a
                    // base together with the log that only it needs, so a remaining log is a sign
                    // of loss.
                    .filter(base ->
                            base.from() > oldestBase
                                    || timeline.bases().isEmpty()
                                    || (segment.to() < oldestBase
                                            && timeline.reach(base.from()) >= segment.to()
                                            && !hasExpired(base, timeline)))
                    .ifPresent(base -> lost.add(name(base)));
        }
        // A table's first segment is stored before the table is listed, and before its first base.
        // If either exists without a log, the log is lost.
        boolean lacksLog =
                timeline.newestBase()
                        .map(base -> timeline.end() < base.from() || timeline.windows().isEmpty())
                        .orElse(timeline.segments().isEmpty() && !timeline.expiry().isFinal());
        if (lost.isEmpty() && lacksLog) {
            lost.add(manifests + "log-*");
        }
        return List.copyOf(lost);
    }

    /// Whether a missing base, which is older than all present ones, was needed only for times
    /// before the recovery period. A garbage collection that left no record, as in a full archive,
    /// has then deleted it. Its log can still be present, because the collection is running or was
    /// interrupted.
    private boolean hasExpired(Span base, Timeline timeline) {
        long served = Math.min(timeline.reach(base.from()), timeline.bases().getFirst().to());
        Duration period = Duration.ofDays(manifest(timeline.segments().getLast()).getDays());
        return Versions.millis(served) < Versions.millis(timeline.end()) - period.toMillis();
    }

    /// Protects a version and all later ones from garbage collection, also by another cluster.
    public void pin(long version, long untilMs) {
        archive.mark(pins + BackupStore.hex(version) + "-" + BackupStore.hex(untilMs));
    }

    static boolean isPin(String key) {
        return key.matches("recovery/[^/]+/pins/[0-9a-f]{16}-[0-9a-f]{16}");
    }

    public void deleteSuperseded(Timeline timeline) {
        timeline.superseded().forEach(span -> archive.delete(name(span)));
    }

    /// Deletes what is needed neither for the versions from `horizon` on nor for a pin. Manifests
    /// go first, so an interrupted run leaves no window with missing data.
    ///
    /// @param recordsExpiry false while 0.6.0 can return, which takes the record for a manifest
    public Remains collectGarbage(long horizon, long nowMs, boolean recordsExpiry) {
        Timeline timeline = timeline();
        long needed = timeline.neededFrom(Math.min(horizon, lowestPin(nowMs)));
        Timeline.Expiry expiry = new Timeline.Expiry(needed, timeline.end() < needed);
        List<Span> spans =
                Stream.concat(timeline.bases().stream(), timeline.segments().stream())
                        .filter(expiry::covers)
                        .toList();
        if (recordsExpiry && !spans.isEmpty() && needed > timeline.expiry().neededFrom()) {
            record(expiry);
        }
        deleteSuperseded(timeline);
        spans.forEach(span -> archive.delete(name(span)));
        // Names sort by version.
        List<String> expired =
                numbered(archive.listFirst(data, DELETIONS_MAX)).stream()
                        .filter(name -> HexFormat.fromHexDigitsToLong(name.group(1)) < needed)
                        .map(name -> data + name.group())
                        .toList();
        expired.forEach(archive::delete);
        // The listing may include names that are not data objects, so there may be more garbage
        // even if fewer than the limit were deleted.
        if (expired.size() > DELETIONS_MAX / 2) {
            return Remains.GARBAGE;
        }
        return timeline.end() < needed ? Remains.NOTHING : Remains.HISTORY;
    }

    /// Lets readers tell the manifests that are being deleted from lost ones.
    private void record(Timeline.Expiry expiry) {
        String name =
                EXPIRED + BackupStore.hex(expiry.neededFrom()) + (expiry.isFinal() ? "-all" : "");
        try {
            archive.mark(manifests + name);
        } catch (UncheckedIOException _) {
            // A full archive has no space for it until the garbage is deleted.
            return;
        }
        deleteExpiries(earlier -> earlier.compareTo(name) < 0);
    }

    private void deleteExpiries(Predicate<String> names) {
        archive.list(manifests).stream()
                .filter(EXPIRY.asMatchPredicate().and(names))
                .forEach(name -> archive.delete(manifests + name));
    }

    /// Removes a table that has no manifests left from the archive's list of tables.
    public void unregister(String tableName) {
        archive.delete(directory(tableName) + id);
        deleteExpiries(_ -> true);
    }

    private long lowestPin(long nowMs) {
        long lowest = Long.MAX_VALUE;
        for (Matcher pin : numbered(archive.list(pins))) {
            if (HexFormat.fromHexDigitsToLong(pin.group(2)) < nowMs) {
                archive.delete(pins + pin.group());
            } else {
                lowest = Math.min(lowest, HexFormat.fromHexDigitsToLong(pin.group(1)));
            }
        }
        return lowest;
    }

    private static List<Matcher> numbered(List<String> names) {
        return names.stream().map(TWO_NUMBERS::matcher).filter(Matcher::matches).toList();
    }
}
