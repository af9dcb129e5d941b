package io.kvasir.machine;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.kvasir.control.machine.Admissions;
import io.kvasir.control.machine.Fleet;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.proto.internal.v1.EnrollmentGrpc;
import io.kvasir.proto.internal.v1.GetMembersRequest;
import io.kvasir.proto.internal.v1.Machine;
import io.kvasir.proto.internal.v1.MachineAgentGrpc;
import io.kvasir.proto.internal.v1.MemberList;
import io.kvasir.proto.internal.v1.RefreshRequest;
import io.kvasir.routing.ControlPlaneCalls;
import io.kvasir.routing.RoutingCore;
import io.kvasir.runtime.tls.MemberTls;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/// Queries of a member list, and the search for a newer one among the peers.
record Members(MemberList list) {
    private static final int PEERS_ASKED_MAX = 7;
    private static final Duration TIMEOUT = Duration.ofSeconds(3);

    long version() {
        return list.getVersion();
    }

    long recoveries() {
        return version() >>> Integer.SIZE;
    }

    boolean isRelatedTo(Members other) {
        return list.getRecovery() == other.list.getRecovery();
    }

    /// Whether the other list is from a later recovery, or from a competing one.
    boolean isContestedBy(Members other) {
        return !isRelatedTo(other) && other.recoveries() >= recoveries();
    }

    /// Whether a leader of this list's control plane responds.
    boolean hasLeader(MemberTls tls) {
        try (ControlPlaneCalls calls =
                new ControlPlaneCalls(controlPlaneAddresses(), tls.credentials())) {
            return isRelatedTo(
                    new Members(
                            calls.repeat(
                                            EnrollmentGrpc.getRefreshMethod(),
                                            RefreshRequest.getDefaultInstance(),
                                            TIMEOUT.multipliedBy(2))
                                    .getMembers()));
        } catch (RequestFailedException none) {
            return false;
        }
    }

    InvalidArgumentException conflictWith(Members other) {
        if (other.current().isEmpty()) {
            // A removed machine gets a list with only its own entry.
            return new InvalidArgumentException(
                    "this machine was removed from its cluster, which was recovered without it; see docs/DISASTER-RECOVERY.md#if-a-lost-machine-returns");
        }
        String voter = other.controlPlanes().stream().map(Machine::getId).findFirst().orElse("ID");
        return new InvalidArgumentException(
                "other members run a recovered control plane; run `kvasir machine recover --follow "
                        + voter
                        + "` here, or stop them if that was a mistake");
    }

    List<Machine> current() {
        return list.getMachinesList().stream().filter(Fleet::isMember).toList();
    }

    List<ByteString> keys() {
        return current().stream().map(Machine::getKey).toList();
    }

    /// Empty for a removed machine.
    Optional<Machine> withKey(ByteString key) {
        return Admissions.withKey(list, key).filter(Fleet::isMember);
    }

    List<Machine> controlPlanes() {
        return current().stream().filter(each -> each.getAppointment() > 0).toList();
    }

    List<String> controlPlaneAddresses() {
        return controlPlanes().stream()
                .map(Machine::getAddress)
                .map(at -> at.getHost() + ":" + at.getControlPort())
                .toList();
    }

    /// The lists of some other members, oldest first.
    List<Members> ofPeers(ByteString self, MemberTls tls) {
        List<Machine> peers = new ArrayList<>(current());
        peers.removeIf(each -> each.getKey().equals(self));
        Collections.shuffle(peers);
        var calls =
                peers.stream()
                        .limit(PEERS_ASKED_MAX)
                        .map(each ->
                                CompletableFuture.supplyAsync(
                                        () -> ask(each, tls), Thread::startVirtualThread))
                        .toList();
        return calls.stream()
                .flatMap(call -> call.join().stream())
                .sorted(Comparator.comparingLong(Members::version))
                .toList();
    }

    static Optional<Members> ask(Machine peer, MemberTls tls) {
        ManagedChannel channel =
                RoutingCore.channel(Admissions.agent(peer.getAddress()), tls.credentials()).build();
        try {
            return Optional.of(
                    new Members(
                            MachineAgentGrpc.newBlockingStub(channel)
                                    .withDeadlineAfter(TIMEOUT)
                                    .getMembers(GetMembersRequest.getDefaultInstance())));
        } catch (StatusRuntimeException silent) {
            return Optional.empty();
        } finally {
            channel.shutdownNow();
        }
    }

    /// Returns the newest list whose version more than half of the responding peers have reached,
    /// or this list if that is not newer. Peers with a list from another recovery are ignored.
    ///
    /// @param peers their lists, oldest first
    Members updatedFrom(List<Members> peers) {
        List<Members> related = peers.stream().filter(this::isRelatedTo).toList();
        Members median = related.isEmpty() ? this : related.get((related.size() - 1) / 2);
        return median.version() > version() ? median : this;
    }
}
