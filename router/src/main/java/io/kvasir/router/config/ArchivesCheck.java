package io.kvasir.router.config;

import io.kvasir.archive.format.BackupStore;
import io.kvasir.archive.format.ConfigCopies;
import io.kvasir.archive.store.Archive;
import io.kvasir.archive.store.Archives;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.table.Table;
import io.kvasir.proto.Errors;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/// A check of a new value of the setting `archives`, before all routers switch to it.
public final class ArchivesCheck {
    private static final long PROBE_SECONDS = 8;

    private ArchivesCheck() {}

    /// @throws InvalidArgumentException if an archive is invalid, one that is in use is missing, or
    ///   the default one cannot be listed
    public static void require(List<String> setting, Iterable<Table> tables) {
        try (Archives archives = Archives.parse(setting)) {
            List<String> names = archives.all().stream().map(Archive::name).toList();
            for (Table table : tables) {
                String used =
                        table.managed().recovery().map(recovery -> recovery.archive()).orElse("");
                if (!used.isEmpty() && !names.contains(used)) {
                    throw new InvalidArgumentException(
                            "table %s uses the archive %s for point-in-time recovery; keep that archive, or switch the recovery off first"
                                    .formatted(table.name(), used));
                }
            }
            List<BackupStore> stores = archives.all().stream().map(BackupStore::of).toList();
            if (!stores.isEmpty()) {
                probe(names.getFirst(), stores.getFirst());
            }
        }
    }

    /// Uses a platform thread, because a file system can hang.
    private static void probe(String name, BackupStore store) {
        String problem =
                CompletableFuture.supplyAsync(
                                () -> ConfigCopies.clusters(store),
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
                    "the router cannot list the archive " + name + ": " + problem);
        }
    }
}
