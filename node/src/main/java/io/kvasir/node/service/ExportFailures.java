package io.kvasir.node.service;

import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.kvasir.node.replica.Replica;
import io.kvasir.node.store.CorruptionException;
import io.kvasir.node.store.StoreClosedException;
import io.kvasir.node.store.StoreException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Error handling for a snapshot export that fails at its source.
final class ExportFailures {
    private static final Logger LOG = LoggerFactory.getLogger(ExportFailures.class);

    private ExportFailures() {}

    /// Notifies the receiver, which would otherwise wait for hours, and quarantines or fails the
    /// replica if it caused the error.
    static void report(Replica replica, StreamObserver<?> receiver, RuntimeException failure) {
        switch (failure) {
            case CorruptionException corruption -> {
                replica.quarantine(corruption);
                report(receiver, Status.DATA_LOSS, "the replica is damaged");
            }
            case StoreClosedException _ ->
                    report(receiver, Status.NOT_FOUND, "the replica was removed");
            case StoreException broken -> {
                report(receiver, Status.UNAVAILABLE, "the replica cannot be read");
                replica.fail(broken);
            }
            default -> {
                LOG.warn(
                        "the snapshot export of partition {} failed", replica.partition(), failure);
                report(receiver, Status.INTERNAL, "the snapshot export failed");
            }
        }
    }

    private static void report(StreamObserver<?> receiver, Status status, String reason) {
        receiver.onError(status.withDescription(reason).asRuntimeException());
    }
}
