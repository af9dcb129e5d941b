package io.kvasir.model.collection;

import java.util.AbstractMap;
import java.util.AbstractSet;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// An immutable hash map that shares structure with its updated copies. An update takes logarithmic
/// time, and comparing two related versions takes time in proportion to their differences.
/// Iteration is unsorted, but repeatable if the keys' hash codes are.
public final class HashTrie<K, V> extends AbstractMap<K, V> {
    private static final int BITS = 4;
    private static final int CHILDREN = 1 << BITS;
    private static final int LEAF_ENTRIES_MAX = 4;

    /// Empty in a branch.
    private final List<Entry<K, V>> entries;

    /// Empty in a leaf.
    private final List<HashTrie<K, V>> children;

    private final int size;

    private HashTrie(List<Entry<K, V>> entries, List<HashTrie<K, V>> children, int size) {
        this.entries = entries;
        this.children = children;
        this.size = size;
    }

    public static <K, V> HashTrie<K, V> empty() {
        return new HashTrie<>(List.of(), List.of(), 0);
    }

    /// Returns this instance if the key already has an equal value.
    public HashTrie<K, V> with(K key, V value) {
        return value.equals(get(key)) ? this : updated(key, value, 0);
    }

    /// Returns this instance if it lacks the key.
    public HashTrie<K, V> without(K key) {
        return containsKey(key) ? updated(key, null, 0) : this;
    }

    private HashTrie<K, V> updated(K key, @Nullable V value, int shift) {
        if (!children.isEmpty()) {
            int slot = slot(key, shift);
            List<HashTrie<K, V>> copy = new ArrayList<>(children);
            HashTrie<K, V> child = children.get(slot).updated(key, value, shift + BITS);
            copy.set(slot, child);
            return new HashTrie<>(List.of(), copy, size - children.get(slot).size + child.size);
        }
        List<Entry<K, V>> copy = new ArrayList<>(entries);
        copy.removeIf(entry -> entry.getKey().equals(key));
        if (value != null) {
            copy.add(Map.entry(key, value));
        }
        if (copy.size() <= LEAF_ENTRIES_MAX || shift == Integer.SIZE) {
            return new HashTrie<>(List.copyOf(copy), List.of(), copy.size());
        }
        HashTrie<K, V> branch =
                new HashTrie<>(List.of(), Collections.nCopies(CHILDREN, HashTrie.<K, V>empty()), 0);
        for (Entry<K, V> entry : copy) {
            branch = branch.updated(entry.getKey(), entry.getValue(), shift);
        }
        return branch;
    }

    /// Fibonacci hashing, which spreads hash codes that differ only in their low or high bits.
    private static int slot(Object key, int shift) {
        return ((key.hashCode() * 0x9E3779B9) << shift) >>> (Integer.SIZE - BITS);
    }

    @Override
    public @Nullable V get(Object key) {
        HashTrie<K, V> node = this;
        for (int shift = 0; !node.children.isEmpty(); shift += BITS) {
            node = node.children.get(slot(key, shift));
        }
        for (int i = 0; i < node.size; i++) {
            if (node.entries.get(i).getKey().equals(key)) {
                return node.entries.get(i).getValue();
            }
        }
        return null;
    }

    @Override
    public boolean containsKey(Object key) {
        return get(key) != null;
    }

    /// The keys that only one of the maps has, or whose values differ.
    public List<K> changedSince(HashTrie<K, V> earlier) {
        List<K> changed = new ArrayList<>();
        compare(this, earlier, earlier, changed);
        return changed;
    }

    @SuppressWarnings("ReferenceEquality")
    private void compare(
            HashTrie<K, V> now, HashTrie<K, V> then, HashTrie<K, V> earlier, List<K> changed) {
        if (now == then) {
            return;
        }
        if (!now.children.isEmpty() && !then.children.isEmpty()) {
            for (int slot = 0; slot < CHILDREN; slot++) {
                compare(now.children.get(slot), then.children.get(slot), earlier, changed);
            }
            return;
        }
        now.visit(entry -> {
            if (!Objects.equals(entry.getValue(), earlier.get(entry.getKey()))) {
                changed.add(entry.getKey());
            }
        });
        then.visit(entry -> {
            if (!containsKey(entry.getKey())) {
                changed.add(entry.getKey());
            }
        });
    }

    private void visit(Consumer<Entry<K, V>> visitor) {
        if (size > 0) {
            entries.forEach(visitor);
            children.forEach(child -> child.visit(visitor));
        }
    }

    @Override
    public Set<Entry<K, V>> entrySet() {
        return new AbstractSet<>() {
            @Override
            public Iterator<Entry<K, V>> iterator() {
                List<Entry<K, V>> all = new ArrayList<>(size);
                visit(all::add);
                return Collections.unmodifiableList(all).iterator();
            }

            @Override
            public int size() {
                return size;
            }
        };
    }

    @Override
    @SuppressWarnings("unchecked")
    public boolean equals(@Nullable Object other) {
        return other instanceof HashTrie<?, ?> trie
                ? size == trie.size && changedSince((HashTrie<K, V>) trie).isEmpty()
                : super.equals(other);
    }

    @Override
    public int hashCode() {
        return entrySet().hashCode();
    }
}
