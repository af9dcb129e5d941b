package io.kvasir.control.app;

import com.google.common.util.concurrent.Uninterruptibles;
import io.kvasir.model.partition.ReplicaId;
import io.kvasir.replication.LogCorruptedException;
import io.kvasir.replication.ReplicatedLog;
import io.kvasir.runtime.lifecycle.ProcessEnd;
import java.nio.file.Path;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The thread that brings a control plane into its Raft group, and then watches its disk. The
/// server's ports are open meanwhile, because its peers and the nodes take part in both.
final class MemberThread implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ControlPlane.class);

    private final ReplicaId self;
    private final Path data;
    private final Bootstrap bootstrap;
    private final DiskWatch disk;
    private final DeferredLog log;
    private final Thread thread = Thread.ofVirtual().name("control-formation").unstarted(this::run);

    MemberThread(ReplicaId self, Path data, Bootstrap bootstrap, DiskWatch disk, DeferredLog log) {
        this.self = self;
        this.data = data;
        this.bootstrap = bootstrap;
        this.disk = disk;
        this.log = log;
    }

    void start() {
        thread.start();
    }

    private void run() {
        try {
            disk.awaitEvidence();
            enter().ifPresent(entered -> {
                log.set(entered);
                LOG.info("{} is in the control plane's group", self);
            });
            disk.run();
        } catch (InterruptedException unexpected) {
            Thread.currentThread().interrupt();
        } catch (RuntimeException broken) {
            ProcessEnd.inDoubt(
                    "the control plane's data directory " + data + " cannot be used", broken);
        }
    }

    /// @return empty if the member is out, or was stopped before it had a log
    private Optional<ReplicatedLog> enter() throws InterruptedException {
        try {
            return bootstrap.enter();
        } catch (LogCorruptedException e) {
            if (disk.isOut()) {
                return Optional.empty();
            }
            throw e;
        }
    }

    @Override
    public void close() {
        bootstrap.stop();
        disk.stop();
        Uninterruptibles.joinUninterruptibly(thread);
    }
}
