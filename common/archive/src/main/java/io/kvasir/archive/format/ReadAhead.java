package io.kvasir.archive.format;

import com.google.common.base.Throwables;
import com.google.common.collect.AbstractIterator;
import com.google.common.collect.Iterators;
import com.google.common.collect.PeekingIterator;
import java.io.InterruptedIOException;
import java.io.UncheckedIOException;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/// The concurrent reads of one store, which hide its latency. Results and failures reach the caller
/// in the order of the inputs. Thread-safe, but its iterators are not.
///
/// All iterators share a fixed number of slots, and each takes at most half. One that gets no slot
/// reads on its caller's thread, so nested reads cannot deadlock. An iterator can be abandoned: its
/// reads end by themselves.
public final class ReadAhead {
    /// Starts no thread, which keeps simulations deterministic.
    public static final ReadAhead NONE = new ReadAhead(0);

    private final Semaphore slots;
    private final int windowMax;

    public ReadAhead(int readsMax) {
        slots = new Semaphore(readsMax);
        windowMax = readsMax / 2;
    }

    /// Applies a read with a small result to each input.
    public <T, R> Iterator<R> map(Iterable<T> inputs, Function<T, R> read) {
        return map(inputs.iterator(), read, _ -> 0, 0);
    }

    /// @param bytes the size of an input's result
    /// @param bytesMax bounds the results that are read but not yet returned, unless there is only
    ///   one
    <T, R> Iterator<R> map(
            Iterator<T> inputs, Function<T, R> read, ToLongFunction<T> bytes, long bytesMax) {
        return new Window<>(Iterators.peekingIterator(inputs), read, bytes, bytesMax);
    }

    private record Started<R>(Future<R> result, long bytes) {}

    private final class Window<T, R> extends AbstractIterator<R> {
        private final PeekingIterator<T> inputs;
        private final Function<T, R> read;
        private final ToLongFunction<T> bytes;
        private final Queue<Started<R>> started = new ArrayDeque<>();
        private long freeBytes;

        Window(
                PeekingIterator<T> inputs,
                Function<T, R> read,
                ToLongFunction<T> bytes,
                long bytesMax) {
            this.inputs = inputs;
            this.read = read;
            this.bytes = bytes;
            this.freeBytes = bytesMax;
        }

        @Override
        protected @Nullable R computeNext() {
            while (started.size() < windowMax
                    && inputs.hasNext()
                    && bytes.applyAsLong(inputs.peek()) <= freeBytes
                    && slots.tryAcquire()) {
                start(inputs.next());
            }
            Started<R> first = started.poll();
            if (first == null) {
                return inputs.hasNext() ? read.apply(inputs.next()) : endOfData();
            }
            freeBytes += first.bytes();
            return await(first.result());
        }

        private void start(T input) {
            FutureTask<R> task =
                    new FutureTask<>(() -> {
                        try {
                            return read.apply(input);
                        } finally {
                            slots.release();
                        }
                    });
            Thread.ofVirtual().name("kvasir-read-ahead").start(task);
            long size = bytes.applyAsLong(input);
            started.add(new Started<>(task, size));
            freeBytes -= size;
        }
    }

    private static <R> R await(Future<R> result) {
        try {
            return result.get();
        } catch (ExecutionException e) {
            Throwables.throwIfUnchecked(Objects.requireNonNullElse(e.getCause(), e));
            throw new IllegalStateException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            String message = "interrupted while reading the archive";
            throw new UncheckedIOException(message, new InterruptedIOException(message));
        }
    }
}
