package io.kvasir.jobs.backup;

import com.google.common.base.Throwables;
import io.kvasir.archive.store.Archive;
import io.kvasir.archive.store.Archives;
import io.kvasir.archive.store.DirectoryObjectStore;
import io.kvasir.archive.store.ObjectStore;
import io.kvasir.jobs.Jobs;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;

/// An archive directory whose volume may hang or be absent. Calls fail after a timeout, so that a
/// job gives up its lease. They also fail unless the directory is on its [ArchiveVolume].
public final class MountedDirectory implements ObjectStore {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    /// A thread that hangs in the file system cannot be stopped.
    private static final int THREADS_MAX = 64;

    private final DirectoryObjectStore directory;
    private final ArchiveVolume volume;
    private final Consumer<Path> rootCheck;
    private final Duration timeout;
    private final ExecutorService threads =
            new ThreadPoolExecutor(
                    0,
                    THREADS_MAX,
                    1,
                    TimeUnit.MINUTES,
                    new SynchronousQueue<>(),
                    Thread.ofPlatform().daemon().name("kvasir-archive-", 0).factory());

    MountedDirectory(
            DirectoryObjectStore directory, Jobs jobs, Consumer<Path> rootCheck, Duration timeout) {
        this.directory = directory;
        this.volume = new ArchiveVolume(directory, jobs);
        this.rootCheck = rootCheck;
        this.timeout = timeout;
    }

    /// Replaces the stores of the archives that are directories.
    ///
    /// @param rootCheck runs before each call, and throws to reject it
    public static Archives guard(Archives archives, Jobs jobs, Consumer<Path> rootCheck) {
        return new Archives(
                archives.all().stream()
                        .map(archive ->
                                archive.store() instanceof DirectoryObjectStore directory
                                        ? new Archive(
                                                archive.name(),
                                                new MountedDirectory(
                                                        directory, jobs, rootCheck, TIMEOUT),
                                                archive.keyFile())
                                        : archive)
                        .toList());
    }

    @Override
    public void put(String key, byte[] content) throws IOException {
        timed(() -> {
            rootCheck.accept(directory.root());
            volume.put(key, content);
            return true;
        });
    }

    @Override
    public InputStream open(String key) throws IOException {
        InputStream file = mounted(key, store -> store.open(key));
        return new FilterInputStream(file) {
            @Override
            public int read() throws IOException {
                return timed(file::read);
            }

            @Override
            public int read(byte[] into, int offset, int length) throws IOException {
                return timed(() -> file.read(into, offset, length));
            }

            @Override
            public void close() throws IOException {
                timed(() -> {
                    file.close();
                    return true;
                });
            }
        };
    }

    @Override
    public byte[] get(String key, int bytesMax) throws IOException {
        return mounted(key, store -> store.get(key, bytesMax));
    }

    @Override
    public List<Entry> list(String prefix) throws IOException {
        return mounted(prefix, store -> store.list(prefix));
    }

    @Override
    public List<String> firstKeys(String parent, int limit) throws IOException {
        return mounted(parent, store -> store.firstKeys(parent, limit));
    }

    @Override
    public List<String> keysAfter(String parent, String after, int limit) throws IOException {
        return mounted(parent, store -> store.keysAfter(parent, after, limit));
    }

    @Override
    public List<String> directories(String prefix) throws IOException {
        return mounted(prefix, store -> store.directories(prefix));
    }

    @Override
    public void delete(String key) throws IOException {
        mounted(
                key,
                store -> {
                    store.delete(key);
                    return true;
                });
    }

    private <T> T mounted(String key, ArchiveVolume.Access<T> access) throws IOException {
        return timed(() -> {
            rootCheck.accept(directory.root());
            return volume.access(key, access);
        });
    }

    private <T> T timed(Callable<T> call) throws IOException {
        Future<T> result;
        try {
            result = threads.submit(call);
        } catch (RejectedExecutionException e) {
            throw new IOException(
                    "the archive " + directory + " has " + THREADS_MAX + " unfinished calls", e);
        }
        try {
            return result.get(timeout.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException e) {
            Throwable cause = Objects.requireNonNullElse(e.getCause(), e);
            Throwables.throwIfInstanceOf(cause, IOException.class);
            Throwables.throwIfUnchecked(cause);
            throw new IOException(cause);
        } catch (TimeoutException e) {
            throw new IOException(
                    "the archive "
                            + directory
                            + " did not respond within "
                            + timeout.toSeconds()
                            + " s",
                    e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted while waiting for the archive " + directory, e);
        } finally {
            result.cancel(true);
        }
    }

    @Override
    public void close() {
        threads.shutdownNow();
    }

    @Override
    public String toString() {
        return directory.toString();
    }
}
