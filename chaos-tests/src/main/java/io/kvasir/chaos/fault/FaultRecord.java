package io.kvasir.chaos.fault;

import io.kvasir.chaos.cluster.CpuUse;
import java.util.List;
import java.util.Optional;

/// The record of one injected fault.
///
/// @param healedNanos when the fault was fully healed
/// @param detail details for the log
/// @param failure why it could not be healed, such as a server that did not restart
/// @param cpuBefore measured only for a fault that [bounds latency][FaultKind#boundsLatency]
public record FaultRecord(
        FaultKind kind,
        String target,
        long injectedNanos,
        long healedNanos,
        String detail,
        Optional<String> failure,
        Optional<CpuUse> cpuBefore) {
    public FaultRecord(
            FaultKind kind,
            String target,
            long injectedNanos,
            long healedNanos,
            String detail,
            Optional<String> failure) {
        this(kind, target, injectedNanos, healedNanos, detail, failure, Optional.empty());
    }

    public FaultRecord withCpuBefore(CpuUse use) {
        return new FaultRecord(
                kind, target, injectedNanos, healedNanos, detail, failure, Optional.of(use));
    }

    /// This record with the name of a region before its target.
    public FaultRecord in(String region) {
        return new FaultRecord(
                kind,
                region + " " + target,
                injectedNanos,
                healedNanos,
                detail,
                failure,
                cpuBefore);
    }

    /// Whether the server is among the fault's targets.
    public boolean names(String server) {
        return List.of(target.split("[ ,;|]+")).contains(server);
    }
}
