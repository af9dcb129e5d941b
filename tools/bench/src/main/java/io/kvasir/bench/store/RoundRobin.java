package io.kvasir.bench.store;

import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/// A thread-safe rotation over the clients of several endpoints, as a load balancer has.
final class RoundRobin<T> {
    private final List<T> all;
    private final AtomicInteger turn = new AtomicInteger();

    RoundRobin(List<T> all) {
        this.all = List.copyOf(all);
    }

    T next() {
        return all.get(Math.floorMod(turn.getAndIncrement(), all.size()));
    }

    List<T> all() {
        return all;
    }
}
