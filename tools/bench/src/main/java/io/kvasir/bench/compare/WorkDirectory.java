package io.kvasir.bench.compare;

import io.kvasir.bench.process.ServerWatchdog;
import io.kvasir.runtime.file.DirectoryContent;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// The working directory for the data of the servers that a command starts.
public final class WorkDirectory {
    @Option(
            names = "--dir",
            paramLabel = "DIR",
            description = "Directory for server data, removed at the end (default: temporary).")
    private @Nullable Path directory;

    /// Runs `work`, then stops the servers and removes the directory. The cleanup also runs if the
    /// process is terminated.
    ///
    /// @param path the directory
    /// @param stop stops the servers; does nothing if none is running
    /// @param checkRunning see [ServerWatchdog]
    public void during(Path path, Runnable stop, Runnable checkRunning, Work work)
            throws Exception {
        Thread ending = Thread.ofPlatform().name("bench-stop").unstarted(() -> clear(path, stop));
        Runtime.getRuntime().addShutdownHook(ending);
        try {
            ServerWatchdog.run(
                    checkRunning,
                    () -> {
                        work.run();
                        return true;
                    });
        } finally {
            clear(path, stop);
            forget(ending);
        }
    }

    private static void forget(Thread ending) {
        try {
            Runtime.getRuntime().removeShutdownHook(ending);
        } catch (IllegalStateException progress) {
            // The process is already shutting down.
            return;
        }
    }

    public interface Work {
        void run() throws Exception;
    }

    /// Returns a dedicated directory under `--dir`, or a temporary one. It is created on first
    /// write, so a rejected command leaves nothing behind.
    public Path path(String name) {
        return directory == null
                ? Path.of(System.getProperty("java.io.tmpdir"), name + "-" + UUID.randomUUID())
                        .toAbsolutePath()
                : directory.toAbsolutePath().resolve(name);
    }

    /// Synchronized because on shutdown the work ends with its servers and cleans up too.
    private static synchronized void clear(Path path, Runnable stop) {
        stop.run();
        try {
            DirectoryContent.delete(path);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
