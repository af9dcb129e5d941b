package io.kvasir.runtime.http;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The size and free space of the file system that holds a data directory.
public class DiskSpace {
    private static final Logger LOG = LoggerFactory.getLogger(DiskSpace.class);

    private final Path directory;

    /// Cached, because the lookup reads the whole mount table.
    private volatile @Nullable FileStore found;

    public DiskSpace(Path directory) {
        this.directory = directory;
    }

    public void bind(MeterRegistry registry) {
        Gauge.builder("kvasir.disk.total.bytes", this, DiskSpace::totalBytes)
                .description("Size of the file system that holds the data")
                .strongReference(true)
                .register(registry);
        Gauge.builder("kvasir.disk.free.bytes", this, DiskSpace::freeBytes)
                .description("Bytes of that file system available to this process")
                .strongReference(true)
                .register(registry);
    }

    /// Returns 0 if the size is unknown.
    public long totalBytes() {
        return read(FileStore::getTotalSpace);
    }

    /// The bytes available to this process; 0 if unknown.
    public long freeBytes() {
        return read(FileStore::getUsableSpace);
    }

    private interface Measure {
        long of(FileStore disk) throws IOException;
    }

    private long read(Measure measure) {
        try {
            FileStore disk = found;
            if (disk == null) {
                disk = Files.getFileStore(directory);
                found = disk;
            }
            return measure.of(disk);
        } catch (IOException e) {
            LOG.debug("cannot read the disk space", e);
            return 0;
        }
    }
}
