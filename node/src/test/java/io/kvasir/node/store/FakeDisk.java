package io.kvasir.node.store;

import io.kvasir.runtime.http.DiskSpace;
import java.nio.file.Path;

/// A disk of 200 MB, with a reserve of 50 MB, whose free space the test sets.
public final class FakeDisk extends DiskSpace {
    private volatile long freeBytes = totalBytes();

    public FakeDisk() {
        super(Path.of(""));
    }

    public void setFreeMegabytes(long megabytes) {
        freeBytes = megabytes << 20;
    }

    @Override
    public long totalBytes() {
        return 200L << 20;
    }

    @Override
    public long freeBytes() {
        return freeBytes;
    }
}
