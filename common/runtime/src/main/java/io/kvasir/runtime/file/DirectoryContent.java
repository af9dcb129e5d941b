package io.kvasir.runtime.file;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Recursive operations on directories. Symbolic links are removed, not followed.
public final class DirectoryContent {
    private DirectoryContent() {}

    /// Creates a working directory that the command may later delete recursively.
    ///
    /// @param within the parent directory; null for the system's temporary directory
    /// @param name the prefix of its name
    public static Path newDirectory(@Nullable Path within, String name) throws IOException {
        return within == null
                ? Files.createTempDirectory(name + "-")
                : Files.createTempDirectory(Files.createDirectories(within), name + "-");
    }

    public static void delete(Path directory) throws IOException {
        if (!Files.exists(directory)) {
            return;
        }
        try (Stream<Path> walk = Files.walk(directory)) {
            for (Path path : walk.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(path);
            }
        }
    }
}
