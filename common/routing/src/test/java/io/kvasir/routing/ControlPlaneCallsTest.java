package io.kvasir.routing;

import static io.kvasir.routing.RoutingCoreFixture.within;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.proto.v1.DescribeTableRequest;
import io.kvasir.proto.v1.TablesGrpc;
import io.kvasir.routing.events.RoutingEvents;
import io.kvasir.testkit.cluster.FakeCluster;
import io.kvasir.testkit.cluster.FakeControlPlane;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Tests of retries after the control plane's leader rejects a call.
@Timeout(60)
class ControlPlaneCallsTest {
    private final FakeCluster cluster = new FakeCluster(1);
    private final FakeControlPlane leader = new FakeControlPlane(cluster.update(3));
    private final FakeControlPlane other = new FakeControlPlane(cluster.update(3));
    private RoutingCore core;

    @BeforeEach
    void start() {
        core =
                RoutingCore.start(
                        RoutingConfig.of(List.of(leader.address(), other.address())),
                        RoutingEvents.NONE);
    }

    @AfterEach
    void stop() {
        core.close();
        leader.close();
        other.close();
        cluster.close();
    }

    @Test
    void retriesATemporaryRejection() {
        leader.rejectOnce(ErrorCode.REJECTED);

        assertThat(described()).isEqualTo(name());
        assertThat(leader.describes()).isEqualTo(2);
        assertThat(other.describes()).isZero();
    }

    @Test
    void doesNotRetryAFailedPrecondition() {
        leader.rejectOnce(ErrorCode.PRECONDITION_FAILED);

        assertThatThrownBy(this::described)
                .isInstanceOfSatisfying(
                        RequestFailedException.class,
                        rejected ->
                                assertThat(rejected.code())
                                        .isEqualTo(ErrorCode.PRECONDITION_FAILED));
        assertThat(leader.describes() + other.describes()).isEqualTo(1);
    }

    /// Sends the request as a write. A read would move on to `other` after a slow attempt.
    private String described() {
        var method = TablesGrpc.getDescribeTableMethod();
        var request = DescribeTableRequest.newBuilder().setTable(name()).build();
        var reply = core.controlPlane().call(method, request, true, within(30_000).deadline());
        return DataPlane.await(reply).getTable().getName();
    }

    private static String name() {
        return FakeCluster.TABLE.name().value();
    }
}
