package io.kvasir.node.capacity;

/// A flag that reports when it is first set. While it is set, setting it costs one volatile read.
final class DirtyFlag {
    private final Runnable onSet;
    private volatile boolean isSet;

    /// @param onSet must be idempotent
    DirtyFlag(Runnable onSet) {
        this.onSet = onSet;
    }

    /// Call after each change.
    void set() {
        if (!isSet) {
            isSet = true;
            onSet.run();
        }
    }

    /// Call before reading the changes.
    void clear() {
        isSet = false;
    }
}
