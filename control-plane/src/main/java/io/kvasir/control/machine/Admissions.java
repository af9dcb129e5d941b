package io.kvasir.control.machine;

import com.google.protobuf.ByteString;
import io.kvasir.control.state.Registry;
import io.kvasir.model.cluster.Level;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.proto.MachineAddresses;
import io.kvasir.proto.internal.v1.AdmitRequest;
import io.kvasir.proto.internal.v1.Location;
import io.kvasir.proto.internal.v1.Machine;
import io.kvasir.proto.internal.v1.MachineAddress;
import io.kvasir.proto.internal.v1.MemberList;
import io.kvasir.proto.v1.MachineStatus;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/// The rules for adding a machine whose token is valid.
public final class Admissions {
    private static final String NAME = "[A-Za-z0-9.-]{1,253}";
    private static final String IPV6 = "[0-9a-f]{0,4}:[0-9a-f]{0,4}:[0-9a-f:]{0,35}";

    /// A regular expression for a machine's DNS name or IP address.
    public static final String HOST = "(?:" + NAME + "|" + IPV6 + ")";

    /// A regular expression for a `host:port`.
    public static final String ADDRESS = "(?:" + NAME + "|\\[" + IPV6 + "]):\\d{1,5}";

    /// The registry must fit into one log entry.
    private static final int MACHINES_MAX = 500;

    /// The number of removed machines that stay in the registry. They stay only so that one that
    /// comes back can learn of its removal.
    private static final int REMOVED_MAX = 100;

    private static final int PORT_MAX = 65_535;

    /// How far a joining machine's clock may differ from the cluster's. At a difference of 15
    /// minutes, the machine's router would reject correctly signed requests.
    static final Duration CLOCK_SKEW_MAX = Duration.ofMinutes(5);

    private Admissions() {}

    /// The registry with the machine; unchanged if an earlier attempt has added it.
    ///
    /// @throws RequestFailedException if it may not join
    public static Registry admitting(
            Fleet fleet, AdmitRequest request, ByteString key, Instant now) {
        MachineAddress address = request.getAddress();
        requireFit(fleet, request, now);
        Optional<Machine> known = withKey(fleet.registry().members(), key);
        if (known.isPresent()) {
            String id = known.get().getId();
            require(
                    Fleet.isActive(known.get()),
                    id + " was removed; move its data directory away, and join again with a token");
            require(
                    MachineAddresses.current(known.get()).equals(address),
                    "an earlier attempt joined as "
                            + id
                            + " at "
                            + agent(MachineAddresses.current(known.get()))
                            + "; use the same host and ports");
            return fleet.registry();
        }
        require(
                !fleet.snapshot().state().isRecoverable(),
                "the cluster has no partitions yet; see `kvasir cluster health`");
        List<Machine> members = fleet.machines(Fleet::isMember);
        require(members.size() < MACHINES_MAX, "the limit is " + MACHINES_MAX + " machines");
        for (Machine each : members) {
            require(
                    !agent(MachineAddresses.current(each)).equalsIgnoreCase(agent(address)),
                    "%s has the address %s; if this machine replaces it, first run `kvasir machine remove %1$s`"
                            .formatted(each.getId(), agent(address)));
        }
        List<Machine> gone =
                fleet.machines(each ->
                        !Fleet.isMember(each)
                                && !fleet.hasNode(each)
                                && each.getAppointment() == 0);
        List<Machine> forgotten = gone.subList(0, Math.max(0, gone.size() - REMOVED_MAX));
        return fleet.registry()
                .changed(next ->
                        add(
                                next.getMembersBuilder()
                                        .clearMachines()
                                        .addAllMachines(
                                                fleet.machines(each -> !forgotten.contains(each))),
                                address,
                                key));
    }

    private static void requireFit(Fleet fleet, AdmitRequest request, Instant now) {
        MachineAddress address = request.getAddress();
        Instant clock = Instant.ofEpochMilli(request.getClockMs());
        require(
                Duration.between(clock, now).abs().compareTo(CLOCK_SKEW_MAX) <= 0,
                "this machine's clock shows %s, and the cluster's %s; they may differ by %d minutes"
                        .formatted(clock, now, CLOCK_SKEW_MAX.toMinutes()));
        Level level = fleet.snapshot().state().buildLevelMin();
        require(
                Level.ofWire(request.getLevel()).has(level),
                "the cluster needs level " + level + "; upgrade this machine");

        require(
                address.getHost().matches(HOST)
                        && IntStream.of(
                                        address.getAgentPort(),
                                        address.getControlPort(),
                                        address.getControlRaftPort(),
                                        address.getRaftPort())
                                .allMatch(port -> port > 0 && port <= PORT_MAX),
                "the host must be a DNS name or an IP address, with ports from 1 to " + PORT_MAX);
    }

    /// Appends a machine under a new id. Its address becomes its name, unless that host is the name
    /// of a member that has moved away.
    public static Machine.Builder add(
            MemberList.Builder members, MachineAddress address, ByteString key) {
        members.setMachinesMade(members.getMachinesMade() + 1);
        boolean isNameTaken =
                members.getMachinesList().stream()
                        .filter(Fleet::isMember)
                        .filter(each -> !MachineAddresses.current(each).equals(each.getAddress()))
                        .anyMatch(each ->
                                each.getAddress().getHost().equalsIgnoreCase(address.getHost()));
        Machine.Builder added =
                members.addMachinesBuilder()
                        .setId("machine-" + members.getMachinesMade())
                        .setAddress(address)
                        .setKey(key)
                        .setState(MachineStatus.State.ACTIVE);
        if (isNameTaken) {
            added.getAddressBuilder().setHost(added.getId() + ".invalid");
            added.getLocationBuilder().setHost(address.getHost()).setMoves(1);
        }
        return added;
    }

    /// The registry with the location that a member has reported, if that is newer.
    public static Registry locating(Fleet fleet, String id, Location location) {
        Registry registry = fleet.registry();
        return registry.machine(id)
                .filter(each -> MachineAddresses.isNewer(location, each.getLocation()))
                .map(each -> registry.with(each.toBuilder().setLocation(location)))
                .orElse(registry);
    }

    public static Optional<Machine> withKey(MemberList members, ByteString key) {
        return members.getMachinesList().stream()
                .filter(each -> each.getKey().equals(key))
                .findFirst();
    }

    /// The `host:port` of a machine's agent.
    public static String agent(MachineAddress address) {
        return MachineAddresses.withPort(address.getHost(), address.getAgentPort());
    }

    private static void require(boolean condition, String otherwise) {
        if (!condition) {
            throw new RequestFailedException(ErrorCode.PRECONDITION_FAILED, otherwise);
        }
    }
}
