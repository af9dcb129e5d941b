package io.kvasir.archive.store;

import java.io.IOException;
import java.io.InputStream;
import java.util.List;

/// A thread-safe store of objects with keys like `a/b/c`. Methods block. They throw
/// `InvalidArgumentException` for a key that [ObjectKeys] rejects.
public interface ObjectStore extends AutoCloseable {
    /// A listing with more objects fails.
    int LIST_ENTRIES_MAX = 500_000;

    /// @param etag changes when the object is replaced with other content
    record Entry(String key, long bytes, String etag) {}

    /// Creates or replaces an object atomically and durably. It may also exist after a failure.
    void put(String key, byte[] content) throws IOException;

    /// @throws java.nio.file.NoSuchFileException if the object does not exist
    InputStream open(String key) throws IOException;

    /// Reads a whole object.
    ///
    /// @throws java.nio.file.NoSuchFileException if the object does not exist
    default byte[] get(String key, int bytesMax) throws IOException {
        try (InputStream in = open(key)) {
            byte[] content = in.readNBytes(bytesMax);
            if (in.read() >= 0) {
                throw new IOException("object " + key + " has more than " + bytesMax + " bytes");
            }
            return content;
        }
    }

    /// The objects whose keys start with a prefix, ordered by key.
    List<Entry> list(String prefix) throws IOException;

    /// The first keys that start with a prefix, in order, however many there are.
    ///
    /// @param directory ends in a slash, and has no directories below it
    default List<String> firstKeys(String directory, int limit) throws IOException {
        return list(directory).stream().map(Entry::key).limit(limit).toList();
    }

    /// The first keys that start with a prefix and sort after a text, in order. A large listing is
    /// read in parts with it.
    ///
    /// @param directory ends in a slash
    default List<String> keysAfter(String directory, String after, int limit) throws IOException {
        return list(directory).stream()
                .map(Entry::key)
                .filter(key -> key.compareTo(after) > 0)
                .limit(limit)
                .toList();
    }

    /// The sorted names, without slashes, of the directories directly below a prefix.
    ///
    /// @param prefix empty, or ending in a slash
    default List<String> directories(String prefix) throws IOException {
        return list(prefix).stream()
                .map(entry -> entry.key().substring(prefix.length()))
                .filter(rest -> rest.contains("/"))
                .map(rest -> rest.substring(0, rest.indexOf('/')))
                .distinct()
                .sorted()
                .toList();
    }

    /// Deletes an object, if it exists.
    void delete(String key) throws IOException;

    /// Deletes the objects with which other tools have marked a directory, or one below it.
    /// Listings omit them.
    ///
    /// @param directory ends in a slash, and has no other objects left
    default void deleteFolders(String directory) throws IOException {}

    @Override
    default void close() {}
}
