package io.kvasir.router.limit;

import io.kvasir.model.batch.BatchScope;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.model.table.TableName;
import io.kvasir.routing.Caller;
import io.kvasir.routing.request.Consistency;
import io.kvasir.routing.request.DataRequest;
import io.kvasir.routing.request.GetItem;
import io.kvasir.routing.request.Query;
import io.kvasir.routing.rpc.Timer;
import io.kvasir.routing.rpc.Trampoline;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The limit on each table's requests in flight, called the *window*, which keeps a busy table from
/// delaying the others (decision 48). Large requests first pass the [CostWindows]. Thread-safe.
///
/// A table with thousands of requests in flight fills every queue on the way to the disks, and
/// other tables wait behind them. With a window, the excess waits in the table's own queue in the
/// router, where it delays no other table. A fixed window would either be too large to help a small
/// cluster or cripple a large or distant one, so it is found by feedback.
///
/// A table is *light* while another has more than 16 requests in flight or waiting, and more than
/// twice as many as itself. Each table's normal latency is kept in a [Baseline]. Every 50 ms the
/// window is set again, and is in one of these states:
///
/// - *Unlimited*: no light table is slower than normal by more than the tolerated delay.
/// - *Adjusting*: each light table asks for a smaller window if its extra delay is above a quarter
///   of the tolerated one, and for a larger one if it is below. The smallest request wins.
/// - *Held*: no table has asked for a window, for example because the light ones are idle. The
///   window stays as it is for two seconds, in case one returns, and is then lifted.
///
/// A window is also lifted once it is more than twice the demand of the busiest table.
///
/// Invariants:
///
/// - The same window applies to all tables, so busy ones get equal shares.
/// - A light table never asks for less than 16, or less than twice what its own requests need at
///   their normal latency.
/// - A table's waiting requests start in order of arrival. One leaves the queue without starting
///   only if its deadline passes, its client is gone, or [RequestLimit] needs its place.
///
/// Example: the tolerated delay is 20 ms, so the target is 5 ms. An import has 2,000 requests in
/// flight, and another table's gets become 30 ms slower, which is six times the target. The window
/// starts at 2,000 divided by 1.25 to the power of five, about 650. It keeps shrinking until the
/// gets are only 5 ms slower than normal. When the import ends, the window is lifted.
public final class FairWindows {
    static final int WINDOW_MIN = 16;
    static final long INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    private static final int UNLIMITED = Integer.MAX_VALUE;

    /// The window aims at a mean delay of this fraction of the tolerated one, which then covers the
    /// slowest requests too.
    private static final double TARGET_SHARE = 1.0 / 4;

    /// The window's growth in an interval without delay.
    private static final double GROWTH = 1.25;

    /// The number of intervals for which the window is kept while no light table completes a
    /// request, so that a rarely used table is still protected at its next one.
    private static final int HELD_INTERVALS_MAX = 40;

    /// Clients choose table names, so idle tables are forgotten above this count.
    private static final int TABLES_MAX = 16_384;

    private final long toleratedNanos;
    private final LongSupplier nanos;
    private final Timer timer;
    private final CostWindows costWindows;
    private final Map<TableName, Lane> lanes = new ConcurrentHashMap<>();
    private final AtomicBoolean isScheduled = new AtomicBoolean();
    private volatile int window = UNLIMITED;

    /// The intervals since a light table last asked for a window. Only the timer uses it.
    private long heldIntervals;

    /// The table with the highest demand in the last interval.
    private volatile @Nullable Lane heaviest;

    /// @param tolerated the extra delay that a light table tolerates; zero disables the windows
    /// @param nanos the monotonic clock
    public FairWindows(Duration tolerated, LongSupplier nanos, Timer timer) {
        this.toleratedNanos = tolerated.toNanos();
        this.nanos = nanos;
        this.timer = timer;
        this.costWindows = new CostWindows(toleratedNanos, nanos, timer);
    }

    /// The requests that each table may have in flight; 0 if there is no limit.
    public int window() {
        return window == UNLIMITED ? 0 : window;
    }

    /// The bytes of similar large requests that may be in flight; 0 if there is no limit.
    public int windowBytes() {
        return costWindows.window();
    }

    public int waiting() {
        return costWindows.waiting() + lanes.values().stream().mapToInt(Lane::waiting).sum();
    }

    /// Starts a request once it fits both its windows.
    ///
    /// @param mayWait whether the router can afford to hold large requests back
    <T> CompletableFuture<T> admit(
            DataRequest<T> request,
            Caller caller,
            BooleanSupplier mayWait,
            Supplier<CompletableFuture<T>> start) {
        List<TableName> tables = request.tables();
        if (toleratedNanos == 0 || tables.isEmpty()) {
            return start.get();
        }
        return costWindows.admit(
                tables.getFirst(),
                request,
                caller,
                mayWait,
                () -> admitTo(busiest(tables), request, caller, start));
    }

    private <T> CompletableFuture<T> admitTo(
            Lane lane,
            DataRequest<T> request,
            Caller caller,
            Supplier<CompletableFuture<T>> start) {
        schedule();
        Waiter waiter = lane.enter(caller);
        return waiter == null
                ? run(lane, request, start)
                : waiter.admitted().thenCompose(_ -> run(lane, request, start));
    }

    private <T> CompletableFuture<T> run(
            Lane lane, DataRequest<T> request, Supplier<CompletableFuture<T>> start) {
        long begun = nanos.getAsLong();
        return Waiter.started(start)
                .whenComplete((_, failure) ->
                        lane.leave(request, nanos.getAsLong() - begun, failure == null)
                                .forEach(Trampoline::run));
    }

    /// Rejects the newest request of the longest queue, if that is longer than this table's.
    ///
    /// @return whether a request was rejected
    boolean displaceFor(TableName table, Function<TableName, RequestFailedException> rejection) {
        Lane longest = heaviest;
        if (longest == null) {
            return false;
        }
        Waiter newest = longest.removeNewest(busiest(List.of(table)).waiting());
        return newest != null
                && newest.admitted().completeExceptionally(rejection.apply(longest.table));
    }

    private Lane busiest(List<TableName> tables) {
        Lane busiest = lane(tables.getFirst());
        for (int i = 1; i < tables.size(); i++) {
            Lane lane = lane(tables.get(i));
            busiest = lane.demand() > busiest.demand() ? lane : busiest;
        }
        return busiest;
    }

    private Lane lane(TableName table) {
        Lane lane = lanes.get(table);
        return lane != null ? lane : lanes.computeIfAbsent(table, Lane::new);
    }

    private void schedule() {
        if (!isScheduled.get() && isScheduled.compareAndSet(false, true)) {
            timer.after(INTERVAL_NANOS, () -> BatchScope.run(this::endInterval));
        }
    }

    /// Sets the window to the smallest that a light table asks for.
    private void endInterval() {
        List<Load> loads =
                lanes.values().stream()
                        .map(Lane::endInterval)
                        .sorted(Comparator.comparingInt(Load::demand).reversed())
                        .toList();
        double wanted = Double.POSITIVE_INFINITY;
        for (int i = 0; i < loads.size(); i++) {
            Load other = loads.get(i == 0 ? Math.min(1, loads.size() - 1) : 0);
            wanted = Math.min(wanted, loads.get(i).lane.windowBeside(loads.get(i), other));
        }
        int demand = loads.isEmpty() ? 0 : loads.getFirst().demand;
        heldIntervals = Double.isFinite(wanted) ? 0 : heldIntervals + 1;
        double next =
                heldIntervals > 0 && heldIntervals < HELD_INTERVALS_MAX
                        ? window
                        : Math.ceil(wanted);
        window = next > 2.0 * demand ? UNLIMITED : (int) next;
        heaviest = loads.isEmpty() ? null : loads.getFirst().lane;
        if (loads.size() > TABLES_MAX) {
            lanes.values().removeIf(lane -> lane.demand() == 0);
        }
        isScheduled.set(false);
        if (demand > 0) {
            schedule();
        }
        loads.forEach(load -> load.lane.sweep().forEach(Trampoline::run));
    }

    /// A table's peaks in one interval.
    ///
    /// @param demand its requests in flight or waiting
    private record Load(Lane lane, int inFlight, int demand) {}

    /// Requests whose latencies can be compared.
    private record Kind(Class<?> type, @Nullable Consistency consistency, boolean usesIndex) {
        static Kind of(DataRequest<?> request) {
            return switch (request) {
                case GetItem get -> new Kind(GetItem.class, get.options().consistency(), false);
                case Query query ->
                        new Kind(
                                Query.class,
                                query.page().read().consistency(),
                                query.index().isPresent());
                default -> new Kind(request.getClass(), null, false);
            };
        }
    }

    /// The requests of one table. Its methods return the tasks that start or drop waiting requests,
    /// which must run outside its lock.
    private final class Lane {
        private final TableName table;
        private final ArrayDeque<Waiter> waiting = new ArrayDeque<>(0);
        private final Map<Kind, Baseline> baselines = new HashMap<>();
        private int inFlight;
        private int inFlightPeak;
        private int demandPeak;

        Lane(TableName table) {
            this.table = table;
        }

        synchronized int waiting() {
            return waiting.size();
        }

        synchronized int demand() {
            return inFlight + waiting.size();
        }

        /// `leave` must follow once the request has started.
        ///
        /// @return null if it may start now
        synchronized @Nullable Waiter enter(Caller caller) {
            demandPeak = Math.max(demandPeak, demand() + 1);
            if (inFlight < window && waiting.isEmpty()) {
                inFlightPeak = Math.max(inFlightPeak, ++inFlight);
                return null;
            }
            Waiter waiter = Waiter.of(caller);
            waiting.add(waiter);
            return waiter;
        }

        synchronized List<Runnable> leave(
                DataRequest<?> request, long latencyNanos, boolean succeeded) {
            inFlight--;
            if (succeeded) {
                baselines
                        .computeIfAbsent(Kind.of(request), _ -> new Baseline())
                        .record(latencyNanos);
            }
            return waiting.isEmpty() ? List.of() : fillWindow(new ArrayList<>(1));
        }

        /// Also drops abandoned requests in the middle of the queue, which may not be moving.
        synchronized List<Runnable> sweep() {
            List<Runnable> tasks = new ArrayList<>(0);
            waiting.removeIf(each -> each.isAbandoned() && tasks.add(() -> each.drop(table)));
            return fillWindow(tasks);
        }

        private synchronized List<Runnable> fillWindow(List<Runnable> tasks) {
            while (inFlight < window && !waiting.isEmpty()) {
                Waiter next = waiting.remove();
                if (next.isAbandoned()) {
                    tasks.add(() -> next.drop(table));
                } else {
                    inFlightPeak = Math.max(inFlightPeak, ++inFlight);
                    tasks.add(next.start());
                }
            }
            return tasks;
        }

        synchronized @Nullable Waiter removeNewest(int ifMoreThan) {
            return waiting.size() > ifMoreThan ? waiting.removeLast() : null;
        }

        synchronized Load endInterval() {
            Load load = new Load(this, inFlightPeak, demandPeak);
            inFlightPeak = inFlight;
            demandPeak = demand();
            return load;
        }

        /// Returns the window that this table asks for, to be protected from the busiest other
        /// table. Infinite if it needs none, as when it is not light. It never asks for a window
        /// that would hold back its own requests at their normal latency.
        synchronized double windowBeside(Load own, Load other) {
            boolean isLight = other.demand > Math.max(WINDOW_MIN, 2 * own.demand);
            double normalBusyNanos = 0;
            for (Baseline baseline : baselines.values()) {
                normalBusyNanos += baseline.normalBusyNanos();
            }
            double floor = Math.max(WINDOW_MIN, Math.ceil(2 * normalBusyNanos / INTERVAL_NANOS));
            double factor = Double.POSITIVE_INFINITY;
            for (Baseline baseline : baselines.values()) {
                // The other table disturbs this one only if it has clearly more in flight than the
                // floor. The floor varies with this table's rate, so a window that has shrunk all
                // the way is often slightly above it.
                baseline.endInterval(isLight && other.inFlight > GROWTH * floor);
                factor = Math.min(factor, factor(baseline));
            }
            double base = factor < 1 ? Math.min(window, other.demand) : window;
            return isLight ? Math.max(floor, factor * base) : Double.POSITIVE_INFINITY;
        }

        private double factor(Baseline baseline) {
            double pressure = baseline.excessNanos() / (TARGET_SHARE * toleratedNanos);
            if (window == UNLIMITED && baseline.excessNanos() <= toleratedNanos) {
                return Double.POSITIVE_INFINITY;
            }
            if (baseline.idleIntervals() == 0) {
                return Math.pow(GROWTH, baseline.intervals() * (1 - pressure));
            }
            boolean holds = pressure > 1 && baseline.idleIntervals() < HELD_INTERVALS_MAX;
            return holds ? 1 : Double.POSITIVE_INFINITY;
        }
    }
}
