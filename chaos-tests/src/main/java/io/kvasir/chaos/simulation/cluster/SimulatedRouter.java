package io.kvasir.chaos.simulation.cluster;

import io.grpc.Deadline;
import io.kvasir.model.Bytes;
import io.kvasir.model.Limits;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.model.item.Item;
import io.kvasir.model.key.KeyRange;
import io.kvasir.proto.Errors;
import io.kvasir.proto.ItemCodec;
import io.kvasir.routing.RoutingConfig;
import io.kvasir.routing.RoutingCore;
import io.kvasir.routing.events.RoutingEvents;
import io.kvasir.routing.execute.page.LocalIndexRange;
import io.kvasir.routing.execute.page.RangePage;
import io.kvasir.routing.execute.page.RangeReads;
import io.kvasir.routing.execute.page.RangeScan;
import io.kvasir.routing.request.ReadOptions;
import io.kvasir.testkit.simulation.Simulation;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;

/// A router's real routing core, on the simulated clock and network.
public final class SimulatedRouter {
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    /// How long a client takes to notice that its router has died.
    private static final Duration DEATH_NOTICED = Duration.ofMillis(200);

    private static final int PAGE_MAX = 40;

    public final SimulatedHost host;
    public final RoutingCore core;
    private final Simulation simulation;

    /// @param controlPlanes their names
    public SimulatedRouter(
            SimulatedNetwork network,
            String name,
            List<String> controlPlanes,
            RoutingEvents events) {
        simulation = network.simulation;
        host = network.start(name);
        core =
                RoutingCore.start(
                        RoutingConfig.of(
                                controlPlanes.stream().map(SimulatedNetwork::address).toList()),
                        events,
                        host);
        // Like a starting router, it connects to the nodes of its map. That never has to wait.
        var _ = core.cache().watch(map -> core.connect(map.isComplete() ? TIMEOUT : Duration.ZERO));
    }

    /// Makes a request. The run fails if the router reports an internal error.
    ///
    /// @return completes with the result; empty if the request failed or the router died
    public <T> CompletableFuture<Optional<T>> call(
            Function<Deadline, CompletableFuture<T>> request) {
        CompletableFuture<Optional<T>> result = new CompletableFuture<>();
        var _ =
                host.death()
                        .thenRun(() ->
                                simulation.schedule(
                                        DEATH_NOTICED, () -> result.complete(Optional.empty())));
        if (host.isAlive()) {
            simulation.when(
                    request.apply(host.deadline(TIMEOUT))
                            .thenApply(Optional::of)
                            .exceptionally(SimulatedRouter::expected),
                    result::complete);
        }
        return result;
    }

    /// Like `call`, with the result for `done`, or else a call of `failed`.
    public <T> void call(
            Function<Deadline, CompletableFuture<T>> request, Consumer<T> done, Runnable failed) {
        simulation.when(call(request), result -> result.ifPresentOrElse(done, failed));
    }

    private static <T> Optional<T> expected(Throwable thrown) {
        if (Errors.cause(thrown) instanceof RequestFailedException failed
                && failed.code() != ErrorCode.INTERNAL) {
            return Optional.empty();
        }
        throw new CompletionException(thrown);
    }

    /// What a range held.
    ///
    /// @param items in the order of the read
    /// @param stalenessMs that of its stalest page
    public record Found(List<Item> items, long stalenessMs) {
        private Found and(RangePage page) {
            return new Found(
                    Stream.concat(items.stream(), page.items().stream().map(ItemCodec::fromBytes))
                            .toList(),
                    Math.max(stalenessMs, page.stalenessMillis()));
        }
    }

    /// A read of a whole range, in key order or by a local index.
    public record Read(
            KeyRange keys, boolean backward, ReadOptions options, Optional<LocalIndexRange> index) {
        public static Read strong(KeyRange keys) {
            return new Read(keys, false, ReadOptions.STRONG, Optional.empty());
        }

        /// Continues as a client does that requests the page after a last key.
        private Optional<Read> after(Bytes last) {
            return Optional.ofNullable(
                            index.map(LocalIndexRange::pointers)
                                    .orElse(keys)
                                    .behind(last, backward))
                    .map(rest ->
                            new Read(
                                    index.isPresent() ? keys : rest,
                                    backward,
                                    options,
                                    index.map(by ->
                                            new LocalIndexRange(
                                                    by.number(), rest, List.of(), false))));
        }
    }

    /// Reads in pages of random sizes.
    public void read(Read read, Consumer<Found> done, Runnable failed) {
        read(read, new Found(List.of(), 0), done, failed);
    }

    private void read(Read read, Found before, Consumer<Found> done, Runnable failed) {
        RangeScan scan =
                new RangeScan(
                        read.keys,
                        read.backward,
                        1 + host.random().nextInt(PAGE_MAX),
                        Limits.PAGE_BYTES_MAX,
                        Optional.empty(),
                        Optional.empty(),
                        false,
                        read.options,
                        read.index);
        call(
                deadline -> new RangeReads(core.execution()).read(scan, deadline),
                page ->
                        page.lastKey()
                                .flatMap(read::after)
                                .ifPresentOrElse(
                                        rest -> read(rest, before.and(page), done, failed),
                                        () -> done.accept(before.and(page))),
                failed);
    }
}
