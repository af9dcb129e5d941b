package io.kvasir.model.batch;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A thread-local batching scope (decision 38). Deferred work runs when the outermost scope exits,
/// so requests that arrive together share messages, syncs and thread wake-ups. Code in a scope must
/// therefore never wait for work that it has deferred.
public final class BatchScope {
    /// The most tasks submitted as one unit. The rest go to other threads of the pool.
    static final int TASKS_MAX = 32;

    /// After this time a scope of tasks ends and a new one starts, so a slow task delays few
    /// others.
    static final long TASKS_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(2);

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

    /// An executor that submits a scope's tasks to `threads` as one unit, which runs in a scope.
    public static Executor passingOn(Executor threads) {
        Consumer<List<Runnable>> receiver = tasks -> passOn(tasks, threads);
        return task -> gather(receiver, task);
    }

    private static void passOn(List<Runnable> tasks, Executor threads) {
        if (tasks.size() == 1) {
            threads.execute(tasks.getFirst());
            return;
        }
        for (int from = 0; from < tasks.size(); from += TASKS_MAX) {
            Iterator<Runnable> some =
                    tasks.subList(from, Math.min(tasks.size(), from + TASKS_MAX)).iterator();
            threads.execute(() -> runAll(some));
        }
    }

    /// Runs all tasks, even if one throws.
    private static void runAll(Iterator<Runnable> tasks) {
        try {
            while (tasks.hasNext()) {
                run(() -> runSome(tasks));
            }
        } finally {
            if (tasks.hasNext()) {
                runAll(tasks);
            }
        }
    }

    private static void runSome(Iterator<Runnable> tasks) {
        long begun = System.nanoTime();
        do {
            tasks.next().run();
        } while (tasks.hasNext() && System.nanoTime() - begun < TASKS_NANOS_MAX);
    }
}
