package io.kvasir.machine.takeover;

import io.kvasir.proto.internal.v1.Machine;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/// The responses of a machine's peers at one moment.
///
/// @param recovery identifies this machine's control plane; each recovery changes it
/// @param members the machines that are not removed, including this one
/// @param known the ids of all machines that the member list names, removed or not
/// @param silent the peers that have not given their list
/// @param alive the peers that have given their list, or have at least proved their key
/// @param recovered a peer that has a recovered control plane, which this machine does not follow
///   yet: its voter if that has responded, and otherwise a peer that follows it
/// @param revoked the members whose keys that control plane has revoked
/// @param behind the peers that still have the control plane from before this machine's recovery
public record RollCall(
        String self,
        long recovery,
        List<Machine> members,
        List<String> known,
        List<String> silent,
        List<String> alive,
        Optional<String> recovered,
        List<String> revoked,
        List<String> behind) {

    List<String> ids() {
        return members.stream().map(Machine::getId).toList();
    }

    /// This machine, and the peers that have given their list.
    public List<String> responding() {
        return ids().stream().filter(id -> !silent.contains(id)).toList();
    }

    /// The members that are appointed to run a control plane.
    List<String> appointed() {
        return members.stream()
                .filter(each -> each.getAppointment() > 0)
                .map(Machine::getId)
                .toList();
    }

    /// The reason why this machine, which has stopped its servers, must not create the new control
    /// plane. A silent survivor may be about to create one too.
    public Optional<String> obstacleToSucceeding(Collection<String> lost) {
        return cancellation(lost)
                .or(this::overtaking)
                .or(() ->
                        silent.stream()
                                .filter(id -> !lost.contains(id))
                                .findFirst()
                                .map(id ->
                                        id
                                                + " does not respond, and may be taking over itself; repeat the command"));
    }

    Optional<String> overtaking() {
        return recovered.map(
                id -> id + " has taken over meanwhile; repeat the command to follow it");
    }

    /// The reason to cancel the take-over, if one of the lost machines has responded, even with a
    /// rejection.
    Optional<String> cancellation(Collection<String> lost) {
        List<String> back = lost.stream().filter(alive::contains).toList();
        return Optional.of(
                        "the take-over is canceled, because there is a response from "
                                + String.join(", ", back)
                                + "; see `kvasir cluster health`")
                .filter(_ -> !back.isEmpty());
    }
}
