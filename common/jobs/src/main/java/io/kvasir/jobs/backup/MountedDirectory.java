package io.kvasir.jobs.backup;

import com.google.common.base.Throwables;
import com.google.common.hash.Hashing;
import io.kvasir.archive.format.MapCopies;
import io.kvasir.archive.store.Archive;
import io.kvasir.archive.store.Archives;
import io.kvasir.archive.store.DirectoryObjectStore;
import io.kvasir.archive.store.ObjectStore;
import io.kvasir.jobs.Jobs;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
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
/// job gives up its lease. They also fail if the directory is empty although the cluster has
/// written to it, because new objects would land on the router's own disk.
public final class MountedDirectory implements ObjectStore {
    private static final String KIND = "archive";
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    /// A thread that hangs in the file system cannot be stopped.
    private static final int THREADS_MAX = 64;

    private final ObjectStore directory;
    private final Callable<Boolean> isBare;
    private final Jobs jobs;
    private final Duration timeout;
    private final ExecutorService threads =
            new ThreadPoolExecutor(
                    0,
                    THREADS_MAX,
                    1,
                    TimeUnit.MINUTES,
                    new SynchronousQueue<>(),
                    Thread.ofPlatform().daemon().name("kvasir-archive-", 0).factory());
    private volatile boolean isRecorded;

    MountedDirectory(ObjectStore directory, Callable<Boolean> isBare, Jobs jobs, Duration timeout) {
        this.isBare = isBare;
        this.directory = directory;
        this.jobs = jobs;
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
                                                of(directory, jobs, rootCheck),
                                                archive.keyFile())
                                        : archive)
                        .toList());
    }

    private static MountedDirectory of(
            DirectoryObjectStore directory, Jobs jobs, Consumer<Path> rootCheck) {
        Callable<Boolean> isBare =
                () -> {
                    rootCheck.accept(directory.root());
                    return directory.isBare();
                };
        return new MountedDirectory(directory, isBare, jobs, TIMEOUT);
    }

    /// Copies of the map do not count as use: a cluster without jobs has no table to record it in.
    @Override
    public void put(String key, byte[] content) throws IOException {
        mounted(() -> {
            directory.put(key, content);
            return true;
        });
        if (!isRecorded && !key.startsWith(MapCopies.ROOT)) {
            jobs.record(KIND, id());
            isRecorded = true;
        }
    }

    @Override
    public InputStream open(String key) throws IOException {
        InputStream file = mounted(() -> directory.open(key));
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
        return mounted(() -> directory.get(key, bytesMax));
    }

    @Override
    public List<Entry> list(String prefix) throws IOException {
        return mounted(() -> directory.list(prefix));
    }

    @Override
    public List<String> firstKeys(String parent, int limit) throws IOException {
        return mounted(() -> directory.firstKeys(parent, limit));
    }

    @Override
    public List<String> keysAfter(String parent, String after, int limit) throws IOException {
        return mounted(() -> directory.keysAfter(parent, after, limit));
    }

    @Override
    public List<String> directories(String prefix) throws IOException {
        return mounted(() -> directory.directories(prefix));
    }

    @Override
    public void delete(String key) throws IOException {
        mounted(() -> {
            directory.delete(key);
            return true;
        });
    }

    private <T> T mounted(Callable<T> call) throws IOException {
        if (timed(isBare) && (isRecorded || jobs.get(KIND, id()).isPresent())) {
            throw new IOException(
                    "the archive "
                            + directory
                            + " is empty, although this cluster has written to it. Mount its volume, or create any file in it to start a new archive there");
        }
        return timed(call);
    }

    private String id() {
        return Hashing.sha256().hashString(directory.toString(), StandardCharsets.UTF_8).toString();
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
