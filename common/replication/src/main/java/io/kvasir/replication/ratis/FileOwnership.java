package io.kvasir.replication.ratis;

import java.io.IOException;

/// A replica's right to write its group's files, which ends with its removal.
///
/// The files are named after the group alone, and a removal does not wait for the replica's
/// snapshot transfer, which can take hours. When that ends, the files are gone, or belong to a new
/// replica of the group. Writing outdated members there could later form a second quorum.
final class FileOwnership {
    private boolean ended;

    /// Runs a write unless the ownership has ended.
    synchronized void ifOwned(Runnable write) {
        if (!ended) {
            write.run();
        }
    }

    /// Waits for a running write. None begins afterwards.
    synchronized void end() {
        ended = true;
    }

    /// If this returns, no earlier write was skipped.
    synchronized void require() throws IOException {
        if (ended) {
            throw new IOException("the replica was removed before its snapshot arrived");
        }
    }
}
