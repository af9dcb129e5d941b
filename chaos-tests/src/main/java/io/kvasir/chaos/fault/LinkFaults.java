package io.kvasir.chaos.fault;

import io.kvasir.chaos.cluster.OwnRegions.Link;
import io.kvasir.cli.local.TcpProxy;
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

    public LinkFaults(
            List<Link> links, Duration usualDelay, RandomGenerator random, Consumer<String> log) {
        this.links = List.copyOf(links);
        this.usualDelay = usualDelay;
        this.random = random;
        this.log = log;
    }

    /// Injects the kinds in turn until a `System.nanoTime` value, and leaves all links healed.
    public List<FaultRecord> run(List<FaultKind> kinds, long untilNanos)
            throws InterruptedException {
        List<FaultRecord> records = new ArrayList<>();
        set(links, false, usualDelay);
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
                        : links.stream()
                                .filter(link ->
                                        link.from().equals(drawn.from())
                                                || link.to().equals(drawn.from()))
                                .toList();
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
        try {
            set(affected, cut, delay);
            sleep(millis, untilNanos);
        } finally {
            set(affected, false, usualDelay);
        }
        return new FaultRecord(kind, target, injected, System.nanoTime(), detail, Optional.empty());
    }

    private static void set(List<Link> links, boolean cut, Duration delay) {
        for (Link link : links) {
            for (TcpProxy proxy : link.proxies()) {
                proxy.delay(delay);
                proxy.cut(cut);
            }
        }
    }

    private static void sleep(long millis, long untilNanos) throws InterruptedException {
        FaultDriver.sleepUntil(
                System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis), untilNanos);
    }
}
