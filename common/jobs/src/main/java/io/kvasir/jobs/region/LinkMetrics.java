package io.kvasir.jobs.region;

import io.kvasir.proto.internal.v1.PeerRoute;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.Timer;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/// The meters of the links that run on this router, by table and source region. A meter exists only
/// while it has a link.
final class LinkMetrics {
    private final MeterRegistry registry;
    private final Map<Tags, Meters> meters = new HashMap<>();

    record Meters(Set<Link> links, Gauge lag, Timer delay, Counter records, Counter conflicts) {
        void add(Link.Progress progress) {
            records.increment(progress.records());
            conflicts.increment(progress.conflicts());
            progress.delayMs().ifPresent(millis -> delay.record(Duration.ofMillis(millis)));
        }
    }

    LinkMetrics(MeterRegistry registry) {
        this.registry = registry;
    }

    synchronized Meters add(Link link) {
        Meters shared = meters.computeIfAbsent(tags(link), this::register);
        shared.links().add(link);
        return shared;
    }

    synchronized void remove(Link link) {
        Meters shared = Objects.requireNonNull(meters.get(tags(link)));
        shared.links().remove(link);
        if (shared.links().isEmpty()) {
            meters.remove(tags(link));
            Stream.of(shared.lag(), shared.delay(), shared.records(), shared.conflicts())
                    .forEach(registry::remove);
        }
    }

    private static Tags tags(Link link) {
        PeerRoute route = link.state().getRoute();
        return Tags.of("table", route.getTable(), "region", route.getRegion());
    }

    private Meters register(Tags tags) {
        Set<Link> links = ConcurrentHashMap.newKeySet();
        return new Meters(
                links,
                Gauge.builder(
                                "kvasir.region.lag",
                                () ->
                                        links.stream().mapToLong(Link::lagMs).max().orElse(0)
                                                / 1000.0)
                        .description("How far a table is behind the writes of another region")
                        .baseUnit("seconds")
                        .tags(tags)
                        .register(registry),
                Timer.builder("kvasir.region.delay")
                        .description(
                                "The age of each replicated batch's first write when it was applied")
                        .serviceLevelObjectives(
                                LongStream.of(
                                                50, 100, 200, 350, 500, 750, 1000, 2000, 10_000,
                                                60_000)
                                        .mapToObj(Duration::ofMillis)
                                        .toArray(Duration[]::new))
                        .tags(tags)
                        .register(registry),
                Counter.builder("kvasir.region.records")
                        .description("Items and deletions received from another region")
                        .tags(tags)
                        .register(registry),
                Counter.builder("kvasir.region.conflicts")
                        .description("Writes of another region that lost against a later write")
                        .tags(tags)
                        .register(registry));
    }
}
