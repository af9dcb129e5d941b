package io.kvasir.machine.takeover;

import io.kvasir.proto.v1.MachineStatus;
import io.kvasir.proto.v1.PartitionRecovery;
import io.kvasir.proto.v1.PartitionStatus;
import io.kvasir.proto.v1.RecoverClusterResponse;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/// The state from which a take-over chooses its next step.
///
/// @param runs whether this machine's servers run; read after the roll call
/// @param watched the time since this command first saw them run
/// @param request the request in the file, if this command has stored it
/// @param archive read again only while [TakeOverSteps#watchesArchive]
/// @param controlPlane present only after [Step.Inspect]
public record Observation(
        RollCall peers,
        boolean runs,
        Duration watched,
        Optional<TakeOverRequest> request,
        ArchiveState archive,
        Optional<ControlPlane> controlPlane) {

    /// The response of the control plane's leader.
    public sealed interface ControlPlane {}

    /// There is no leader, or it waits for the nodes' reports.
    public record Unavailable(String reason) implements ControlPlane {}

    /// It is new, and has no cluster yet.
    ///
    /// @param findings its preview of the recovery
    /// @param mappedNodes the nodes in the map from which it would recover
    public record Empty(RecoverClusterResponse findings, List<String> mappedNodes)
            implements ControlPlane {}

    /// @param lostPartitions those that lack a quorum
    /// @param restoredVersion that of the users before their first change after the recovery
    /// @param recoveredVersion it takes a copy of the users only below this version
    public record Serving(
            List<MachineStatus> machines,
            List<PartitionStatus> partitions,
            List<PartitionRecovery> lostPartitions,
            long usersVersion,
            long restoredVersion,
            long recoveredVersion)
            implements ControlPlane {}

    public Observation with(ControlPlane inspected) {
        return new Observation(peers, runs, watched, request, archive, Optional.of(inspected));
    }
}
