package io.kvasir.machine.takeover;

import io.kvasir.proto.v1.PartitionRecovery;
import java.util.List;
import java.util.Optional;

/// The next action of a take-over. Each may be repeated, also after an unknown outcome.
public sealed interface Step {
    /// Observe again after a pause.
    record Wait(String reason) implements Step {}

    /// Start this machine, and wait for it.
    record Start() implements Step {}

    /// Store a [TakeOverRequest], which is not valid yet.
    record Store(List<String> lost, Optional<String> followed) implements Step {}

    /// Keep the stored request valid until another step follows, so that the machine restarts with
    /// a new control plane.
    record Restart() implements Step {}

    /// Add the control plane's state to the observation. The calls are expensive, and time out
    /// before the earlier steps are done.
    record Inspect() implements Step {}

    /// Fill the empty control plane from the nodes' reports and the stored maps.
    record RecoverControlPlane(List<String> acceptedRisks) implements Step {}

    /// Hand the archive's copy of the users to the control plane.
    ///
    /// @param version replaces that of the copy
    record RestoreUsers(long version) implements Step {}

    record Replace(List<PartitionRecovery> partitions) implements Step {}

    /// Remove the machines from the member list, and end with success.
    record Finish(List<String> removed) implements Step {}

    /// End with an error, because the machines are not lost after all.
    record Cancel(String reason) implements Step {}

    /// End with an error, which the operator can resolve before repeating the command.
    record Stop(String reason, List<String> risks, List<PartitionRecovery> partitions)
            implements Step {
        Stop(String reason) {
            this(reason, List.of(), List.of());
        }
    }
}
