package io.kvasir.replication.ratis;

import io.kvasir.model.Safeguard;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.partition.ReplicaId;
import io.kvasir.replication.Fork;
import io.kvasir.replication.GroupId;
import io.kvasir.replication.LogCorruptedException;
import io.kvasir.replication.LogPosition;
import io.kvasir.replication.Member;
import io.kvasir.replication.ReplicatedLog;
import io.kvasir.replication.ReplicationMetrics;
import io.kvasir.replication.ReplicationServer;
import io.kvasir.replication.StateMachine;
import io.kvasir.replication.age.AgeFiles;
import io.kvasir.replication.age.AgeLedger;
import io.kvasir.replication.internals.PrivateMember;
import io.kvasir.replication.log.BatchingExecutor;
import io.kvasir.replication.log.LogWriter;
import io.kvasir.replication.log.TurnQueue;
import io.kvasir.replication.probe.Probe;
import io.kvasir.replication.ratis.convert.RatisNames;
import io.kvasir.replication.ratis.read.Promises;
import io.kvasir.replication.ratis.read.TermClient;
import io.kvasir.replication.ratis.storage.EntryMemory;
import io.kvasir.replication.ratis.storage.GroupFiles;
import io.kvasir.replication.ratis.storage.GroupFiles.Entry;
import io.kvasir.replication.ratis.storage.GroupFiles.Phase;
import io.kvasir.replication.ratis.storage.LogReader;
import io.kvasir.replication.ratis.storage.LogScan;
import io.kvasir.replication.ratis.transport.GroupGate;
import io.kvasir.replication.ratis.transport.LogConnections;
import io.kvasir.replication.ratis.transport.PeerChannels;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.GroupManagementRequest;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.protocol.TermIndexCache;
import org.apache.ratis.server.raftlog.segmented.Tombstone;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.util.ExitUtils;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The host of all replicas of a process, on one Ratis server and one port. The owner of each
/// group's state opens it explicitly; Ratis by itself would open every log that it finds.
///
/// The logger `org.apache.ratis` reports every step of every group at INFO; run it at WARN.
public final class RatisReplicationServer implements ReplicationServer {
    private static final Logger LOG = LoggerFactory.getLogger(RatisReplicationServer.class);
    private static final long TICK_MILLIS_MIN = 10;
    private static final long TICK_MILLIS_MAX = 100;
    private static final long MARK_MILLIS = 1000;

    /// Applied entries may use 1/`ENTRIES_HEAP_PART` of the heap.
    private static final int ENTRIES_HEAP_PART = 8;

    /// Heartbeats are sent this many ticks early, so that one tick may be late.
    private static final long HEARTBEAT_TICKS = 2;

    private final GroupMemory memory;
    private final ServerContext context;
    final RaftServer server;
    private final GroupFiles files;
    final LogWriter writer;
    private final GroupGate gate;
    private final HeartbeatCoalescer heartbeats;
    private final TermClient terms;
    final Promises promises;
    private final AgeLedger ages;
    private final AgeRounds rounds;
    private final PeerChannels channels;
    private final LogConnections connections;
    private final LogReader reader = new LogReader();
    private final ExecutorService appliers;

    /// Virtual threads. They need one carrier per processor, so that one blocked on the disk does
    /// not stall all groups.
    private final ExecutorService blocking;

    private final ScheduledExecutorService clock;
    private final ScheduledExecutorService marking;
    private final ConcurrentHashMap<RaftGroupId, RatisLog> opening = new ConcurrentHashMap<>();

    /// By the bytes of the group's id, which each request has without a conversion.
    private final ConcurrentHashMap<ByteString, RatisLog> running = new ConcurrentHashMap<>();

    private volatile boolean closed;

    /// Starts the server, which is listening on return.
    ///
    /// @throws IOException if the port cannot be bound
    public RatisReplicationServer(
            RatisConfig config, FatalHandler fatal, ReplicationMetrics metrics) throws IOException {
        PrivateMember.requireAll();
        TermIndexCache.disable();
        this(
                config,
                fatal,
                metrics,
                GroupMemory.ofProcess(),
                Runtime.getRuntime().maxMemory() / ENTRIES_HEAP_PART);
    }

    /// @param entryBytesMax the heap budget for the applied entries of all groups
    RatisReplicationServer(
            RatisConfig config,
            FatalHandler fatal,
            ReplicationMetrics metrics,
            GroupMemory memory,
            long entryBytesMax)
            throws IOException {
        this.memory = memory;
        // Makes Ratis throw, instead of exiting the process, if the port is in use.
        ExitUtils.disableSystemExit();
        files = new GroupFiles(config.directory());
        writer = writer(config, fatal, metrics);
        gate = new GroupGate(config.electionTimeoutMin());
        blocking =
                Executors.newThreadPerTaskExecutor(Thread.ofVirtual().name("raft-", 0).factory());
        appliers = appliers();
        ages =
                new AgeLedger(
                        config.self(), new AgeFiles(config.directory()), System::currentTimeMillis);
        channels = new PeerChannels(config.tls().orElse(null), ages);
        rounds =
                new AgeRounds(
                        ages, channels, config.electionTimeoutMax(), this::members, this::haltAll);
        connections = new LogConnections(channels, metrics);
        heartbeats =
                new HeartbeatCoalescer(
                        config, channels, HEARTBEAT_TICKS * tickMillis(config), metrics);
        promises = new Promises(!files.stored().isEmpty(), System::nanoTime);
        finishRemovals();
        server = newServer(config);
        marking = timer("raft-marks");
        clock = timer("raft-clock");
        terms = new TermClient(channels, clock, config.electionTimeoutMax().toNanos());
        context =
                new ServerContext(
                        config,
                        server,
                        ClientId.randomId(),
                        new AtomicLong(),
                        files,
                        writer,
                        new SnapshotInstaller(
                                config.installsMax(), config.installPause(), fatal, metrics),
                        gate,
                        terms,
                        clock,
                        promises,
                        ages,
                        connections,
                        reader,
                        new EntryMemory(entryBytesMax, running::size),
                        new BatchingExecutor(appliers),
                        this::respond,
                        blocking,
                        fatal,
                        metrics);
        start(config);
    }

    /// Ratis gets the directory of the logs only afterwards, or it would open them all by itself.
    private RaftServer newServer(RatisConfig config) throws IOException {
        RaftProperties properties = RatisSettings.of(config, files.none());
        RaftServer built =
                RaftServer.newBuilder()
                        .setServerId(RatisNames.peer(config.self()))
                        .setStateMachineRegistry(this::adapter)
                        .setProperties(properties)
                        .setParameters(parameters(config))
                        .build();
        RaftServerConfigKeys.setStorageDir(properties, List.of(files.logs().toFile()));
        return built;
    }

    private static ScheduledExecutorService timer(String name) {
        return Executors.newSingleThreadScheduledExecutor(
                Thread.ofPlatform().daemon().name(name).factory());
    }

    private LogWriter writer(RatisConfig config, FatalHandler fatal, ReplicationMetrics metrics) {
        var listener =
                new LogWriter.Listener() {
                    @Override
                    public void synced(int logs, long nanos) {
                        metrics.logsSynced(logs, nanos);
                    }

                    @Override
                    public void failed(IOException cause) {
                        fatal.fatal("logs could not be synced", cause);
                    }

                    @Override
                    public void doubted() {
                        files.doubtAll();
                    }
                };
        try {
            return new LogWriter(
                    files.logs(), files.journal(), RatisSettings.logEntryBytes(config), listener);
        } catch (IOException e) {
            // Unchecked, so that the stack trace is printed: a failed read or sync names no file.
            throw new IllegalStateException(
                    "cannot recover the Raft logs in " + config.directory(), e);
        }
    }

    /// Runs a replica's asynchronous task. A task that the log writer submits after a sync is the
    /// response to the leader. It runs on a network thread, which has to send it anyway. Any other
    /// task may block.
    private void respond(Runnable task) {
        if (writer.isOwnThread()) {
            channels.execute(task);
        } else {
            blocking.execute(task);
        }
    }

    /// One thread per two processors, because fewer threads need fewer wake-ups. Groups get their
    /// turns in request order.
    private static ExecutorService appliers() {
        return TurnQueue.threads(
                "raft-apply-", Math.max(1, Runtime.getRuntime().availableProcessors() / 2));
    }

    /// Completes removals that a crash interrupted.
    private void finishRemovals() {
        for (GroupId group : files.stored()) {
            if (isBeingRemoved(group)) {
                Probe.REMOVAL_INTERRUPTED.reached();
                files.deleteLog(group);
                files.deleteEntry(group);
            }
        }
    }

    private boolean isBeingRemoved(GroupId group) {
        return files.read(group).filter(entry -> entry.phase() == Phase.REMOVED).isPresent();
    }

    private void start(RatisConfig config) throws IOException {
        try {
            server.start();
        } catch (IOException | RuntimeException e) {
            close();
            throw new IOException("cannot listen on port " + config.listenPort(), e);
        }
        rounds.start();
        config.entryAgeMax().ifPresent(this::startExpiry);
        long tick = tickMillis(config);
        var _ = clock.scheduleWithFixedDelay(this::tickOrEnd, tick, tick, TimeUnit.MILLISECONDS);
        var _ =
                marking.scheduleWithFixedDelay(
                        () -> running.values().forEach(RatisLog::mark),
                        MARK_MILLIS,
                        MARK_MILLIS,
                        TimeUnit.MILLISECONDS);
    }

    private void startExpiry(Duration ageMax) {
        long pause = LogExpiry.checkPause(ageMax).toNanos();
        var _ =
                marking.scheduleWithFixedDelay(
                        () -> running.values().forEach(RatisLog::expire),
                        pause,
                        pause,
                        TimeUnit.NANOSECONDS);
        long step = LogExpiry.step(ageMax).toNanos();
        var _ =
                marking.scheduleWithFixedDelay(
                        writer::eraseJournal, step, step, TimeUnit.NANOSECONDS);
    }

    private static long tickMillis(RatisConfig config) {
        return Math.clamp(
                config.electionTimeoutMin().toMillis() / 10, TICK_MILLIS_MIN, TICK_MILLIS_MAX);
    }

    private Parameters parameters(RatisConfig config) {
        Parameters parameters = new Parameters();
        GrpcConfigKeys.Server.setServicesCustomizer(
                parameters,
                new PeerGuard(
                        config,
                        id -> ages.isReverted() ? null : running.get(id),
                        gate,
                        this::raft,
                        promises,
                        channels,
                        blocking,
                        this::haltForked));
        KvasirRpcType.setChannels(parameters, channels);
        return parameters;
    }

    /// The port that the Raft transport listens on.
    public int port() {
        return server.getServerRpc().getInetSocketAddress().getPort();
    }

    /// The ledger, for exchanges with this server's witnesses.
    public AgeLedger ages() {
        return ages;
    }

    /// Waits for the first exchange of ages with the members that this disk knows.
    ///
    /// @return whether all have responded
    public boolean awaitMembers() {
        return rounds.awaitFirst();
    }

    /// Completes once this disk is known to have gone back in time, and all replicas have stopped.
    /// Only a server with a new storage id can use the directory again.
    public CompletableFuture<Void> reverted() {
        return rounds.halted();
    }

    private Map<ReplicaId, String> members() {
        Map<ReplicaId, String> members = new TreeMap<>();
        running.values().stream()
                .flatMap(log -> log.status().members().stream())
                .forEach(member -> members.put(member.replica(), member.raftAddress()));
        return members;
    }

    private synchronized void haltAll() {
        List.copyOf(running.values()).forEach(this::halt);
    }

    private synchronized void haltForked(RatisLog log, String evidence) {
        if (!closed && running.containsValue(log)) {
            LOG.error(
                    "{} stops, because its leader continues another history: {}",
                    log.group(),
                    evidence);
            files.markFork(log.group(), Fork.UNSAVED);
            halt(log);
        }
    }

    /// Stops a replica, and keeps its files.
    private void halt(RatisLog log) {
        if (!closed && running.remove(RatisNames.group(log.group()).toByteString(), log)) {
            stop(log);
            log.releaseFiles();
        }
    }

    @Override
    public Fork fork(GroupId group) {
        return files.fork(group);
    }

    @Override
    public synchronized boolean releases(GroupId group) {
        RatisLog log = running.get(RatisNames.group(group).toByteString());
        if (log != null && log.forks().mayHaveForked()) {
            haltForked(
                    log,
                    "the group has gone on without this replica's entries, as far as it knows");
        }
        return fork(group) != Fork.UNSAVED;
    }

    @Override
    public synchronized void forkSaved(GroupId group) {
        files.markFork(group, Fork.SAVED);
    }

    RaftServer raft() {
        return server;
    }

    @Override
    public int replicaCapacity() {
        return memory.replicaCapacity(running.size());
    }

    private StateMachineAdapter adapter(RaftGroupId group) {
        RatisLog log = opening.get(group);
        if (log == null) {
            throw new IllegalStateException(group + " was not opened here");
        }
        return log.adapter();
    }

    @Override
    public synchronized ReplicatedLog create(
            GroupId group, List<Member> initialMembers, StateMachine stateMachine) {
        requireAbsent(group);
        if (!initialMembers.isEmpty()
                && initialMembers.stream()
                        .noneMatch(member -> member.replica().equals(context.config().self()))) {
            throw new InvalidArgumentException(
                    group
                            + " cannot be formed here by "
                            + initialMembers
                            + " without this replica");
        }
        if (isBeingRemoved(group)) {
            files.deleteLog(group);
        }
        if (files.isStored(group)) {
            throw new InvalidArgumentException(
                    group + " has a log here already: open or remove it");
        }
        requireMemory(group);
        // An interrupted removal may have left one, by which the new log would seem truncated.
        files.deleteMark(group);
        long seed = stateMachine.durablePosition().index();
        files.write(group, new Entry(List.copyOf(initialMembers), seed, Phase.FORMING));
        try {
            RatisLog log = add(group, initialMembers, stateMachine, true);
            formed(group);
            return log;
        } catch (RuntimeException e) {
            files.write(group, new Entry(List.of(), 0, Phase.REMOVED));
            throw e;
        }
    }

    @Override
    public synchronized ReplicatedLog rejoin(
            GroupId group, LogPosition committed, StateMachine stateMachine) {
        requireAbsent(group);
        files.addTombstone(
                group,
                new Tombstone(
                        committed.term(), TermIndex.valueOf(committed.term(), committed.index())));
        return create(group, List.of(), stateMachine);
    }

    @Override
    public synchronized ReplicatedLog open(GroupId group, StateMachine stateMachine) {
        requireAbsent(group);
        if (ages.isReverted() || files.fork(group) != Fork.NONE) {
            throw new LogCorruptedException(group, "a disk of its group has gone back in time");
        }
        LogScan scan =
                new LogScan(group, RatisSettings.logEntryBytes(context.config()), writer::isFresh);
        Entry entry = new LogRecovery(group, files, scan).run(stateMachine);
        RatisLog log = add(group, entry.formedWith(), stateMachine, false);
        formed(group);
        return log;
    }

    /// Records that the group's log has been created. From now on, a missing log means that it was
    /// lost.
    private void formed(GroupId group) {
        files.update(
                group,
                entry ->
                        entry.phase() == Phase.FORMING
                                ? entry.with(entry.base(), Phase.WHOLE)
                                : entry);
    }

    private void requireAbsent(GroupId group) {
        var _ = rounds.awaitFirst();
        if (closed) {
            throw new IllegalStateException("the server is closed");
        }
        if (running.containsKey(RatisNames.group(group).toByteString())) {
            throw new InvalidArgumentException(group + " is running already");
        }
    }

    /// Applies only to new groups: the limit is an estimate, and a stored group must be opened.
    private void requireMemory(GroupId group) {
        if (!memory.hasCapacity(running.size())) {
            throw new IllegalStateException(
                    "there is no memory for %s: the heap is enough for %d groups; raise -Xmx"
                            .formatted(group, memory.groupsMax()));
        }
    }

    private RatisLog add(
            GroupId group, List<Member> members, StateMachine stateMachine, boolean format) {
        RaftGroupId id = RatisNames.group(group);
        Tombstone inherited =
                Safeguard.REPLICA_TOMBSTONE.isOff() ? Tombstone.NONE : files.tombstone(group);
        RatisLog log = new RatisLog(group, stateMachine, members, inherited, context);
        opening.put(id, log);
        try {
            manage(
                    GroupManagementRequest.newAdd(
                            context.client(),
                            context.self(),
                            context.callIds().incrementAndGet(),
                            RaftGroup.valueOf(id, RatisNames.peers(members)),
                            format));
        } catch (IOException e) {
            throw new UncheckedIOException("cannot start " + group, e);
        } finally {
            opening.remove(id);
        }
        running.put(id.toByteString(), log);
        return log;
    }

    @Override
    public synchronized void remove(GroupId group) {
        RatisLog log = running.remove(RatisNames.group(group).toByteString());
        // Stop first, so that the replica acknowledges nothing that its tombstone lacks.
        if (log != null) {
            stop(log);
            log.releaseFiles();
        }
        if (files.isStored(group)) {
            files.addTombstone(group, log == null ? Tombstone.NONE : log.tombstone());
            // A partly deleted log must not be opened again.
            files.update(group, entry -> entry.with(0, Phase.REMOVED));
            Probe.REMOVAL_RECORDED.reached();
        }
        files.deleteLog(group);
        files.deleteEntry(group);
    }

    @Override
    public boolean isStored(GroupId group) {
        return files.isStored(group);
    }

    @Override
    public boolean wasRemoved(GroupId group) {
        return files.wasRemoved(group);
    }

    private void stop(RatisLog log) {
        log.closing();
        try {
            manage(
                    GroupManagementRequest.newRemove(
                            context.client(),
                            context.self(),
                            context.callIds().incrementAndGet(),
                            RatisNames.group(log.group()),
                            /* deleteDirectory= */ false,
                            /* renameDirectory= */ false));
        } catch (IOException e) {
            throw new UncheckedIOException("cannot stop " + log.group(), e);
        } finally {
            log.closed();
        }
    }

    private void manage(GroupManagementRequest request) throws IOException {
        RaftClientReply reply;
        try {
            reply = server.groupManagementAsync(request).join();
        } catch (CompletionException e) {
            throw new IOException(e.getCause() == null ? e : e.getCause());
        }
        if (!reply.isSuccess()) {
            throw new IOException(String.valueOf(reply.getException()));
        }
    }

    @Override
    public List<GroupId> stored() {
        return files.stored();
    }

    /// A timer failure is fatal: replicas would neither send heartbeats nor detect a failed leader.
    private void tickOrEnd() {
        try {
            tick();
        } catch (RuntimeException | Error e) {
            if (!closed) {
                context.fatal().fatal("the Raft timer thread failed", e);
            }
            throw e;
        }
    }

    private void tick() {
        long now = System.nanoTime();
        for (RatisLog log : running.values()) {
            try {
                log.tick(now);
            } catch (RuntimeException e) {
                LOG.error("{}: the timer tick failed", log.group(), e);
            }
        }
        sendHeartbeats(now);
        terms.closeUnused(now);
        promises.removeExpired();
        connections.closeUnused(now);
    }

    private void sendHeartbeats(long nowNanos) {
        try {
            heartbeats.send(
                    running.values().stream().flatMap(log -> log.followers().appenders()).toList(),
                    nowNanos);
        } catch (RuntimeException e) {
            LOG.error("sending coalesced heartbeats failed", e);
        }
    }

    @Override
    public void close() {
        synchronized (this) {
            if (closed) {
                return;
            }
            closed = true;
        }
        rounds.close();
        running.values().forEach(RatisLog::closing);
        clock.shutdownNow();
        heartbeats.close();
        terms.close();
        marking.shutdown();
        context.installer().close();
        try {
            server.close();
        } catch (IOException e) {
            LOG.warn("closing Ratis failed", e);
        }
        connections.close();
        reader.close();
        try {
            writer.close();
        } catch (IOException e) {
            LOG.warn("closing logs failed", e);
        }
        running.values().forEach(RatisLog::closed);
        appliers.shutdown();
        channels.close();
        blocking.shutdown();
    }
}
