package io.kvasir.jobs.backup;

import com.google.common.collect.Iterables;
import com.google.common.collect.Streams;
import io.kvasir.archive.format.BackupCatalog;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.proto.v1.Backup;
import io.kvasir.proto.v1.ListBackupsRequest;
import io.kvasir.proto.v1.ListBackupsResponse;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/// One page of the list of backups. It lists the archives from the page's first id on, so its cost
/// does not grow with the number of backups.
///
/// @param isLate ends the page early, because a filter may match few of many backups
record BackupPage(BackupContext context, ListBackupsRequest request, BooleanSupplier isLate) {
    private static final int LIMIT_MAX = 100;

    /// The manifests that are read together, even if the page needs fewer.
    private static final int READS_MIN = 32;

    /// The readers of the backups in a range of ids.
    ///
    /// @param lastId the inclusive end of the range; empty if no backup follows
    private record Candidates(
            NavigableMap<String, Supplier<Optional<Backup>>> byId, Optional<String> lastId) {}

    BackupPage {
        if (request.getLimit() < 0 || request.getLimit() > LIMIT_MAX) {
            throw new InvalidArgumentException(
                    "limit is "
                            + Integer.toUnsignedString(request.getLimit())
                            + "; it must be from 1 to "
                            + LIMIT_MAX);
        }
    }

    ListBackupsResponse read() {
        int limit = request.getLimit() == 0 ? LIMIT_MAX : request.getLimit();
        List<String> archives = context.archives(request.getArchive());
        // Jobs first: a backup that completes meanwhile is then in the archive's listing.
        List<Backup> running =
                context.jobs().list(BackupJob.KIND, "").stream()
                        .map(OnDemandBackups::ofJob)
                        .toList();
        List<Backup> found = new ArrayList<>();
        String after = request.getExclusiveStartId();
        while (true) {
            Candidates next = candidates(archives, running, after);
            for (var some :
                    Iterables.partition(next.byId().entrySet(), Math.max(limit + 1, READS_MIN))) {
                Streams.stream(context.readAhead(archives).map(some, each -> each.getValue().get()))
                        .flatMap(Optional::stream)
                        .filter(this::matches)
                        .forEach(found::add);
                if (found.size() > limit) {
                    return page(found.subList(0, limit), found.get(limit - 1).getId());
                }
                String lastId = some.getLast().getKey();
                if (isLate.getAsBoolean() && !lastId.equals(next.byId().lastKey())) {
                    return page(found, lastId);
                }
            }
            after = next.lastId().orElse("");
            if (after.isEmpty() || isLate.getAsBoolean()) {
                return page(found, after);
            }
        }
    }

    private static ListBackupsResponse page(List<Backup> backups, String lastId) {
        return ListBackupsResponse.newBuilder()
                .addAllBackups(backups)
                .setLastEvaluatedId(lastId)
                .build();
    }

    private Candidates candidates(List<String> archives, List<Backup> running, String after) {
        NavigableMap<String, Supplier<Optional<Backup>>> all = new TreeMap<>();
        running.forEach(backup -> all.put(backup.getId(), () -> Optional.of(backup)));
        List<String> ends = new ArrayList<>();
        OnDemandBackups backups = new OnDemandBackups(context);
        for (String archive : archives) {
            BackupCatalog.Slice slice =
                    context.catalog(archive).slice(after, request.getIncludeUnreadable());
            slice.listing()
                    .ids(request.getTable(), request.getName())
                    .forEach(id -> all.putIfAbsent(id, () -> backups.listed(archive, id)));
            for (Backup each : slice.incomplete()) {
                Backup found = each.toBuilder().setArchive(archive).build();
                all.putIfAbsent(each.getId(), () -> Optional.of(found));
            }
            slice.lastId().ifPresent(ends::add);
        }
        Optional<String> lastId = ends.stream().min(Comparator.naturalOrder());
        all.headMap(after, true).clear();
        lastId.ifPresent(id -> all.tailMap(id, false).clear());
        return new Candidates(all, lastId);
    }

    private boolean matches(Backup backup) {
        boolean mayBeAny = request.getIncludeUnreadable() && !backup.hasTable();
        return backup.getState() != Backup.State.DELETED
                && (mayBeAny
                        || request.getTable().isEmpty()
                        || request.getTable().equals(backup.getTable().getName()))
                && (mayBeAny
                        || request.getName().isEmpty()
                        || request.getName().equals(backup.getName()))
                && (request.getArchive().isEmpty()
                        || request.getArchive().equals(backup.getArchive()))
                && (!request.hasScheduled() || request.getScheduled() == backup.getScheduled())
                && backup.getTimeMs() >= request.getFromMs()
                && (request.getToMs() == 0 || backup.getTimeMs() < request.getToMs());
    }
}
