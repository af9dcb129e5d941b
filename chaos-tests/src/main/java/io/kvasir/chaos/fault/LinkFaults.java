package io.kvasir.chaos.fault;

import io.kvasir.chaos.cluster.DisposableRegions.Link;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/// The faults of the links between regions. They have their own schedule, so that they overlap the
/// faults within regions.
public final class LinkFaults {
    private static final long LASTS_MILLIS_MIN = 2_000;

    /// Longer than an allowed outage, so that a region that depends on another is noticed.
    private static final long LASTS_MILLIS_MAX = 70_000;

    private static final long REST_MILLIS_MAX = 20_000;
    private static final long DELAY_MILLIS_MAX = 3_000;

    private final List<Link> links;
    private final Duration usualDelay;
    private final RandomGenerator random;
    private final Consumer<String> log;
    private final List<Link> cuts = new ArrayList<>();

    public LinkFaults(
            List<Link> links, Duration usualDelay, RandomGenerator random, Consumer<String> log) {
        this.links = List.copyOf(links);
        this.usualDelay = usualDelay;
        this.random = random;
        this.log = log;
    }

    /// Injects the kinds in turn until a `System.nanoTime` value, and heals its faults.
    public List<FaultRecord> run(List<FaultKind> kinds, long untilNanos)
            throws InterruptedException {
        List<FaultRecord> records = new ArrayList<>();
        delay(links, usualDelay);
        while (!kinds.isEmpty() && System.nanoTime() - untilNanos < 0) {
            records.add(perform(kinds.get(records.size() % kinds.size()), untilNanos));
            sleep(random.nextLong(LASTS_MILLIS_MIN, REST_MILLIS_MAX), untilNanos);
        }
        return records;
    }

    private FaultRecord perform(FaultKind kind, long untilNanos) throws InterruptedException {
        Link drawn = links.get(random.nextInt(links.size()));
        boolean oneWay = random.nextInt(3) == 0;
        List<Link> affected =
                oneWay
                        ? List.of(drawn)
                        : links.stream().filter(link -> link.connects(drawn.from())).toList();
        String target =
                oneWay
                        ? "calls of " + drawn.from() + " to " + drawn.to()
                        : "all links of " + drawn.from();
        boolean cut = kind == FaultKind.REGION_CUT;
        Duration delay = usualDelay.plusMillis(random.nextLong(DELAY_MILLIS_MAX));
        long millis =
                LASTS_MILLIS_MIN
                        + (long)
                                ((LASTS_MILLIS_MAX - LASTS_MILLIS_MIN)
                                        * Math.pow(random.nextDouble(), 3));
        String detail = (cut ? "" : "by " + delay.toMillis() + " ms ") + "for " + millis + " ms";
        log.accept(kind + ": " + target + ", " + detail);
        long injected = System.nanoTime();
        List<Link> severed = cut ? affected : List.of();
        try {
            delay(affected, delay);
            severed.forEach(this::cut);
            sleep(millis, untilNanos);
        } finally {
            delay(affected, usualDelay);
            severed.forEach(this::heal);
        }
        return new FaultRecord(kind, target, injected, System.nanoTime(), detail, Optional.empty());
    }

    public List<Link> all() {
        return links;
    }

    /// Cuts a link until each of its cuts is healed.
    public synchronized void cut(Link link) {
        cuts.add(link);
        link.proxies().forEach(proxy -> proxy.cut(true));
    }

    public synchronized void heal(Link link) {
        cuts.remove(link);
        link.proxies().forEach(proxy -> proxy.cut(cuts.contains(link)));
    }

    private static void delay(List<Link> links, Duration delay) {
        links.forEach(link -> link.proxies().forEach(proxy -> proxy.delay(delay)));
    }

    private static void sleep(long millis, long untilNanos) throws InterruptedException {
        FaultDriver.sleepUntil(
                System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis), untilNanos);
    }
}
