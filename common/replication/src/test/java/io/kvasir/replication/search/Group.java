package io.kvasir.replication.search;

import io.kvasir.model.partition.ReplicaId;
import io.kvasir.replication.GroupId;
import io.kvasir.replication.LogPosition;
import io.kvasir.replication.Member;
import io.kvasir.replication.ReadIndexResult;
import io.kvasir.replication.ReadVote;
import io.kvasir.replication.ReplicaStatus;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// One Raft group of a trial, with its clients. They call every replica that believes that it
/// leads, so a deposed leader gets every chance to acknowledge a write or serve a stale read.
final class Group {
    private static final int FORWARDED_MAX = 16;

    final GroupId id;
    final Ledger ledger;
    final Rules rules;
    final Journal journal;

    /// The probability of writes at each step. A group without writes shows lost wake-ups.
    volatile double writeRate;

    /// A member whose replica was destroyed, and that has yet to be removed; null if there is none.
    volatile Member lost;

    private final List<Server> servers;
    private final Predicate<String> isReverted;

    /// The calls that have not ended, with the replica that owes the result.
    private final Map<Object, Call> calls = new ConcurrentHashMap<>();

    /// The reads that are on their way to a leader, oldest first.
    private final List<Supplier<CompletableFuture<ReadIndexResult>>> forwarded = new ArrayList<>();

    private long lastWrite;

    private record Call(String what, Replica replica) {}

    Group(GroupId id, List<Server> servers, Journal journal, Predicate<String> isReverted) {
        this.isReverted = isReverted;
        this.id = id;
        this.servers = servers;
        this.journal = journal;
        this.ledger = new Ledger(id, journal);
        this.rules = new Rules(id, journal);
    }

    /// Forms the group with one member or three. Like the child of a split, it may begin with a
    /// state, which one of three members then lacks.
    void form(RandomGenerator random) {
        int first = random.nextInt(servers.size());
        int count = random.nextBoolean() ? 1 : 3;
        List<Server> initial =
                IntStream.range(first, first + count)
                        .mapToObj(i -> servers.get(i % servers.size()))
                        .toList();
        List<Member> members = initial.stream().map(server -> server.member).toList();
        boolean seeded = random.nextInt(3) == 0;
        var seed =
                seeded
                        ? new Replica.State(new LogPosition(1, 1 + random.nextInt(50)), 7)
                        : Replica.State.EMPTY;
        Set<String> voters =
                members.stream().map(each -> each.replica().toString()).collect(Collectors.toSet());
        rules.formed(new Voters(voters, Set.of()), seed.position());
        for (int i = 0; i < count; i++) {
            boolean late = seeded && i == 2 && random.nextBoolean();
            initial.get(i)
                    .create(this, late ? List.of() : members, late ? Replica.State.EMPTY : seed);
        }
    }

    Replica replica(ReplicaId replica) {
        Replica running = server(replica).replica(id);
        return running != null && running.id().equals(replica) ? running : null;
    }

    /// Whether a member will never run again, and has to be removed.
    boolean isGone(Member member) {
        return member.equals(lost) || isReverted.test(member.replica().toString());
    }

    /// Whether a reverted disk has left too few members with a state, as in a group of two. The
    /// rules still hold, but only an operator could make the group continue.
    private boolean hasLostQuorum() {
        Set<String> able =
                replicas().stream()
                        .filter(each -> each.appliedIndex() > 0)
                        .map(each -> each.id().toString())
                        .collect(Collectors.toSet());
        return rules.openConfigurations().stream()
                .filter(voters -> voters.includes(isReverted))
                .anyMatch(voters -> !voters.haveQuorum(able::contains));
    }

    Server server(ReplicaId replica) {
        return servers.stream()
                .filter(each -> each.member.replica().node().equals(replica.node()))
                .findAny()
                .orElseThrow();
    }

    List<Replica> replicas() {
        return servers.stream().map(server -> server.replica(id)).filter(Objects::nonNull).toList();
    }

    List<Replica> leaders() {
        return replicas().stream().filter(each -> each.log.leadership().ready()).toList();
    }

    /// Sends the clients' next requests. Called by one thread.
    void step(RandomGenerator random) {
        for (Replica leader : leaders()) {
            if (random.nextDouble() < writeRate) {
                int burst = random.nextInt(8) == 0 ? random.nextInt(40) : 1;
                for (int i = 0; i < burst; i++) {
                    write(leader, random.nextInt(10) == 0 ? 4000 : 16);
                }
            }
            if (random.nextInt(4) == 0) {
                var _ = read(leader);
            }
            if (random.nextInt(2) == 0) {
                forwarded.add(forward(leader, random));
            }
        }
        // Most forwarded reads arrive at once, and some after elections and membership changes.
        while (!forwarded.isEmpty() && (forwarded.size() > FORWARDED_MAX || random.nextBoolean())) {
            var _ = forwarded.remove(random.nextInt(8) == 0 ? 0 : forwarded.size() - 1).get();
        }
    }

    /// Sends many writes to a leader that a fault has just hit, so that its log may keep more
    /// uncommitted entries than its successors commit.
    void flood(Server server, RandomGenerator random) {
        Replica replica = server.replica(id);
        if (replica != null && writeRate > 0 && replica.log.leadership().ready()) {
            for (int i = random.nextInt(100); i > 0; i--) {
                write(replica, 16);
            }
        }
    }

    private void write(Replica leader, int bytes) {
        long write = ++lastWrite;
        byte[] entry = ByteBuffer.allocate(bytes).putLong(write).array();
        var _ =
                track("a write", leader, leader.log.append(entry))
                        .thenAccept(result -> {
                            if (leader.isAlive()) {
                                Journal.count("writes: " + result.getClass().getSimpleName());
                                ledger.ended(write, result);
                            }
                        });
    }

    CompletableFuture<ReadIndexResult> read(Replica leader) {
        return beginRead(leader, null).get();
    }

    /// Begins a read on the machine of another replica, which adds its vote: also one that is being
    /// added, was removed, or runs on a reverted disk.
    ///
    /// @return delivers the read to the leader
    Supplier<CompletableFuture<ReadIndexResult>> forward(Replica leader, RandomGenerator random) {
        List<Replica> others = replicas().stream().filter(each -> each != leader).toList();
        return beginRead(
                leader, others.isEmpty() ? null : others.get(random.nextInt(others.size())));
    }

    private Supplier<CompletableFuture<ReadIndexResult>> beginRead(Replica leader, Replica voter) {
        long configuration =
                leader.division().map(each -> each.getRaftConf().getLogEntryIndex()).orElse(-1L);
        String counted =
                voter == null || isReverted.test(voter.id().toString())
                        ? null
                        : voter.id().toString();
        LongConsumer check = rules.reading(leader.id().toString(), configuration, counted);
        ReadVote vote = voter == null ? null : voter.log.readVote(leader.id().node());
        return () ->
                checked(
                        leader,
                        vote == null ? leader.log.readBarrier() : leader.log.readBarrier(vote),
                        check);
    }

    private CompletableFuture<ReadIndexResult> checked(
            Replica leader, CompletableFuture<ReadIndexResult> read, LongConsumer check) {
        return track("a read", leader, read)
                .whenComplete((result, _) -> {
                    if (result instanceof ReadIndexResult.Passed(long index) && leader.isAlive()) {
                        Journal.count("reads");
                        check.accept(index);
                    }
                });
    }

    <T> CompletableFuture<T> track(String what, Replica replica, CompletableFuture<T> call) {
        Object key = new Object();
        calls.put(key, new Call(what, replica));
        var _ =
                call.whenComplete((_, failure) -> {
                    calls.remove(key);
                    if (failure != null) {
                        journal.violated(id + ": " + what + " has thrown", failure);
                    }
                });
        return call;
    }

    /// The reason why the group has not converged; empty once it has.
    Optional<String> unconverged() {
        Optional<Call> open =
                calls.values().stream().filter(call -> call.replica().isAlive()).findAny();
        if (open.isPresent()) {
            return Optional.of(
                    open.get().what() + " at " + open.get().replica().id() + " does not end");
        }
        if (hasLostQuorum()) {
            return Optional.empty();
        }
        List<Replica> leaders = leaders();
        if (leaders.size() != 1) {
            return Optional.of("it has " + leaders.size() + " leaders");
        }
        Replica leader = leaders.getFirst();
        ReplicaStatus status = leader.log.status();
        Optional<Voters> voters = voters(leader).filter(each -> each.old().isEmpty());
        if (voters.isEmpty()
                || status.appliedIndex()
                        < Math.max(ledger.lastIndex(), leader.log.lastPosition().index())) {
            return Optional.of("its leader has entries or a membership change to commit");
        }
        for (Member member : status.members()) {
            Replica replica = replica(member.replica());
            if (!isGone(member)
                    && (replica == null
                            || replica.appliedIndex() < status.appliedIndex()
                            || !voters(replica).equals(voters))) {
                return Optional.of(member.replica() + " does not catch up");
            }
        }
        return Optional.empty();
    }

    private static Optional<Voters> voters(Replica replica) {
        return replica.division().map(each -> Voters.of(each.getRaftConf()));
    }
}
