package io.kvasir.model.collection;

import java.util.AbstractMap;
import java.util.AbstractSet;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.Set;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/// An immutable map by name, in insertion order. Its type proves that it cannot change, so it
/// passes from one holder to the next without a defensive copy. A small one is only an array.
public final class FrozenMap<V> extends AbstractMap<String, V> implements SequencedMap<String, V> {
    /// Up to this size, a scan costs less than hashing.
    private static final int SCANNED_MAX = 8;

    private static final FrozenMap<?> EMPTY = new FrozenMap<>(0);

    private Entry<String, V>[] entries;
    private int size;
    private @Nullable Map<String, Integer> positions;

    @SuppressWarnings("unchecked") // Arrays of a generic type cannot be created.
    private FrozenMap(int capacity) {
        entries = (Entry<String, V>[]) new Entry<?, ?>[capacity];
    }

    @SuppressWarnings("unchecked") // It has no values.
    public static <V> FrozenMap<V> empty() {
        return (FrozenMap<V>) EMPTY;
    }

    public static <V> FrozenMap<V> copyOf(Map<String, V> source) {
        if (source instanceof FrozenMap<V> frozen) {
            return frozen;
        }
        if (source.isEmpty()) {
            return empty();
        }
        FrozenMap<V> copy = new FrozenMap<>(source.size());
        source.forEach(copy::set);
        return copy;
    }

    /// A builder of one map.
    public static final class Builder<V> {
        private @Nullable FrozenMap<V> map;

        public Builder(int expectedSize) {
            map = new FrozenMap<>(expectedSize);
        }

        /// A repeated name keeps its first position and takes its last value.
        public Builder<V> put(String name, V value) {
            unbuilt().set(name, value);
            return this;
        }

        public FrozenMap<V> build() {
            FrozenMap<V> built = unbuilt();
            map = null;
            return built;
        }

        private FrozenMap<V> unbuilt() {
            if (map == null) {
                throw new IllegalStateException("the map is already built");
            }
            return map;
        }
    }

    private void set(String name, V value) {
        int at = position(name);
        if (at < 0) {
            at = size++;
        }
        if (at == entries.length) {
            entries = Arrays.copyOf(entries, 2 * size);
        }
        entries[at] = new SimpleImmutableEntry<>(name, value);
        if (size > SCANNED_MAX) {
            if (positions == null) {
                positions = HashMap.newHashMap(entries.length);
            }
            for (int i = positions.size(); i < size; i++) {
                positions.put(entries[i].getKey(), i);
            }
        }
    }

    /// Returns the index of a name in the insertion order, or -1.
    public int position(@Nullable Object name) {
        if (positions != null) {
            return positions.getOrDefault(name, -1);
        }
        int at = size - 1;
        while (at >= 0 && !entries[at].getKey().equals(name)) {
            at--;
        }
        return at;
    }

    @Override
    public @Nullable V get(@Nullable Object name) {
        int at = position(name);
        return at < 0 ? null : entries[at].getValue();
    }

    public Entry<String, V> entry(int position) {
        return entries[Objects.checkIndex(position, size)];
    }

    @Override
    public boolean containsKey(@Nullable Object name) {
        return position(name) >= 0;
    }

    @Override
    public int size() {
        return size;
    }

    @Override
    public void forEach(BiConsumer<? super String, ? super V> action) {
        for (int i = 0; i < size; i++) {
            action.accept(entries[i].getKey(), entries[i].getValue());
        }
    }

    @Override
    public SequencedMap<String, V> reversed() {
        return Collections.unmodifiableSequencedMap(new LinkedHashMap<>(this).reversed());
    }

    @Override
    public Set<Entry<String, V>> entrySet() {
        return new AbstractSet<>() {
            @Override
            public int size() {
                return size;
            }

            @Override
            public Iterator<Entry<String, V>> iterator() {
                return new Cursor();
            }
        };
    }

    private final class Cursor implements Iterator<Entry<String, V>> {
        private int next;

        @Override
        public boolean hasNext() {
            return next < size;
        }

        @Override
        public Entry<String, V> next() {
            if (next == size) {
                throw new NoSuchElementException();
            }
            return entries[next++];
        }
    }
}
