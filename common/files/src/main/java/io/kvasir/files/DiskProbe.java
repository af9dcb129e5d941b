package io.kvasir.files;

import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/// A step of a durable write, at which a test can delay the write, fail it, or crash the server.
public enum DiskProbe {
    /// A file is about to be written, renamed, truncated or deleted.
    CHANGING,
    /// A file or directory is about to be synced.
    SYNCING,
    /// It has been synced.
    SYNCED;

    public interface Listener {
        /// @throws IOException to fail the operation
        void reached(DiskProbe step, Path file) throws IOException;
    }

    private static volatile @Nullable Listener listener;

    /// For tests only. The listener runs on the thread that writes; null removes it.
    public static void listen(@Nullable Listener next) {
        listener = next;
    }

    public void reached(Path file) throws IOException {
        Listener present = listener;
        if (present != null) {
            present.reached(this, file);
        }
    }
}
