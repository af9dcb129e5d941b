package io.kvasir.machine;

import io.kvasir.proto.MachineAddresses;
import io.kvasir.proto.internal.v1.CallBackRequest;
import io.kvasir.proto.internal.v1.CallBackResponse;
import io.kvasir.proto.internal.v1.Machine;
import io.kvasir.runtime.port.CallBackPorts;
import io.kvasir.runtime.tls.MemberTls;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/// A peer's side of the call-back to a member that starts. It only reports what it finds; the
/// member's [Presence] decides.
final class CallBack {
    private static final int PORTS_MAX = 8;

    private CallBack() {}

    /// @param caller the member, with the location that this machine knows
    static CallBackResponse.Builder run(Machine caller, CallBackRequest request, MemberTls tls) {
        Peer claimed = Peer.at(request.getHost(), caller);
        Peer known = Peer.of(caller);
        var atClaimed = start(() -> claimed.identify(tls, request.getIncarnation()));
        var atKnown =
                request.getHost().equals(MachineAddresses.current(caller).getHost())
                        ? atClaimed
                        : start(() -> known.identify(tls, request.getIncarnation()));
        List<Integer> ports = request.getPortsList().stream().limit(PORTS_MAX).toList();
        CallBackResponse.Builder found =
                CallBackResponse.newBuilder()
                        .addAllUnreachable(
                                CallBackPorts.unreachable(
                                        request.getHost(), ports, request.getIncarnation()));
        if (atClaimed.join() != Peer.Responder.SAME) {
            found.addUnreachable(caller.getAddress().getAgentPort());
        }
        if (atKnown.join() == Peer.Responder.OTHER) {
            found.setOtherProcess(known.address());
        } else if (atClaimed.join() == Peer.Responder.OTHER) {
            found.setOtherProcess(claimed.address());
        }
        return found;
    }

    private static <T> CompletableFuture<T> start(Supplier<T> call) {
        return CompletableFuture.supplyAsync(call, Thread::startVirtualThread);
    }
}
