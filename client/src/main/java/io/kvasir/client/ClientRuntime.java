package io.kvasir.client;

import io.kvasir.cache.ReplyCache;
import io.kvasir.client.transport.Failover;
import io.kvasir.client.transport.InvalidatingTransport;
import io.kvasir.client.transport.Retries;
import io.kvasir.client.transport.Transport;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.proto.Errors;
import io.kvasir.routing.retry.Backoff;
import java.time.Duration;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/// The resources of one client, wired together: its transport, cache and threads.
final class ClientRuntime implements AutoCloseable {
    private final ScheduledExecutorService timer =
            Executors.newSingleThreadScheduledExecutor(
                    Thread.ofPlatform().daemon().name("kvasir-client-timer").factory());
    private final ExecutorService callbacks =
            Executors.newThreadPerTaskExecutor(
                    Thread.ofVirtual().name("kvasir-client-", 0).factory());
    private final Transport transport;
    private final Backoff backoff;
    private final RandomGenerator random;
    private final Optional<ClientCache> cache;
    private final KvasirAsyncClient async;

    /// @param transport closed with this runtime
    ClientRuntime(ClientConfig config, Transport transport, RandomGenerator random) {
        Optional<Supplier<String>> tokens =
                config.tokens()
                        ? Optional.of(() -> UUID.randomUUID().toString())
                        : Optional.empty();
        this.random = random;
        this.backoff = new Backoff(config.pauseMin(), config.pauseMax());
        Optional<ReplyCache> replies =
                config.cache()
                        .map(settings ->
                                ClientCache.polling(transport, settings.bytesMax(), timer));
        this.transport =
                replies.isPresent()
                        ? new InvalidatingTransport(transport, replies.get())
                        : transport;
        Retries retries = new Retries(this.transport, backoff, timer, random);
        Requests requests = new Requests(tokens);
        this.cache =
                replies.map(each ->
                        new ClientCache(
                                each, config.cache().orElseThrow().bound(), retries, requests));
        this.async =
                new KvasirAsyncClient(
                        new AsyncCalls(retries, config, this::callBack),
                        requests,
                        cache.orElse(null));
    }

    KvasirAsyncClient async() {
        return async;
    }

    CacheStatistics cacheStatistics() {
        return cache.map(ClientCache::statistics).orElse(CacheStatistics.NONE);
    }

    int activeRegion() {
        return transport instanceof Failover regions ? regions.activeRegion() : 0;
    }

    Changes changes(Watch request, Duration timeout) {
        try {
            return new Changes(request, transport::watch, backoff, random, callbacks)
                    .awaitStart(timeout);
        } catch (InvalidArgumentException invalid) {
            throw KvasirException.of(Errors.of(invalid));
        }
    }

    @Override
    public void close() {
        transport.close();
        // Retries that are already scheduled still run, so that their futures complete.
        timer.shutdown();
        callbacks.shutdown();
    }

    /// Runs a completion callback; on the calling thread if the client is already closed.
    private void callBack(Runnable task) {
        try {
            callbacks.execute(task);
        } catch (RejectedExecutionException closed) {
            task.run();
        }
    }
}
