package io.kvasir.machine;

import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.proto.internal.v1.Machine;
import io.kvasir.proto.internal.v1.MemberList;
import io.kvasir.proto.tls.TlsMaterial;
import io.kvasir.runtime.tls.MemberTls;
import java.io.IOException;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;

/// A roll call of a machine's peers, for a take-over. It changes no file, and needs neither a
/// control plane nor a running machine.
public final class Survivors {
    private static final int ATTEMPTS_MAX = 3;

    private final Machine self;

    /// The newest member list of this machine's control plane.
    private final Members known;

    private final Map<String, Members> responses = new LinkedHashMap<>();
    private final List<String> alive;
    private final BooleanSupplier hasLeader;
    private final Supplier<List<String>> withoutVote;

    /// @param responses the lists of the peers that have responded, by id
    /// @param alive the peers that have proved their keys, whether or not they accept this one's
    /// @param hasLeader whether the known list's control plane has a leader; may take seconds
    /// @param withoutVote the appointed machines that are known to have no vote; may take seconds
    public Survivors(
            Machine self,
            MemberList known,
            Map<String, MemberList> responses,
            List<String> alive,
            BooleanSupplier hasLeader,
            Supplier<List<String>> withoutVote) {
        this.self = self;
        this.known = new Members(known);
        responses.forEach((id, list) -> this.responses.put(id, new Members(list)));
        this.alive = List.copyOf(alive);
        this.hasLeader = hasLeader;
        this.withoutVote = withoutVote;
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
        return new Survivors(
                self,
                known.list(),
                responses,
                List.copyOf(probes.keySet()),
                () -> withTls(directory, known, known::hasLeader),
                () -> withTls(directory, known, known::withoutVote));
    }

    private static <R> R withTls(
            MachineDirectory directory, Members known, Function<MemberTls, R> call) {
        try (TlsMaterial material = TlsMaterial.loadIgnoringDates(directory.tls())) {
            MemberTls tls = new MemberTls(material);
            tls.admit(known.keys());
            return call.apply(tls);
        }
    }

    private static Optional<Members> ask(Machine peer, MemberTls tls, int attempts) {
        Optional<Members> response = Members.ask(peer, tls);
        return response.isEmpty() && attempts > 1 ? ask(peer, tls, attempts - 1) : response;
    }

    private static boolean isAlive(Machine peer, int attempts) {
        return Peer.of(peer).isAlive(Members.TIMEOUT)
                || (attempts > 1 && isAlive(peer, attempts - 1));
    }

    public String self() {
        return self.getId();
    }

    Members known() {
        return known;
    }

    /// The number that identifies this machine's control plane, and that each recovery changes.
    public long recovery() {
        return known.list().getRecovery();
    }

    public List<Machine> members() {
        return known.current();
    }

    /// The peers that have not given their list. Only those that pass [#requireSilent] may be lost.
    public List<String> silent() {
        return members().stream()
                .map(Machine::getId)
                .filter(id -> !id.equals(self.getId()) && !responses.containsKey(id))
                .toList();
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

    /// @throws InvalidArgumentException if one of these machines has responded, even with a
    ///   rejection
    public void requireSilent(Collection<String> lost) {
        List<String> back =
                lost.stream()
                        .filter(id -> responses.containsKey(id) || alive.contains(id))
                        .toList();
        if (!back.isEmpty()) {
            throw new InvalidArgumentException(
                    "the take-over is canceled, because there is a response from "
                            + String.join(", ", back)
                            + "; see `kvasir cluster health`");
        }
    }

    /// A peer that has a recovered control plane, which this machine does not follow yet. That is
    /// its voter if that has responded, and otherwise a peer that follows it.
    public Optional<String> recovered() {
        return responses.entrySet().stream()
                .filter(each -> known.isContestedBy(each.getValue()))
                .min(Comparator.comparing(each -> !isVoter(each.getKey(), each.getValue())))
                .map(Map.Entry::getKey);
    }

    private static boolean isVoter(String id, Members list) {
        return list.controlPlanes().stream().anyMatch(each -> each.getId().equals(id));
    }

    /// The peers that still have the control plane from before this machine's recovery.
    public List<String> behind() {
        return responses.keySet().stream()
                .filter(id -> !known.isRelatedTo(responses.getOrDefault(id, known)))
                .toList();
    }

    /// The members whose keys the [#recovered] control plane has revoked.
    public List<String> revoked() {
        Members list = recovered().map(responses::get).orElse(known);
        return members().stream()
                .filter(each -> list.withKey(each.getKey()).isEmpty())
                .map(Machine::getId)
                .toList();
    }

    /// Whether the control plane cannot get a quorum without these machines, and has no leader.
    public boolean isControlPlaneLost(Collection<String> lost) {
        List<String> appointed = known.controlPlanes().stream().map(Machine::getId).toList();
        long gone = appointed.stream().filter(lost::contains).count();
        // An appointment precedes the vote, so the survivors may be unable to elect anybody.
        return gone > 0
                && (2 * gone >= appointed.size()
                        || 2 * gone >= appointed.size() - withoutVote.get().size())
                && !hasLeader.getAsBoolean();
    }

    /// Whether the machine has the control plane's state, and with it the authority's key.
    public boolean hasAuthority(Machine machine) {
        return machine.getAppointment() > 0 && !withoutVote.get().contains(machine.getId());
    }

    /// The survivor that is to run the new control plane. All survivors choose the same, so two
    /// operators cannot create two. One that ran a control plane has the authority's key.
    public Machine successor(Collection<String> lost) {
        return members().stream()
                .filter(each -> !lost.contains(each.getId()))
                .min(Comparator.comparing(each -> each.getAppointment() == 0))
                .orElseThrow();
    }
}
