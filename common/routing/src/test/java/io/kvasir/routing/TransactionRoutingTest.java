package io.kvasir.routing;

import static io.kvasir.routing.RoutingCoreFixture.core;
import static io.kvasir.routing.RoutingCoreFixture.item;
import static io.kvasir.routing.RoutingCoreFixture.put;
import static io.kvasir.routing.RoutingCoreFixture.within;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.model.Bytes;
import io.kvasir.model.table.ItemKeys;
import io.kvasir.proto.internal.v1.TransactRequest;
import io.kvasir.proto.internal.v1.TransactRequest.StepCase;
import io.kvasir.routing.request.TransactWrite;
import io.kvasir.routing.request.TransactionOutcome;
import io.kvasir.testkit.cluster.FakeCluster;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Transactions through a router whose map is out of date.
@Timeout(120)
class TransactionRoutingTest {
    private final FakeCluster cluster = new FakeCluster(3);
    private final RoutingCore core = core(cluster);

    @AfterEach
    void stop() {
        core.close();
        cluster.close();
    }

    @Test
    void aSplitBetweenTheItemsFallsBackToTwoPhases() {
        cluster.split(at(2), 2);
        assertThat(commit())
                .contains(StepCase.PREPARE, StepCase.DECIDE)
                .doesNotContain(StepCase.EXECUTE);
    }

    @Test
    void itemsThatASplitKeepsTogetherStillCommitInOneEntry() {
        cluster.split(at(0), 2);
        assertThat(commit()).containsExactly(StepCase.EXECUTE);
    }

    @Test
    void itemsOfAMergedPartitionCommitInOneEntry() {
        cluster.split(at(0), 2);
        core.cache().update(cluster.update(2));
        cluster.merge(at(0));
        assertThat(commit()).containsExactly(StepCase.EXECUTE);
    }

    private static Bytes at(long sort) {
        return ItemKeys.ofItem(FakeCluster.TABLE, item("a", sort, "x"));
    }

    /// @return the steps that the leader accepted
    private List<StepCase> commit() {
        TransactWrite both =
                new TransactWrite(
                        List.of(
                                new TransactWrite.Action.Put(put(item("a", 1, "x"), "")),
                                new TransactWrite.Action.Put(put(item("a", 2, "x"), ""))),
                        "");
        assertThat(DataPlane.await(core.data().transactWrite(both, within(60_000))))
                .isInstanceOf(TransactionOutcome.Committed.class);
        return cluster.node(1).steps().stream().map(TransactRequest::getStepCase).toList();
    }
}
