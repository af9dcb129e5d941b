package io.kvasir.jobs;

import io.grpc.Deadline;
import io.kvasir.model.cluster.Level;
import io.kvasir.proto.internal.v1.GetLevelRequest;
import io.kvasir.proto.internal.v1.RouterLinkGrpc;
import io.kvasir.routing.control.ControlPlaneClient;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A cache of the level that the cluster and all its running routers support. Unlike the cluster
/// level, it falls when an older router starts. It stays as it is while no control plane responds.
public final class CommonLevel implements Supplier<Level> {
    private static final Logger LOG = LoggerFactory.getLogger(CommonLevel.class);
    private static final long AGE_NANOS_MAX = TimeUnit.SECONDS.toNanos(10);

    private final ControlPlaneClient controlPlane;
    private volatile Level level = Level.FIRST;
    private long readNanos = System.nanoTime() - AGE_NANOS_MAX;

    public CommonLevel(ControlPlaneClient controlPlane) {
        this.controlPlane = controlPlane;
    }

    /// Reads the level again if it is outdated. Waits for that only while none is known.
    @Override
    public synchronized Level get() {
        if (System.nanoTime() - readNanos >= AGE_NANOS_MAX) {
            readNanos = System.nanoTime();
            CompletableFuture<?> read =
                    controlPlane
                            .call(
                                    RouterLinkGrpc.getGetLevelMethod(),
                                    GetLevelRequest.getDefaultInstance(),
                                    false,
                                    Deadline.after(2, TimeUnit.SECONDS))
                            .thenApply(response -> level = Level.ofWire(response.getLevel()))
                            .exceptionally(failure -> {
                                LOG.debug(
                                        "Cannot read the routers' level: {}", failure.getMessage());
                                return level;
                            });
            if (level.equals(Level.FIRST)) {
                read.join();
            }
        }
        return level;
    }
}
