package io.kvasir.replication.search;

import io.kvasir.files.DiskProbe;
import io.kvasir.model.cluster.NodeId;
import io.kvasir.model.cluster.StorageId;
import io.kvasir.model.partition.ReplicaId;
import io.kvasir.replication.Fork;
import io.kvasir.replication.GroupId;
import io.kvasir.replication.LogCorruptedException;
import io.kvasir.replication.LogPosition;
import io.kvasir.replication.Member;
import io.kvasir.replication.ReplicaStatus;
import io.kvasir.replication.ReplicatedLog;
import io.kvasir.replication.ReplicationMetrics;
import io.kvasir.replication.ratis.RatisConfig;
import io.kvasir.replication.ratis.RatisReplicationServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.ToIntFunction;

/// One machine of a trial: a real replication server that restarts after each crash.
final class Server {
    private static final ReplicationMetrics COUNTS =
            new ReplicationMetrics() {
                @Override
                public void barrierVoted(GroupId group) {
                    Journal.count("reads confirmed by a vote");
                }
            };

    final int number;
    volatile Member member;
    final FaultyDisk disk;
    final Path directory;

    volatile int transferMillisMax = 10;
    volatile boolean transfersFail;

    /// The delay of the next message of a kind that arrives here.
    volatile ToIntFunction<String> delayMillis = _ -> 0;

    /// The time for which the next crash keeps the server down.
    volatile int downMillis;

    private final Trial trial;
    private final String address;

    /// The durable state of each replica, which stands for the node's store.
    private final Map<GroupId, AtomicReference<Replica.State>> stores = new ConcurrentHashMap<>();

    /// Held while the server starts or stops, and while a replica is created or removed.
    private final ReentrantLock lifeCycle = new ReentrantLock();

    private volatile Incarnation current;

    Server(int number, Trial trial) throws IOException {
        this.number = number;
        this.trial = trial;
        this.address = trial.network.add(number);
        this.directory = trial.directory.resolve("s" + number);
        this.disk = new FaultyDisk(directory, this::crash);
        replacedDisk(new ReplicaId(new NodeId("s" + number), new StorageId("a")));
    }

    /// Continues with what the directory has now. Call while the server is down.
    void replacedDisk(ReplicaId id) throws IOException {
        member = new Member(id, address);
        Path links = Files.createTempDirectory(trial.directory, "links");
        disk.mount(new PageCache(links, new SyncedRecords(id.toString(), trial::rules)));
    }

    /// One run of the server's process.
    final class Incarnation {
        private final ReplicaId id = member.replica();
        private final AtomicBoolean alive = new AtomicBoolean(true);
        private final Map<GroupId, Replica> replicas = new ConcurrentHashMap<>();
        private volatile RatisReplicationServer raft;
        private volatile boolean ready;

        ReplicaId id() {
            return id;
        }

        /// Whether it runs on a disk that has gone back. What it does then binds nobody.
        boolean isReverted() {
            return trial.isReverted(id.toString());
        }

        private void convicted(String evidence) {
            trial.journal.require(isReverted(), "%s takes its disk for reverted: %s", id, evidence);
        }

        private void halted() {
            if (isReverted() && isAlive()) {
                trial.revert.noticed();
                crash();
            }
        }

        boolean isAlive() {
            return alive.get();
        }

        RatisReplicationServer raft() {
            return raft;
        }

        int transferMillisMax() {
            return transferMillisMax;
        }

        boolean transfersFail() {
            return transfersFail;
        }

        /// A step of a write to the store.
        void reached(DiskProbe step) throws IOException {
            if (!isAlive()) {
                throw new FaultyDisk.Injected("the server has crashed");
            }
            disk.reached(step, directory.resolve(FaultyDisk.STORE));
        }

        /// A server exits when it cannot continue. Only an injected fault may cause that.
        private void failed(String what, Throwable cause) {
            if (isAlive() && !FaultyDisk.Injected.caused(cause)) {
                trial.journal.violated(id() + " exits: " + what, cause);
            }
            crash();
        }

        private void crash() {
            if (alive.compareAndSet(true, false)) {
                disk.setCrashed(true);
                trial.network.down(number);
                trial.journal.event("crashes", id());
                trial.spawn(() -> restart(this));
            }
        }
    }

    void crash() {
        current.crash();
    }

    boolean isReady() {
        Incarnation now = current;
        return now.ready && now.isAlive();
    }

    /// Null unless the group has a running replica here.
    Replica replica(GroupId group) {
        Replica replica = current.replicas.get(group);
        return replica != null && replica.isAlive() ? replica : null;
    }

    void start() {
        Incarnation next = new Incarnation();
        lifeCycle.lock();
        try {
            current = next;
            disk.setCrashed(false);
            RatisConfig config =
                    trial.settings.apply(
                            RatisConfig.of(member.replica(), "127.0.0.1", 0, directory)
                                    .withDisk(disk));
            var messages =
                    new Messages(member.replica().toString(), trial::rules, trial::isReverted);
            var wiretap =
                    new Wiretap(messages, next::isAlive, kind -> delayMillis.applyAsInt(kind));
            next.raft =
                    ScopedValue.where(Hooks.STARTING, wiretap)
                            .call(() -> new RatisReplicationServer(config, next::failed, COUNTS));
            var _ = next.raft.ages().verdict().thenAccept(next::convicted);
            var _ = next.raft.reverted().thenRun(next::halted);
            trial.network.up(number, next.raft.port());
            for (GroupId group : next.raft.stored()) {
                run(next, trial.group(group), machine -> next.raft.open(group, machine));
            }
            next.ready = !next.isReverted();
        } catch (IOException | RuntimeException e) {
            if (!(e instanceof LogCorruptedException && next.raft.ages().isReverted())) {
                next.failed("it cannot start", e);
            }
        } finally {
            if (!next.isAlive()) {
                trial.network.down(number);
            }
            lifeCycle.unlock();
        }
    }

    private void restart(Incarnation crashed) throws IOException, InterruptedException {
        lifeCycle.lock();
        try {
            if (crashed.raft != null) {
                crashed.raft.close();
            }
            if (trial.isOver()) {
                return;
            }
            disk.recover(ThreadLocalRandom.current().nextBoolean());
            trial.revert.crashed(this, stores);
        } finally {
            lifeCycle.unlock();
        }
        Thread.sleep(downMillis);
        if (!trial.isOver()) {
            start();
        }
    }

    private void run(Incarnation process, Group group, Function<Replica, ReplicatedLog> start) {
        Replica replica = new Replica(group, process, stores.get(group.id));
        var check = group.rules.starting(process.id().toString());
        replica.log = start.apply(replica);
        long term = replica.log.leadership().term();
        LogPosition last = replica.log.lastPosition();
        if (replica.isAlive() && replica.log.status().role() != ReplicaStatus.Role.STOPPED) {
            check.accept(term, Logs.position(last.term(), last.index()));
        }
        process.replicas.put(group.id, replica);
    }

    /// Creates an initial member, or an empty replica if there are no members.
    void create(Group group, List<Member> members, Replica.State seed) {
        change(process -> {
            createStore(group, seed);
            run(process, group, machine -> process.raft.create(group.id, members, machine));
        });
    }

    /// Creates an empty replica as a node does, unless there is one.
    ///
    /// @param committed the result of a ReadIndex after any removal
    void join(Group group, LogPosition committed) {
        change(process -> {
            if (!process.raft.isStored(group.id)) {
                createStore(group, Replica.State.EMPTY);
                run(
                        process,
                        group,
                        machine ->
                                process.raft.wasRemoved(group.id)
                                        ? process.raft.rejoin(group.id, committed, machine)
                                        : process.raft.create(group.id, List.of(), machine));
            }
        });
    }

    private void createStore(Group group, Replica.State seed) {
        stores.put(group.id, new AtomicReference<>(seed));
        group.rules.at(member.replica().toString(), own -> own.created(seed.position()));
    }

    void remove(Group group) {
        change(process -> {
            Replica replica = process.replicas.remove(group.id);
            if (replica != null) {
                replica.removed = true;
                trial.journal.event("removals", group.id + " " + process.id());
            }
            requireNoFork(group);
            process.raft.remove(group.id);
        });
    }

    /// No disk goes back unnoticed, so no replica may stop for a fork.
    void requireNoFork(Group group) {
        change(process ->
                trial.journal.require(
                        process.raft.fork(group.id) == Fork.NONE,
                        "%s: %s takes its log for a fork",
                        group.id,
                        process.id()));
    }

    /// Does nothing while the server is down.
    private void change(Consumer<Incarnation> change) {
        lifeCycle.lock();
        try {
            if (isReady()) {
                change.accept(current);
            }
        } catch (RuntimeException e) {
            current.failed("it cannot create or remove a replica", e);
        } finally {
            lifeCycle.unlock();
        }
    }

    void heal() {
        disk.heal();
        transferMillisMax = 10;
        transfersFail = false;
        downMillis = 0;
        delayMillis = _ -> 0;
    }
}
