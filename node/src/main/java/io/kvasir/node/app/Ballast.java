package io.kvasir.node.app;

import io.kvasir.model.cluster.DiskReserve;
import io.kvasir.runtime.http.DiskSpace;
import java.io.File;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Path;
import java.util.concurrent.ThreadLocalRandom;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A file that occupies disk space in reserve. If another program fills the disk, the node shrinks
/// the file to get space to work with.
public final class Ballast {
    private static final Logger LOG = LoggerFactory.getLogger(Ballast.class);
    private static final int STEP_BYTES = 1 << 20;

    private final File file;

    /// @param directory a node's data directory
    public Ballast(Path directory) {
        file = directory.resolve("ballast").toFile();
    }

    /// On a full disk, releases half of the ballast so that the process can start.
    public void releaseForStart(DiskSpace disk) {
        long bytesMax = DiskReserve.of(disk.totalBytes()).ballastBytes();
        if (disk.freeBytes() < bytesMax * 3 / 8) {
            resize(bytes() - bytesMax / 2);
        }
    }

    long bytes() {
        return file.length();
    }

    /// Shrinks the file at once, or grows it by one step, with data that does not compress.
    void resize(long bytes) {
        if (bytes == bytes()) {
            return;
        }
        try (RandomAccessFile out = new RandomAccessFile(file, "rw")) {
            byte[] more = new byte[Math.clamp(bytes - out.length(), 0, STEP_BYTES)];
            ThreadLocalRandom.current().nextBytes(more);
            out.setLength(Math.clamp(bytes, 0, out.length()));
            out.seek(out.length());
            out.write(more);
        } catch (IOException e) {
            LOG.debug("cannot resize {}", file, e);
        }
    }
}
