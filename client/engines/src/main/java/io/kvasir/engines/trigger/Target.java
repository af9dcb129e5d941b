package io.kvasir.engines.trigger;

import java.util.List;
import java.util.OptionalInt;

/// A receiver of events: a command or an HTTP endpoint.
public interface Target {
    /// A batch of changes in Lambda's event format.
    ///
    /// @param sequenceNumbers of its records, in order
    @SuppressWarnings("ArrayRecordComponent") // Never compared or modified.
    record Event(byte[] json, List<String> sequenceNumbers) {}

    /// The outcome of one delivery attempt.
    sealed interface Delivery {
        record Done() implements Delivery {}

        /// The receiver failed to process the event. Counts toward dead-lettering.
        ///
        /// @param firstFailed index of the first record that a partial batch response named; all
        ///   records before it are processed. Empty if the whole batch failed
        record Rejected(String reason, OptionalInt firstFailed) implements Delivery {
            Rejected(String reason) {
                this(reason, OptionalInt.empty());
            }

            /// The number of leading records that need no retry.
            int processed() {
                return firstFailed.orElse(0);
            }
        }

        /// A failure that says nothing about the event. Never counts toward dead-lettering.
        record Unreachable(String reason) implements Delivery {}
    }

    Delivery DONE = new Delivery.Done();

    /// Cancels the request or ends the command when the thread is interrupted.
    Delivery deliver(Event event) throws InterruptedException;
}
