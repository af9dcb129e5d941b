package io.kvasir.node.store.rocksdb;

import io.kvasir.runtime.lifecycle.NativeDirectory;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.rocksdb.NativeLibraryLoader;
import org.rocksdb.RocksDB;

/// The loader of RocksDB's native library. By default, RocksDB extracts it to the temporary
/// directory, and each killed process leaves 17 MB behind. This loader deletes the file right after
/// loading it if the operating system allows that, or else at process exit.
public final class NativeLibrary {
    private NativeLibrary() {}

    /// Loads the library. Idempotent, and must precede any other use of RocksDB.
    ///
    /// @throws UncheckedIOException if no directory is writable and allows execution
    public static void load() {
        try {
            Path directory = Files.createTempDirectory(parent(), "kvasir-rocksdb-");
            try {
                NativeLibraryLoader.getInstance().loadLibrary(directory.toString());
            } finally {
                discard(directory);
            }
        } catch (IOException e) {
            throw new UncheckedIOException("cannot load RocksDB's native library: " + e, e);
        }
        // RocksDB's own loader finds the library loaded, and only updates its state.
        RocksDB.loadLibrary();
    }

    private static Path parent() throws IOException {
        return NativeDirectory.prepare()
                .orElseThrow(() ->
                        new IOException(
                                "each of %s is read-only or mounted noexec; name another directory with -Djava.io.tmpdir=DIR in KVASIR_JAVA_OPTS"
                                        .formatted(NativeDirectory.candidates())));
    }

    private static void discard(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            for (Path file : files.toList()) {
                Files.deleteIfExists(file);
            }
        }
        Files.deleteIfExists(directory);
    }
}
