package io.kvasir.chaos.fault;

import com.google.protobuf.ByteString;
import io.kvasir.chaos.cluster.ClusterWatch;
import io.kvasir.chaos.cluster.DisposableCluster;
import io.kvasir.chaos.cluster.MachineCluster;
import io.kvasir.launcher.ServerProcess;
import io.kvasir.machine.JoinSecrets;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.proto.v1.AcceptJoinSecretRequest;
import io.kvasir.proto.v1.MachinesGrpc;
import io.kvasir.runtime.lifecycle.Polling;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;

/// A fault that erases a whole machine of `kvasir start`: its key, its control plane and its data.
/// The machine starts again with a join secret, and must replace its former self under a new id.
record MachineWipeFault(DisposableCluster cluster, ClusterWatch watch, Healing healing) {
    private static final Duration TIMEOUT = Duration.ofMinutes(3);
    private static final Duration POLL = Duration.ofMillis(500);

    /// Spares the first machine, because the run's direct clients borrow its key.
    Fault make(ProcessFaults processes, RandomGenerator random) {
        ServerProcess machine = cluster.nodes().get(random.nextInt(1, cluster.nodes().size()));
        Fault wipe = processes.wiped(machine);
        MachineCluster machines = new MachineCluster(cluster);
        return new Fault(
                machine.name(),
                wipe.lasts(),
                () -> {
                    require(allVoters());
                    configure(machine);
                    wipe.inject().run();
                    machines.wipe(machine);
                    return "it was " + machine.id();
                },
                () -> {
                    machines.startAfterWipe(machine);
                    require(healing.await(TIMEOUT.toMillis(), FaultDriver.ENTRIES_BEHIND_MAX));
                    require(allVoters());
                    return "it returned as " + machine.id();
                });
    }

    /// Lists the present addresses, because other faults may have changed them.
    private void configure(ServerProcess machine) throws IOException {
        String secret = JoinSecrets.create().text();
        List<String> addresses =
                cluster.nodes().stream()
                        .map(each -> each.host() + ":" + each.setting("agent-port"))
                        .toList();
        var request =
                AcceptJoinSecretRequest.newBuilder()
                        .setSecret(ByteString.copyFromUtf8(secret))
                        .addAllAddresses(addresses)
                        .build();
        if (!Polling.until(() -> isAccepted(request), POLL, TIMEOUT)) {
            throw new IllegalStateException("the cluster does not accept a join secret");
        }
        machine.change("join-file", Optional.empty());
        machine.change("machines", String.join(",", addresses));
        machine.change(
                "join-secret-file",
                Files.writeString(machine.settings().resolveSibling("secret"), secret));
    }

    private boolean isAccepted(AcceptJoinSecretRequest request) {
        try {
            return watch.command(MachinesGrpc.getAcceptJoinSecretMethod(), request)
                    .getAcceptsSecret();
        } catch (RequestFailedException e) {
            return false;
        }
    }

    private Optional<String> allVoters() {
        return watch.awaitHealth(
                TIMEOUT.toMillis(),
                report -> ClusterWatch.reason(report, "too-few-control-planes"));
    }

    private static void require(Optional<String> lacks) {
        if (lacks.isPresent()) {
            throw new IllegalStateException("the cluster is not whole: " + lacks.get());
        }
    }
}
