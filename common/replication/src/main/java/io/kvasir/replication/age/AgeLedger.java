package io.kvasir.replication.age;

import io.kvasir.model.partition.ReplicaId;
import io.kvasir.replication.ReadVote;
import io.kvasir.replication.age.AgeFiles.Content;
import io.kvasir.replication.age.AgeFiles.Row;
import io.kvasir.replication.age.AgeReport.Pair;
import java.io.IOException;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The counters with which a Raft server and its peers notice that its disk was restored from a
/// snapshot (decision 61).
///
/// Such a server has forgotten votes and acknowledged entries, but its files are consistent, so it
/// cannot tell by itself. If it voted for a lagging member, that one would lead without entries
/// that clients have seen committed.
///
/// A server therefore keeps a counter for each peer, its *age* toward that peer, and remembers the
/// highest age that each peer has announced to it. Two servers exchange both numbers with every
/// call. The peers are the other members of its groups, and its *witnesses*: the control planes for
/// a node, and the nodes for a control plane. For each peer, an age goes through these steps, once
/// per round ([#advance]):
///
/// - *Stored*: it is on this server's disk.
/// - *Announced*: the peer has received it, and stores it in its own next round.
/// - *Confirmed*: the peer has reported exactly this age as the highest that it has seen.
///
/// Invariants:
///
/// - An age is synced before it is announced. A peer that has seen a higher age than the stored one
///   therefore proves that the disk went back. No crash, delay or clock can cause that.
/// - An age rises only once it is confirmed. However long a reverted server runs without a peer,
///   even if it resumed with its memory, it cannot overtake what that peer has seen.
/// - The verdict is final. The server takes part in nothing until it has a new storage id.
///
/// Example: B's disk is copied while its ages toward A and C are 10. Both have seen 14 when A is
/// switched off and the copy is put back. B calls C with age 10. C rejects the call, and responds
/// that it has seen 14, so B stores the verdict and stops its replicas. Had C been off since age
/// 10, it would have confirmed that age, and B's age toward C would have risen. But that toward A
/// would stay 10 until A returns, and A would then learn that B has *misled* C.
public final class AgeLedger {
    /// The address of a peer that is not dialed: a witness, or a former member.
    private static final String WITNESS = "witness";

    private static final String FORMER = "former";

    /// A node for each that a cluster can have, and two predecessors.
    private static final int PEERS_MAX = 30_000;

    /// The control planes, and one predecessor of each.
    private static final int WITNESSES_REPORTED_MAX = 14;

    /// Groups open one at a time, so a peer is no former member just because none lists it now.
    private static final int ABSENT_ROUNDS_MAX = 30;

    /// The rounds by which the ages toward two reachable peers can differ.
    private static final int SKEW_ROUNDS = 2;

    private static final class Peer {
        long age;
        long seen;
        String address = FORMER;
        boolean isConfirmed;
        boolean isMisleading;
        int absentRounds;

        boolean isMember() {
            return AgeLedger.isMember(address);
        }
    }

    private final ReplicaId self;
    private final String name;
    private final AgeFiles files;
    private final SequencedMap<ReplicaId, Peer> peers = new LinkedHashMap<>();
    private final CompletableFuture<String> verdict = new CompletableFuture<>();
    private volatile Set<ReplicaId> misleading;

    /// The last report of this disk's previous storage id, for each member that may need it.
    private final Map<ReplicaId, AgeReport> confessions = new HashMap<>();

    private Map<String, List<ReplicaId>> membersByAddress = Map.of();
    private long floor;
    private boolean requiresReports;
    private boolean hasChanged;

    /// @param files in a directory that has been synced since the last process ended
    /// @param wallMillis used only if the file is corrupt, which is no proof that the disk went
    ///   back. The ages then continue from it, far above any that rounds can have reached
    public AgeLedger(ReplicaId self, AgeFiles files, LongSupplier wallMillis) throws IOException {
        this.self = self;
        this.name = self.toString();
        this.files = files;
        Optional<Content> intact = files.read(self);
        Content stored =
                intact.orElseGet(() -> new Content(self, wallMillis.getAsLong(), false, List.of()));
        if (intact.isEmpty()) {
            files.write(stored);
        }
        files.readFormer().ifPresent(this::addConfessions);
        floor = stored.floor();
        requiresReports = stored.requiresReports();
        for (Row row : stored.rows()) {
            Peer peer = peer(row.peer());
            peer.age = row.age();
            peer.seen = row.seen();
            peer.isMisleading = row.isMisleading();
            peer.address = row.address();
        }
        misleading = findMisleading();
        indexMembers();
        if (files.isReverted()) {
            verdict.complete("an earlier start has found that");
        }
    }

    /// A member that was off when this disk got its new storage id has yet to learn whether the
    /// previous one has misled others. Its groups may have replaced it by then.
    private void addConfessions(Content former) {
        long latest =
                former.rows().stream()
                        .filter(each -> isMember(each.address()))
                        .mapToLong(Row::age)
                        .max()
                        .orElse(0);
        for (Row each : former.rows()) {
            if (!each.address().equals(WITNESS) && latest > each.age() + SKEW_ROUNDS) {
                Pair pair = new Pair(each.peer(), each.age(), each.seen());
                confessions.put(
                        each.peer(), new AgeReport(former.owner(), true, latest, List.of(pair)));
            }
        }
    }

    private static boolean isMember(String address) {
        return !address.equals(FORMER) && !address.equals(WITNESS);
    }

    private void indexMembers() {
        membersByAddress =
                peers.keySet().stream()
                        .filter(id -> peer(id).isMember())
                        .collect(
                                Collectors.groupingBy(
                                        id -> peer(id).address, TreeMap::new, Collectors.toList()));
    }

    private Peer peer(ReplicaId id) {
        return peers.computeIfAbsent(
                id,
                _ -> {
                    Peer added = new Peer();
                    added.age = floor;
                    return added;
                });
    }

    public boolean isReverted() {
        return verdict.isDone();
    }

    /// Completes with the evidence once this disk is known to have gone back. Callbacks must not
    /// block.
    public CompletableFuture<String> verdict() {
        return verdict.copy();
    }

    /// Takes other proof that this disk went back.
    public void convict(String evidence) {
        verdict.complete(evidence);
    }

    public void storeVerdict() throws IOException {
        if (!files.isReverted()) {
            files.storeVerdict(verdict.resultNow());
        }
    }

    /// The peers whose disks went back, and that worked with other members before this server could
    /// tell them. Their groups may have continued without entries that this server has.
    public Set<ReplicaId> misleading() {
        return misleading;
    }

    private Set<ReplicaId> findMisleading() {
        return peers.entrySet().stream()
                .filter(each -> each.getValue().isMisleading)
                .map(Map.Entry::getKey)
                .collect(Collectors.toUnmodifiableSet());
    }

    // --- exchanges

    /// The report for a call to a Raft port.
    public synchronized String reportTo(String address) {
        return report(membersByAddress.getOrDefault(address, List.of()).stream());
    }

    /// The report for a call to a control plane, whose identity a node does not know beforehand.
    public synchronized String reportToWitnesses() {
        return report(
                witnesses()
                        .sorted(Comparator.comparingLong((ReplicaId id) -> peer(id).age).reversed())
                        .limit(WITNESSES_REPORTED_MAX));
    }

    /// The report for the response to a call that came with this one.
    public synchronized String responseTo(String received) {
        return report(AgeReport.parse(received).stream().limit(1).map(AgeReport::from));
    }

    private Stream<ReplicaId> witnesses() {
        return peers.entrySet().stream()
                .filter(each -> each.getValue().address.equals(WITNESS))
                .map(Map.Entry::getKey);
    }

    private String report(Stream<ReplicaId> receivers) {
        List<Pair> pairs =
                receivers.toList().stream()
                        .map(id -> new Pair(id, peer(id).age, peer(id).seen))
                        .toList();
        long latest = isReverted() ? highestAge(peers.values().stream().filter(Peer::isMember)) : 0;
        return AgeReport.text(
                Stream.concat(
                        Stream.of(new AgeReport(self, isReverted(), latest, pairs)),
                        pairs.stream()
                                .flatMap(each -> Stream.ofNullable(confessions.get(each.peer())))));
    }

    private static long highestAge(Stream<Peer> some) {
        return some.mapToLong(each -> each.age).max().orElse(0);
    }

    /// Takes the report of a member's call or response.
    ///
    /// @return false if the message that came with it must be ignored, because either disk may have
    ///   gone back. A report that was merely delayed by several rounds has that effect too
    public synchronized boolean receive(String text) {
        List<Boolean> accepted = AgeReport.parse(text).stream().map(this::compare).toList();
        return (accepted.isEmpty() || accepted.getFirst()) && !isReverted();
    }

    /// Adds the ages toward a leader to a vote, which travels outside the calls between Raft ports.
    ///
    /// @return null if this disk has gone back, or has exchanged no ages with the leader
    public synchronized @Nullable ReadVote vote(ReplicaId leader, long term) {
        Peer peer = peers.get(leader);
        return peer == null || isReverted() ? null : new ReadVote(name, term, peer.age, peer.seen);
    }

    /// Whether neither disk has gone back, as far as a vote's ages show. A vote convicts nobody,
    /// because the term query that replaces it does.
    public synchronized boolean accepts(ReplicaId voter, ReadVote vote) {
        Peer peer = peers.get(voter);
        return peer != null && !isReverted() && vote.age() >= peer.seen && vote.seen() <= peer.age;
    }

    /// Records for good that every server of the cluster reports its ages. One that does not was
    /// restored, with its program, from a snapshot that precedes the upgrade.
    public synchronized void requireReports() {
        hasChanged |= !requiresReports;
        requiresReports = true;
    }

    /// Whether a member's call or response counts although it has no report.
    public synchronized boolean admitsWithoutReport() {
        return !requiresReports && !isReverted();
    }

    /// Takes the report of a node, or the response of a control plane.
    public synchronized void receiveFromWitness(String text) {
        AgeReport.parse(text).stream()
                .findFirst()
                .ifPresent(report -> {
                    peer(report.from()).address = WITNESS;
                    var _ = compare(report);
                });
    }

    private boolean compare(AgeReport report) {
        Optional<Pair> found = report.about(self);
        if (found.isEmpty()) {
            return !report.isReverted();
        }
        Pair pair = found.get();
        Peer peer = peer(report.from());
        if (pair.seen() > peer.age) {
            verdict.complete(
                    "%s has seen it at age %d, but its age is %d"
                            .formatted(report.from(), pair.seen(), peer.age));
        }
        if (report.isReverted()
                && peer.isMember()
                && pair.age() < peer.seen
                && report.latest() > pair.age() + SKEW_ROUNDS
                && !peer.isMisleading) {
            peer.isMisleading = true;
            misleading = findMisleading();
            hasChanged = true;
        }
        hasChanged |= pair.age() > peer.seen;
        peer.seen = Math.max(peer.seen, pair.age());
        peer.isConfirmed |= pair.seen() == peer.age && !report.isReverted();
        // A report may be overtaken by that of the next round.
        return !report.isReverted() && pair.age() + 1 >= peer.seen;
    }

    // --- rounds

    /// The Raft addresses of the other members, as of the last round. After a start, they are known
    /// before any group is open.
    public synchronized List<String> addresses() {
        return List.copyOf(membersByAddress.keySet());
    }

    public synchronized boolean hasWitnesses() {
        return witnesses().findAny().isPresent();
    }

    /// Raises the confirmed ages, and stores them with what the peers have announced. One thread at
    /// a time calls it. It blocks on the disk, but exchanges continue meanwhile.
    ///
    /// @param members the members of this server's groups, with their Raft addresses
    /// @throws IOException if the file cannot be written; no age has risen then
    public void advance(Map<ReplicaId, String> members) throws IOException {
        Optional<Content> next = next(members);
        if (next.isEmpty()) {
            return;
        }
        try {
            files.write(next.get());
        } catch (IOException e) {
            synchronized (this) {
                hasChanged = true;
            }
            throw e;
        }
        synchronized (this) {
            for (Row row : next.get().rows()) {
                Peer peer = peer(row.peer());
                peer.isConfirmed &= row.age() == peer.age;
                peer.age = row.age();
            }
        }
    }

    /// @return empty if the file is up to date
    private synchronized Optional<Content> next(Map<ReplicaId, String> members) {
        follow(members);
        if (isReverted()
                || !(hasChanged || peers.values().stream().anyMatch(each -> each.isConfirmed))) {
            return Optional.empty();
        }
        hasChanged = false;
        long raised = Math.max(floor, highestAge(peers.values().stream())) + 1;
        List<Row> rows =
                peers.entrySet().stream()
                        .map(each -> row(each.getKey(), each.getValue(), raised))
                        .toList();
        return Optional.of(new Content(self, floor, requiresReports, rows));
    }

    private static Row row(ReplicaId id, Peer peer, long raised) {
        long age = peer.isConfirmed ? raised : peer.age;
        return new Row(id, age, peer.seen, peer.isMisleading, peer.address);
    }

    private void follow(Map<ReplicaId, String> members) {
        members.forEach((id, address) -> {
            if (!id.equals(self)) {
                hasChanged |= !peer(id).address.equals(address);
                peer(id).address = address;
                peer(id).absentRounds = 0;
            }
        });
        for (Peer each : peers.values()) {
            if (each.isMember() && each.absentRounds++ > ABSENT_ROUNDS_MAX) {
                each.address = FORMER;
            }
        }
        while (peers.size() > PEERS_MAX) {
            var oldest =
                    peers.entrySet().stream()
                            .min(Comparator.comparingLong(each -> each.getValue().age))
                            .orElseThrow();
            // Should that peer return, the age toward it must not be lower than before.
            floor = Math.max(floor, oldest.getValue().age);
            peers.remove(oldest.getKey());
        }
        indexMembers();
    }
}
