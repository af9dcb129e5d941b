package io.kvasir.archive.format;

import java.util.Iterator;

/// An iterator that holds scratch files until it is closed.
public interface Cursor<T> extends Iterator<T>, AutoCloseable {
    @Override
    void close();

    static <T> Cursor<T> of(Iterator<T> elements, Runnable closer) {
        return new Cursor<>() {
            @Override
            public boolean hasNext() {
                return elements.hasNext();
            }

            @Override
            public T next() {
                return elements.next();
            }

            @Override
            public void close() {
                closer.run();
            }
        };
    }
}
