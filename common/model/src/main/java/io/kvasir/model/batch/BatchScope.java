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
    /// A thread reuses its instance for all its scopes.
    private static final ThreadLocal<@Nullable BatchScope> OWN = new ThreadLocal<>();

    private final ArrayDeque<Runnable> deferred = new ArrayDeque<>();
    private boolean isOpen;

    private record Gathered<T>(Consumer<List<T>> receiver, List<T> items) implements Runnable {
        @Override
        public void run() {
            receiver.accept(items);
        }
    }

    private BatchScope() {}

    /// Runs `work` in a scope, and then all deferred work, including what that defers in turn.
    public static void run(Runnable work) {
        BatchScope scope = OWN.get();
        if (scope == null) {
            scope = new BatchScope();
            OWN.set(scope);
        }
        if (scope.isOpen) {
            work.run();
            return;
        }
        scope.deferred.add(work);
        scope.isOpen = true;
        try {
            drain(scope.deferred);
        } finally {
            scope.isOpen = false;
        }
    }

    /// @return null outside a scope
    private static @Nullable ArrayDeque<Runnable> deferred() {
        BatchScope scope = OWN.get();
        return scope != null && scope.isOpen ? scope.deferred : null;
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
        ArrayDeque<Runnable> deferred = deferred();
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
        ArrayDeque<Runnable> deferred = deferred();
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
        List<T> items = new ArrayList<>(2);
        items.add(item);
        deferred.add(new Gathered<>(receiver, items));
    }
}
