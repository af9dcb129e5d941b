package io.kvasir.streams.watch;

import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/// A serial executor without a thread of its own: events run one at a time on a submitting thread.
/// An event submitted from within another runs after it.
final class EventQueue {
    private final ArrayDeque<Runnable> events = new ArrayDeque<>();
    private boolean busy;

    /// @param event must not block or throw
    void run(Runnable event) {
        synchronized (this) {
            events.add(event);
            if (busy) {
                return;
            }
            busy = true;
        }
        for (Runnable next = next(); next != null; next = next()) {
            next.run();
        }
    }

    private synchronized @Nullable Runnable next() {
        Runnable next = events.poll();
        busy = next != null;
        return next;
    }
}
