package io.kvasir.model.expression;

import io.kvasir.model.collection.FrozenMap;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// A trie of non-overlapping document paths, with a value at the end of each.
final class PathTree<T> {
    /// The end of a path (`leaf` is set), or an inner node with either attribute or index children.
    static final class Node<T> {
        private final Path firstPath;
        private SequencedMap<String, Node<T>> attributes = FrozenMap.empty();
        private SequencedMap<Integer, Node<T>> indexes = Collections.emptyNavigableMap();
        private @Nullable T leaf;

        private Node(Path firstPath) {
            this.firstPath = firstPath;
        }

        /// Most nodes are leaves, so each map is created with its first child.
        private Node<T> child(PathStep step, Path path) {
            if (step instanceof PathStep.Index(int index)) {
                indexes = indexes.isEmpty() ? new TreeMap<>() : indexes;
                return indexes.computeIfAbsent(index, at -> new Node<>(path));
            }
            attributes = attributes.isEmpty() ? new LinkedHashMap<>(4) : attributes;
            return attributes.computeIfAbsent(step.toString(), name -> new Node<>(path));
        }

        @Nullable T leaf() {
            return leaf;
        }

        SequencedMap<String, Node<T>> attributes() {
            return attributes;
        }

        /// Returns the list children by ascending index.
        SequencedMap<Integer, Node<T>> indexes() {
            return indexes;
        }
    }

    private final ExpressionKind kind;
    private final SequencedMap<String, Node<T>> attributes = new LinkedHashMap<>(4);
    private @Nullable String overlap;
    private @Nullable String conflict;

    PathTree(ExpressionKind kind) {
        this.kind = kind;
    }

    /// Returns the top-level nodes, in order of first use.
    SequencedMap<String, Node<T>> attributes() {
        return attributes;
    }

    void add(Path path, T leaf) {
        Node<T> node = attributes.computeIfAbsent(path.head(), name -> new Node<>(path));
        List<PathStep> steps = path.steps();
        for (int i = 1; i < steps.size(); i++) {
            if (node.leaf != null) {
                foundOverlap(node.firstPath, path);
                return;
            }
            PathStep step = steps.get(i);
            boolean isIndex = step instanceof PathStep.Index;
            if (isIndex ? !node.attributes.isEmpty() : !node.indexes.isEmpty()) {
                foundConflict(node.firstPath, path);
                return;
            }
            node = node.child(step, path);
        }
        if (node.leaf != null || !node.attributes.isEmpty() || !node.indexes.isEmpty()) {
            foundOverlap(node.firstPath, path);
            return;
        }
        node.leaf = leaf;
    }

    private void foundOverlap(Path one, Path two) {
        if (overlap == null) {
            overlap = "Two document paths overlap with each other; " + rewrite(one, two);
        }
    }

    private void foundConflict(Path one, Path two) {
        if (conflict == null) {
            conflict = "Two document paths conflict with each other; " + rewrite(one, two);
        }
    }

    private static String rewrite(Path one, Path two) {
        return "must remove or rewrite one of these paths; path one: "
                + one.described()
                + ", path two: "
                + two.described();
    }

    /// Throws for the first two paths that overlap, or else for the first two that use one position
    /// as both a map and a list.
    void requireApart() {
        if (overlap != null) {
            throw kind.error(overlap);
        }
        if (conflict != null) {
            throw kind.error(conflict);
        }
    }
}
