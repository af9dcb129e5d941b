package io.kvasir.node.store;

import io.kvasir.model.Bytes;
import io.kvasir.model.key.KeyRange;
import java.io.IOException;
import java.util.List;

/// A reader of what is left of a damaged store. It changes no data, and blocks on disk I/O.
public interface StoreSalvage {
    /// The unreadable parts of a store.
    ///
    /// @param ranges the store keys whose records may be lost, outdated, or back from deletion
    /// @param records an estimate of the unreadable records; positive if there is a range
    record Loss(List<KeyRange> ranges, long records) {
        public boolean touches(Space space) {
            return ranges.stream().anyMatch(space.all()::overlaps);
        }
    }

    /// A receiver of records in key order.
    interface Sink {
        /// @param current false if a later write or deletion may be unreadable
        void accept(Bytes key, Bytes value, boolean current) throws IOException;
    }

    /// Reads all files.
    ///
    /// @throws StoreClosedException if the store is dropped or the node stops meanwhile
    Loss survey();

    /// Reads the newest readable version of every record in a range, as of one moment.
    ///
    /// @throws StoreClosedException like [#survey]
    Loss read(KeyRange range, Sink sink) throws IOException;
}
