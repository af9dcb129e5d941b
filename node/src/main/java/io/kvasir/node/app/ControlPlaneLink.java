package io.kvasir.node.app;

import io.kvasir.model.cluster.HeartbeatLimits;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.proto.internal.v1.ControlPlaneGrpc;
import io.kvasir.proto.internal.v1.HeartbeatRequest;
import io.kvasir.proto.internal.v1.HeartbeatResponse;
import io.kvasir.routing.ControlPlaneCalls;
import io.kvasir.routing.node.Network;
import io.kvasir.routing.rpc.TimeSource;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A heartbeat client for the leading control plane. If none responds, the node keeps serving with
/// its current assignments.
public final class ControlPlaneLink implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ControlPlaneLink.class);

    private final ClockReports clockReports = new ClockReports();
    private final ControlPlaneCalls calls;
    private final InstantSource wallClock;
    private final TimeSource time;
    private boolean reachable = true;
    private volatile boolean rejected;

    public ControlPlaneLink(List<String> controlPlanes, InstantSource wallClock, Network network) {
        this.wallClock = wallClock;
        this.time = network;
        calls = new ControlPlaneCalls(controlPlanes, network);
    }

    long nanoTime() {
        return time.nanoTime();
    }

    /// Adds the local wall-clock time to the report and sends it.
    ///
    /// @return empty if no control plane responded, or if it rejected the node
    Optional<HeartbeatResponse> report(HeartbeatRequest.Builder report) {
        long requestedNanos = nanoTime();
        HeartbeatRequest request = clockReports.stamp(report, wallClock.millis());
        try {
            HeartbeatResponse response =
                    calls.repeat(
                            ControlPlaneGrpc.getHeartbeatMethod(),
                            request,
                            HeartbeatLimits.TIMEOUT);
            clockReports.received(request, nanoTime() - requestedNanos);
            if (!reachable) {
                LOG.info("the control plane is reachable again");
            }
            rejected = false;
            reachable = true;
            return Optional.of(response);
        } catch (RequestFailedException e) {
            boolean wasRejected = rejected;
            rejected = e.code() == ErrorCode.PRECONDITION_FAILED;
            if (reachable || (rejected && !wasRejected)) {
                LOG.warn(
                        "no control plane accepts heartbeats; this node keeps serving: {}",
                        e.getMessage());
            }
            reachable = false;
            return Optional.empty();
        }
    }

    /// Whether a control plane rejected the last heartbeat.
    boolean isRejected() {
        return rejected;
    }

    @Override
    public void close() {
        calls.close();
    }
}
