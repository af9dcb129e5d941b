package io.kvasir.runtime.http;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.function.Supplier;

/// A shorthand for gauges that are evaluated on each scrape. Tags are pairs of name and value.
public record Gauges(MeterRegistry registry) {
    public void add(String name, String help, Supplier<Number> value, String... tags) {
        Gauge.builder(name, value).description(help).tags(tags).register(registry);
    }

    public void seconds(String name, String help, Supplier<Number> value, String... tags) {
        Gauge.builder(name, value)
                .description(help)
                .tags(tags)
                .baseUnit("seconds")
                .register(registry);
    }
}
