package io.kvasir.routing;

import io.grpc.Deadline;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.model.error.RequestFailure;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Item;
import io.kvasir.routing.events.RoutingEvents;
import io.kvasir.routing.execute.call.AttemptTimeouts;
import io.kvasir.routing.request.DeleteItem;
import io.kvasir.routing.request.EncodedItem;
import io.kvasir.routing.request.PutItem;
import io.kvasir.routing.request.WriteOptions;
import io.kvasir.routing.retry.Backoff;
import io.kvasir.testkit.cluster.FakeCluster;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/// A routing core for tests. It has no control plane, and its map is set directly.
public final class RoutingCoreFixture {
    /// Tests count the requests that nodes receive, so a slow read must not be sent again.
    private static final Duration READ_ATTEMPT_TIMEOUT = Duration.ofMinutes(1);

    public static final RoutingConfig CONFIG =
            new RoutingConfig(
                    List.of(),
                    Optional.empty(),
                    "",
                    new Backoff(Duration.ofMillis(5), Duration.ofMillis(50)),
                    new AttemptTimeouts(
                            READ_ATTEMPT_TIMEOUT,
                            READ_ATTEMPT_TIMEOUT,
                            AttemptTimeouts.DEFAULT.write()));

    private RoutingCoreFixture() {}

    static RoutingCore core(FakeCluster cluster) {
        RoutingCore core = RoutingCore.start(CONFIG, RoutingEvents.NONE);
        core.cache().update(cluster.update(1));
        return core;
    }

    static Caller within(long millis) {
        return Caller.anonymous("test", Deadline.after(millis, TimeUnit.MILLISECONDS));
    }

    static Item key(String partition, long sort) {
        return Item.of("pk", AttributeValue.of(partition)).with("sk", AttributeValue.of(sort));
    }

    static Item item(String partition, long sort, String text) {
        return key(partition, sort).with("text", AttributeValue.of(text));
    }

    static PutItem put(Item item, String token) {
        return new PutItem(
                FakeCluster.TABLE.name(),
                EncodedItem.of(item),
                WriteOptions.DEFAULT.withClientRequestToken(token));
    }

    static DeleteItem delete(Item key) {
        return new DeleteItem(FakeCluster.TABLE.name(), key, WriteOptions.DEFAULT);
    }

    static RequestFailure failure(CompletableFuture<?> future) {
        try {
            Object value = DataPlane.await(future);
            throw new AssertionError("expected a failure, got " + value);
        } catch (RequestFailedException e) {
            return e.failure();
        }
    }
}
