package io.kvasir.cli.backup;

import io.kvasir.archive.format.BackupCatalog;
import io.kvasir.client.Backups;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.proto.v1.Backup;
import io.kvasir.proto.v1.ListBackupsRequest;
import java.util.List;
import java.util.Optional;

/// The look-up of backups by ID, ARN or name.
public final class BackupNames {
    public static final String FORMS = "A backup's ID, ARN or name.";

    private BackupNames() {}

    /// The ID that the text holds; empty if it is a name.
    static Optional<String> id(String text) {
        return Optional.of(text.substring(text.lastIndexOf('/') + 1)).filter(BackupCatalog::isId);
    }

    /// @param table restricts a name to one table's backups; may be empty
    /// @throws InvalidArgumentException unless the text identifies one backup
    public static String id(Backups backups, String text, String table) {
        return id(text).orElseGet(() -> {
            List<Backup> found = all(backups, text, table);
            if (found.size() > 1) {
                throw new InvalidArgumentException(
                        found.size()
                                + " backups are named '"
                                + text
                                + "'; use an ID from: kvasir backup list");
            }
            return found.getFirst().getId();
        });
    }

    /// @throws InvalidArgumentException if no backup has the name
    static List<Backup> all(Backups backups, String text, String table) {
        Optional<String> id = id(text);
        if (id.isPresent()) {
            return List.of(backups.describe(id.get()));
        }
        // An empty filter would match every backup.
        List<Backup> found =
                text.isEmpty()
                        ? List.of()
                        : backups.list(
                                ListBackupsRequest.newBuilder()
                                        .setName(text)
                                        .setTable(table)
                                        .build());
        if (found.isEmpty()) {
            throw new InvalidArgumentException(
                    "no backup "
                            + (table.isEmpty() ? "" : "of " + table + " ")
                            + "has the ID or name '"
                            + text
                            + "'; see: kvasir backup list");
        }
        return found;
    }
}
