package io.kvasir.bench.servers;

import io.kvasir.bench.process.ChildProcess;
import io.kvasir.bench.store.EchoStore;
import io.kvasir.bench.store.Store;
import io.kvasir.launcher.TrialJvm;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// A process that only echoes gRPC calls, with the same options as Kvasir's servers.
final class EchoTarget implements Target {
    private static final Duration READY_TIMEOUT = Duration.ofSeconds(60);

    private final Site site;
    private final int port;
    private @Nullable ChildProcess server;

    EchoTarget(Site site) {
        this.site = site;
        this.port = site.ports().next();
    }

    @Override
    public String name() {
        return "grpc-echo";
    }

    @Override
    public void start() throws Exception {
        ChildProcess started =
                ChildProcess.start(name(), site.directory().resolve(name()), command(), Map.of());
        server = started;
        Readiness.await(this, READY_TIMEOUT, started::checkRunning);
    }

    private List<String> command() {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(TrialJvm.options(List.of()));
        command.addAll(List.of("-cp", System.getProperty("java.class.path")));
        command.addAll(List.of("io.kvasir.cli.Kvasir", "bench", "echo-server", "--port=" + port));
        return command;
    }

    @Override
    public List<Long> pids() {
        return server == null ? List.of() : List.of(server.pid());
    }

    @Override
    public Store connect() {
        return EchoStore.connect("127.0.0.1:" + port, site.valueBytes());
    }

    @Override
    public void stop() {
        if (server != null) {
            server.close();
            server = null;
        }
    }
}
