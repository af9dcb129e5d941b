package io.kvasir.machine.takeover;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.kvasir.machine.Survivors;
import io.kvasir.model.key.GlobalKey;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.proto.ClusterCodec;
import io.kvasir.proto.internal.v1.Machine;
import io.kvasir.proto.internal.v1.MemberList;
import io.kvasir.proto.v1.MachineStatus;
import io.kvasir.proto.v1.MachineStatus.State;
import io.kvasir.proto.v1.MapUpdate;
import io.kvasir.proto.v1.PartitionRecovery;
import io.kvasir.proto.v1.PartitionStatus;
import io.kvasir.proto.v1.RecoverClusterResponse;
import io.kvasir.proto.v1.Salvage;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;

/// A model of a cluster after a random disaster, in steps of one second. It responds as machines
/// and control planes do, and fails the test when a take-over does harm.
final class SimulatedCluster {
    private static final long RECOVERED_VERSION = 1000;
    private static final int NODE_DEAD_SECONDS = 5;

    static final class Host {
        final String id;
        MemberList list;
        boolean isLost;

        /// It is lost to the survivors, but runs, and writes to the archive.
        boolean isCutOff;

        boolean isReverted;

        /// When the others learn that it is reverted.
        int verdictAt;

        int upAt;
        int reportsAt;

        /// When it carries out the request for which it has stopped; -1 if it has not.
        int preparesAt = -1;

        long usersVersion;
        Optional<TakeOverRequest> file = Optional.empty();
        boolean isRequestValid;

        Host(String id) {
            this.id = id;
        }
    }

    private static final class Group {
        final long id;
        final List<String> assigned;

        /// The voters, each with the length of its log.
        final SequencedMap<String, Integer> logs = new LinkedHashMap<>();

        boolean isReplaced;
        int formedAt;

        Group(long id, List<String> assigned) {
            this.id = id;
            this.assigned = new ArrayList<>(assigned);
        }
    }

    final List<Host> hosts = new ArrayList<>();
    final boolean hasArchive;
    int now;
    int changes;

    private final RandomGenerator random;
    private final List<Group> groups = new ArrayList<>();
    private final List<String> voters = new ArrayList<>();
    private final Map<String, Integer> heartbeats = new LinkedHashMap<>();
    private final MapUpdate.Builder map = MapUpdate.newBuilder();
    private final long newestUsers = 20;
    private long users = newestUsers;
    private long recovery;
    private boolean isEmpty;

    SimulatedCluster(RandomGenerator random) {
        this.random = random;
        hasArchive = random.nextBoolean();
        MemberList.Builder list = MemberList.newBuilder().setVersion(1);
        for (int i = 1, count = random.nextInt(3, 6); i <= count; i++) {
            hosts.add(new Host("machine-" + i));
        }
        voters.addAll(some(3));
        for (Host each : hosts) {
            list.addMachinesBuilder()
                    .setId(each.id)
                    .setKey(ByteString.copyFromUtf8(each.id))
                    .setState(State.ACTIVE)
                    .setAppointment(voters.contains(each.id) ? 1 : 0);
        }
        for (Host each : hosts) {
            each.list = list.build();
            each.usersVersion = random.nextLong(newestUsers - 2, newestUsers + 1);
            heartbeats.put(each.id, -1);
        }
        for (int id = 100; id < 103; id++) {
            addGroup(id);
        }
        injectDisaster();
    }

    private List<String> some(int count) {
        List<String> ids = new ArrayList<>(hosts.stream().map(each -> each.id).toList());
        Collections.shuffle(ids, random);
        return ids.subList(0, count);
    }

    private void addGroup(int id) {
        Group group = new Group(id, some(3));
        group.assigned.forEach(each -> group.logs.put(each, random.nextInt(1, 100)));
        if (random.nextInt(4) == 0) {
            // The last replica still receives its copy, and the removed machine still has the vote.
            group.logs.put("machine-0", group.logs.pollLastEntry().getValue());
        }
        groups.add(group);
        map.addPartitionsBuilder()
                .setId(id)
                .setEpoch(1)
                .setRange(ClusterCodec.toWire(GlobalKey.keyspaceRange(new KeyspaceId(id))))
                .addAllReplicas(group.assigned.stream().map(each -> each + ".00000001").toList());
    }

    private void injectDisaster() {
        boolean reverts = random.nextInt(4) == 0;
        for (String id : some(random.nextInt(1, hosts.size()))) {
            Host host = host(id).orElseThrow();
            host.isReverted = reverts;
            host.verdictAt = random.nextInt(10);
            host.isLost = !reverts;
            host.isCutOff = !reverts && hasArchive && random.nextInt(10) == 0;
        }
    }

    Optional<Host> host(String id) {
        return hosts.stream().filter(each -> each.id.equals(id)).findAny();
    }

    private long count(Iterable<String> ids, Predicate<Host> condition) {
        long count = 0;
        for (String id : ids) {
            count += host(id).filter(condition).isPresent() ? 1 : 0;
        }
        return count;
    }

    boolean runs(Host host) {
        return !host.isLost && host.preparesAt < 0 && now >= host.upAt;
    }

    private boolean reports(Host host) {
        return runs(host) && now >= host.reportsAt && host.list.getRecovery() == recovery;
    }

    private boolean isMember(Host host, Host of) {
        return of.list.getMachinesList().stream()
                .anyMatch(each -> each.getId().equals(host.id) && each.getState() == State.ACTIVE);
    }

    void crash(Host host, int seconds) {
        host.upAt = now + seconds;
        host.reportsAt = host.upAt + random.nextInt(NODE_DEAD_SECONDS);
    }

    /// A machine whose key is revoked does not start.
    void bringBack(Host host) {
        if (hosts.stream().allMatch(each -> isMember(host, each))) {
            host.isLost = false;
            host.isCutOff = false;
        }
    }

    void tick() {
        now++;
        for (Host each : hosts) {
            if (each.isCutOff ? now % 50 == 0 : runs(each) && now % 30 == 0) {
                heartbeats.put(each.id, now);
            }
            if (each.preparesAt == now) {
                prepare(each);
                each.preparesAt = -1;
                crash(each, random.nextInt(1, 8));
            } else if (runs(each) && pending(each).isPresent() && random.nextBoolean()) {
                each.preparesAt = now + random.nextInt(1, 4);
            }
            if (recovery > 0 && !isEmpty && reports(each) && random.nextBoolean()) {
                users = Math.max(users, each.usersVersion);
            }
        }
    }

    private Optional<TakeOverRequest> pending(Host host) {
        return host.file.filter(each ->
                host.isRequestValid
                        && each.failure().isEmpty()
                        && each.recovery() == host.list.getRecovery());
    }

    private void prepare(Host host) {
        pending(host)
                .ifPresent(request -> {
                    Optional<String> failure =
                            request.followed().isPresent()
                                    ? follow(host, host(request.followed().get()).orElseThrow())
                                    : rollCall(host).obstacleToSucceeding(request.lost());
                    if (failure.isEmpty() && request.followed().isEmpty()) {
                        succeed(host, request.lost());
                    }
                    host.file =
                            Optional.of(
                                    new TakeOverRequest(
                                            request.recovery(),
                                            request.lost(),
                                            request.usersVersion(),
                                            request.followed(),
                                            failure));
                });
    }

    private Optional<String> follow(Host host, Host followed) {
        if (!runs(followed)) {
            return Optional.of("it is not a running member");
        }
        host.list = followed.list;
        return Optional.empty();
    }

    private void succeed(Host host, List<String> lost) {
        assertThat(recovery).as("earlier new control planes").isZero();
        assertThat(count(voters, each -> !each.isLost && !each.isReverted))
                .as("voters of the control plane that is given up")
                .isLessThan(2);
        change();
        recovery = 1;
        isEmpty = true;
        users = 0;
        voters.clear();
        voters.add(host.id);
        MemberList.Builder list = revoked(host.list, lost).setVersion(1L << 32).setRecovery(1);
        for (Machine.Builder each : list.getMachinesBuilderList()) {
            each.setAppointment(each.getId().equals(host.id) ? 1 : 0);
        }
        host.list = list.build();
    }

    private MemberList.Builder revoked(MemberList before, List<String> lost) {
        assertThat(count(lost, each -> !each.isLost)).as("revoked survivors").isZero();
        MemberList.Builder list = before.toBuilder();
        list.getMachinesBuilderList().stream()
                .filter(each -> lost.contains(each.getId()))
                .forEach(each -> each.setState(State.REMOVED));
        return list;
    }

    private void change() {
        assertThat(hosts.stream().filter(each -> each.isCutOff).map(each -> each.id))
                .as("machines that still write to the archive")
                .isEmpty();
        changes++;
    }

    RollCall rollCall(Host self) {
        Map<String, MemberList> responses = new LinkedHashMap<>();
        hosts.stream()
                .filter(each -> !each.equals(self) && runs(each) && isMember(each, self))
                .forEach(each -> responses.put(each.id, each.list));
        Machine own = self.list.getMachines(hosts.indexOf(self));
        return new Survivors(own, self.list, responses, List.copyOf(responses.keySet())).rollCall();
    }

    private boolean hasLeader(Host self) {
        return self.list.getRecovery() == recovery
                && 2 * count(voters, each -> runs(each) && (recovery > 0 || !each.isReverted))
                        > voters.size();
    }

    TakeOverPlan.Findings findings(Host self) {
        RollCall peers = rollCall(self);
        Map<String, List<String>> reported = new LinkedHashMap<>();
        List<String> reverted = new ArrayList<>();
        for (String id : peers.appointed()) {
            Host each = host(id).orElseThrow();
            if (runs(each) && each.isReverted && recovery == 0 && now >= each.verdictAt) {
                reverted.add(id);
            } else if (runs(each)) {
                reported.put(id, peers.appointed());
            }
        }
        List<PartitionRecovery> lost =
                hasLeader(self) && !isEmpty
                        ? lostPartitions().stream()
                                .filter(each ->
                                        count(
                                                        each.getLostNodesList(),
                                                        node -> !node.isLost && !reports(node))
                                                == 0)
                                .toList()
                        : List.of();
        return new TakeOverPlan.Findings(
                peers,
                new Quorums(hasLeader(self), reported, reverted, lost),
                map.build(),
                new Evidence(new UsersCopy(self.usersVersion, Instant.EPOCH), archive()));
    }

    ArchiveState archive() {
        List<ArchiveState.Heartbeat> all = new ArrayList<>();
        heartbeats.forEach(
                (id, at) -> all.add(new ArchiveState.Heartbeat(id, Instant.ofEpochSecond(at))));
        return hasArchive
                ? new ArchiveState.Read(
                        all, new UsersCopy(newestUsers, Instant.EPOCH), List.of(), List.of(), true)
                : new ArchiveState.None();
    }

    Observation.ControlPlane inspect(Host self) {
        if (!hasLeader(self)) {
            return new Observation.Unavailable("no leader");
        }
        if (isEmpty) {
            return new Observation.Empty(
                    RecoverClusterResponse.newBuilder()
                            .setNodes((int) hosts.stream().filter(this::reports).count())
                            .build(),
                    hosts.stream().map(each -> each.id).toList());
        }
        List<MachineStatus> machines =
                hosts.stream()
                        .map(each ->
                                MachineStatus.newBuilder()
                                        .setId(each.id)
                                        .setAlive(reports(each))
                                        .setState(
                                                isMember(each, self) ? State.ACTIVE : State.REMOVED)
                                        .build())
                        .toList();
        return new Observation.Serving(
                machines,
                groups.stream().map(this::status).toList(),
                lostPartitions(),
                users,
                users,
                recovery * RECOVERED_VERSION);
    }

    private PartitionStatus status(Group group) {
        PartitionStatus.Builder status = PartitionStatus.newBuilder();
        status.getPartitionBuilder().addAllReplicas(group.assigned);
        return status.addAllLagging(isLed(group) ? List.of() : group.assigned).build();
    }

    private boolean votes(Group group, Host host) {
        return reports(host) && (group.isReplaced ? now >= group.formedAt : !host.isReverted);
    }

    private boolean isLed(Group group) {
        return 2 * count(group.logs.keySet(), each -> votes(group, each)) > group.logs.size();
    }

    private Optional<String> best(Group group, Predicate<Host> among) {
        return group.logs.keySet().stream()
                .filter(id -> host(id).filter(among).isPresent())
                .max(Comparator.comparing(group.logs::get));
    }

    private List<PartitionRecovery> lostPartitions() {
        return groups.stream().filter(each -> !isLed(each)).map(this::proposal).toList();
    }

    private PartitionRecovery proposal(Group group) {
        var proposal = PartitionRecovery.newBuilder().setPartition(group.id);
        group.logs.keySet().stream()
                .filter(id -> host(id).filter(each -> votes(group, each)).isEmpty())
                .forEach(proposal::addLostNodes);
        best(group, this::reports).ifPresent(proposal::setSurvivor);
        if (host(proposal.getSurvivor()).filter(each -> each.isReverted).isPresent()) {
            proposal.setSalvage(Salvage.getDefaultInstance());
        }
        return proposal.setUnusableReplicas(
                        !group.isReplaced
                                && count(group.logs.keySet(), each -> each.isReverted) > 0)
                .build();
    }

    void recoverControlPlane() {
        assertThat(hosts.stream().filter(each -> !each.isLost))
                .as("survivors")
                .allMatch(this::reports);
        isEmpty = false;
    }

    void restoreUsers() {
        users = newestUsers;
    }

    void replace(PartitionRecovery confirmed, boolean allowsEmpty) {
        Group group =
                groups.stream()
                        .filter(each -> each.id == confirmed.getPartition())
                        .findAny()
                        .orElseThrow();
        assertThat(group.isReplaced).as("it was replaced before").isFalse();
        assertThat(count(group.logs.keySet(), each -> !each.isLost && !each.isReverted))
                .as("voters of a replaced partition")
                .isLessThan(2);
        assertThat(confirmed.getSurvivor())
                .as("the best replica")
                .isEqualTo(best(group, each -> !each.isLost).orElse(""));
        assertThat(allowsEmpty || !confirmed.getSurvivor().isEmpty()).as("consent").isTrue();
        assertNewestUsers();
        change();
        String node =
                confirmed.getSurvivor().isEmpty()
                        ? hosts.stream().filter(this::reports).findFirst().orElseThrow().id
                        : confirmed.getSurvivor();
        group.logs.clear();
        group.logs.put(node, 0);
        group.isReplaced = true;
        group.formedAt = now + random.nextInt(30);
    }

    private void assertNewestUsers() {
        if (hasArchive) {
            assertThat(users).as("the version of the users").isEqualTo(newestUsers);
        }
    }

    void finish(List<String> removed) {
        assertThat(groups).as("partitions after a success").allMatch(this::isLed);
        if (!removed.isEmpty()) {
            change();
            hosts.forEach(each -> each.list = revoked(each.list, removed).build());
        }
    }

    void assertServes() {
        Host survivor = hosts.stream().filter(each -> !each.isLost).findFirst().orElseThrow();
        assertThat(hasLeader(survivor) && !isEmpty).as("the control plane serves").isTrue();
        assertThat(groups).as("partitions").allMatch(this::isLed);
        assertThat(hosts.stream().filter(each -> !each.isLost))
                .as("survivors")
                .allMatch(this::reports);
        assertNewestUsers();
    }
}
