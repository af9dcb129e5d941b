package io.kvasir.replication.log;

import io.kvasir.model.batch.BatchScope;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/// An executor that submits the tasks of a [BatchScope] to other threads as one unit, which runs in
/// a scope there.
public final class BatchingExecutor implements Executor {
    /// The most tasks submitted as one unit. The rest go to other threads of the pool.
    static final int TASKS_MAX = 32;

    /// After this time a scope of tasks ends and a new one starts, so a slow task delays few
    /// others.
    static final long TASKS_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(2);

    private final Consumer<List<Runnable>> receiver;

    public BatchingExecutor(Executor threads) {
        receiver = tasks -> passOn(tasks, threads);
    }

    @Override
    public void execute(Runnable task) {
        BatchScope.gather(receiver, task);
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
                BatchScope.run(() -> runSome(tasks));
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
