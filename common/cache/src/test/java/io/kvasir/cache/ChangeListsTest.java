package io.kvasir.cache;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.grpc.Deadline;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.proto.v1.ListChangedRequest;
import io.kvasir.routing.DataPlane;
import io.kvasir.routing.RoutingConfig;
import io.kvasir.routing.RoutingCore;
import io.kvasir.routing.events.RoutingEvents;
import io.kvasir.testkit.cluster.FakeCluster;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/// Tests of the polls that fail, so that an index is not cached.
class ChangeListsTest {
    private static final RoutingConfig CONFIG = RoutingConfig.of(List.of());

    @Test
    void indexIsNotCachedUnderStrongIndexReads() {
        assertThat(pollIndex(CONFIG.withStrongIndexReads(true)))
                .hasMessageContaining("strong-index-reads");
    }

    private static RequestFailedException pollIndex(RoutingConfig config) {
        var poll =
                ListChangedRequest.newBuilder()
                        .setTable(FakeCluster.TABLE.name().value())
                        .setIndex("by-text")
                        .build();
        try (var cluster = new FakeCluster(3);
                var core = RoutingCore.start(config, RoutingEvents.NONE)) {
            core.cache().update(cluster.update(1));
            var reply = new ChangeLists(core).list(poll, Deadline.after(1, TimeUnit.MINUTES));
            return assertThrows(RequestFailedException.class, () -> DataPlane.await(reply));
        }
    }
}
