package io.kvasir.node.service;

import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.kvasir.model.error.Throttling;
import io.kvasir.runtime.limit.MemoryLimit;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.IntConsumer;

/// A memory budget for large responses until they are sent. gRPC copies each response into direct
/// memory immediately.
final class ResponseMemory {
    private static final Duration RETRY_AFTER = Duration.ofMillis(50);

    private final MemoryLimit memory;

    ResponseMemory(MemoryLimit memory) {
        this.memory = memory;
    }

    /// Reserves memory for a response if it is large.
    ///
    /// @throws RejectedException if the budget is exhausted
    void take(long bytes) {
        if (!memory.take(bytes)) {
            throw new RejectedException(
                    Throttling.of(
                            Throttling.Cause.NODE_MEMORY,
                            Throttling.Kind.READ,
                            memory.bytesMax(),
                            RETRY_AFTER,
                            0),
                    "the node's memory for large responses is full; the limit is "
                            + memory.bytesMax()
                            + " bytes");
        }
    }

    void giveBack(long bytes) {
        memory.giveBack(bytes);
    }

    /// Builds a response that has no size limit of its own. `build` reports each item to its
    /// argument, which throws `RejectedException` as soon as the budget is exhausted.
    <T> T whileBuilding(Function<IntConsumer, T> build) {
        Growth growth = new Growth();
        try {
            return build.apply(growth);
        } finally {
            giveBack(growth.takenBytes);
        }
    }

    private final class Growth implements IntConsumer {
        private long takenBytes;
        private long furtherBytes;

        @Override
        public void accept(int bytes) {
            furtherBytes += bytes;
            if (MemoryLimit.isLarge(furtherBytes)) {
                take(furtherBytes);
                takenBytes += furtherBytes;
                furtherBytes = 0;
            }
        }
    }

    /// Creates a call's reservation. Must run as the call arrives, because gRPC accepts close
    /// handlers only then.
    Reservation reservation(StreamObserver<?> caller) {
        Reservation reservation = new Reservation(caller);
        if (caller instanceof ServerCallStreamObserver<?> call) {
            call.setOnCloseHandler(reservation::giveBack);
            call.setOnCancelHandler(reservation::giveBack);
        }
        return reservation;
    }

    /// The memory reserved for one response until it is sent or the call is cancelled.
    final class Reservation {
        private final StreamObserver<?> caller;
        private final AtomicLong taken = new AtomicLong();

        private Reservation(StreamObserver<?> caller) {
            this.caller = caller;
        }

        /// Must be called once, before the response is sent.
        ///
        /// @throws RejectedException if the budget is exhausted
        void take(long bytes) {
            if (!MemoryLimit.isLarge(bytes)
                    || !(caller instanceof ServerCallStreamObserver<?> call)) {
                return;
            }
            ResponseMemory.this.take(bytes);
            taken.set(bytes);
            if (call.isCancelled()) {
                giveBack();
            }
        }

        private void giveBack() {
            long bytes = taken.getAndSet(0);
            if (bytes > 0) {
                memory.giveBack(bytes);
            }
        }
    }
}
