package io.kvasir.embedded.internal;

import io.kvasir.archive.store.ArchiveLocation;
import io.kvasir.control.app.ControlPlane;
import io.kvasir.control.app.ControlPlaneConfig;
import io.kvasir.node.app.NodeConfig;
import io.kvasir.node.app.StorageNode;
import io.kvasir.node.store.rocksdb.NativeLibrary;
import io.kvasir.router.app.Router;
import io.kvasir.router.app.RouterConfig;
import io.kvasir.runtime.file.DirectoryContent;
import io.kvasir.runtime.lifecycle.Closing;
import io.kvasir.runtime.lifecycle.Polling;
import io.kvasir.runtime.lifecycle.ProcessEnd;
import io.kvasir.runtime.settings.Settings;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;

/// One control plane, one storage node and one router, with their data in a temporary directory.
public final class InProcessServers implements Servers {
    private static final Duration POLL = Duration.ofMillis(5);
    private static final Executor OWN_THREAD =
            task -> Thread.ofPlatform().name("kvasir-start").start(task);

    private final Closing parts = new Closing();

    /// Libraries find their plug-ins through the context class loader, which new threads inherit.
    @Override
    public Addresses start(
            Map<String, String> router, Map<String, String> controlPlane, Duration indexLag)
            throws IOException {
        Thread thread = Thread.currentThread();
        ClassLoader callers = thread.getContextClassLoader();
        thread.setContextClassLoader(InProcessServers.class.getClassLoader());
        try {
            return startAll(router, controlPlane, indexLag);
        } finally {
            thread.setContextClassLoader(callers);
        }
    }

    @Override
    public void close() {
        parts.close();
    }

    /// The operating system picks all internal ports, so concurrent starts cannot collide. The node
    /// and the router therefore start after the control plane, whose address they need.
    private Addresses startAll(
            Map<String, String> routerSettings, Map<String, String> controlPlane, Duration indexLag)
            throws IOException {
        Path directory = DirectoryContent.newDirectory(null, "kvasir-ephemeral");
        parts.add(() -> DirectoryContent.delete(directory));
        Path archive = directory.resolve("archive");
        CompletableFuture<Void> library =
                CompletableFuture.runAsync(NativeLibrary::load, OWN_THREAD);
        parts.add(() -> library.exceptionally(_ -> null).join());
        ControlPlane control = parts.add(ControlPlane.start(controlPlane(directory, controlPlane)));
        NodeConfig nodeConfig = node(directory, control);
        StorageNode.Hooks hooks = StorageNode.Hooks.NONE.withIndexLag(indexLag);
        CompletableFuture<StorageNode> starting =
                library.thenApplyAsync(
                        _ -> StorageNode.start(nodeConfig, ProcessEnd::inDoubt, hooks), OWN_THREAD);
        parts.add(() ->
                starting.thenApply(Optional::of)
                        .exceptionally(_ -> Optional.empty())
                        .join()
                        .ifPresent(StorageNode::close));
        Router router = parts.add(Router.start(router(routerSettings, control, archive)));
        awaitReady(router, started(starting));
        String console = control.adminAddress();
        return new Addresses(
                router.grpcPort(),
                router.httpPort(),
                router.dynamodbPort(),
                Integer.parseInt(console.substring(console.lastIndexOf(':') + 1)),
                archive);
    }

    private static ControlPlaneConfig controlPlane(Path directory, Map<String, String> given) {
        Map<String, String> values = new HashMap<>(given);
        values.put("data", directory.resolve("control-plane").toString());
        values.put("replication-factor", "1");
        List.of("grpc-port", "raft-port", "http-port").forEach(port -> values.put(port, "0"));
        return ControlPlaneConfig.from(settings(values));
    }

    /// Startup and most table changes take a few heartbeats, so their interval is short.
    private static NodeConfig node(Path directory, ControlPlane control) {
        Map<String, String> values =
                new HashMap<>(
                        Map.of(
                                "data", directory.resolve("node").toString(),
                                "storage-port", "0",
                                "raft-port", "0",
                                "http-port", "0",
                                "control-planes", control.grpcAddress(),
                                "heartbeat", "100ms"));
        TrialSettings.limitMemory(values);
        return NodeConfig.from(settings(values));
    }

    private static RouterConfig router(
            Map<String, String> given, ControlPlane control, Path archive) {
        Map<String, String> values = new HashMap<>(given);
        values.put("trial", "true");
        values.putIfAbsent("archives", "local=" + ArchiveLocation.of(archive));
        values.put("control-planes", control.grpcAddress());
        return RouterConfig.from(settings(values));
    }

    private static Settings settings(Map<String, String> values) {
        return Settings.load(Optional.empty(), Map.of(), values);
    }

    private static StorageNode started(CompletableFuture<StorageNode> starting) {
        try {
            return starting.join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof RuntimeException cause ? cause : e;
        }
    }

    private static void awaitReady(Router router, StorageNode node) {
        Duration timeout = TrialSettings.READY_TIMEOUT;
        if (!Polling.until(
                () -> router.notReady().isEmpty() && leadsPartition(node), POLL, timeout)) {
            throw new IllegalStateException(
                    "the cluster is not ready after %d s: %s"
                            .formatted(
                                    timeout.toSeconds(),
                                    router.notReady().orElse("its partition has no leader")));
        }
    }

    private static boolean leadsPartition(StorageNode node) {
        return node.replicas().all().stream().anyMatch(replica -> replica.leadership().ready());
    }
}
