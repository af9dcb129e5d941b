package io.kvasir.chaos.simulation.feature;

import io.kvasir.chaos.simulation.feature.ItemHistory.State;
import io.kvasir.model.Bytes;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Item;
import io.kvasir.model.key.KeyRange;
import io.kvasir.node.partition.format.HybridTime;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// The checker that the clients' writes and TTL explain the [ItemHistory], and nothing else does.
///
/// A write *explains* a state if it was in flight when the state began, and if the model, applied
/// to the previous state, gives that state and the client's response. A delete or a repeated put
/// can explain several states, so each item needs a matching between the two:
///
/// - Each state has a write of its own, unless it is an expiration. So no write is applied twice,
///   against its condition, or after it was rejected.
/// - Each successful write has a state of its own, unless it had nothing to change. So none is
///   lost.
///
/// If a matching exists for each of these demands, then one meets both (Mendelsohn and Dulmage).
///
/// A transaction has committed if one of its values is in the history. All its actions then count
/// as successful writes at that very instant, and otherwise as rejected. That is strict
/// serializability, with the order of the commits as the serial order.
final class WriteCheck {
    private static final String CHECKER = "writes";
    private static final long VERSION_OFF_MS_MAX = 1_000;

    private final FeatureRun run;
    private final ItemHistory history;

    /// The writes that had an effect or may have had one, by key.
    private final Map<Bytes, List<Call>> calls = new TreeMap<>();

    private final List<Runnable> deferred = new ArrayList<>();
    private final Set<State> requested = new HashSet<>();

    /// What a client knows of its request.
    enum Outcome {
        SUCCEEDED,
        REJECTED,
        UNKNOWN
    }

    /// A write that a client has sent, with all its retries.
    ///
    /// @param window that of an unknown outcome never ends
    /// @param response whether it is consistent with these returned attributes
    record Call(
            Write write,
            Moment begun,
            Window window,
            Outcome outcome,
            Predicate<Optional<Item>> response) {
        private boolean gives(Optional<Item> stored, Optional<Item> after) {
            return window.views(stored).stream()
                    .anyMatch(before ->
                            write.condition().holds(before)
                                    && (write.kind() == Write.Kind.CHECK
                                            || write.apply(before).equals(after))
                                    && response.test(write.response(before)));
        }

        boolean explains(State state) {
            return state.number() > 0
                    && write.kind() != Write.Kind.CHECK
                    && window.contains(state.committedNanos())
                    && gives(state.before(), state.item());
        }

        @Override
        public String toString() {
            return outcome + " " + write + " in " + window;
        }
    }

    WriteCheck(FeatureRun run) {
        this.run = run;
        this.history = run.history;
    }

    /// Describes a write whose client has got its last response just now.
    Call call(Write write, Moment begun, Outcome outcome, Predicate<Optional<Item>> response) {
        Moment ended =
                outcome == Outcome.UNKNOWN
                        ? new Moment(Long.MAX_VALUE, Long.MAX_VALUE / 2)
                        : run.now();
        return new Call(write, begun, window(write, begun, ended), outcome, response);
    }

    private Window window(Write write, Moment begun, Moment ended) {
        return Window.strong(run, write.table(), begun, ended).showingExpired(write.withExpired());
    }

    void add(Call call) {
        if (call.outcome != Outcome.REJECTED) {
            calls.computeIfAbsent(call.write.key(), _ -> new ArrayList<>()).add(call);
        }
    }

    /// @param actions at least one of them is a put or an update
    void addTransaction(List<Call> actions) {
        deferred.add(() -> checkTransaction(actions));
    }

    /// Demands that the item gave a reason for a failure at some time during the request.
    ///
    /// @param writes the one that has failed, or all of a request that has failed as a whole
    void addFailure(List<Write> writes, Moment begun, ErrorCode code, Optional<Item> returned) {
        Moment ended = run.now();
        Predicate<Write> hasReason =
                write ->
                        history.views(write.key(), window(write, begun, ended)).stream()
                                .anyMatch(item ->
                                        code == ErrorCode.CONDITION_FAILED
                                                ? !write.condition().holds(item)
                                                        && item.equals(returned)
                                                : write.apply(item)
                                                        .filter(SimulatedTable::isMalformed)
                                                        .isPresent());
        if (code == ErrorCode.CONDITION_FAILED || code == ErrorCode.INVALID_ARGUMENT) {
            deferred.add(() ->
                    require(
                            writes.stream().anyMatch(hasReason),
                            "a write fails with " + code + " for no reason",
                            () ->
                                    List.of(
                                            writes,
                                            returned,
                                            begun,
                                            ended,
                                            history.of(writes.getFirst().key()))));
        }
    }

    /// Rules out that a deletion was an expiration.
    void requireRequestFor(State deletion) {
        requested.add(deletion);
    }

    /// Checks everything, once all transactions have been resolved.
    void check() {
        deferred.forEach(Runnable::run);
        SortedSet<Bytes> keys = new TreeSet<>(calls.keySet());
        keys.addAll(history.keys(KeyRange.ALL));
        keys.forEach(this::checkItem);
    }

    private void checkTransaction(List<Call> actions) {
        List<State> written =
                actions.stream().flatMap(action -> stateBy(action.write).stream()).toList();
        Call first = actions.getFirst();
        require(
                written.isEmpty()
                        ? first.outcome != Outcome.SUCCEEDED
                        : first.outcome != Outcome.REJECTED
                                && first.window.contains(written.getFirst().committedNanos()),
                "a transaction's effect contradicts its outcome",
                () -> List.of(actions, written));
        if (written.isEmpty()) {
            return;
        }
        // By design, a partition does not adopt a commit version that is further ahead.
        require(
                run.clocks.spreadMsMax() >= HybridTime.LEAD_MS_MAX
                        || written.stream().map(State::version).distinct().count() == 1,
                "the items of a transaction have several versions",
                () -> written);
        for (Call action : actions) {
            Window commit = action.window.at(written.getFirst().committedNanos());
            add(new Call(action.write, action.begun, commit, Outcome.SUCCEEDED, action.response));
        }
    }

    /// The state that carries a write's unique value.
    private Optional<State> stateBy(Write write) {
        AttributeValue id = Objects.requireNonNull(write.attributes().get(SimulatedTable.WRITER));
        return history.of(write.key()).stream()
                .filter(state ->
                        state.item()
                                .filter(item -> id.equals(item.get(SimulatedTable.WRITER)))
                                .isPresent())
                .findFirst();
    }

    private void checkItem(Bytes key) {
        List<State> states = history.of(key);
        List<Call> writes = calls.getOrDefault(key, List.of());
        Matching<State, Call> causes =
                new Matching<>(writes, (state, call) -> call.explains(state));
        for (State state : states.subList(1, states.size())) {
            require(
                    (state.isExpiry() && !requested.contains(state)) || causes.add(state),
                    "no request explains a change of an item",
                    () ->
                            Stream.concat(
                                            Stream.of(state),
                                            writes.stream()
                                                    .filter(call ->
                                                            call.window.contains(
                                                                    state.committedNanos())))
                                    .toList());
            checkVersion(state, writes);
        }
        Matching<Call, State> effects = new Matching<>(states, Call::explains);
        for (Call call : writes) {
            require(
                    call.outcome != Outcome.SUCCEEDED
                            || hasNothingToChange(call)
                            || effects.add(call),
                    "a successful write has no effect, or not the one that it reports",
                    () -> List.of(call, history.during(key, call.window)));
        }
    }

    private boolean hasNothingToChange(Call call) {
        return history.during(call.write.key(), call.window).stream()
                .map(State::item)
                .anyMatch(item ->
                        (call.write.kind() == Write.Kind.CHECK || item.isEmpty())
                                && call.gives(item, item));
    }

    private void checkVersion(State state, List<Call> writes) {
        if (state.isExpiry() || run.mix.has(SimulatedFault.WRONG_CLUSTER_TIME)) {
            return;
        }
        long datedMs = HybridTime.millis(state.version());
        long begunMs =
                writes.stream()
                        .filter(call -> call.explains(state))
                        .mapToLong(call -> call.begun.ms())
                        .min()
                        .orElse(0);
        boolean isOff =
                datedMs < begunMs - VERSION_OFF_MS_MAX
                        || datedMs > state.applied().ms() + VERSION_OFF_MS_MAX;
        run.findings.add(
                "version-times",
                "a version is over a second off",
                isOff ? List.of(state + " has the time " + datedMs) : List.of());
    }

    private void require(boolean holds, String otherwise, Supplier<List<?>> evidence) {
        run.findings.require(CHECKER, holds, otherwise, evidence);
    }

    /// A bipartite matching that grows by augmenting paths.
    private static final class Matching<L, R> {
        private final List<R> right;
        private final BiPredicate<L, R> fits;

        /// By the index in `right`.
        private final Map<Integer, L> partners = new HashMap<>();

        Matching(List<R> right, BiPredicate<L, R> fits) {
            this.right = right;
            this.fits = fits;
        }

        /// @return whether it and all earlier ones can have partners
        boolean add(L left) {
            return add(left, new BitSet());
        }

        private boolean add(L left, BitSet visited) {
            for (int i = 0; i < right.size(); i++) {
                if (!visited.get(i) && fits.test(left, right.get(i))) {
                    visited.set(i);
                    L other = partners.get(i);
                    if (other == null || add(other, visited)) {
                        partners.put(i, left);
                        return true;
                    }
                }
            }
            return false;
        }
    }
}
