package io.kvasir.routing.node;

/// An immutable snapshot of the load that this process puts on a node.
///
/// @param inFlight the number of requests in flight
/// @param latencyNanos the smoothed latency of recent responses; 0 if there are none
/// @param local the node runs in this process
/// @param near the node is in the caller's zone, or zones are unknown
/// @param avoided the node recently failed or reported lag
/// @param slow the control plane reports the node as slow or stopping
public record NodeLoad(
        int inFlight,
        double latencyNanos,
        boolean local,
        boolean near,
        boolean avoided,
        boolean slow) {
    /// The estimated wait of one more request.
    double cost() {
        return (inFlight + 1) * (latencyNanos + 1);
    }
}
