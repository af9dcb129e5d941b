package io.kvasir.jobs.backup;

import io.kvasir.archive.format.BackupCatalog;
import io.kvasir.archive.format.BackupStore;
import io.kvasir.archive.format.ReadAhead;
import io.kvasir.archive.format.TableArchive;
import io.kvasir.jobs.Jobs;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.model.table.SystemTableNames;
import io.kvasir.routing.Caller;
import io.kvasir.routing.bulk.BulkStorage;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.function.LongToIntFunction;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/// The ports and tuning of backups.
///
/// @param currentStores by archive name, the default first
/// @param interval the time between two log segments
/// @param parts the number of jobs for so many bytes
public record BackupContext(
        SourceTables tables,
        BulkStorage storage,
        Jobs jobs,
        Supplier<SequencedMap<String, BackupStore>> currentStores,
        RandomGenerator random,
        Duration interval,
        LongToIntFunction parts) {
    /// A context whose archives never change.
    public BackupContext(
            SourceTables tables,
            BulkStorage storage,
            Jobs jobs,
            SequencedMap<String, BackupStore> stores,
            RandomGenerator random,
            Duration interval,
            LongToIntFunction parts) {
        this(tables, storage, jobs, () -> stores, random, interval, parts);
    }

    SequencedMap<String, BackupStore> stores() {
        return currentStores.get();
    }

    long nowMs() {
        return jobs.now().toEpochMilli();
    }

    /// Checks an archive name, and replaces an empty one by the default.
    String archive(String name) {
        return archive(name, stores());
    }

    private static String archive(String name, SequencedMap<String, BackupStore> stores) {
        if (stores.isEmpty()) {
            throw new RequestFailedException(
                    ErrorCode.RECOVERY_UNAVAILABLE,
                    "no archive is configured; set the router setting archives, for example to backups=file:/mnt/backups");
        }
        if (!name.isEmpty() && !stores.containsKey(name)) {
            throw new RequestFailedException(
                    ErrorCode.INVALID_ARGUMENT,
                    "'"
                            + name
                            + "' is not a configured archive; the router setting archives has: "
                            + String.join(", ", stores.keySet()));
        }
        return name.isEmpty() ? stores.firstEntry().getKey() : name;
    }

    /// @param filter empty for all archives
    List<String> archives(String filter) {
        return filter.isEmpty() ? List.copyOf(stores().keySet()) : List.of(archive(filter));
    }

    BackupStore store(String archive) {
        SequencedMap<String, BackupStore> stores = stores();
        return Objects.requireNonNull(stores.get(archive(archive, stores)));
    }

    /// For reads of several archives, which share the limit of the first.
    ReadAhead readAhead(List<String> archives) {
        return archives.isEmpty() ? ReadAhead.NONE : store(archives.getFirst()).readAhead();
    }

    BackupCatalog catalog(String archive) {
        return new BackupCatalog(store(archive));
    }

    TableArchive tableArchive(String archive, String tableId) {
        return new TableArchive(store(archive), tableId);
    }

    /// Returns the table with this id, if it is being archived there.
    Optional<LiveTable> archiving(String name, String id, String archive) {
        return tables.find(name)
                .filter(table -> table.id().equals(id) && table.archive().equals(archive));
    }

    LiveTable existing(String name, Caller caller) {
        return tables.describe(name, caller)
                .filter(table -> !SystemTableNames.contains(name))
                .orElseThrow(() ->
                        new RequestFailedException(
                                ErrorCode.TABLE_NOT_FOUND, "Table not found: " + name));
    }
}
