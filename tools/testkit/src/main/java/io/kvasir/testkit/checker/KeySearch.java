package io.kvasir.testkit.checker;

import io.kvasir.testkit.checker.Frontier.Configuration;
import io.kvasir.testkit.history.Operation;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.PriorityQueue;
import org.jspecify.annotations.Nullable;

/// A search for a linearization of one key's history: Wing and Gong's algorithm in Lowe's
/// just-in-time form. It visits invocations and completions in time order and tracks the distinct
/// reachable configurations (a state, and the open operations that took effect). An operation is
/// placed only when a completion requires it; a passive one is placed as soon as it fits. Memory
/// use depends on the number of configurations, not on the history's length. The completion that
/// leaves no configuration ends the shortest failing prefix.
///
/// Source: G. Lowe, "Testing for linearizability", 2017; J. Wing and C. Gong, 1993.
final class KeySearch<S> {
    private static final int OPEN_MAX = Long.SIZE;

    private final SequentialModel<S> model;
    private final long stepsMax;
    private final int configurationsMax;
    private final @Nullable Operation[] open = new Operation[OPEN_MAX];
    private Frontier<S> configurations = new Frontier<>();
    private long occupied;
    private long passive;
    private long unknown;
    private long blind;
    private long steps;

    KeySearch(SequentialModel<S> model, Linearizability.Limits limits) {
        this.model = model;
        this.stepsMax = limits.stepsPerKeyMax();
        this.configurationsMax = limits.configurationsMax();
    }

    /// The result of a search.
    sealed interface Outcome<S> {
        record Found<S>() implements Outcome<S> {}

        /// @param at the operation whose completion no order explains
        /// @param window the operations from the key's last quiescent point up to that completion
        /// @param before the possible states at the start of the window
        record NotFound<S>(Operation at, List<Operation> window, List<S> before)
                implements Outcome<S> {}

        record Inconclusive<S>(String reason) implements Outcome<S> {}
    }

    private static final class BudgetExceeded extends Exception {
        private static final long serialVersionUID = 1;

        BudgetExceeded(String reason) {
            super(reason, null, false, false);
        }
    }

    /// @param operations sorted by invocation time
    Outcome<S> search(List<Operation> operations, List<S> initial) {
        for (S state : initial) {
            configurations.add(new Configuration<>(state, 0), 0);
        }
        List<Operation> window = new ArrayList<>();
        List<S> before = initial;
        PriorityQueue<Open> completions = new PriorityQueue<>();
        try {
            for (Operation next : operations) {
                Operation failed = complete(completions, next.invokedNanos());
                if (failed != null) {
                    return new Outcome.NotFound<>(failed, window, before);
                }
                if (occupied == 0) {
                    window = new ArrayList<>();
                    before = configurations.all().stream().map(Configuration::state).toList();
                }
                window.add(next);
                Open invoked = invoke(next);
                if (!next.isUnknown()) {
                    completions.add(invoked);
                }
            }
            Operation failed = complete(completions, Operation.OPEN);
            return failed == null
                    ? new Outcome.Found<>()
                    : new Outcome.NotFound<>(failed, window, before);
        } catch (BudgetExceeded e) {
            return new Outcome.Inconclusive<>(String.valueOf(e.getMessage()));
        }
    }

    private record Open(Operation operation, int slot) implements Comparable<Open> {
        @Override
        public int compareTo(Open other) {
            int byTime = Long.compare(operation.completedNanos(), other.operation.completedNanos());
            return byTime != 0 ? byTime : Long.compare(operation.id(), other.operation.id());
        }
    }

    private Open invoke(Operation operation) throws BudgetExceeded {
        int slot = Long.numberOfTrailingZeros(~occupied);
        if (slot == OPEN_MAX) {
            throw new BudgetExceeded("more than " + OPEN_MAX + " operations are open at once");
        }
        open[slot] = operation;
        long bit = 1L << slot;
        occupied |= bit;
        if (operation.isUnknown()) {
            unknown |= bit;
        }
        if (model.isBlind(operation)) {
            blind |= bit;
        }
        if (model.isPassive(operation)) {
            passive |= bit;
            Frontier<S> next = new Frontier<>();
            for (Configuration<S> configuration : configurations.all()) {
                next.add(withPassive(configuration), unknown);
            }
            configurations = next;
        }
        return new Open(operation, slot);
    }

    /// Processes the completions before `untilNanos`. Returns the first operation that no
    /// configuration explains, or null.
    private @Nullable Operation complete(PriorityQueue<Open> completions, long untilNanos)
            throws BudgetExceeded {
        while (!completions.isEmpty()
                && completions.peek().operation().completedNanos() < untilNanos) {
            Open done = completions.remove();
            Frontier<S> survivors = placed(done.slot());
            if (survivors.isEmpty()) {
                return done.operation();
            }
            configurations = survivors;
            long bit = 1L << done.slot();
            open[done.slot()] = null;
            occupied &= ~bit;
            passive &= ~bit;
            blind &= ~bit;
        }
        return null;
    }

    /// Extends the configurations in every possible way until the slot's operation has taken
    /// effect, then clears its bit. Configurations with fewer unknown operations come first, so
    /// that they prune the others.
    private Frontier<S> placed(int slot) throws BudgetExceeded {
        Frontier<S> survivors = new Frontier<>();
        Frontier<S> seen = new Frontier<>();
        ArrayDeque<Branch<S>> toExtend = new ArrayDeque<>();
        for (Configuration<S> configuration : configurations.all()) {
            if (!survived(configuration, slot, survivors) && seen.add(configuration, unknown)) {
                toExtend.add(new Branch<>(configuration, false));
            }
        }
        while (!toExtend.isEmpty()) {
            Branch<S> from = toExtend.removeFirst();
            long candidates = occupied & ~from.tip().placed() & (from.unseen() ? ~blind : ~0L);
            while (candidates != 0) {
                int i = Long.numberOfTrailingZeros(candidates);
                candidates &= candidates - 1;
                Configuration<S> extended = extended(from.tip(), i);
                if (extended == null
                        || survived(extended, slot, survivors)
                        || !seen.add(extended, unknown)) {
                    continue;
                }
                boolean isUnknown = (unknown & (1L << i)) != 0;
                boolean unseen =
                        isUnknown && extended.placed() == (from.tip().placed() | (1L << i));
                if (isUnknown) {
                    toExtend.addLast(new Branch<>(extended, unseen));
                } else {
                    toExtend.addFirst(new Branch<>(extended, false));
                }
            }
            if (seen.size() > configurationsMax) {
                throw new BudgetExceeded("more than " + configurationsMax + " configurations");
            }
        }
        return survivors;
    }

    /// @param unseen whether the last step was a still unobserved operation with an unknown
    ///   outcome, which a following blind operation would make redundant
    private record Branch<S>(Configuration<S> tip, boolean unseen) {}

    private @Nullable Configuration<S> extended(Configuration<S> from, int slot)
            throws BudgetExceeded {
        if (++steps > stepsMax) {
            throw new BudgetExceeded("more than " + stepsMax + " steps");
        }
        Operation operation = open[slot];
        @Nullable S next = operation == null ? null : model.after(from.state(), operation);
        return next == null ? null : withPassive(from.with(next, slot));
    }

    private boolean survived(Configuration<S> configuration, int slot, Frontier<S> survivors) {
        if (!configuration.has(slot)) {
            return false;
        }
        long placed = configuration.placed() & ~(1L << slot);
        survivors.add(new Configuration<>(configuration.state(), placed), unknown);
        return true;
    }

    /// Places every open passive operation that is consistent with the configuration's state.
    private Configuration<S> withPassive(Configuration<S> from) {
        Configuration<S> now = from;
        long candidates = passive & ~from.placed();
        while (candidates != 0) {
            int i = Long.numberOfTrailingZeros(candidates);
            candidates &= candidates - 1;
            Operation operation = open[i];
            @Nullable S next = operation == null ? null : model.after(now.state(), operation);
            if (next != null) {
                now = now.with(next, i);
            }
        }
        return now;
    }
}
