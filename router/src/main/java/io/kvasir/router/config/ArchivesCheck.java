package io.kvasir.router.config;

import io.kvasir.archive.format.BackupStore;
import io.kvasir.archive.format.ConfigCopies;
import io.kvasir.archive.format.PlainObjects;
import io.kvasir.archive.format.TableArchive;
import io.kvasir.archive.store.Archive;
import io.kvasir.archive.store.Archives;
import io.kvasir.archive.store.DirectoryObjectStore;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.table.Table;
import io.kvasir.proto.Errors;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/// A check of a new value of the setting `archives`, before all routers switch to it.
public final class ArchivesCheck {
    private static final long PROBE_SECONDS = 8;

    private ArchivesCheck() {}

    /// @throws InvalidArgumentException if an archive is unusable, or would lose its encryption or
    ///   the history of a table
    public static void require(
            List<String> before,
            List<String> after,
            Collection<Table> tables,
            PrivateFiles excluded) {
        Map<String, List<Table>> users = byArchive(tables);
        try (Archives old = Archives.parse(before);
                Archives next = Archives.parse(after)) {
            for (int i = 0; i < after.size(); i++) {
                Archive archive = next.all().get(i);
                if (archive.store() instanceof DirectoryObjectStore directory) {
                    probe(archive, () -> excluded.requireApart(directory.root()));
                }
                // If the change adds a key, the archive is sealed only afterwards.
                BackupStore store = BackupStore.of(archive).with(PlainObjects.ALL);
                if (!store.isEncrypted()
                        && old.all().stream()
                                .anyMatch(each ->
                                        each.name().equals(archive.name())
                                                && each.keyFile().isPresent())) {
                    throw new InvalidArgumentException(
                            "the archive "
                                    + archive.name()
                                    + " is encrypted; keep its key-file, or use another name");
                }
                List<Table> archived = users.remove(archive.name());
                if (archived != null && !before.contains(after.get(i))) {
                    probe(archive, () -> requireHistory(store, archived));
                } else if (i == 0) {
                    probe(archive, () -> ConfigCopies.clusters(store));
                }
            }
        }
        users.forEach((name, archived) -> {
            throw new InvalidArgumentException(
                    "table %s uses the archive %s for point-in-time recovery; keep that archive, or switch the recovery off first"
                            .formatted(archived.getFirst().name(), name));
        });
    }

    private static Map<String, List<Table>> byArchive(Collection<Table> tables) {
        return tables.stream()
                .filter(table -> table.managed().recovery().isPresent())
                .collect(
                        Collectors.groupingBy(
                                table -> table.managed().recovery().orElseThrow().archive(),
                                HashMap::new,
                                Collectors.toList()));
    }

    /// One readable manifest shows that the location and the key are right.
    private static void requireHistory(BackupStore store, List<Table> tables) {
        if (tables.stream()
                .map(table -> new TableArchive(store, table.id()))
                .allMatch(table -> table.withTimeline(table::newestManifest).isEmpty())) {
            throw new InvalidArgumentException(
                    "it lacks the point-in-time recovery of table "
                            + tables.getFirst().name()
                            + "; copy the archive there, or switch the recovery off first");
        }
    }

    /// Uses a platform thread, because a file system can hang.
    private static void probe(Archive archive, Runnable read) {
        String problem =
                CompletableFuture.runAsync(
                                read,
                                Thread.ofPlatform().daemon().name("kvasir-archive-probe")::start)
                        .handle((_, failure) ->
                                failure == null
                                        ? ""
                                        : String.valueOf(Errors.cause(failure).getMessage()))
                        .completeOnTimeout(
                                "no response within " + PROBE_SECONDS + " s",
                                PROBE_SECONDS,
                                TimeUnit.SECONDS)
                        .join();
        if (!problem.isEmpty()) {
            throw new InvalidArgumentException(
                    "the router cannot use the archive " + archive.name() + ": " + problem);
        }
    }
}
