package io.kvasir.bench.servers;

import io.kvasir.bench.store.KvasirStore;
import io.kvasir.bench.store.Store;
import io.kvasir.launcher.ServerProcess;
import io.kvasir.launcher.ServerProcess.Role;
import java.util.List;
import java.util.Optional;

/// Kvasir's native protocol, either through a router or with client-side routing.
record KvasirTarget(String name, KvasirServers servers, boolean direct, boolean tokens)
        implements Target {
    static KvasirTarget direct(KvasirServers servers, boolean tokens) {
        if (servers.variant().machines()) {
            throw new IllegalArgumentException(
                    "kvasir-direct needs separate servers; with machines, choose other --targets, such as kvasir-router");
        }
        return new KvasirTarget(servers.variant().of("kvasir-direct"), servers, true, tokens);
    }

    static KvasirTarget router(KvasirServers servers, boolean tokens) {
        return new KvasirTarget(servers.variant().of("kvasir-router"), servers, false, tokens);
    }

    static KvasirTarget routerWithoutTokens(KvasirServers servers) {
        return new KvasirTarget(
                servers.variant().of("kvasir-router-no-tokens"), servers, false, false);
    }

    @Override
    public Optional<KvasirServers> cluster() {
        return Optional.of(servers);
    }

    @Override
    public void start() {
        servers.start();
    }

    @Override
    public List<Long> pids() {
        return direct
                ? servers.pids(Role.CONTROL_PLANE, Role.NODE)
                : servers.pids(Role.CONTROL_PLANE, Role.NODE, Role.ROUTER);
    }

    @Override
    public List<Long> started() {
        return servers.pids(Role.values());
    }

    @Override
    public void checkRunning() {
        servers.checkRunning();
    }

    @Override
    public Store connect() {
        return KvasirStore.connect(
                servers.clientFor(direct ? servers.controlPlanes() : servers.routers()),
                direct,
                tokens);
    }

    @Override
    public Store connect(List<ServerProcess> machines) {
        List<String> routers = machines.stream().map(KvasirServers::grpcAddress).toList();
        return KvasirStore.connect(servers.clientFor(routers), false, tokens);
    }

    @Override
    public boolean sharesDataWith(Target other) {
        return other instanceof KvasirTarget kvasir && kvasir.servers == servers;
    }

    @Override
    public boolean split(int partitions) throws InterruptedException {
        Partitions.splitAll(servers, table -> KvasirStore.partitions(table, partitions));
        return true;
    }

    @Override
    public void stop() {
        servers.stop();
    }
}
