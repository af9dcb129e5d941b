package io.kvasir.chaos.cluster;

import io.kvasir.launcher.LocalCluster;
import java.util.Optional;

/// A backend of plain processes on loopback. It has no prerequisites and supports no network
/// faults.
public final class PlainProcesses implements Backend {
    private MountNamespace mounts = MountNamespace.ofMachine();

    @Override
    public String name() {
        return "processes";
    }

    @Override
    public void prepare(LocalCluster servers) {
        if (MountNamespace.missing().isEmpty()) {
            mounts = MountNamespace.open(servers.directory());
            servers.servers()
                    .forEach(server ->
                            server.launchWith(server.launch().withPrefix(mounts.entering())));
        }
    }

    @Override
    public Optional<ServerLinks> network() {
        return Optional.empty();
    }

    @Override
    public MountNamespace mounts() {
        return mounts;
    }

    @Override
    public void close() {
        mounts.close();
    }
}
