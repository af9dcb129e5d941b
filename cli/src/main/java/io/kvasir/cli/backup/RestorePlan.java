package io.kvasir.cli.backup;

import com.google.common.collect.Range;
import com.google.common.collect.RangeSet;
import com.google.common.collect.TreeRangeSet;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.proto.v1.Backup;
import io.kvasir.proto.v1.RecoveryStatus;
import io.kvasir.proto.v1.RestoreSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.BinaryOperator;
import java.util.function.LongPredicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The choice of a source for each table in the archives.
///
/// @param sources by table name; each has its time, and a backup ID or a table ID
/// @param deleted the tables that had been deleted by the time
/// @param later the tables whose sources are all after the time
/// @param problems why tables are left out, or may lack archived writes
/// @param ambiguous the names that several tables have, which may be of different clusters
record RestorePlan(
        SortedMap<String, RestoreSource> sources,
        SortedSet<String> deleted,
        SortedSet<String> later,
        List<String> problems,
        SortedSet<String> ambiguous) {
    /// @param atCommon whether to go back to the latest moment that all tables have
    static RestorePlan of(
            List<Backup> backups, List<RecoveryStatus> recoverable, long timeMs, boolean atCommon) {
        RestorePlan plan = of(backups, recoverable, timeMs);
        if (!atCommon || plan.isConsistent()) {
            return plan;
        }
        long common =
                commonTime(backups, recoverable)
                        .orElseThrow(() ->
                                new InvalidArgumentException(
                                        "the time is 'common', but no moment is restorable for all tables; see: kvasir backup list"));
        return plan.at(of(backups, recoverable, common));
    }

    /// Takes each table's newest state that is not after the time: a restorable time, or a backup.
    ///
    /// @param timeMs `Long.MAX_VALUE` for the newest states
    static RestorePlan of(List<Backup> backups, List<RecoveryStatus> recoverable, long timeMs) {
        List<RestoreSource> candidates = new ArrayList<>();
        SortedSet<String> later = new TreeSet<>();
        Set<String> deletedIds = new HashSet<>();
        for (Backup backup : backups) {
            String table = backup.getTable().getName();
            if (backup.getState() == Backup.State.AVAILABLE) {
                later.add(table);
            }
            if (backup.getState() == Backup.State.AVAILABLE && backup.getTimeMs() <= timeMs) {
                candidates.add(
                        source(table, backup.getTable().getId(), backup.getTimeMs())
                                .setBackupId(backup.getId())
                                .build());
            }
        }
        for (RecoveryStatus table : recoverable) {
            if (table.getWindowsCount() > 0) {
                later.add(table.getTable());
            }
            table.getWindowsList().stream()
                    .filter(window -> window.getFromMs() <= timeMs)
                    .forEach(window ->
                            candidates.add(
                                    source(
                                                    table.getTable(),
                                                    table.getTableId(),
                                                    Math.min(timeMs, window.getToMs()))
                                            .build()));
            if (table.getDeleted()
                    && table.getWindowsList().stream()
                            .allMatch(window -> window.getToMs() < timeMs)) {
                deletedIds.add(table.getTableId());
            }
        }
        SortedMap<String, RestoreSource> sources = new TreeMap<>();
        candidates.sort(Comparator.comparingLong(RestoreSource::getTimeMs));
        candidates.forEach(each -> sources.put(each.getTable(), each));
        List<String> problems = problems(backups, recoverable, Set.copyOf(later), timeMs);
        later.removeAll(sources.keySet());
        SortedSet<String> deleted =
                sources.values().stream()
                        .filter(each -> deletedIds.contains(each.getTableId()))
                        .map(RestoreSource::getTable)
                        .collect(Collectors.toCollection(TreeSet::new));
        sources.keySet().removeAll(deleted);
        SortedSet<String> ambiguous = ambiguous(recoverable, timeMs);
        coexisting(backups, timeMs).forEach(name -> ambiguous.add(name));
        sources.keySet().removeAll(ambiguous);
        deleted.removeAll(ambiguous);
        return new RestorePlan(sources, deleted, later, problems, ambiguous);
    }

    /// @param restorable the tables that have a source for any time
    private static List<String> problems(
            List<Backup> backups,
            List<RecoveryStatus> recoverable,
            Set<String> restorable,
            long timeMs) {
        List<String> problems = new ArrayList<>();
        Map<String, List<Backup>> byTableId =
                backups.stream().collect(Collectors.groupingBy(each -> each.getTable().getId()));
        for (Backup backup : backups) {
            String table = backup.getTable().getName();
            if (table.isEmpty() && backup.getState() == Backup.State.FAILED) {
                problems.add("the table of backup " + backup.getId() + ": " + backup.getError());
            } else if (!table.isEmpty() && !restorable.contains(table)) {
                problems.add(table + ": its backup " + backup.getId() + " is " + backup.getState());
            }
        }
        for (RecoveryStatus each : recoverable) {
            String table =
                    each.getTable().isEmpty()
                            ? "the table with the ID " + each.getTableId()
                            : each.getTable();
            if (!each.getError().isEmpty()
                    && each.getWindowsList().stream()
                            .noneMatch(in -> in.getFromMs() <= timeMs && timeMs <= in.getToMs())) {
                problems.add(table + ": " + each.getError());
            } else if (!restorable.contains(table)) {
                problems.add(table + ": it has no backup and no restorable time");
            } else if (isOnlyAbandoned(
                    each, byTableId.getOrDefault(each.getTableId(), List.of()), timeMs)) {
                problems.add(
                        table
                                + ": it went back to an earlier state, and only the history that it abandoned is archived");
            }
        }
        return problems;
    }

    /// Whether a table had begun a new history by the time, of which no state is restorable.
    ///
    /// @param backups those of the table
    private static boolean isOnlyAbandoned(
            RecoveryStatus table, List<Backup> backups, long timeMs) {
        LongPredicate isInHistory = ms -> table.getHistoryFromMs() <= ms && ms <= timeMs;
        return table.hasHistoryFromMs()
                && table.getHistoryFromMs() <= timeMs
                && table.getWindowsList().stream()
                        .noneMatch(window -> isInHistory.test(window.getFromMs()))
                && backups.stream()
                        .noneMatch(backup ->
                                backup.getState() == Backup.State.AVAILABLE
                                        && isInHistory.test(backup.getTimeMs()));
    }

    /// Returns the latest time to which all tables of the newest plan can be restored, if any.
    static Optional<Long> commonTime(List<Backup> backups, List<RecoveryStatus> recoverable) {
        Set<String> tables = of(backups, recoverable, Long.MAX_VALUE).sources().keySet();
        Map<String, RangeSet<Long>> restorable = new HashMap<>();
        NavigableSet<Long> times = new TreeSet<>();
        BiConsumer<String, Range<Long>> add =
                (table, range) -> {
                    restorable.computeIfAbsent(table, _ -> TreeRangeSet.create()).add(range);
                    times.add(range.upperEndpoint());
                };
        backups.forEach(
                each -> add.accept(each.getTable().getName(), Range.singleton(each.getTimeMs())));
        for (RecoveryStatus each : recoverable) {
            each.getWindowsList()
                    .forEach(window ->
                            add.accept(
                                    each.getTable(),
                                    Range.closed(window.getFromMs(), window.getToMs())));
        }
        // A plan for each time would take the square of the tables, so most are ruled out first.
        RangeSet<Long> lacking = TreeRangeSet.create();
        restorable.forEach((table, ranges) -> {
            if (tables.contains(table)) {
                lacking.addAll(ranges.complement());
            }
        });
        return times.reversed().stream()
                .filter(timeMs -> !lacking.contains(timeMs))
                .filter(timeMs -> {
                    RestorePlan plan = of(backups, recoverable, timeMs);
                    return tables.stream()
                            .map(table -> plan.sources().get(table))
                            .allMatch(source -> source != null && source.getTimeMs() == timeMs);
                })
                .findFirst();
    }

    /// The same tables at an earlier time.
    RestorePlan at(RestorePlan earlier) {
        SortedMap<String, RestoreSource> chosen = new TreeMap<>(earlier.sources());
        chosen.keySet().retainAll(sources.keySet());
        return new RestorePlan(chosen, deleted, later, problems, ambiguous);
    }

    /// The same plan, but with the sources of only these tables.
    RestorePlan only(List<String> tables) {
        SortedMap<String, RestoreSource> chosen = new TreeMap<>(sources);
        chosen.keySet().retainAll(Set.copyOf(tables));
        return new RestorePlan(chosen, deleted, later, problems, ambiguous);
    }

    /// Returns the names that the backups show for two tables at the same time. Such tables must
    /// belong to different clusters.
    private static Stream<String> coexisting(List<Backup> backups, long timeMs) {
        Map<String, Backup> newest = new TreeMap<>();
        backups.stream()
                .filter(backup ->
                        backup.getState() == Backup.State.AVAILABLE && backup.getTimeMs() <= timeMs)
                .forEach(backup ->
                        newest.merge(
                                backup.getTable().getId(),
                                backup,
                                BinaryOperator.maxBy(Comparator.comparingLong(Backup::getTimeMs))));
        Map<String, List<Backup>> byName =
                newest.values().stream()
                        .collect(Collectors.groupingBy(each -> each.getTable().getName()));
        return newest.values().stream()
                .filter(one ->
                        byName.getOrDefault(one.getTable().getName(), List.of()).stream()
                                .anyMatch(other ->
                                        !other.equals(one)
                                                && one.getTable().getCreatedAtMs()
                                                        < other.getTimeMs()
                                                && other.getTable().getCreatedAtMs()
                                                        < one.getTimeMs()))
                .map(backup -> backup.getTable().getName());
    }

    /// Returns the names of which several undeleted tables can be restored. They must belong to
    /// different clusters, because within one a table is deleted before another takes its name.
    private static SortedSet<String> ambiguous(List<RecoveryStatus> recoverable, long timeMs) {
        Map<String, String> ids = new HashMap<>();
        SortedSet<String> ambiguous = new TreeSet<>();
        for (RecoveryStatus each : recoverable) {
            boolean isCandidate =
                    !each.getDeleted()
                            && each.getWindowsList().stream()
                                    .anyMatch(window -> window.getFromMs() <= timeMs);
            if (isCandidate
                    && !ids.computeIfAbsent(each.getTable(), _ -> each.getTableId())
                            .equals(each.getTableId())) {
                ambiguous.add(each.getTable());
            }
        }
        return ambiguous;
    }

    private static RestoreSource.Builder source(String table, String id, long timeMs) {
        return RestoreSource.newBuilder().setTable(table).setTableId(id).setTimeMs(timeMs);
    }

    /// Whether all tables are restored to the same time, so that no transaction is restored in
    /// part.
    boolean isConsistent() {
        return sources.values().stream().map(RestoreSource::getTimeMs).distinct().count() <= 1;
    }
}
