package io.kvasir.bench.servers;

import io.kvasir.bench.process.ServerWatchdog;
import io.kvasir.client.KvasirClient;
import io.kvasir.client.KvasirException;
import io.kvasir.client.transport.Credentials;
import io.kvasir.launcher.LocalCluster;
import io.kvasir.launcher.ServerProcess;
import io.kvasir.machine.MachineDirectory;
import io.kvasir.machine.MachineSettings;
import io.kvasir.proto.v1.DescribeClusterResponse;
import io.kvasir.runtime.lifecycle.Polling;
import io.kvasir.runtime.port.LoopbackPorts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/// The first start of a cluster whose processes are machines of `kvasir start`.
final class Machines {
    private static final Duration TIMEOUT = Duration.ofMinutes(3);
    private static final Duration POLL = Duration.ofMillis(250);
    private static final String ADMIN = "admin";

    private final LocalCluster cluster;
    private final List<ServerProcess> machines;

    /// What a client needs to call the cluster.
    record Access(Path authority, Credentials user) {}

    Machines(LocalCluster cluster) {
        this.cluster = cluster;
        this.machines = List.copyOf(cluster.servers());
    }

    /// Writes the machines' options, without starting them.
    static LocalCluster create(Path directory, int count, LoopbackPorts ports) {
        List<String> settings =
                Stream.of(MachineSettings.Port.values())
                        .map(MachineSettings.Port::setting)
                        .toList();
        return LocalCluster.ofMachines(directory, count, settings, ports);
    }

    /// Lets the first machine found the cluster and the others join it. A new cluster has only one
    /// copy of its data, so this also waits until every machine has one.
    Access start() {
        ServerProcess first = machines.getFirst();
        first.start();
        awaitReady(first);
        MachineDirectory founder = new MachineDirectory(first.data());
        await("the first user", () -> founder.userKey(ADMIN).isPresent());
        var key = founder.userKey(ADMIN).orElseThrow();
        try (KvasirClient client =
                KvasirServers.client(cluster.endpoints().subList(0, 1))
                        .tls(founder.authorities())
                        .credentials(key.getKey(), key.getValue())
                        .build()) {
            Path token =
                    Files.writeString(
                            cluster.directory().resolve("token"),
                            client.admin().machines().createJoinToken(Duration.ofHours(1)));
            List<ServerProcess> others = machines.subList(1, machines.size());
            others.forEach(other -> other.change("join-file", token));
            others.forEach(ServerProcess::start);
            others.forEach(this::awaitReady);
            await("a replica and a control plane on every machine", () -> isComplete(client));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return new Access(founder.authorities(), new Credentials(key.getKey(), key.getValue()));
    }

    private void awaitReady(ServerProcess machine) {
        MachineDirectory directory = new MachineDirectory(machine.data());
        await(machine.name(), () -> directory.endpoint().isPresent());
        // The launcher's own calls to the machine trust this file. It is not passed to `start`.
        machine.change("tls-authority", directory.authorities());
        machine.awaitReady(TIMEOUT);
    }

    private boolean isComplete(KvasirClient client) {
        try {
            DescribeClusterResponse now = client.describeCluster();
            return now.getControlPlanesCount() == machines.size()
                    && now.getPartitionsList().stream()
                            .allMatch(each ->
                                    each.getPartition().getReplicasCount() == machines.size()
                                            && each.getLaggingCount() == 0)
                    && client.admin().operations().stream().allMatch(each -> each.getEnded());
        } catch (KvasirException changingLeader) {
            return false;
        }
    }

    private void await(String what, BooleanSupplier condition) {
        BooleanSupplier watched =
                () -> {
                    ServerWatchdog.checkRunning(machines);
                    return condition.getAsBoolean();
                };
        if (!Polling.until(watched, POLL, TIMEOUT)) {
            throw new IllegalStateException("timed out waiting for " + what);
        }
    }
}
