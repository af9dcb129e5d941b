package io.kvasir.control.log;

import java.io.IOException;

/// The place of a control plane's latest snapshot.
public interface SnapshotStore {
    /// @return `Applied.NOTHING` if none was written
    Applied read() throws IOException;

    /// Durable when this returns.
    void write(Applied applied) throws IOException;
}
