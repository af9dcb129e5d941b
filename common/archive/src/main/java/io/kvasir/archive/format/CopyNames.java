package io.kvasir.archive.format;

import io.kvasir.archive.store.NoSuchBucketException;
import java.io.UncheckedIOException;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Pattern;

/// The names of one cluster's copies of its map, or of its configuration. A name is `VERSION` in
/// the cluster's first history, and `hHISTORY-VERSION` in a later one, so names sort by history
/// first.
record CopyNames(BackupStore archive, String directory) {
    static final Pattern NAME = Pattern.compile("(h[0-9a-f]{16}-)?[0-9a-f]{16}");

    /// Of each history.
    private static final int COPIES_MAX = 3;

    private static final int LISTINGS_MAX = 4;

    /// A missing bucket is empty. Some stores create it with the first write.
    static List<String> list(BackupStore archive, String directory) {
        try {
            return archive.list(directory);
        } catch (UncheckedIOException e) {
            if (e.getCause() instanceof NoSuchBucketException) {
                return List.of();
            }
            throw e;
        }
    }

    String name(long history, long version) {
        return directory
                + (history == 0 ? "" : "h" + BackupStore.hex(history) + "-")
                + BackupStore.hex(version);
    }

    /// Reads the newest copy up to a history, with a new listing if it was replaced meanwhile.
    <T> Optional<T> newest(long historyMax, Function<String, T> reader) {
        for (int listings = 1; ; listings++) {
            try {
                return newestFirst().stream()
                        .filter(name -> history(name) <= historyMax)
                        .findFirst()
                        .map(directory::concat)
                        .map(reader);
            } catch (CorruptArchiveException e) {
                if (listings == LISTINGS_MAX) {
                    throw e;
                }
            }
        }
    }

    List<Long> histories() {
        return newestFirst().stream().map(CopyNames::history).distinct().toList();
    }

    void deleteOldest(long history) {
        newestFirst().stream()
                .filter(name -> history(name) == history)
                .skip(COPIES_MAX)
                .forEach(name -> archive.delete(directory + name));
    }

    void deleteBefore(long history) {
        newestFirst().stream()
                .filter(name -> history(name) < history)
                .forEach(name -> archive.delete(directory + name));
    }

    private List<String> newestFirst() {
        return archive.list(directory).reversed().stream().filter(NAME.asMatchPredicate()).toList();
    }

    private static long history(String name) {
        return name.startsWith("h") ? HexFormat.fromHexDigitsToLong(name, 1, name.indexOf('-')) : 0;
    }
}
