package io.kvasir.control.service;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ServerCallStreamObserver;
import io.kvasir.control.placement.plan.ClusterSnapshot;
import io.kvasir.control.reconcile.LiveCluster;
import io.kvasir.proto.v1.MapUpdate;
import io.kvasir.proto.v1.WatchMapRequest;
import io.kvasir.runtime.time.Signal;
import io.kvasir.runtime.time.Timers;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import java.time.Duration;
import java.util.Comparator;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The publisher of the partition map, which streams it from the control plane's leader to the
/// routers that watch it (decision 14).
///
/// After a deployment or a network outage, all routers reconnect at once, and each needs the full
/// map. Serving them as they ask would overload the control plane when the cluster needs it most,
/// and a queue of updates for a stalled router would grow without limit. So the publisher keeps no
/// such queue. For each watcher it remembers only the view of the map that it sent last.
///
/// A watcher is in one of three states:
///
/// - *Waiting* for a full map, which [FullMapScheduler] hands out in turns. It gets no deltas.
/// - *Following*: each round sends it the delta from its last view to the current one. It also gets
///   the full map again, at most every 30 s, which repairs anything that it may have missed.
/// - *Stalled*: its stream accepts no more data, so rounds skip it. Afterwards it gets one larger
///   delta, or waits for a full map if the round has already computed deltas from four other views.
///
/// Invariants:
///
/// - Full maps take at most 16 MB/s on average, for all watchers together.
/// - A round encodes each update once, however many watchers receive it. Rounds are at least 20 ms
///   apart, so that changes in quick succession share a delta.
/// - A watcher never receives an older version of the state than it already has.
/// - All streams end when this control plane stops leading, the voters change or a recovery begins.
///
/// Example: 1,000 routers restart, and the full map has 1 MB. Sixteen routers per second receive
/// it, in order of arrival, so the last one waits for about a minute. If a partition splits
/// meanwhile, the routers that already have the map get a delta, and the others find the split in
/// their full map.
public final class MapPublisher implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(MapPublisher.class);
    static final int WATCHERS_MAX = 10_000;

    /// The number of base views for deltas per round. A ready watcher with another view was stalled
    /// for a while and gets the full map.
    static final int VIEWS_MAX = 4;

    /// The polling interval for leader changes reported by heartbeats.
    private static final Duration HINTS_PERIOD = Duration.ofMillis(100);

    private static final Duration PAUSE = Duration.ofMillis(20);
    private static final Duration IDLE_MAX = Duration.ofHours(1);

    /// The minimum interval for re-encoding the full map when only leaders changed. A delta covers
    /// the rest.
    private static final long ENCODED_NANOS_MIN = Duration.ofSeconds(1).toNanos();

    private static final class Watcher {
        final ServerCallStreamObserver<EncodedUpdate> stream;
        final String voters;
        final long number;
        final boolean tableDeltas;
        @Nullable MapView sent;

        Watcher(
                ServerCallStreamObserver<EncodedUpdate> stream,
                String voters,
                long number,
                boolean tableDeltas) {
            this.tableDeltas = tableDeltas;
            this.number = number;
            this.voters = voters;
            this.stream = stream;
        }

        boolean needsTables(MapView now) {
            return !tableDeltas || sent == null || sent.state().version() != now.state().version();
        }

        boolean isReady() {
            return stream.isReady();
        }
    }

    private record FullMap(MapView view, EncodedUpdate update, long atNanos) {
        boolean serves(MapView now, long nowNanos) {
            return view.state().version() == now.state().version()
                    && (view.isSame(now) || nowNanos - atNanos < ENCODED_NANOS_MIN);
        }
    }

    private final LiveCluster cluster;
    private final LeaderGate gate;
    private final AtomicLong arrivals = new AtomicLong();

    /// In the order of their arrival.
    private final Set<Watcher> watchers =
            new ConcurrentSkipListSet<>(Comparator.comparingLong(watcher -> watcher.number));

    private final Queue<Watcher> come = new ConcurrentLinkedQueue<>();
    private final Queue<Watcher> gone = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean changed = new AtomicBoolean();
    private final Timers timers;
    private final Signal woken;
    private final FullMapScheduler<Watcher> turns;
    private final Counter encodings;
    private final Counter wholeMaps;
    private final Counter steps;
    private final Counter bytes;
    private Runnable stop = () -> {};
    private @Nullable FullMap whole;
    private @Nullable FullMap refresh;
    private @Nullable MapView view;

    MapPublisher(LiveCluster cluster, LeaderGate gate, Timers timers, MeterRegistry meters) {
        this.timers = timers;
        this.woken = new Signal(timers);
        this.cluster = cluster;
        this.gate = gate;
        this.turns = new FullMapScheduler<>(cluster.nowNanos());
        meters.gauge("kvasir.control.map.watchers", watchers, Set::size);
        encodings =
                counter(meters, "kvasir.control.map.encodings", "Map updates that were encoded");
        wholeMaps =
                counter(meters, "kvasir.control.map.whole", "Full partition maps sent to watchers");
        steps =
                counter(
                        meters,
                        "kvasir.control.map.steps",
                        "Partition map deltas sent to watchers");
        bytes =
                counter(
                        meters,
                        "kvasir.control.map.sent.bytes",
                        "Bytes of partition map updates sent");
    }

    private static Counter counter(MeterRegistry meters, String name, String description) {
        return Counter.builder(name).description(description).register(meters);
    }

    public static MapPublisher start(
            LiveCluster cluster, LeaderGate gate, Timers timers, MeterRegistry meters) {
        MapPublisher publisher = new MapPublisher(cluster, gate, timers, meters);
        publisher.stop = timers.start("control-map", publisher::run);
        return publisher;
    }

    /// Signals a state change. Does not block.
    public void wake() {
        changed.set(true);
        woken.raise();
    }

    void add(WatchMapRequest request, ServerCallStreamObserver<EncodedUpdate> stream) {
        if (watchers.size() >= WATCHERS_MAX) {
            throw Status.RESOURCE_EXHAUSTED
                    .withDescription(
                            "there are "
                                    + WATCHERS_MAX
                                    + " partition map watchers already, which is the limit")
                    .asRuntimeException();
        }
        Watcher watcher =
                new Watcher(
                        stream,
                        gate.voterAddresses(),
                        arrivals.incrementAndGet(),
                        request.getTableDeltas());
        stream.setOnReadyHandler(this::wake);
        stream.setOnCancelHandler(() -> {
            watchers.remove(watcher);
            gone.add(watcher);
        });
        watchers.add(watcher);
        come.add(watcher);
        wake();
    }

    private void run() {
        try {
            while (true) {
                woken.await(changed::get, watchers.isEmpty() ? IDLE_MAX : HINTS_PERIOD);
                changed.set(false);
                roundOrReport();
                timers.sleep(PAUSE);
            }
        } catch (InterruptedException closing) {
            end(Status.UNAVAILABLE.withDescription("closing").asRuntimeException());
        }
    }

    /// Watchers skipped by a failed round get a larger delta in the next.
    private void roundOrReport() {
        try {
            round();
        } catch (RuntimeException bug) {
            LOG.error("Failed to publish the partition map; retrying in the next round", bug);
        }
    }

    /// Must run on a single thread.
    void round() {
        for (Watcher each = come.poll(); each != null; each = come.poll()) {
            turns.first(each);
        }
        for (Watcher each = gone.poll(); each != null; each = gone.poll()) {
            turns.remove(each);
        }
        if (watchers.isEmpty()) {
            return;
        }
        if (!gate.isLeading()) {
            end(gate.notLeading("this control plane is no longer the leader"));
            return;
        }
        // A watcher learns the voters' addresses only from the headers of its stream. When they
        // change,
        // end the streams, so that the watchers reconnect and get the new ones.
        String voters = gate.voterAddresses();
        if (watchers.stream().anyMatch(watcher -> !watcher.voters.equals(voters))) {
            end(gate.notLeading("the control planes have changed"));
            return;
        }
        MapView now = view();
        if (now.state().isRecovering()) {
            end(ClusterGuard.recovering());
            return;
        }
        sendDeltas(now);
        sendFullMaps(now, cluster.nowNanos());
    }

    /// Reuses the last round's view if nothing changed.
    private MapView view() {
        ClusterSnapshot snapshot = cluster.snapshot();
        MapView now = new MapView(snapshot.state(), snapshot.observed());
        MapView last = view;
        if (last != null && now.isSame(last)) {
            return last;
        }
        view = now;
        return now;
    }

    private void sendDeltas(MapView now) {
        IdentityHashMap<MapView, Optional<EncodedUpdate>> from = new IdentityHashMap<>();
        for (Watcher watcher : watchers) {
            MapView sent = watcher.sent;
            if (sent == null || sent.isSame(now) || !watcher.isReady()) {
                continue;
            }
            if (!from.containsKey(sent)) {
                if (from.size() >= VIEWS_MAX || isRecoveredSince(sent, now)) {
                    watcher.sent = null;
                    turns.first(watcher);
                    continue;
                }
                from.put(sent, now.since(sent).map(this::encoded));
            }
            watcher.sent = now;
            from.getOrDefault(sent, Optional.empty())
                    .ifPresent(step -> {
                        send(watcher, step);
                        steps.increment();
                    });
        }
    }

    private static boolean isRecoveredSince(MapView sent, MapView now) {
        return sent.state().id().isPresent() && !sent.state().id().equals(now.state().id());
    }

    private void sendFullMaps(MapView now, long nowNanos) {
        Optional<Watcher> next = turns.next(nowNanos, Watcher::isReady);
        while (next.isPresent()) {
            Watcher watcher = next.get();
            FullMap given;
            if (watcher.needsTables(now)) {
                whole = renewed(whole, now, nowNanos, now::full);
                given = whole;
            } else {
                refresh = renewed(refresh, now, nowNanos, now::refresh);
                given = refresh;
            }
            watcher.sent = given.view();
            turns.sent(watcher, nowNanos, given.update().bytes());
            send(watcher, given.update());
            wholeMaps.increment();
            next = turns.next(nowNanos, Watcher::isReady);
        }
    }

    /// Returns the last encoding of the full map if it is still usable, or else a new one. Its
    /// state version is always the current one, because a watcher may have received that by a delta
    /// and must not go back.
    private FullMap renewed(
            @Nullable FullMap last, MapView now, long nowNanos, Supplier<MapUpdate> update) {
        return last != null && last.serves(now, nowNanos)
                ? last
                : new FullMap(now, encoded(update.get()), nowNanos);
    }

    private EncodedUpdate encoded(MapUpdate update) {
        encodings.increment();
        return EncodedUpdate.of(update);
    }

    private void send(Watcher watcher, EncodedUpdate update) {
        bytes.increment(update.bytes());
        watcher.stream.onNext(update);
    }

    private void end(StatusRuntimeException reason) {
        for (Watcher watcher : List.copyOf(watchers)) {
            if (watchers.remove(watcher)) {
                gone.add(watcher);
                watcher.stream.onError(reason);
            }
        }
    }

    /// Ends all streams.
    @Override
    public void close() {
        stop.run();
    }
}
