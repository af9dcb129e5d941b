package io.kvasir.node.store.rocksdb;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.kvasir.model.Bytes;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/// A search of a live directory's raw bytes for a value.
public final class FileSearch {
    private FileSearch() {}

    /// Random bytes, which compression stores as they are.
    public static Bytes secret(long seed, int length) {
        byte[] bytes = new byte[length];
        new SplittableRandom(seed).nextBytes(bytes);
        return Bytes.ofOwned(bytes);
    }

    /// Returns the files that contain 16 bytes from the middle of a value. A file that disappears
    /// meanwhile may have been renamed, so the search then starts again.
    public static List<String> holding(Path directory, Bytes value) {
        String wanted = new String(value.array(), value.length() / 2 - 8, 16, ISO_8859_1);
        while (true) {
            try {
                List<String> found = new ArrayList<>();
                search(directory.toFile(), wanted, found);
                return found;
            } catch (NoSuchFileException _) {
                Thread.onSpinWait();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    private static void search(File file, String wanted, List<String> found) throws IOException {
        File[] children = file.listFiles();
        if (children != null) {
            for (File child : children) {
                search(child, wanted, found);
            }
        } else if (!file.getName().equals("ballast")
                && Files.readString(file.toPath(), ISO_8859_1).contains(wanted)) {
            found.add(file.toString());
        }
    }
}
