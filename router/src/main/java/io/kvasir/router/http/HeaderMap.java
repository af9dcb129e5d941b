package io.kvasir.router.http;

import java.util.AbstractMap;
import java.util.Arrays;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/// A map of a few headers in one array, in order of insertion. It takes a fifth of the memory of a
/// hash map. Its entries cannot be removed.
public final class HeaderMap extends AbstractMap<String, String> {
    /// Look-ups are linear, so more headers would let a small request take a long time.
    private static final int HEADERS_MAX = 32;

    /// Each name is followed by its value.
    private String[] texts;

    private int length;

    private HeaderMap(int headers) {
        texts = new String[2 * headers];
    }

    /// Returns an empty map for about this many headers.
    public static Map<String, String> forCount(int headers) {
        return headers <= HEADERS_MAX ? new HeaderMap(headers) : new LinkedHashMap<>();
    }

    private int indexOf(Object name) {
        int hash = name.hashCode();
        int at = 0;
        while (at < length && !(texts[at].hashCode() == hash && texts[at].equals(name))) {
            at += 2;
        }
        return at;
    }

    @Override
    public @Nullable String get(Object name) {
        int at = indexOf(name);
        return at < length ? texts[at + 1] : null;
    }

    @Override
    public boolean containsKey(Object name) {
        return indexOf(name) < length;
    }

    @Override
    public @Nullable String put(String name, String value) {
        int at = indexOf(name);
        if (at == length) {
            length += 2;
            texts = length <= texts.length ? texts : Arrays.copyOf(texts, length);
            texts[at] = name;
        }
        String previous = texts[at + 1];
        texts[at + 1] = value;
        return previous;
    }

    @Override
    public void forEach(BiConsumer<? super String, ? super String> visitor) {
        for (int at = 0; at < length; at += 2) {
            visitor.accept(texts[at], texts[at + 1]);
        }
    }

    @Override
    public Set<Entry<String, String>> entrySet() {
        Map<String, String> copy = new LinkedHashMap<>();
        forEach(copy::put);
        return Collections.unmodifiableSet(copy.entrySet());
    }
}
