package io.kvasir.control.state;

import io.kvasir.model.cluster.Deployment;
import io.kvasir.model.cluster.NodeId;
import io.kvasir.proto.MachineAddresses;
import io.kvasir.proto.internal.v1.Machine;
import io.kvasir.proto.internal.v1.MemberList;
import io.kvasir.proto.internal.v1.StoredRegistry;
import io.kvasir.proto.v1.MachineStatus.State;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/// The machines, join tokens and authorities of a cluster that `kvasir start` runs.
public record Registry(StoredRegistry stored) {
    /// The registry of any other cluster.
    public static final Registry NONE = new Registry(StoredRegistry.getDefaultInstance());

    public boolean exists() {
        return version() > 0;
    }

    public Deployment deployment() {
        return exists() ? Deployment.MACHINES : Deployment.SEPARATE_SERVERS;
    }

    public long version() {
        return members().getVersion();
    }

    public MemberList members() {
        return stored.getMembers();
    }

    public List<Machine> machines() {
        return members().getMachinesList();
    }

    public Optional<Machine> machine(String id) {
        return machines().stream().filter(each -> each.getId().equals(id)).findFirst();
    }

    /// The `host:port` to show for one of a server's addresses, which is only a name if its machine
    /// has moved.
    public String shown(String id, String address) {
        return machine(id)
                .filter(each -> each.hasLocation() && !address.isEmpty())
                .map(each ->
                        MachineAddresses.withPort(
                                each.getLocation().getHost(), MachineAddresses.port(address)))
                .orElse(address);
    }

    /// Whether a node may receive replicas. With a replication factor of 1, only the machine that
    /// runs the control plane may, so that the cluster depends on one machine instead of two.
    public boolean mayHoldData(NodeId node, int replicationFactor) {
        return !exists()
                || machine(node.value())
                        .filter(each -> each.getState() == State.ACTIVE)
                        .filter(each -> replicationFactor > 1 || each.getAppointment() > 0)
                        .isPresent();
    }

    /// The next version.
    public Registry changed(Consumer<StoredRegistry.Builder> change) {
        StoredRegistry.Builder next = stored.toBuilder();
        change.accept(next);
        next.getMembersBuilder().setVersion(version() + 1);
        return new Registry(next.build());
    }

    /// The next version, with a changed machine.
    public Registry with(Machine.Builder machine) {
        return changed(next -> replace(next, machine));
    }

    /// Returns the next version, in which the machine is removed. The join tokens, the join secret
    /// and any authority that does not sign yet are dropped too, because the machine may know their
    /// secrets.
    public Registry revoking(Machine machine) {
        return changed(next -> {
            replace(next, machine.toBuilder().setState(State.REMOVED));
            keepOnlyAuthority(next, 0);
            revokeSecret(next.getMembersBuilder());
        });
    }

    /// The next version, without join tokens and without a join secret.
    public Registry revokingJoins() {
        return changed(next -> revokeSecret(next.clearTokens().getMembersBuilder()));
    }

    /// Deletes the join secret from a list. Its addresses stay, so that commands can report that.
    public static void revokeSecret(MemberList.Builder members) {
        if (members.hasListed()) {
            members.getListedBuilder().clearSecret();
        }
    }

    /// The next version, in which the second authority has replaced the first.
    public Registry withNextAuthority() {
        return changed(next -> keepOnlyAuthority(next, 1));
    }

    private void keepOnlyAuthority(StoredRegistry.Builder next, int index) {
        next.clearTokens().clearAuthorityKeys().addAuthorityKeys(stored.getAuthorityKeys(index));
        next.getMembersBuilder().clearAuthorities().addAuthorities(members().getAuthorities(index));
    }

    private void replace(StoredRegistry.Builder next, Machine.Builder machine) {
        next.getMembersBuilder()
                .setMachines(machines().indexOf(machine(machine.getId()).orElseThrow()), machine);
    }

    /// Omits the secrets.
    @Override
    public String toString() {
        return "registry version " + version();
    }
}
