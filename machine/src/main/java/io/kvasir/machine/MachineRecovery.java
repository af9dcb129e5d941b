package io.kvasir.machine;

import io.kvasir.control.log.StoredState;
import io.kvasir.control.state.Registry;
import io.kvasir.files.DurableFiles;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.proto.internal.v1.ClusterConfig;
import io.kvasir.proto.internal.v1.Machine;
import io.kvasir.proto.internal.v1.MemberList;
import io.kvasir.proto.internal.v1.StoredRegistry;
import io.kvasir.proto.tls.TlsMaterial;
import io.kvasir.proto.v1.MachineStatus;
import io.kvasir.router.app.Router;
import io.kvasir.runtime.tls.MemberTls;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/// The preparation of a stopped machine for a new, empty control plane, after most of the old one
/// is lost.
///
/// @param oldControlPlane the directory of its former control plane, which has the tables
/// @param hasNewAuthority whether the authority's key was lost
/// @param members the ids of the machines that it trusts
public record MachineRecovery(
        Optional<Path> oldControlPlane, boolean hasNewAuthority, List<String> members) {

    /// The number of machine ids that a recovery leaves unused. The lost control plane may have
    /// given them to machines that no survivor knows of.
    private static final int IDS_SKIPPED = 100;

    /// @param followed a survivor that already runs the new control plane; empty to become its only
    ///   voter
    public static MachineRecovery run(
            MachineDirectory directory, Optional<String> followed, Consumer<String> warnings)
            throws IOException {
        Machine self = directory.self();
        try (var _ = directory.open();
                TlsMaterial material = TlsMaterial.loadIgnoringDates(directory.tls())) {
            MemberTls tls = new MemberTls(material);
            Members stored = new Members(directory.members());
            tls.admit(stored.keys());
            Members next =
                    followed.isPresent()
                            ? recovered(stored, followed.get(), tls)
                            : newest(stored, self, tls);
            if (next.withKey(self.getKey()).isEmpty()) {
                throw new InvalidArgumentException(self.getId() + " was removed from its cluster");
            }
            Members own = followed.isPresent() ? stored : next;
            tls.admit(own.keys());
            if (own.hasLeader(tls)) {
                throw new InvalidArgumentException(
                        "the control plane has a leader, and needs no recovery");
            }
            setAside(directory.controlPlane(self.getAppointment()));
            Optional<Path> old = withTables(directory, warnings);
            if (followed.isEmpty()) {
                Registry seed = seed(next, lastRegistry(directory, old, warnings), self);
                directory.write(MachineDirectory.SEED, seed.stored().toByteArray());
                next = new Members(seed.members());
            }
            directory.store(next.list());
            return new MachineRecovery(
                    old,
                    !stored.list().getAuthoritiesList().contains(next.list().getAuthorities(0)),
                    next.current().stream().map(Machine::getId).toList());
        }
    }

    /// Makes the machine the only voter, like [#run], and revokes the keys of the lost machines in
    /// the same step. One that returns can therefore never reach the new control plane.
    ///
    /// The caller has checked that there is no leader. That is not repeated, because other
    /// survivors cannot reach this machine meanwhile, and must not take it for lost.
    static void takeOver(MachineDirectory directory, List<String> lost, Consumer<String> warnings)
            throws IOException {
        try (var _ = directory.open()) {
            Survivors first = Survivors.find(directory);
            // One slow response must not end the command. Calling again every time would prolong
            // this machine's silence.
            Survivors survivors =
                    first.rollCall().obstacleToSucceeding(lost).isEmpty()
                            ? first
                            : Survivors.find(directory);
            Optional<String> obstacle = survivors.rollCall().obstacleToSucceeding(lost);
            if (obstacle.isPresent()) {
                throw new InvalidArgumentException(obstacle.get());
            }
            Machine self = directory.self();
            setAside(directory.controlPlane(self.getAppointment()));
            Registry last = lastRegistry(directory, withTables(directory, warnings), warnings);
            StoredRegistry.Builder seed = seed(survivors.known(), last, self).stored().toBuilder();
            for (Machine.Builder each : seed.getMembersBuilder().getMachinesBuilderList()) {
                // The old control plane may have admitted a machine that no survivor has heard of.
                if (lost.contains(each.getId())
                        || survivors.known().withKey(each.getKey()).isEmpty()) {
                    each.setState(MachineStatus.State.REMOVED);
                }
            }
            directory.write(MachineDirectory.SEED, seed.build().toByteArray());
            directory.store(seed.getMembers());
        }
    }

    /// Stores the member list of a recovery that was interrupted after it had written its registry.
    /// With the old list, the machine would wait for the old control plane for ever.
    static void finishInterrupted(MachineDirectory directory) throws IOException {
        if (!directory.has(MachineDirectory.SEED)) {
            return;
        }
        try (var _ = directory.open()) {
            MemberList seeded =
                    StoredRegistry.parseFrom(directory.bytes(MachineDirectory.SEED)).getMembers();
            if (new Members(seeded).recoveries() > new Members(directory.members()).recoveries()) {
                directory.store(seeded);
            }
        }
    }

    /// The router's map, and the directory of the former control plane if that has the tables.
    public static List<Path> maps(MachineDirectory directory, Consumer<String> warnings)
            throws IOException {
        return Stream.concat(
                        Stream.of(directory.file(MachineDirectory.MAP)),
                        withTables(directory, warnings).stream())
                .toList();
    }

    /// The router's copy of the cluster's users, settings and secrets.
    public static ClusterConfig config(MachineDirectory directory) throws IOException {
        return Router.storedConfig(directory.file(MachineDirectory.MAP))
                .orElse(ClusterConfig.getDefaultInstance());
    }

    private static Members recovered(Members stored, String id, MemberTls tls) {
        return stored.current().stream()
                .filter(each -> each.getId().equals(id))
                .findAny()
                .flatMap(peer -> Members.ask(peer, tls))
                .filter(stored::isContestedBy)
                .orElseThrow(() ->
                        new InvalidArgumentException(
                                "'"
                                        + id
                                        + "' is not a running member with a newly recovered control plane"));
    }

    private static Members newest(Members stored, Machine self, MemberTls tls) {
        List<Members> peers = stored.ofPeers(self.getKey(), tls);
        for (Members peer : peers) {
            if (stored.isContestedBy(peer)) {
                throw stored.conflictWith(peer);
            }
        }
        return stored.updatedFrom(peers);
    }

    private static void setAside(Path controlPlane) throws IOException {
        Path old = controlPlane.resolveSibling(controlPlane.getFileName() + ".old");
        if (Files.exists(controlPlane) && !Files.exists(old)) {
            DurableFiles.rename(controlPlane, old);
        }
    }

    /// Returns the newest directory of a former control plane that has a cluster's state. An
    /// unfinished recovery leaves an empty one, which is skipped.
    private static Optional<Path> withTables(MachineDirectory directory, Consumer<String> warnings)
            throws IOException {
        List<String> old =
                directory.names().stream()
                        .filter(name -> name.matches("control-plane-\\d+\\.old"))
                        .sorted(Comparator.comparingInt(String::length))
                        .toList();
        for (String name : old.reversed()) {
            if (!StoredState.read(directory.file(name), warnings).isRecoverable()) {
                return Optional.of(directory.file(name));
            }
        }
        return Optional.empty();
    }

    /// Returns the last registry that this machine has. If the recovery command was run before,
    /// that is the one it wrote. Otherwise it is that of the former control plane, if there is one.
    private static Registry lastRegistry(
            MachineDirectory directory, Optional<Path> old, Consumer<String> warnings)
            throws IOException {
        if (directory.has(MachineDirectory.SEED)) {
            return new Registry(StoredRegistry.parseFrom(directory.bytes(MachineDirectory.SEED)));
        }
        return old.isPresent() ? StoredState.read(old.get(), warnings).registry() : Registry.NONE;
    }

    private static Registry seed(Members known, Registry last, Machine self) {
        MemberList newest = last.version() > known.version() ? last.members() : known.list();
        long version = (known.recoveries() + 1) << Integer.SIZE;
        StoredRegistry.Builder seed = StoredRegistry.newBuilder().setMembers(newest);
        MemberList.Builder members =
                seed.getMembersBuilder()
                        .setVersion(version)
                        .setRecovery(new SecureRandom().nextLong())
                        .setMachinesMade(newest.getMachinesMade() + IDS_SKIPPED)
                        .clearAuthorities();
        Registry.revokeSecret(members);
        for (Machine.Builder each : members.getMachinesBuilderList()) {
            each.clearRetiring().clearAppointment();
            if (each.getId().equals(self.getId())) {
                each.setAppointment(version).setState(MachineStatus.State.ACTIVE);
            }
        }
        int authority = last.members().getAuthoritiesList().indexOf(newest.getAuthorities(0));
        if (authority < 0) {
            new MemberSigner().addAuthority(seed);
        } else {
            members.addAuthorities(newest.getAuthorities(0));
            seed.addAuthorityKeys(last.stored().getAuthorityKeys(authority));
        }
        return new Registry(seed.build());
    }
}
