package io.kvasir.model.batch;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A thread-local batching scope (decision 38). Deferred work runs when the outermost scope exits,
/// so requests that arrive together share messages, syncs and thread wake-ups. Code in a scope must
/// therefore never wait for work that it has deferred.
public final class BatchScope {
    private static final ThreadLocal<@Nullable ArrayDeque<Runnable>> DEFERRED = new ThreadLocal<>();

    private record Gathered<T>(Consumer<List<T>> receiver, List<T> items) implements Runnable {
        @Override
        public void run() {
            receiver.accept(items);
        }
    }

    private BatchScope() {}

    /// Runs `work` in a scope, and then all deferred work, including what that defers in turn.
    public static void run(Runnable work) {
        if (DEFERRED.get() != null) {
            work.run();
            return;
        }
        ArrayDeque<Runnable> deferred = new ArrayDeque<>();
        deferred.add(work);
        DEFERRED.set(deferred);
        try {
            drain(deferred);
        } finally {
            DEFERRED.set(null);
        }
    }

    /// Runs all tasks even if one throws, because requests wait for them.
    private static void drain(ArrayDeque<Runnable> deferred) {
        try {
            while (!deferred.isEmpty()) {
                deferred.remove().run();
            }
        } finally {
            if (!deferred.isEmpty()) {
                drain(deferred);
            }
        }
    }

    /// Runs `work` when this thread's scope exits, or immediately if there is none.
    ///
    /// @param work must not block or throw
    public static void defer(Runnable work) {
        ArrayDeque<Runnable> deferred = DEFERRED.get();
        if (deferred == null) {
            work.run();
        } else {
            deferred.add(work);
        }
    }

    /// Defers the delivery of an item, so that `receiver` gets all its items of this scope at once.
    ///
    /// @param receiver the same instance for all items of one batch
    @SuppressWarnings({"unchecked", "ReferenceEquality"}) // a receiver has one type of items
    public static <T> void gather(Consumer<List<T>> receiver, T item) {
        ArrayDeque<Runnable> deferred = DEFERRED.get();
        if (deferred == null) {
            receiver.accept(List.of(item));
            return;
        }
        for (Runnable each : deferred) {
            if (each instanceof Gathered<?> batch && batch.receiver() == (Object) receiver) {
                ((List<T>) batch.items()).add(item);
                return;
            }
        }
        deferred.add(new Gathered<>(receiver, new ArrayList<>(List.of(item))));
    }
}
