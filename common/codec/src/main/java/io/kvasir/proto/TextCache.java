package io.kvasir.proto;

import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// A thread-safe, approximately LRU cache keyed by text. It has two generations, and drops the
/// older when the younger is full.
final class TextCache<V> {
    /// Longer texts are not cached: their values take much more memory than the texts themselves.
    private static final int TEXT_LENGTH_MAX = 1024;

    private final int generationMax;
    private final Function<String, V> make;
    private volatile ConcurrentHashMap<String, V> young = new ConcurrentHashMap<>();
    private volatile ConcurrentHashMap<String, V> old = new ConcurrentHashMap<>();

    TextCache(int generationMax, Function<String, V> make) {
        this.make = make;
        this.generationMax = generationMax;
    }

    V get(String text) {
        @Nullable V known = young.get(text);
        if (known != null) {
            return known;
        }
        @Nullable V older = old.get(text);
        V value = older == null ? make.apply(text) : older;
        if (text.length() > TEXT_LENGTH_MAX) {
            return value;
        }
        if (young.size() >= generationMax) {
            old = young;
            young = new ConcurrentHashMap<>();
        }
        young.put(text, value);
        return value;
    }
}
