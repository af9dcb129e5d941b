package io.kvasir.routing.execute;

import io.kvasir.model.error.RequestFailure;
import io.kvasir.model.partition.Epoch;
import io.kvasir.model.partition.PartitionId;
import io.kvasir.proto.internal.v1.ReadResponse;
import io.kvasir.proto.internal.v1.StoredItem;
import io.kvasir.routing.session.SessionToken;

/// The outcome of reading one key.
public sealed interface ReadOutcome {
    /// @param reply the response shared by all reads in the same request
    record Done(StoredItem item, PartitionId partition, Epoch epoch, ReadResponse reply)
            implements ReadOutcome {
        /// A token with which later reads see at least this state.
        public SessionToken after(SessionToken earlier) {
            return earlier.and(partition, epoch, reply.getAppliedIndex());
        }

        public long stalenessMillis() {
            return reply.getStalenessMs();
        }
    }

    record Failed(RequestFailure failure) implements ReadOutcome {}
}
