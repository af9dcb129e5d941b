package io.kvasir.replication.log;

import static java.util.Objects.requireNonNull;

import io.kvasir.files.DiskProbe;
import io.kvasir.files.DurableFiles;
import io.kvasir.model.Safeguard;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.jspecify.annotations.Nullable;

/// A log file that is open for writing. Only the writer thread appends; any thread may sync.
public final class LogFile implements Closeable {
    private final Path path;
    private final String name;
    private final byte[] nameBytes;
    private final FileChannel channel;
    private volatile long length;
    private long forced;

    /// The first sync failure. Its data may be lost even if a later sync succeeds.
    private @Nullable IOException failure;

    private LogFile(Path root, String name, FileChannel channel, long length) {
        this.path = root.resolve(name);
        this.name = name;
        this.nameBytes = name.getBytes(StandardCharsets.UTF_8);
        this.channel = channel;
        this.length = length;
    }

    /// Creates the file. Its first bytes and its directory entry are durable on return.
    ///
    /// @param name the path relative to `root`, which identifies the file in the journal
    static LogFile create(Path root, String name, ByteBuffer first) throws IOException {
        FileChannel channel =
                FileChannel.open(
                        root.resolve(name),
                        StandardOpenOption.CREATE_NEW,
                        StandardOpenOption.WRITE);
        LogFile file = new LogFile(root, name, channel, 0);
        file.append(first);
        file.force();
        DurableFiles.syncDirectory(requireNonNull(root.resolve(name).getParent()));
        return file;
    }

    /// Opens an existing file for appending. Its content must already be durable, because a sync
    /// here would not repair an earlier failed sync. Its length is durable on return.
    static LogFile open(Path root, String name) throws IOException {
        FileChannel channel = FileChannel.open(root.resolve(name), StandardOpenOption.WRITE);
        LogFile file = new LogFile(root, name, channel, channel.size());
        file.force();
        return file;
    }

    String name() {
        return name;
    }

    byte[] nameBytes() {
        return nameBytes;
    }

    long length() {
        return length;
    }

    void append(ByteBuffer bytes) throws IOException {
        length = write(path, channel, bytes, length);
    }

    /// Makes all appended data durable.
    ///
    /// @throws IOException if this or any earlier sync failed
    synchronized void force() throws IOException {
        if (failure != null) {
            throw new IOException("an earlier sync of " + name + " failed", failure);
        }
        long upTo = length;
        if (forced < upTo) {
            try {
                sync(path, channel);
            } catch (IOException e) {
                failure = e;
                throw e;
            }
            forced = upTo;
        }
    }

    synchronized long forced() {
        return forced;
    }

    @Override
    public void close() throws IOException {
        try {
            force();
        } finally {
            channel.close();
        }
    }

    /// @return the position after the written bytes
    static long write(Path path, FileChannel channel, ByteBuffer bytes, long position)
            throws IOException {
        DiskProbe.CHANGING.reached(path);
        long next = position;
        while (bytes.hasRemaining()) {
            next += channel.write(bytes, next);
        }
        return next;
    }

    static void sync(Path path, FileChannel channel) throws IOException {
        if (!Safeguard.LOG_SYNC.isOff()) {
            DiskProbe.SYNCING.reached(path);
            channel.force(false);
            DiskProbe.SYNCED.reached(path);
        }
    }
}
