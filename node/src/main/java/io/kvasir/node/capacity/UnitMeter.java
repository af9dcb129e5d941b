package io.kvasir.node.capacity;

import io.kvasir.model.error.Throttling;
import io.kvasir.model.error.Throttling.Cause;
import io.kvasir.model.error.Throttling.Kind;
import io.kvasir.proto.internal.v1.CapacityShare;
import io.kvasir.proto.internal.v1.UnitRates;
import java.time.Duration;
import java.util.concurrent.atomic.DoubleAdder;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// The counters and the token bucket for the reads, or the writes, of one keyspace on this node.
///
/// A table's throughput limit applies to the whole cluster, but asking a central counter for every
/// request would be too slow. So the control plane gives each node a *share* of the limit, as a
/// rate, and the node admits requests from its own [TokenBucket]. Heartbeats report the meter's
/// demand, by which the control plane adjusts the shares. A meter is in one of these states:
///
/// - *Unlimited*: it has no bucket, and only counts consumed units. It takes no lock and reads no
///   clock.
/// - *Observing*: it has a bucket, but the limit is not enforced. A shortage is only counted.
/// - *Enforcing*: a request for which the bucket lacks units is throttled.
///
/// Invariants:
///
/// - Demand includes throttled requests. Otherwise a node with too small a share could never show
///   that it needs more.
/// - A change of the share keeps the bucket's balance, up to the five minutes of the new rate that
///   a bucket can hold. A bucket is new only when a limit appears or its enforcement is switched,
///   and then starts with up to ten seconds of the whole limit.
/// - A request's cost is known only after it has run, so the balance can become negative. Later
///   requests find a shortage until that debt is repaid.
///
/// Example: a table's limit is 100 write units per second, and this node's share is 25. Its bucket
/// starts with 1,000 units. Clients use 75 units per second here, so it would be empty after 20 s.
/// By then heartbeats have reported the demand, and the share has risen if other nodes need less.
/// If it has not, a write of 5 units that finds the bucket empty is throttled, and told to retry in
/// 200 ms.
final class UnitMeter {
    /// A new bucket holds this many seconds of the whole limit, which lasts until shares settle.
    static final int INITIAL_SECONDS = 10;

    /// The time constant of the moving averages.
    private static final double SMOOTHING_SECONDS = 2;

    /// Lower rates, in units per second, count as idle.
    private static final double RATE_MIN = 0.001;

    final DoubleAdder consumed = new DoubleAdder();
    final LongAdder throttledByLimit = new LongAdder();
    final LongAdder throttledByOverload = new LongAdder();

    /// Requests that a limit would have throttled if it were enforced.
    final LongAdder unenforced = new LongAdder();

    final HotKeySampler hotKeys;

    private final DirtyFlag dirty;
    private final int keyspace;
    private final Kind kind;
    private final LongSupplier nanos;
    private volatile @Nullable Limit limit;
    private double demand;
    private double consumedAtSample;
    private UnitRates rates = UnitRates.getDefaultInstance();

    private record Limit(CapacityShare share, TokenBucket bucket) {}

    /// A bucket's lack of units for a request.
    record Shortage(UnitMeter meter, Throttling throttling, boolean enforced) {}

    UnitMeter(int keyspace, Kind kind, HotKeySampler hotKeys, DirtyFlag dirty, LongSupplier nanos) {
        this.dirty = dirty;
        this.hotKeys = hotKeys;
        this.keyspace = keyspace;
        this.kind = kind;
        this.nanos = nanos;
    }

    /// @param share has a rate of 0 if there is no limit
    synchronized void setShare(CapacityShare share) {
        Limit before = limit;
        if (share.getRate() <= 0) {
            limit = null;
        } else if (before == null || before.share.getEnforced() != share.getEnforced()) {
            double initial = (double) share.getLimit() * INITIAL_SECONDS;
            limit = new Limit(share, new TokenBucket(share.getRate(), initial, nanos.getAsLong()));
        } else {
            before.bucket.setRate(share.getRate(), nanos.getAsLong());
            limit = new Limit(share, before.bucket);
        }
    }

    void consume(double units) {
        consumed.add(units);
        dirty.set();
    }

    boolean isEnforced() {
        Limit now = limit;
        return now != null && now.share.getEnforced();
    }

    /// Takes the units if the bucket has them. Either way they count as demand.
    ///
    /// @return null if they were taken, or there is no limit
    @Nullable Shortage tryTake(double units) {
        Limit now = limit;
        if (now == null) {
            return null;
        }
        long nowNanos = nanos.getAsLong();
        double lack;
        synchronized (this) {
            demand += units;
            dirty.set();
            lack = now.bucket.lack(units, nowNanos);
            if (lack <= 0) {
                now.bucket.take(units, nowNanos);
                return null;
            }
        }
        // Advise the shorter of two waits: until the bucket has the units at the present rate, or
        // one second for a heartbeat to raise this node's share, plus the time at the whole limit.
        double seconds = Math.min(lack / now.share.getRate(), 1 + lack / now.share.getLimit());
        Duration wait = Duration.ofMillis((long) Math.ceil(seconds * 1000));
        Cause cause =
                now.share.getProvisioned() ? Cause.PROVISIONED_CAPACITY : Cause.ON_DEMAND_MAXIMUM;
        return new Shortage(
                this,
                Throttling.of(cause, kind, now.share.getLimit(), wait, keyspace),
                now.share.getEnforced());
    }

    /// Takes the units even if that leaves a debt.
    ///
    /// @param units negative for a refund
    void take(double units) {
        Limit now = limit;
        if (now != null && units != 0) {
            long nowNanos = nanos.getAsLong();
            synchronized (this) {
                demand += units;
                dirty.set();
                now.bucket.take(units, nowNanos);
            }
        }
    }

    /// Updates and returns the moving averages.
    ///
    /// @param seconds the time since the last sample; positive
    synchronized UnitRates sample(double seconds) {
        double weight = 1 - Math.exp(-seconds / SMOOTHING_SECONDS);
        double total = consumed.sum();
        double used = (total - consumedAtSample) / seconds;
        rates =
                UnitRates.newBuilder()
                        .setConsumed(average(rates.getConsumed(), used, weight))
                        .setDemand(average(rates.getDemand(), demand / seconds, weight))
                        .build();
        consumedAtSample = total;
        demand = 0;
        return rates;
    }

    private static double average(double before, double latest, double weight) {
        double rate = before + weight * (latest - before);
        return rate < RATE_MIN ? 0 : rate;
    }
}
