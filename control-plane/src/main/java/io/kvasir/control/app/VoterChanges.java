package io.kvasir.control.app;

import io.grpc.Context;
import io.kvasir.control.app.ControlPlaneConfig.Peer;
import io.kvasir.control.placement.plan.ClusterSnapshot;
import io.kvasir.control.reconcile.LiveCluster;
import io.kvasir.control.service.MaintenanceService;
import io.kvasir.model.cluster.NodeId;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.model.partition.ReplicaId;
import io.kvasir.proto.internal.v1.IdentifyResponse;
import io.kvasir.replication.Leadership;
import io.kvasir.replication.Member;
import io.kvasir.replication.ReplicaStatus;
import io.kvasir.replication.ReplicatedLog;
import io.kvasir.replication.ReplicatedLog.MembershipResult;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A loop that polls the control planes and, on the leader, changes the voters. Commands run on its
/// thread, each after a poll of its own. Every change is one Raft configuration change, so a crash
/// leaves either the old voters or the new ones.
final class VoterChanges implements MaintenanceService.Voters, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(VoterChanges.class);
    private static final long PERIOD_MILLIS = 1_000;

    /// The pause until a sole member leads. A new cluster's level waits for the first round.
    private static final long STARTUP_PERIOD_MILLIS = 20;

    private static final long SILENCE_NANOS_MAX = TimeUnit.SECONDS.toNanos(3);
    private static final int WAITING_MAX = 8;

    private final ReplicatedLog log;
    private final PeerClient client;
    private final PeersService own;
    private final LiveCluster cluster;
    private final Consumer<Roster> listener;
    private volatile List<String> responding = List.of();
    private final ScheduledThreadPoolExecutor thread =
            new ScheduledThreadPoolExecutor(
                    1, Thread.ofVirtual().name("control-members").factory());

    VoterChanges(
            ReplicatedLog log,
            PeerClient client,
            PeersService own,
            LiveCluster cluster,
            Consumer<Roster> listener) {
        this.log = log;
        this.client = client;
        this.own = own;
        this.cluster = cluster;
        this.listener = listener;
    }

    void start() {
        thread.execute(this::round);
    }

    List<String> voters() {
        return log.status().members().stream().map(each -> each.replica().node().value()).toList();
    }

    /// The ids of the control planes that responded to the last poll, voters or not.
    List<String> running() {
        return responding;
    }

    private void round() {
        boolean leads = log.leadership().ready();
        try {
            Roster roster = poll();
            roster.repair().filter(_ -> leads).ifPresent(wanted -> change(roster, wanted));
        } catch (RuntimeException failed) {
            LOG.warn("Retrying the poll or change of control planes: {}", failed.toString());
        }
        boolean isStarting = client.directory().all().size() == 1 && !leads;
        long pause = isStarting ? STARTUP_PERIOD_MILLIS : PERIOD_MILLIS;
        var _ = thread.schedule(this::round, pause, TimeUnit.MILLISECONDS);
    }

    private Roster poll() {
        ClusterSnapshot before = cluster.snapshot();
        PeerDirectory directory = client.directory();
        SequencedMap<Peer, IdentifyResponse> running = new LinkedHashMap<>();
        for (Peer peer : directory.all()) {
            (peer.equals(directory.self()) ? Optional.of(own.describe()) : client.identify(peer))
                    .ifPresent(response -> running.put(peer, response));
        }
        responding =
                running.values().stream()
                        .filter(IdentifyResponse::getRunning)
                        .map(IdentifyResponse::getId)
                        .toList();
        ReplicaStatus status = log.status();
        List<ReplicaId> silent =
                status.followers().entrySet().stream()
                        .filter(each -> each.getValue().silentNanos() > SILENCE_NANOS_MAX)
                        .map(Map.Entry::getKey)
                        .toList();
        Roster roster =
                new Roster(directory.setVoters(status.members()), running, silent, before.state());
        if (!roster.voters().isEmpty()) {
            cluster.recordControlPlanes(roster.levels(before.nowNanos()));
            listener.accept(roster);
        }
        return roster;
    }

    @Override
    public boolean change(NodeId id, boolean adds) throws InterruptedException {
        if (thread.getQueue().size() > WAITING_MAX) {
            throw new RequestFailedException(
                    ErrorCode.REJECTED, WAITING_MAX + " changes are waiting");
        }
        Context call = Context.current();
        try {
            return thread.submit(() -> !call.isCancelled() && run(id.value(), adds)).get();
        } catch (ExecutionException e) {
            throw e.getCause() instanceof RequestFailedException failed
                    ? failed
                    : new RequestFailedException(ErrorCode.OUTCOME_UNKNOWN, e.toString());
        }
    }

    private boolean run(String id, boolean adds) {
        Roster roster = poll();
        if (!log.leadership().ready()) {
            return false;
        }
        List<Member> wanted = adds ? roster.adding(id) : roster.removing(id);
        if (!adds && id.equals(client.directory().self().id())) {
            Member next = wanted.stream().filter(roster::isUp).findFirst().orElseThrow();
            log.transferLeadership(next.replica()).join();
            return false;
        }
        if (!wanted.equals(roster.members())) {
            change(roster, wanted);
            poll();
        }
        return true;
    }

    /// A failed change had no effect if this member still leads the same voters in the same term.
    private void change(Roster roster, List<Member> wanted) {
        LOG.info("Changing control plane members from {} to {}", roster.members(), wanted);
        Leadership before = log.leadership();
        if (log.changeMembers(wanted).join() instanceof MembershipResult.NotDone(String reason)) {
            boolean unchanged =
                    log.status().members().equals(roster.members())
                            && log.leadership().equals(before);
            throw new RequestFailedException(
                    unchanged ? ErrorCode.REJECTED : ErrorCode.OUTCOME_UNKNOWN, reason);
        }
    }

    @Override
    public void close() {
        thread.shutdownNow().forEach(task -> ((Future<?>) task).cancel(false));
    }
}
