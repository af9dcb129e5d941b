package io.kvasir.machine;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.StatusOr;
import io.grpc.StatusRuntimeException;
import io.kvasir.control.machine.Admissions;
import io.kvasir.control.machine.Fleet;
import io.kvasir.machine.takeover.Quorums;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.model.partition.ReplicaId;
import io.kvasir.proto.MachineAddresses;
import io.kvasir.proto.internal.v1.ControlPeersGrpc;
import io.kvasir.proto.internal.v1.EnrollmentGrpc;
import io.kvasir.proto.internal.v1.GetMembersRequest;
import io.kvasir.proto.internal.v1.IdentifyRequest;
import io.kvasir.proto.internal.v1.IdentifyResponse;
import io.kvasir.proto.internal.v1.Location;
import io.kvasir.proto.internal.v1.Machine;
import io.kvasir.proto.internal.v1.MachineAddress;
import io.kvasir.proto.internal.v1.MachineAgentGrpc;
import io.kvasir.proto.internal.v1.MemberList;
import io.kvasir.proto.internal.v1.RefreshRequest;
import io.kvasir.routing.ControlPlaneCalls;
import io.kvasir.routing.RoutingCore;
import io.kvasir.runtime.tls.MemberTls;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Queries of a member list, and the search for a newer one among the peers.
record Members(MemberList list) {
    private static final int PEERS_ASKED_MAX = 7;
    static final Duration TIMEOUT = Duration.ofSeconds(3);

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
        tls.setAddresses(list);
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

    /// The votes as the responding control planes report them, while they have no leader.
    Quorums withoutLeader(MemberTls tls) {
        Map<String, CompletableFuture<Optional<IdentifyResponse>>> calls = new LinkedHashMap<>();
        for (Machine each : controlPlanes()) {
            calls.put(
                    each.getId(),
                    CompletableFuture.supplyAsync(
                            () -> identifyControlPlane(each, tls), Thread::startVirtualThread));
        }
        Map<String, List<String>> groups = new LinkedHashMap<>();
        List<String> reverted = new ArrayList<>();
        calls.forEach((id, call) ->
                call.join()
                        .ifPresent(each -> {
                            if (each.getReverted()) {
                                reverted.add(id);
                            } else {
                                groups.put(id, voters(each));
                            }
                        }));
        return new Quorums(false, groups, reverted, List.of());
    }

    private static List<String> voters(IdentifyResponse controlPlane) {
        return controlPlane.getMembersList().stream()
                .map(each -> ReplicaId.parse(each).node().value())
                .toList();
    }

    private static Optional<IdentifyResponse> identifyControlPlane(Machine machine, MemberTls tls) {
        MachineAddress at = MachineAddresses.current(machine);
        ManagedChannel channel =
                RoutingCore.channel(
                                MachineAddresses.withPort(at.getHost(), at.getControlPort()),
                                tls.credentialsFor(List.of(machine.getKey())))
                        .build();
        try {
            return Optional.of(
                    ControlPeersGrpc.newBlockingStub(channel)
                            .withDeadlineAfter(TIMEOUT)
                            .identify(IdentifyRequest.getDefaultInstance()));
        } catch (StatusRuntimeException _) {
            return Optional.empty();
        } finally {
            channel.shutdownNow();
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
                .map(at -> MachineAddresses.withPort(at.getHost(), at.getControlPort()))
                .toList();
    }

    /// The locations of the members that have one, by id.
    Map<String, Location> locations() {
        return current().stream()
                .filter(Machine::hasLocation)
                .collect(Collectors.toMap(Machine::getId, Machine::getLocation));
    }

    /// This list, with those of the locations that are newer than its own.
    Members withLocations(Map<String, Location> locations) {
        MemberList.Builder next = list.toBuilder();
        for (Machine.Builder each : next.getMachinesBuilderList()) {
            Location reported = locations.getOrDefault(each.getId(), each.getLocation());
            if (MachineAddresses.isNewer(reported, each.getLocation())) {
                each.setLocation(reported);
            }
        }
        return new Members(next.build());
    }

    private List<Machine> others(ByteString self) {
        return current().stream().filter(each -> !each.getKey().equals(self)).toList();
    }

    /// A random choice of other members.
    List<Peer> somePeers(ByteString self, int countMax) {
        List<Machine> peers = new ArrayList<>(others(self));
        Collections.shuffle(peers);
        return peers.stream().limit(countMax).map(Peer::of).toList();
    }

    /// The addresses as peers, at each of which any other member may respond.
    List<Peer> atSeeds(ByteString self, List<String> seeds) {
        List<ByteString> keys = others(self).stream().map(Machine::getKey).toList();
        return keys.isEmpty() ? List.of() : seeds.stream().map(at -> new Peer(at, keys)).toList();
    }

    /// The lists of some other members, and of those at the seeds.
    Map<Peer, Members> responses(ByteString self, List<String> seeds, MemberTls tls) {
        return Peer.callAll(
                Stream.concat(
                                somePeers(self, PEERS_ASKED_MAX).stream(),
                                atSeeds(self, seeds).stream())
                        .distinct()
                        .toList(),
                tls,
                TIMEOUT,
                Members::fetch);
    }

    /// The lists of some other members, oldest first.
    List<Members> ofPeers(ByteString self, MemberTls tls) {
        return oldestFirst(responses(self, List.of(), tls).values());
    }

    static List<Members> oldestFirst(Collection<Members> lists) {
        return lists.stream().sorted(Comparator.comparingLong(Members::version)).toList();
    }

    static Optional<Members> ask(Machine peer, MemberTls tls) {
        return Optional.of(Peer.of(peer).call(tls, TIMEOUT, Members::fetch))
                .filter(StatusOr::hasValue)
                .map(StatusOr::getValue);
    }

    private static Members fetch(MachineAgentGrpc.MachineAgentBlockingStub agent) {
        return new Members(agent.getMembers(GetMembersRequest.getDefaultInstance()));
    }

    /// Returns the newest list whose version more than half of the responding peers have reached,
    /// or this list if that is not newer. Peers with a list from another recovery are ignored. The
    /// result has the newest locations of all.
    ///
    /// @param peers their lists, oldest first
    Members updatedFrom(List<Members> peers) {
        List<Members> related = peers.stream().filter(this::isRelatedTo).toList();
        Members median = related.isEmpty() ? this : related.get((related.size() - 1) / 2);
        Members next = median.version() > version() ? median.withLocations(locations()) : this;
        for (Members each : related) {
            next = next.withLocations(each.locations());
        }
        return next;
    }
}
