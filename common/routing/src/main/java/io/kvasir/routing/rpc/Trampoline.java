package io.kvasir.routing.rpc;

import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/// A thread-local trampoline. Work that is submitted from within other work runs after it, which
/// bounds the stack depth.
public final class Trampoline {
    private static final ThreadLocal<@Nullable ArrayDeque<Runnable>> NEXT = new ThreadLocal<>();

    private Trampoline() {}

    /// @param work must not throw, or the work that it queued is lost
    public static void run(Runnable work) {
        ArrayDeque<Runnable> before = NEXT.get();
        if (before != null) {
            before.add(work);
            return;
        }
        ArrayDeque<Runnable> next = new ArrayDeque<>(1);
        NEXT.set(next);
        try {
            work.run();
            while (!next.isEmpty()) {
                next.remove().run();
            }
        } finally {
            NEXT.remove();
        }
    }
}
