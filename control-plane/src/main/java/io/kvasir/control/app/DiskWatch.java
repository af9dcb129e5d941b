package io.kvasir.control.app;

import io.grpc.stub.StreamObserver;
import io.kvasir.files.DurableFiles;
import io.kvasir.model.cluster.Level;
import io.kvasir.proto.internal.v1.AgeExchange;
import io.kvasir.proto.internal.v1.IdentifyResponse;
import io.kvasir.proto.internal.v1.SelfCheck;
import io.kvasir.proto.internal.v1.WitnessGrpc;
import io.kvasir.replication.Fork;
import io.kvasir.replication.GroupId;
import io.kvasir.replication.ratis.RatisReplicationServer;
import io.kvasir.runtime.file.DirectoryContent;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A control plane's response to a disk that went back in time, its own or another member's
/// (decision 61). It also serves kvasir.internal.v1.Witness, for the nodes.
///
/// - *Sound*: the member runs. It is a witness for the nodes, and they are its witnesses.
/// - *Out*: its disk is known to be old, or its log has forked from the leader's. It has no vote,
///   and leaves its files in place, since a recovery may need them.
/// - *Replaceable*: another member has led without it for longer than a leader lasts without a
///   quorum. The owner closes this control plane, which moves its files aside, and starts it again.
///   It then has a new storage id, and the leader adds it like one with a new disk.
///
/// Without a leader it stays out until an operator recovers the cluster.
final class DiskWatch extends WitnessGrpc.WitnessImplBase {
    private static final Logger LOG = LoggerFactory.getLogger(DiskWatch.class);
    private static final Duration POLL = Duration.ofSeconds(1);

    /// The nodes call a control plane that was down once a second.
    private static final Duration NODES_WAIT = Duration.ofSeconds(3);

    /// The log goes last, because it holds the verdict.
    private static final List<String> FILES = List.of("state.snapshot", "identity", "raft");

    static final String REVERTED = "reverted";
    static final String FORKED = "forked";

    private final ControlPlaneConfig config;
    private final RatisReplicationServer replication;
    private final PeerClient client;
    private final Supplier<Level> level;
    private final CountDownLatch stopped = new CountDownLatch(1);
    private final CompletableFuture<Void> replaceable = new CompletableFuture<>();
    private volatile boolean isForked;
    private volatile boolean keepsFork;
    private boolean hasMoved;

    DiskWatch(
            ControlPlaneConfig config,
            RatisReplicationServer replication,
            PeerClient client,
            Supplier<Level> level) {
        this.config = config;
        this.level = level;
        this.replication = replication;
        this.client = client;
        readFiles();
    }

    private void readFiles() {
        isForked = replication.fork(GroupId.CONTROL_PLANE) != Fork.NONE;
        keepsFork = Files.exists(config.data().resolve(FORKED));
    }

    @Override
    public void compareAges(AgeExchange request, StreamObserver<AgeExchange> reply) {
        replication.ages().receiveFromWitness(request.getReport());
        String report = replication.ages().responseTo(request.getReport());
        reply.onNext(AgeExchange.newBuilder().setReport(report).build());
        reply.onCompleted();
    }

    boolean isOut() {
        return isForked || replication.ages().isReverted();
    }

    void check(SelfCheck.Builder check) {
        check.setReverted(replication.ages().isReverted());
        if (isForked || keepsFork) {
            check.addForks(config.data().resolve(FORKED).toString());
        }
    }

    /// Waits for the evidence that others may have, before the log is opened. The nodes' matters if
    /// a member is silent: it may be the only one that knows.
    void awaitEvidence() throws InterruptedException {
        if (!replication.awaitMembers() && replication.ages().hasWitnesses()) {
            var _ = stopped.await(NODES_WAIT.toMillis(), TimeUnit.MILLISECONDS);
        }
    }

    /// Blocks until this member is replaceable, or [#stop] is called.
    void run() throws InterruptedException {
        long pollsMin = 2 + config.electionTimeoutMax().multipliedBy(2).dividedBy(POLL);
        for (long led = 0; led < pollsMin; ) {
            if (stopped.await(POLL.toMillis(), TimeUnit.MILLISECONDS)) {
                return;
            }
            if (level.get().has(Level.REVERTED_DISKS)) {
                replication.ages().requireReports();
            }
            readFiles();
            led = (isForked || replication.reverted().isDone()) && hasLeader() ? led + 1 : 0;
        }
        replaceable.complete(null);
    }

    private boolean hasLeader() {
        return client.directory().all().stream()
                .filter(each -> !each.id().equals(config.id()))
                .flatMap(each -> client.identify(each).stream())
                .anyMatch(IdentifyResponse::getLeading);
    }

    void stop() {
        stopped.countDown();
    }

    CompletableFuture<Void> replaceable() {
        return replaceable.copy();
    }

    /// Moves the files of a replaceable member aside. Call it once nothing uses them. A crash
    /// leaves the member out, so this is repeated. The files of the last revert are kept, and those
    /// of every fork.
    void moveFilesAside() throws IOException {
        if (!replaceable.isDone() || hasMoved) {
            return;
        }
        hasMoved = true;
        Path aside = config.data().resolve(REVERTED);
        if (isForked) {
            aside = DirectoryContent.newDirectory(config.data().resolve(FORKED), "state");
        } else if (Files.exists(aside.resolve(FILES.getLast()))) {
            DirectoryContent.delete(aside);
        }
        Files.createDirectories(aside);
        for (String name : FILES) {
            if (Files.exists(config.data().resolve(name))) {
                DurableFiles.rename(config.data().resolve(name), aside.resolve(name));
                DurableFiles.syncDirectory(config.data());
            }
        }
        LOG.warn("The control plane starts again as a new member; its files are in {}", aside);
    }
}
