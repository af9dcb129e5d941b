package io.kvasir.archive.text;

import java.io.IOException;
import java.util.List;
import java.util.Optional;

/// The records of a file, in order.
public interface RecordSource {
    /// The next record; empty at the end.
    ///
    /// @throws IOException if the rest of the input is unreadable; the message says why
    public Optional<SourceRecord> next() throws IOException;

    /// Warnings about data in the records so far that was changed, left out or possibly misread.
    default List<String> remarks() {
        return List.of();
    }
}
