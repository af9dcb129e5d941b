package io.kvasir.streams;

import static org.junit.jupiter.api.Assertions.assertThrows;

import io.grpc.Deadline;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.model.error.RequestFailure;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Item;
import io.kvasir.routing.Caller;
import io.kvasir.routing.DataPlane;
import io.kvasir.routing.RoutingConfig;
import io.kvasir.routing.RoutingCore;
import io.kvasir.routing.events.RoutingEvents;
import io.kvasir.routing.execute.call.AttemptTimeouts;
import io.kvasir.routing.retry.Backoff;
import io.kvasir.testkit.cluster.FakeCluster;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/// A routing core on a fake cluster, for the tests of streams.
public final class StreamsFixture {
    /// Tests count the requests that nodes receive, so a slow read must not be sent again.
    private static final Duration READ_TIMEOUT = Duration.ofMinutes(1);

    private StreamsFixture() {}

    public static RoutingCore core(FakeCluster cluster) {
        var backoff = new Backoff(Duration.ofMillis(5), Duration.ofMillis(50));
        var timeouts =
                new AttemptTimeouts(READ_TIMEOUT, READ_TIMEOUT, AttemptTimeouts.DEFAULT.write());
        var config = new RoutingConfig(List.of(), Optional.empty(), "", backoff, timeouts);
        RoutingCore core = RoutingCore.start(config, RoutingEvents.NONE);
        core.cache().update(cluster.update(1));
        return core;
    }

    public static Caller within(long millis) {
        return Caller.anonymous("test", Deadline.after(millis, TimeUnit.MILLISECONDS));
    }

    public static Item item(String partition, long sort, String text) {
        return Item.of("pk", AttributeValue.of(partition))
                .with("sk", AttributeValue.of(sort))
                .with("text", AttributeValue.of(text));
    }

    public static RequestFailure failure(CompletableFuture<?> future) {
        return assertThrows(RequestFailedException.class, () -> DataPlane.await(future)).failure();
    }
}
