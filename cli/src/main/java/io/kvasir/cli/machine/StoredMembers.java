package io.kvasir.cli.machine;

import io.kvasir.proto.MachineAddresses;
import io.kvasir.proto.internal.v1.Machine;
import io.kvasir.proto.internal.v1.MemberList;
import io.kvasir.proto.v1.MachineStatus.State;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.List;
import java.util.stream.Gatherers;

/// The member list in this machine's directory, with a probe of each member. It needs no control
/// plane, and may be out of date.
record StoredMembers(List<Probed> members) {
    /// Allows for one lost packet.
    private static final int PROBE_MILLIS = 1500;

    private static final int CONCURRENT_PROBES_MAX = 64;

    /// @param isReachable whether its agent port accepts connections from here
    record Probed(Machine machine, boolean isReachable) {
        boolean isVoter() {
            return machine.getAppointment() > 0;
        }
    }

    static StoredMembers probe(MemberList stored) {
        return new StoredMembers(
                stored.getMachinesList().stream()
                        .filter(each -> each.getState() != State.REMOVED)
                        .gather(
                                Gatherers.mapConcurrent(
                                        CONCURRENT_PROBES_MAX,
                                        (Machine each) -> new Probed(each, accepts(each))))
                        .toList());
    }

    private static boolean accepts(Machine machine) {
        try (Socket socket = new Socket()) {
            socket.connect(
                    new InetSocketAddress(
                            MachineAddresses.current(machine).getHost(),
                            MachineAddresses.current(machine).getAgentPort()),
                    PROBE_MILLIS);
            return true;
        } catch (IOException e) {
            return false;
        }
    }
}
