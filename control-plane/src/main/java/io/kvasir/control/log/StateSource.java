package io.kvasir.control.log;

import io.kvasir.model.Bytes;
import io.kvasir.replication.LogPosition;
import io.kvasir.replication.Member;
import java.io.IOException;

/// A source of snapshots for a member that has fallen behind.
public interface StateSource {
    /// @param state an encoded snapshot
    /// @param membership the group's members at its position; empty if the sender included none
    record Copy(Bytes state, Bytes membership) {
        public static Copy withoutMembership(byte[] state) {
            return new Copy(Bytes.ofOwned(state), Bytes.EMPTY);
        }
    }

    /// Fetches another member's `ControlStateMachine.copy`, applied up to `atLeast` or later.
    Copy pull(Member source, LogPosition atLeast) throws IOException;
}
