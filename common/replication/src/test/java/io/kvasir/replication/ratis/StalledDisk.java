package io.kvasir.replication.ratis;

import io.kvasir.replication.log.LogBatch;
import io.kvasir.replication.log.LogWriter;
import java.io.IOException;
import java.util.concurrent.CountDownLatch;

/// A fake log that blocks the shared writer thread, like a stalled disk.
final class StalledDisk implements LogWriter.Log {
    private final CountDownLatch stalled = new CountDownLatch(1);
    private final CountDownLatch works = new CountDownLatch(1);

    /// The writer is blocked when this returns.
    StalledDisk(LogWriter writer) throws InterruptedException {
        writer.turns(this).request();
        stalled.await();
    }

    @Override
    public boolean write(LogBatch batch) throws IOException {
        stalled.countDown();
        try {
            works.await();
            return false;
        } catch (InterruptedException e) {
            throw new IOException(e);
        }
    }

    void goOn() {
        works.countDown();
    }

    @Override
    public void synced() {}

    @Override
    public void failed(Throwable cause) {}
}
