package io.kvasir.runtime.file;

import io.kvasir.model.error.InvalidArgumentException;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/// An exclusive lock on a data directory. The operating system releases it when the process exits
/// for any reason.
public final class DirectoryLock implements AutoCloseable {
    private static final String FILE = "lock";

    // The holder locks two bytes of the file. The first decides who owns the directory. [#isTaken]
    // briefly locks only the second, so that a probe cannot make a starting process believe that
    // the directory is in use.
    private static final long OWNED_BYTE = 0;
    private static final long PROBED_BYTE = 1;

    private final FileChannel channel;

    private DirectoryLock(FileChannel channel) {
        this.channel = channel;
    }

    /// @throws InvalidArgumentException if another process holds the lock
    public static DirectoryLock take(Path directory) throws IOException {
        FileChannel channel =
                FileChannel.open(
                        directory.resolve(FILE),
                        StandardOpenOption.CREATE,
                        StandardOpenOption.WRITE);
        if (channel.tryLock(OWNED_BYTE, 1, false) == null) {
            channel.close();
            throw new InvalidArgumentException(
                    "another process is using the data directory "
                            + directory
                            + "; stop it, or use another --data directory");
        }
        channel.lock(PROBED_BYTE, 1, false);
        return new DirectoryLock(channel);
    }

    /// Whether a process holds the lock; false if the directory cannot be read. The holder itself
    /// must not call this, because closing any channel of a file releases a process's locks on it.
    public static boolean isTaken(Path directory) {
        try (FileChannel probe = FileChannel.open(directory.resolve(FILE))) {
            return probe.tryLock(PROBED_BYTE, 1, true) == null;
        } catch (OverlappingFileLockException e) {
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    @Override
    public void close() throws IOException {
        channel.close();
    }
}
