package io.kvasir.cli.elastic;

import io.kvasir.node.app.StorageNode;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/// A barrier that holds nodes at one step of an operation until the test has injected its fault.
/// Covers one step at a time, for all nodes of a cluster.
final class StepGate {
    private static final long HELD_MILLIS_MAX = 60_000;

    private Optional<Enum<?>> step = Optional.empty();
    private final Set<String> held = new TreeSet<>();
    private long round;

    /// The hook that a node starts with. After `crash`, the node reaches no further step.
    final class Watched {
        private final String node;
        private boolean crashed;

        private Watched(String node) {
            this.node = node;
        }

        StorageNode.Hooks hooks() {
            return StorageNode.Hooks.NONE
                    .withSplitSteps((reached, parent) -> reached(this, reached))
                    .withMergeSteps((reached, partition) -> reached(this, reached))
                    .withMoveSteps((reached, partition) -> reached(this, reached))
                    .withLosesMemory(true);
        }

        boolean isCrashed() {
            return StepGate.this.isCrashed(this);
        }

        /// Ends the node's held threads, and any that reach a step later.
        void crash() {
            synchronized (StepGate.this) {
                crashed = true;
                StepGate.this.notifyAll();
            }
        }
    }

    private synchronized boolean isCrashed(Watched watched) {
        return watched.crashed;
    }

    Watched watched(String node) {
        return new Watched(node);
    }

    synchronized void hold(Enum<?> at) {
        step = Optional.of(at);
        held.clear();
    }

    synchronized boolean isHeld() {
        return !held.isEmpty();
    }

    /// Releases all surviving threads and disables the barrier.
    synchronized void goOn() {
        step = Optional.empty();
        round++;
        notifyAll();
    }

    private synchronized void reached(Watched by, Enum<?> at) {
        long begun = round;
        long end = System.currentTimeMillis() + HELD_MILLIS_MAX;
        if (step.equals(Optional.of(at))) {
            held.add(by.node);
        }
        try {
            while (step.equals(Optional.of(at)) && round == begun && !by.crashed) {
                long left = end - System.currentTimeMillis();
                if (left <= 0) {
                    throw new IllegalStateException(by.node + " was held too long at " + at);
                }
                wait(left);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(by.node + " is closed at " + at, e);
        }
        if (by.crashed) {
            throw new IllegalStateException(by.node + " crashed at " + at);
        }
    }
}
