package io.kvasir.control.log;

import io.kvasir.replication.LogPosition;
import io.kvasir.replication.Member;
import java.io.IOException;

/// A source of snapshots for a member that has fallen behind.
public interface StateSource {
    /// Fetches another member's `ControlStateMachine.copy`, applied up to `atLeast` or later.
    byte[] pull(Member source, LogPosition atLeast) throws IOException;
}
