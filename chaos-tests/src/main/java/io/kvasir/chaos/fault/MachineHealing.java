package io.kvasir.chaos.fault;

import com.google.protobuf.ByteString;
import io.kvasir.chaos.cluster.ClusterWatch;
import io.kvasir.chaos.cluster.DisposableCluster;
import io.kvasir.launcher.ServerProcess;
import io.kvasir.machine.JoinSecrets;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.proto.v1.AcceptJoinSecretRequest;
import io.kvasir.proto.v1.DescribeClusterResponse;
import io.kvasir.proto.v1.MachinesGrpc;
import io.kvasir.runtime.lifecycle.Polling;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/// The steps that the faults of whole machines share, to return to a healthy cluster.
record MachineHealing(DisposableCluster cluster, ClusterWatch watch, Healing healing) {
    static final Duration TIMEOUT = Duration.ofMinutes(3);
    static final Duration POLL = Duration.ofMillis(500);

    private static final List<String> LOST_VOTES =
            List.of(
                    "too-few-control-planes",
                    "control-plane-down",
                    "disk-reverted",
                    "history-forked");

    /// Has the cluster accept a new join secret, with which these machines start from now on. Lists
    /// the present addresses, because other faults may have changed them.
    void giveJoinSecret(List<ServerProcess> machines) throws IOException {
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
        for (ServerProcess machine : machines) {
            machine.change("join-file", Optional.empty());
            machine.change("machines", String.join(",", addresses));
            machine.change(
                    "join-secret-file",
                    Files.writeString(machine.settings().resolveSibling("secret"), secret));
        }
    }

    private boolean isAccepted(AcceptJoinSecretRequest request) {
        try {
            return watch.command(MachinesGrpc.getAcceptJoinSecretMethod(), request)
                    .getAcceptsSecret();
        } catch (RequestFailedException e) {
            return false;
        }
    }

    /// Waits until all replicas have caught up, and all control planes vote.
    void requireWhole() {
        require(healing.await(TIMEOUT.toMillis(), FaultDriver.ENTRIES_BEHIND_MAX));
        requireVoters();
    }

    /// The storage id of a machine's node in the last status.
    String storageId(ServerProcess machine) {
        return storageId(machine, watch.last().orElseThrow());
    }

    private static String storageId(ServerProcess machine, DescribeClusterResponse status) {
        return status.getNodesList().stream()
                .filter(each -> each.getNode().getId().equals(machine.id()))
                .map(each -> each.getNode().getStorageId())
                .findAny()
                .orElse("");
    }

    /// Waits until a node has given up its disk's content. Until then, the cluster can look whole.
    void requireNewStorageId(ServerProcess machine, String old) {
        var _ =
                watch.requireStatus(
                        TIMEOUT.toMillis(),
                        now ->
                                Optional.of(machine.name() + " still has the storage id " + old)
                                        .filter(_ -> storageId(machine, now).equals(old)));
    }

    void requireVoters() {
        require(
                watch.awaitHealth(
                        TIMEOUT.toMillis(),
                        report ->
                                LOST_VOTES.stream()
                                        .flatMap(code -> ClusterWatch.reason(report, code).stream())
                                        .findFirst()));
    }

    private static void require(Optional<String> lacks) {
        if (lacks.isPresent()) {
            throw new IllegalStateException("the cluster is not whole: " + lacks.get());
        }
    }
}
