package io.kvasir.partiql;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Deadline;
import io.kvasir.model.Bytes;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Item;
import io.kvasir.model.table.ItemKeys;
import io.kvasir.proto.ItemCodec;
import io.kvasir.proto.v1.BatchExecuteStatementRequest;
import io.kvasir.proto.v1.Consistency;
import io.kvasir.proto.v1.ExecuteStatementRequest;
import io.kvasir.routing.Caller;
import io.kvasir.routing.DataPlane;
import io.kvasir.routing.RoutingConfig;
import io.kvasir.routing.RoutingCore;
import io.kvasir.routing.events.RoutingEvents;
import io.kvasir.routing.execute.call.AttemptTimeouts;
import io.kvasir.testkit.cluster.FakeCluster;
import io.kvasir.testkit.cluster.FakeNode;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Tests of strong SELECTs of three items, each locked by a different committed transaction.
@Timeout(120)
class LockedSelectTest {
    private static final Duration MINUTE = Duration.ofMinutes(1);

    /// A key is throttled only once, so a slow read must not be sent again.
    private static final RoutingConfig CONFIG =
            RoutingConfig.of(List.of()).withTimeouts(new AttemptTimeouts(MINUTE, MINUTE, MINUTE));

    private final FakeCluster cluster = new FakeCluster(1);
    private final FakeNode node = cluster.node(1);
    private final RoutingCore core = RoutingCore.start(CONFIG, RoutingEvents.NONE);
    private final Caller caller = Caller.anonymous("test", Deadline.after(1, TimeUnit.MINUTES));

    @BeforeEach
    void lockItems() {
        core.cache().update(cluster.update(1));
        for (int sort = 1; sort <= 3; sort++) {
            cluster.items().put(at(sort), ItemCodec.toBytes(key(sort)));
            cluster.locks().commit(at(sort), committed(sort));
        }
    }

    @AfterEach
    void stop() {
        core.close();
        cluster.close();
    }

    @Test
    void selectResolvesLocksBeyondItsFirstPage() {
        cluster.locks().commitDelete(at(1));
        var request = ExecuteStatementRequest.newBuilder().setLimit(1);
        request.getStatementBuilder().setText("SELECT * FROM things WHERE pk = 'a'");
        request.getOptionsBuilder().setConsistency(Consistency.STRONG);
        assertThat(DataPlane.await(statements().execute(request.build(), caller)).getItemsList())
                .map(ItemCodec::fromWire)
                .containsExactly(committed(2));
    }

    @Test
    void batchOfSelectsReportsAThrottledKeyInsteadOfItsOldValue() {
        node.throttleOnce(at(2));
        var request = BatchExecuteStatementRequest.newBuilder();
        request.addStatementsBuilder().setText("SELECT * FROM things WHERE pk = 'a' AND sk = 1");
        request.addStatementsBuilder().setText("SELECT * FROM things WHERE pk = 'a' AND sk = 2");
        request.getOptionsBuilder().setConsistency(Consistency.STRONG);
        var reply = DataPlane.await(statements().executeBatch(request.build(), caller));
        assertThat(ItemCodec.fromWire(reply.getResults(0).getItem())).isEqualTo(committed(1));
        assertThat(reply.getResults(1).hasError()).isTrue();
    }

    private StatementService statements() {
        return new StatementService(core.data(), core.tables()::serving, Runnable::run);
    }

    private static Item key(int sort) {
        return Item.of("pk", AttributeValue.of("a")).with("sk", AttributeValue.of(sort));
    }

    private static Bytes at(int sort) {
        return ItemKeys.ofItem(FakeCluster.TABLE, key(sort));
    }

    private static Item committed(int sort) {
        return key(sort).with("text", AttributeValue.of("committed"));
    }
}
