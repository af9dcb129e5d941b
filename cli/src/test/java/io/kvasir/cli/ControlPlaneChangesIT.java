package io.kvasir.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.kvasir.cli.KvasirProcess.Ran;
import io.kvasir.launcher.LocalLayout;
import io.kvasir.launcher.ServerProcess;
import io.kvasir.launcher.ServerProcess.Role;
import io.kvasir.runtime.file.DirectoryContent;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/// The control plane tasks of docs/OPERATIONS.md, on separate processes and under load. The node
/// and the router know only the first control plane, and never restart.
class ControlPlaneChangesIT extends OperatorTasks {
    @Test
    void growsShrinksAndReplacesWithoutAFailedRequest() throws Exception {
        startWithOne();

        join(List.of(1, 2, 3), 2, 3);
        assertThat(atOnce("control-plane add control-plane-2", "control-plane add control-plane-3"))
                .allMatch(ran -> ran.status() == 0);
        assertThat(run("cluster health").out()).contains("peers of [control-plane-1] differs");
        restart(List.of(1, 2, 3), 1);
        ok("cluster health --wait 120");

        growToFiveThroughACrash();
        twoOperatorsCannotRemoveTheQuorum();

        ok("table create Later -p id");
        ok("item put Later id=a");
        requireNoFailedRequest();
    }

    private void startWithOne() {
        create(LocalLayout.of(5, 1, 1));
        controlPlane(1).change("peers", Optional.empty());
        controlPlane(1).start();
        for (ServerProcess server : cluster.servers()) {
            if (server.role() != Role.CONTROL_PLANE) {
                server.change("control-planes", address(1, "grpc-port"));
                server.start();
            }
        }
        startLoad();
    }

    /// The leader is killed as soon as it logs the start of the change.
    private void growToFiveThroughACrash() throws Exception {
        join(List.of(1, 2, 3, 4, 5), 4, 5);
        ServerProcess leader = cluster.server(voters("leader").getFirst());
        CompletableFuture<Ran> interrupted = inBackground("control-plane add control-plane-4");
        await().atMost(WAIT)
                .pollInterval(Duration.ofMillis(5))
                .until(() -> leader.logTail().contains("control-plane-4."));
        leader.kill();
        assertThat(interrupted.get().status()).as("done or unknown").isIn(0, 4);
        leader.start();
        for (int added : List.of(4, 5)) {
            await().atMost(WAIT)
                    .until(() -> run("control-plane add control-plane-" + added).status() == 0);
        }
        assertThat(voters("leader|follower")).hasSize(5);
    }

    /// With two of five voters lost, no running one may go. With one of four lost, only one may.
    private void twoOperatorsCannotRemoveTheQuorum() throws Exception {
        controlPlane(1).kill();
        controlPlane(2).kill();
        await().atMost(WAIT).until(() -> voters("down").size() == 2);
        assertThat(run("control-plane remove control-plane-3").err()).contains("lose the quorum");
        ok("control-plane remove control-plane-1");

        List<Ran> both =
                atOnce(
                        "control-plane remove control-plane-3",
                        "control-plane remove control-plane-4");

        assertThat(both).extracting(Ran::status).as("%s", both).containsExactlyInAnyOrder(0, 1);
        assertThat(both).anyMatch(ran -> ran.err().contains("lose the quorum"));
        int removed = both.getFirst().status() == 0 ? 3 : 4;
        int kept = removed == 3 ? 4 : 3;
        controlPlane(removed).kill();
        replaceTheLost(List.of(1, kept, 5), kept);
    }

    /// The first control plane's machine returns with an empty disk, as the second one's successor.
    private void replaceTheLost(List<Integer> voters, int kept) throws Exception {
        ok("control-plane remove control-plane-2");
        DirectoryContent.delete(controlPlane(1).data());
        join(voters, 1);
        ok("control-plane add control-plane-1");
        restart(voters, kept, 5);
        ok("cluster health --wait 120");
        controlPlane(5).kill();
        await().atMost(WAIT).until(() -> voters("down").equals(List.of("control-plane-5")));
    }

    private void join(List<Integer> peers, int... newcomers) {
        for (int each : newcomers) {
            setPeers(each, peers);
            controlPlane(each).start();
        }
        for (int each : newcomers) {
            String waiting = "run `kvasir control-plane add " + controlPlane(each).name();
            await().atMost(WAIT)
                    .pollInterval(Duration.ofSeconds(1))
                    .until(() -> run("cluster health").out().contains(waiting));
        }
    }

    private void restart(List<Integer> peers, int... members) {
        for (int each : members) {
            controlPlane(each).stop(WAIT);
            setPeers(each, peers);
            controlPlane(each).start();
            controlPlane(each).awaitReady(WAIT);
        }
    }

    private void setPeers(int member, List<Integer> peers) {
        controlPlane(member)
                .change(
                        "peers",
                        peers.stream()
                                .map(each ->
                                        controlPlane(each).name()
                                                + "@"
                                                + address(each, "grpc-port")
                                                + "/"
                                                + address(each, "raft-port"))
                                .collect(Collectors.joining(",")));
    }

    private List<String> voters(String state) {
        return run("control-plane list")
                .out()
                .lines()
                .filter(line -> line.strip().matches(".* (" + state + ")"))
                .map(line -> line.substring(0, line.indexOf(' ')))
                .toList();
    }

    private ServerProcess controlPlane(int number) {
        return cluster.server("control-plane-" + number);
    }

    private String address(int number, String port) {
        return LocalLayout.HOST + ":" + controlPlane(number).setting(port);
    }
}
