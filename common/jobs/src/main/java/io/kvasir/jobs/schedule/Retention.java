package io.kvasir.jobs.schedule;

import io.kvasir.jobs.schedule.Schedule.Tier;
import io.kvasir.proto.internal.v1.BackupHistory;
import io.kvasir.proto.internal.v1.BackupHistory.Entry;
import io.kvasir.proto.internal.v1.BackupHistory.Entry.State;
import io.kvasir.proto.internal.v1.ScheduleBatch;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// The rules for which of a table's scheduled backups are kept, and which is verified next.
///
/// A tier keeps the first good backup of each slot. It lets one go when both of these hold:
///
/// - It has as many newer ones as its count. Failed runs and outages therefore delete nothing.
/// - The backup is as many periods old, less half a period, by the [uptime][Timetable]. The extra
///   runs that clock jumps cause therefore delete nothing early.
///
/// A backup expires when no tier keeps it, and a newer good one exists. A damaged backup never
/// replaces a good one. It is kept as long as if it were good, because the fault may lie with the
/// router that read it. For a deleted table, each run adds a placeholder that counts like a backup,
/// so its backups expire as usual until the newest good one is left.
///
/// Example, with `daily=3,weekly=2`: on Friday the 13th, a table has the backups of the 11th, 12th
/// and 13th, and those of the Sundays 1st and 8th. If the archive is then down for a week, all five
/// stay, and the first run afterwards deletes only those of the 11th and the 1st.
public final class Retention {
    /// Keeps a history within the size of a job, even if all its backups are damaged.
    private static final int ENTRIES_MAX = 2 * Schedule.KEPT_MAX;

    /// The number of damaged backups that are read again after each batch.
    private static final int RECHECKS_MAX = 3;

    private Retention() {}

    /// Adds a batch's backup to a history, unless the history has seen that batch or a later one.
    ///
    /// @param isRetry whether the batch belongs to a further pass of its run
    public static BackupHistory recorded(
            BackupHistory history,
            ScheduleBatch batch,
            ScheduleBatch.Member member,
            boolean isRetry) {
        if (history.getUptimeMs() >= batch.getStartedUptimeMs()) {
            return history;
        }
        BackupHistory.Builder next =
                history.toBuilder()
                        .setTable(member.getTable())
                        .setUptimeMs(batch.getStartedUptimeMs())
                        .setSchedule(batch.getSchedule())
                        .setBackupId(member.getBackupId())
                        .setLostBackupId(isRetry ? history.getLostBackupId() : "")
                        .clearError();
        if (history.getEntriesCount() >= ENTRIES_MAX) {
            // The schedule gives this backup up, without deleting it.
            next.removeEntries(
                    Math.max(
                            0,
                            history.getEntriesList().stream()
                                    .map(Entry::getState)
                                    .toList()
                                    .indexOf(State.DAMAGED)));
        }
        next.addEntriesBuilder()
                .setState(member.getBackupId().isEmpty() ? State.TABLE_DELETED : State.PENDING)
                .setBackupId(member.getBackupId())
                .setArchive(batch.getArchive())
                .setStartedMs(batch.getStartedMs())
                .setStartedUptimeMs(batch.getStartedUptimeMs());
        return next.build();
    }

    /// Whether an entry fills its slot.
    static boolean counts(Entry entry) {
        return entry.getState() == State.GOOD || entry.getState() == State.TABLE_DELETED;
    }

    public static List<Entry> inState(BackupHistory history, State state) {
        return history.getEntriesList().stream().filter(each -> each.getState() == state).toList();
    }

    static Optional<Entry> newestGood(BackupHistory history) {
        return inState(history, State.GOOD).reversed().stream().findFirst();
    }

    /// The backups and placeholders that are no longer needed.
    public static List<Entry> expired(Schedule schedule, BackupHistory history) {
        List<Entry> all = history.getEntriesList();
        Set<Entry> kept = kept(schedule, all.stream().filter(Retention::counts).toList(), history);
        List<Entry> withDamaged =
                all.stream()
                        .filter(each -> counts(each) || each.getState() == State.DAMAGED)
                        .toList();
        Set<Entry> keptIfGood = kept(schedule, withDamaged, history);
        long newestGoodMs = newestGood(history).map(Entry::getStartedUptimeMs).orElse(0L);
        return withDamaged.stream()
                .filter(each -> !(counts(each) ? kept : keptIfGood).contains(each))
                .filter(each ->
                        each.getState() == State.TABLE_DELETED
                                || each.getStartedUptimeMs() < newestGoodMs)
                .toList();
    }

    private static Set<Entry> kept(Schedule schedule, List<Entry> entries, BackupHistory history) {
        Set<Entry> kept = new HashSet<>();
        for (Tier tier : schedule.tiers()) {
            List<Entry> firsts = firstOfEachSlot(schedule, tier, entries);
            // A backup that is first in no slot is kept like one of the shortest tier.
            List<Entry> members = tier.periodMs() == schedule.periodMs() ? entries : firsts;
            firsts.reversed().stream().limit(tier.count()).forEach(kept::add);
            members.reversed().stream().limit(tier.count()).forEach(kept::add);
            long ageMsMin = tier.count() * tier.periodMs() - tier.periodMs() / 2;
            members.stream()
                    .filter(each -> history.getUptimeMs() - each.getStartedUptimeMs() < ageMsMin)
                    .forEach(kept::add);
        }
        return kept;
    }

    private static List<Entry> firstOfEachSlot(Schedule schedule, Tier tier, List<Entry> entries) {
        List<Entry> firsts = new ArrayList<>();
        long previous = Long.MIN_VALUE;
        for (Entry entry : entries) {
            long slot = schedule.slotEndMs(tier, entry.getStartedMs());
            if (slot != previous) {
                firsts.add(entry);
            }
            previous = slot;
        }
        return firsts;
    }

    /// The next older backup to read after the latest batch. These are a few damaged ones, which
    /// may have been repaired, and the good one whose verification is oldest.
    public static Optional<Entry> nextToVerify(BackupHistory history) {
        long nowMs = history.getUptimeMs();
        List<Entry> verified =
                history.getEntriesList().stream()
                        .filter(each ->
                                each.getVerifiedUptimeMs() == nowMs
                                        && each.getStartedUptimeMs() < nowMs)
                        .toList();
        // Retries can follow each other closely, so one that has failed reads no good backup.
        boolean hasSucceeded =
                history.getEntriesList().stream()
                        .anyMatch(each -> counts(each) && each.getStartedUptimeMs() == nowMs);
        if (hasSucceeded && verified.isEmpty()) {
            Optional<Entry> good = leastRecentlyVerified(history, State.GOOD);
            if (good.isPresent()) {
                return good;
            }
        }
        return verified.size() > RECHECKS_MAX
                ? Optional.empty()
                : leastRecentlyVerified(history, State.DAMAGED);
    }

    private static Optional<Entry> leastRecentlyVerified(BackupHistory history, State state) {
        return inState(history, state).stream()
                .filter(each -> each.getVerifiedUptimeMs() < history.getUptimeMs())
                .min(Comparator.comparingLong(Entry::getVerifiedUptimeMs));
    }

    /// The newest good backup, if it has not been read since the latest batch. It must be, before
    /// any other is deleted.
    public static Optional<Entry> unconfirmed(BackupHistory history) {
        return newestGood(history)
                .filter(entry -> entry.getVerifiedUptimeMs() < history.getUptimeMs());
    }

    /// Whether the table is deleted, and nothing but its newest good backup is left.
    public static boolean isFinished(BackupHistory history) {
        int placeholders = inState(history, State.TABLE_DELETED).size();
        int good = inState(history, State.GOOD).size();
        return history.getBackupId().isEmpty()
                && good <= 1
                && placeholders + good == history.getEntriesCount();
    }
}
