package io.kvasir.machine;

import io.kvasir.machine.takeover.RollCall;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.proto.internal.v1.Machine;
import io.kvasir.proto.internal.v1.MemberList;
import io.kvasir.proto.tls.TlsMaterial;
import io.kvasir.runtime.tls.MemberTls;
import java.io.IOException;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/// A roll call of a machine's peers, for a take-over. It changes no file, and needs neither a
/// control plane nor a running machine.
public final class Survivors {
    private static final int ATTEMPTS_MAX = 3;

    private final Machine self;

    /// The newest member list of this machine's control plane.
    private final Members known;

    private final Map<String, Members> responses = new LinkedHashMap<>();
    private final List<String> alive;

    /// @param responses the lists of the peers that have responded, by id
    /// @param alive the peers that have proved their keys, whether or not they accept this one's
    public Survivors(
            Machine self, MemberList known, Map<String, MemberList> responses, List<String> alive) {
        this.self = self;
        this.known = new Members(known);
        responses.forEach((id, list) -> this.responses.put(id, new Members(list)));
        this.alive = List.copyOf(alive);
    }

    /// Like [#find], but calls a silent member several times. The first TLS handshake of a process
    /// can take longer than a call may.
    public static Survivors findWithRetries(MachineDirectory directory) throws IOException {
        return find(directory, ATTEMPTS_MAX);
    }

    /// @throws InvalidArgumentException if this machine was removed
    public static Survivors find(MachineDirectory directory) throws IOException {
        return find(directory, 1);
    }

    private static Survivors find(MachineDirectory directory, int attempts) throws IOException {
        Machine self = directory.self();
        try (TlsMaterial material = TlsMaterial.loadIgnoringDates(directory.tls())) {
            MemberTls tls = new MemberTls(material);
            Survivors first = ask(directory, new Members(directory.members()), tls, attempts);
            Members newest =
                    first.known.updatedFrom(
                            first.responses.values().stream()
                                    .sorted(Comparator.comparingLong(Members::version))
                                    .toList());
            Survivors found =
                    newest.equals(first.known) ? first : ask(directory, newest, tls, attempts);
            if (newest.withKey(self.getKey()).isEmpty()
                    || found.responses.values().stream()
                            .filter(newest::isContestedBy)
                            .anyMatch(each -> each.withKey(self.getKey()).isEmpty())) {
                throw new InvalidArgumentException(
                        self.getId() + " was removed from its cluster, which runs without it");
            }
            return found;
        }
    }

    private static Survivors ask(
            MachineDirectory directory, Members known, MemberTls tls, int attempts) {
        Machine self = directory.self();
        tls.admit(known.keys());
        Map<String, CompletableFuture<Optional<Members>>> calls = new LinkedHashMap<>();
        Map<String, CompletableFuture<Boolean>> probes = new LinkedHashMap<>();
        for (Machine each : known.current()) {
            if (!each.getId().equals(self.getId())) {
                calls.put(
                        each.getId(),
                        CompletableFuture.supplyAsync(
                                () -> ask(each, tls, attempts), Thread::startVirtualThread));
                probes.put(
                        each.getId(),
                        CompletableFuture.supplyAsync(
                                () -> isAlive(each, attempts), Thread::startVirtualThread));
            }
        }
        Map<String, MemberList> responses = new LinkedHashMap<>();
        calls.forEach((id, call) -> call.join().ifPresent(each -> responses.put(id, each.list())));
        probes.values().removeIf(probe -> !probe.join());
        return new Survivors(self, known.list(), responses, List.copyOf(probes.keySet()));
    }

    private static Optional<Members> ask(Machine peer, MemberTls tls, int attempts) {
        Optional<Members> response = Members.ask(peer, tls);
        return response.isEmpty() && attempts > 1 ? ask(peer, tls, attempts - 1) : response;
    }

    private static boolean isAlive(Machine peer, int attempts) {
        return Peer.of(peer).isAlive(Members.TIMEOUT)
                || (attempts > 1 && isAlive(peer, attempts - 1));
    }

    Members known() {
        return known;
    }

    /// Opens calls to the control plane that these members know.
    public MemberCalls calls(MachineDirectory directory) {
        return new MemberCalls(directory, known);
    }

    public RollCall rollCall() {
        List<String> peers =
                known.current().stream()
                        .map(Machine::getId)
                        .filter(id -> !id.equals(self.getId()))
                        .toList();
        return new RollCall(
                self.getId(),
                known.list().getRecovery(),
                known.current(),
                known.list().getMachinesList().stream().map(Machine::getId).toList(),
                peers.stream().filter(id -> !responses.containsKey(id)).toList(),
                peers.stream()
                        .filter(id -> responses.containsKey(id) || alive.contains(id))
                        .toList(),
                recovered(),
                revoked(),
                behind());
    }

    /// A member that was off while this machine joined rejects its key. Giving that member up would
    /// let each of the two take over alone. Likewise, if this machine and most peers have missed a
    /// join, they must not take over without the machine that joined.
    ///
    /// @throws InvalidArgumentException if a peer runs but has not given its list, or has given one
    ///   with an unknown member
    public void requireAccepted() {
        List<String> rejecting = alive.stream().filter(id -> !responses.containsKey(id)).toList();
        if (!rejecting.isEmpty()) {
            throw new InvalidArgumentException(
                    "these members run, but do not accept this machine's key: "
                            + String.join(", ", rejecting)
                            + ". They may have missed its join. Do not take over there; see docs/DISASTER-RECOVERY.md#if-the-command-stops");
        }
        List<String> ids = known.list().getMachinesList().stream().map(Machine::getId).toList();
        responses.forEach((peer, list) -> {
            List<String> missed =
                    list.current().stream()
                            .map(Machine::getId)
                            .filter(id -> !ids.contains(id))
                            .toList();
            if (known.isRelatedTo(list) && list.version() > known.version() && !missed.isEmpty()) {
                throw new InvalidArgumentException(
                        "%s knows members whose join this machine has missed: %s; see docs/DISASTER-RECOVERY.md#if-the-command-stops"
                                .formatted(peer, String.join(", ", missed)));
            }
        });
    }

    private Optional<String> recovered() {
        return responses.entrySet().stream()
                .filter(each -> known.isContestedBy(each.getValue()))
                .min(Comparator.comparing(each -> !isVoter(each.getKey(), each.getValue())))
                .map(Map.Entry::getKey);
    }

    private static boolean isVoter(String id, Members list) {
        return list.controlPlanes().stream().anyMatch(each -> each.getId().equals(id));
    }

    private List<String> behind() {
        return responses.keySet().stream()
                .filter(id -> !known.isRelatedTo(responses.getOrDefault(id, known)))
                .toList();
    }

    private List<String> revoked() {
        Members list = recovered().map(responses::get).orElse(known);
        return known.current().stream()
                .filter(each -> list.withKey(each.getKey()).isEmpty())
                .map(Machine::getId)
                .toList();
    }
}
