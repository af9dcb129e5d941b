package io.kvasir.replication;

import io.kvasir.model.Bytes;
import java.io.IOException;

/// A reader of what is left of a group's log files. It changes no file, and blocks on disk I/O.
public interface LogSalvage {
    /// A receiver of the state machine's entries in order, committed or not.
    interface Reader {
        /// @param resumes whether entries are missing between the previous one and this
        void accept(LogPosition position, Bytes entry, boolean resumes);
    }

    /// @param last the last readable entry; `NONE` if there is none
    /// @param missing the number of unreadable entries before it
    record Extent(LogPosition last, long missing) {}

    /// Reads the intact entries after an index.
    Extent read(GroupId group, long after, Reader reader) throws IOException;
}
