package io.kvasir.jobs.region;

import com.google.common.collect.Lists;
import io.kvasir.model.Bytes;
import io.kvasir.model.Safeguard;
import io.kvasir.model.Versions;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.model.table.TableName;
import io.kvasir.proto.ClusterCodec;
import io.kvasir.proto.ItemCodec;
import io.kvasir.proto.internal.v1.ItemRecord;
import io.kvasir.proto.internal.v1.LinkCursor;
import io.kvasir.proto.internal.v1.LinkState;
import io.kvasir.proto.internal.v1.LoadOutcome;
import io.kvasir.proto.internal.v1.PeerCut;
import io.kvasir.proto.internal.v1.PeerPage;
import io.kvasir.proto.internal.v1.PeerReadRequest;
import io.kvasir.proto.internal.v1.PeerRoute;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;

/// The replication of a key range of a global table from one other region, the *peer* (decision
/// 44).
///
/// The receiving region pulls the peer's writes from its change log. That log is trimmed by age and
/// size, whatever its readers have seen, so a new region or one that was cut off for long cannot
/// rely on it. It scans the peer's table first. The same scan thus seeds a new replica and repairs
/// an old one.
///
/// A link has a *cursor* for each of the peer's partitions. A cursor divides when that partition
/// splits, and cursors are joined after a merge. Each is in one of these states:
///
/// - *New* (its position is 0): it cuts the peer's log, and notes the position of that cut.
/// - *Scanning* (it has a next key): it copies the items and tombstones above the version that it
///   already has, a few pages per step.
/// - *Following*: it reads the log from its position. If the log has been trimmed beyond that, it
///   makes a new cut and scans again.
/// - *Caught up* (it has a delay): its last read reached the end of the log, so it can wait there
///   with a long poll.
///
/// Invariants:
///
/// - A page is applied before its cursor advances. The write with the higher version wins, so
///   applying a page twice is harmless, and each step is safe to repeat.
/// - Steps may run concurrently. A step's progress is discarded if its cursor has changed
///   meanwhile.
/// - A cursor's `received` version says that all of the peer's writes up to it have arrived. A read
///   of the log raises it only by reaching the end, and only to a cut that was made before the
///   read. The removal of tombstones depends on this.
///
/// Example: a new cursor cuts the log at version 100 and scans. An item that the scan has already
/// passed is written at version 105. After the scan, the cursor reads the log from its cut, and
/// finds that write. The link then cuts at version 130. When the cursor next reaches the end of the
/// log, it has received everything up to 130.
public final class Link {
    /// The kind of the jobs whose state is a `LinkState`.
    public static final String JOB = "region-link";

    /// A long poll returns within this time even if there are no writes. A cursor that has had no
    /// response for longer is cut off from its peer, and the time since its last response counts as
    /// lag.
    private static final long SILENCE_MS_MAX = LocalPeer.LONG_POLL.toMillis() + 1500;

    private static final int BATCH_RECORDS_MAX = 512;

    private final Region region;
    private final LinkState initial;
    private final TableKeys keys;
    private final NavigableMap<Bytes, LinkCursor> cursors = new TreeMap<>();
    private final AtomicLong conflicts;
    private final AtomicLong closed = new AtomicLong();
    private boolean isIdle;

    /// The result of a step.
    ///
    /// @param delayMs the age of the first write that it applied from the log
    /// @param more whether further work is waiting
    public record Progress(int records, int conflicts, OptionalLong delayMs, boolean more) {
        static Progress ofScan(int records) {
            return new Progress(records, 0, OptionalLong.empty(), true);
        }
    }

    public Link(Region region, LinkState state) {
        this.region = region;
        this.initial = state;
        this.keys = new TableKeys(new KeyspaceId(state.getKeyspace()));
        this.conflicts = new AtomicLong(state.getConflicts());
        state.getCursorsList()
                .forEach(cursor ->
                        cursors.put(
                                range(cursor).start(), cursor.toBuilder().clearDelayMs().build()));
    }

    /// The first key of each cursor.
    public synchronized List<Bytes> cursors() {
        return List.copyOf(cursors.keySet());
    }

    public synchronized LinkState state() {
        return initial.toBuilder()
                .clearCursors()
                .addAllCursors(cursors.values())
                .setConflicts(conflicts.get())
                .setLagMs(lagMs())
                .setIdle(isIdle)
                .build();
    }

    synchronized boolean isCaughtUp(Bytes start) {
        return cursors.getOrDefault(start, LinkCursor.getDefaultInstance()).hasDelayMs();
    }

    PeerRoute route() {
        return initial.getRoute();
    }

    /// The version up to which all cursors have the peer's log; 0 unless they are caught up.
    synchronized long caughtUpTo() {
        return cursors.values().stream()
                .mapToLong(cursor -> cursor.hasDelayMs() ? completeTo(cursor) : 0)
                .min()
                .orElse(0);
    }

    private static long completeTo(LinkCursor cursor) {
        return cursor.hasScanNext() ? 0 : Math.min(cursor.getPosition(), cursor.getReceived());
    }

    /// Advances the cursors over versions at which the peer's table has no write.
    synchronized void skip(long after, long to) {
        cursors.replaceAll((_, cursor) ->
                completeTo(cursor) < after
                        ? cursor
                        : cursor.toBuilder()
                                .setPosition(Math.max(cursor.getPosition(), to))
                                .setReceived(Math.max(cursor.getReceived(), to))
                                .build());
    }

    /// Reports no lag until [#resume], because [IdleLinks] watches the peer's log.
    synchronized void suspend() {
        isIdle = true;
    }

    /// @param currentMs the last time at which the peer was known to have no new write
    synchronized void resume(long currentMs) {
        isIdle = false;
        cursors.replaceAll(
                (_, cursor) -> cursor.toBuilder().clearDelayMs().setCurrentMs(currentMs).build());
    }

    synchronized long lagMs() {
        if (isIdle) {
            return 0;
        }
        long now = region.nowMs();
        long lag = 0;
        for (LinkCursor cursor : cursors.values()) {
            long age = now - cursor.getCurrentMs();
            lag =
                    Math.max(
                            lag,
                            cursor.hasDelayMs() && age < SILENCE_MS_MAX
                                    ? cursor.getDelayMs()
                                    : age);
        }
        return lag;
    }

    /// Cuts the peer's log. A cursor that reaches the log's end afterwards has all writes up to the
    /// cut.
    public void cut() {
        List<PeerCut> cuts = peer().cut(read(LinkJobs.range(initial)).build()).getCutsList();
        closed.accumulateAndGet(
                cuts.stream().mapToLong(PeerCut::getClosed).min().orElse(0), Math::max);
        cuts.forEach(cut -> coalesce(ClusterCodec.fromWire(cut.getRange())));
    }

    /// Joins the cursors of partitions that have merged.
    private synchronized void coalesce(KeyRange partition) {
        List<LinkCursor> parts =
                cursors.values().stream()
                        .filter(cursor -> partition.contains(range(cursor)))
                        .toList();
        if (parts.size() < 2 || !parts.stream().allMatch(LinkCursor::hasDelayMs)) {
            return;
        }
        LinkCursor.Builder joined = parts.getFirst().toBuilder();
        joined.getRangeBuilder().setEnd(parts.getLast().getRange().getEnd());
        for (LinkCursor part : parts) {
            cursors.remove(range(part).start());
            joined.setPosition(Math.min(joined.getPosition(), part.getPosition()))
                    .setReceived(Math.min(joined.getReceived(), part.getReceived()))
                    .setScanned(Math.min(joined.getScanned(), part.getScanned()));
        }
        cursors.put(range(parts.getFirst()).start(), joined.build());
    }

    /// Replicates one response of the peer; empty if no cursor starts at the key any more.
    ///
    /// @param pages the most pages that it may have
    public Optional<Progress> advance(Bytes start, int pages) {
        LinkCursor cursor;
        synchronized (this) {
            cursor = cursors.get(start);
        }
        if (cursor == null) {
            return Optional.empty();
        }
        if (cursor.getPosition() == 0) {
            return Optional.of(startScan(cursor));
        }
        try {
            return Optional.of(cursor.hasScanNext() ? scan(cursor, pages) : follow(cursor, pages));
        } catch (RequestFailedException e) {
            if (e.code() != ErrorCode.TRIMMED) {
                replace(cursor, List.of(cursor.toBuilder().clearDelayMs().build()));
                throw e;
            }
            return Optional.of(startScan(cursor));
        }
    }

    private Progress startScan(LinkCursor cursor) {
        if (cursor.getPosition() == 0 && !Safeguard.JOIN_ADMISSION.isOff()) {
            requireAdmission();
        }
        replace(
                cursor,
                peer().cut(read(range(cursor)).build()).getCutsList().stream()
                        .map(cut ->
                                cursor.toBuilder()
                                        .setRange(cut.getRange())
                                        .setPosition(cut.getPosition())
                                        .setScanNext(cut.getRange().getStart())
                                        .setScanClosed(cut.getClosed())
                                        .clearDelayMs()
                                        .build())
                        .toList());
        return Progress.ofScan(0);
    }

    /// Fails unless every region lists this replica as a member, if it is a new one. A region that
    /// does not know of it removes tombstones without waiting for it. The new replica could then
    /// copy an item and never learn of its deletion.
    private void requireAdmission() {
        LocalReplica replica = region.describe(new TableName(initial.getRoute().getTable()));
        if (replica.isUnopened()) {
            GossipRound round =
                    GossipRound.run(region, replica, LinkJobs.NONE.report(replica)).requireAll();
            if (!round.isAdmitted(replica)) {
                throw new RequestFailedException(
                        ErrorCode.TABLE_IN_USE,
                        "table "
                                + replica.table().name()
                                + " is still applying a change of its replicas");
            }
        }
    }

    private Progress scan(LinkCursor cursor, int pages) {
        KeyRange rest = ClusterCodec.range(cursor.getScanNext(), cursor.getRange().getEnd());
        PeerPage page =
                peer().scan(
                                read(rest)
                                        .setPages(pages)
                                        .setAfter(
                                                Math.max(cursor.getScanned(), cursor.getReceived()))
                                        .build());
        var _ = apply(page);
        replace(
                cursor,
                List.of(
                        page.getRest().isEmpty()
                                ? scanned(cursor)
                                : cursor.toBuilder().setScanNext(page.getRest()).build()));
        return Progress.ofScan(page.getRecordsCount());
    }

    private static LinkCursor scanned(LinkCursor cursor) {
        return cursor.toBuilder()
                .clearScanNext()
                .clearScanClosed()
                .setScanned(cursor.getScanClosed())
                .build();
    }

    private Progress follow(LinkCursor cursor, int pages) {
        long closedBefore = closed.get();
        PeerPage page =
                peer().readLog(
                                read(range(cursor))
                                        .setPages(pages)
                                        .setAfter(cursor.getPosition())
                                        .setLongPoll(
                                                cursor.hasDelayMs()
                                                        && cursor.getReceived() >= closedBefore)
                                        .build());
        int lost = apply(page);
        conflicts.addAndGet(lost);
        long now = region.nowMs();
        OptionalLong delayMs =
                page.getRecordsList().stream()
                        .filter(record -> !record.getExpired())
                        .mapToLong(
                                record -> Math.max(0, now - Versions.millis(record.getVersion())))
                        .findFirst();
        LinkCursor.Builder next = cursor.toBuilder().setPosition(page.getPosition());
        if (page.getMore()) {
            next.clearDelayMs().setCurrentMs(Versions.millis(page.getPosition()));
        } else {
            next.setDelayMs(delayMs.orElse(0))
                    .setCurrentMs(now)
                    .setReceived(Math.max(cursor.getReceived(), closedBefore));
        }
        if (page.getRest().isEmpty()) {
            replace(cursor, List.of(next.build()));
        } else {
            LinkCursor.Builder rest = cursor.toBuilder();
            rest.getRangeBuilder().setStart(page.getRest());
            next.getRangeBuilder().setEnd(page.getRest());
            replace(cursor, List.of(next.build(), rest.build()));
        }
        return new Progress(page.getRecordsCount(), lost, delayMs, page.getMore());
    }

    /// Returns the number of writes that lost against a later one.
    private int apply(PeerPage page) {
        List<ItemRecord> records =
                page.getRecordsList().stream()
                        .map(record ->
                                record.toBuilder()
                                        .setKey(ItemCodec.toWire(keys.global(record.getKey())))
                                        .build())
                        .toList();
        List<LoadOutcome> outcomes = new ArrayList<>();
        // Each batch has its own deadline, or a busy region might never finish a page.
        for (List<ItemRecord> batch : Lists.partition(records, BATCH_RECORDS_MAX)) {
            outcomes.addAll(
                    region.storage()
                            .replicate(
                                    initial.getRoute().getGeneration(), batch, Region.deadline()));
        }
        return (int)
                IntStream.range(0, records.size())
                        .filter(i ->
                                outcomes.get(i) == LoadOutcome.LOAD_SUPERSEDED
                                        && !records.get(i).getExpired())
                        .count();
    }

    private synchronized void replace(LinkCursor cursor, List<LinkCursor> successors) {
        if (cursors.remove(range(cursor).start(), cursor)) {
            successors.forEach(next -> cursors.put(range(next).start(), next));
        }
    }

    /// The part of a cursor within a range.
    static Optional<LinkCursor> within(LinkCursor cursor, KeyRange range) {
        KeyRange part = range.intersection(range(cursor));
        if (part == null) {
            return Optional.empty();
        }
        LinkCursor narrowed = cursor.toBuilder().setRange(ClusterCodec.toWire(part)).build();
        if (!cursor.hasScanNext()) {
            return Optional.of(narrowed);
        }
        KeyRange rest =
                part.intersection(new KeyRange(ItemCodec.fromWire(cursor.getScanNext()), null));
        return Optional.of(
                rest == null
                        ? scanned(narrowed)
                        : narrowed.toBuilder().setScanNext(ItemCodec.toWire(rest.start())).build());
    }

    private static KeyRange range(LinkCursor cursor) {
        return ClusterCodec.fromWire(cursor.getRange());
    }

    private Peer peer() {
        return region.peer(initial.getRoute());
    }

    private PeerReadRequest.Builder read(KeyRange range) {
        return PeerReadRequest.newBuilder()
                .setRoute(initial.getRoute())
                .setRange(ClusterCodec.toWire(range));
    }
}
