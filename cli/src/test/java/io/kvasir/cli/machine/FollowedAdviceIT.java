package io.kvasir.cli.machine;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.cli.machine.LoopbackMachine.Ran;
import io.kvasir.client.KvasirClient;
import io.kvasir.client.KvasirException;
import io.kvasir.proto.v1.HealthProblem;
import io.kvasir.runtime.file.DirectoryContent;
import io.kvasir.runtime.lifecycle.Closing;
import io.kvasir.runtime.lifecycle.Polling;
import io.kvasir.runtime.port.LoopbackPorts;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Tests that the next steps of health end their problems under `kvasir start`. One cluster goes
/// through all problems. Each remedy is a command that is taken from the printed advice.
@Tag("soak")
class FollowedAdviceIT {
    private static final Pattern COMMAND = Pattern.compile("`(kvasir [^`]+)`");

    @TempDir private Path directory;

    private final Closing machines = new Closing();
    private final LoopbackPorts ports = new LoopbackPorts(new SecureRandom());

    /// The machine that never fails, on which the operator works.
    private LoopbackMachine first;

    /// The printed health of a cluster with one problem.
    private record Advice(String reason, String step) {
        String command(String part) {
            List<String> commands =
                    COMMAND.matcher(step)
                            .results()
                            .map(match -> match.group(1))
                            .filter(command -> command.contains(part))
                            .toList();
            assertThat(commands).as(step).hasSize(1);
            return commands.getFirst();
        }
    }

    @AfterEach
    void killAll() {
        machines.close();
    }

    @Test
    @Timeout(900)
    void eachProblemEndsWhenItsAdviceIsFollowed() throws Exception {
        first = machines.add(new LoopbackMachine(directory.resolve("first")));
        first.start(LoopbackMachine.firstStart(ports));
        String token = first.ok(advice("one-copy").command("token"));
        LoopbackMachine second = join("second", token);
        LoopbackMachine third = join("third", token);
        awaitCodes();
        first.ok("kvasir table create Music -p Artist");
        first.ok("kvasir item put Music Artist=Nina");

        restartsADeadMachineAndAlignsItsSetting(third);
        endsMaintenance();
        LoopbackMachine fourth = replacesAMachineThatLostItsStore(third);
        regainsTheQuorum(second, fourth);
        recoversOnTheLastMachine(second);

        assertThat(first.ok("kvasir item get Music Nina --strong")).contains("Nina");
    }

    private void restartsADeadMachineAndAlignsItsSetting(LoopbackMachine third) throws Exception {
        third.close();
        Advice down = adviceForADeadVoter();
        assertThat(down.reason()).startsWith("machine-3 (127.0.0.1) is down");
        assertThat(first.consoleDocument()).containsSubsequence("\"summary\"", down.reason());
        Ran stopped = third.run("kvasir machine list --timeout 1");
        assertThat(stopped.err()).contains("systemctl start kvasir").doesNotContain("kvasir dev");

        third.start(down.command("start") + " --scrub-period=100h");
        first.ok(
                advice("settings-differ")
                        .command("setting set")
                        .replace("NAME=VALUE", "scrub-period=100h"));
        awaitCodes();
    }

    private void endsMaintenance() throws Exception {
        first.ok("kvasir node maintenance machine-2 --for 1h");
        first.ok(advice("node-maintenance").command("end-maintenance"));
        awaitCodes();
    }

    private LoopbackMachine replacesAMachineThatLostItsStore(LoopbackMachine third)
            throws Exception {
        third.close();
        DirectoryContent.delete(third.directory().node().resolve("store"));
        assertThat(third.run(adviceForADeadVoter().command("start")).err())
                .contains("keep the directory, and replace this machine");

        first.ok(adviceForADeadVoter().command("remove"));
        Advice removed = advice("node-down", "too-few-control-planes", "under-replicated");
        assertThat(removed.step()).doesNotContain("remove");
        LoopbackMachine fourth = join("fourth", first.ok(removed.command("token")));
        awaitCodes();
        return fourth;
    }

    private void regainsTheQuorum(LoopbackMachine second, LoopbackMachine fourth) throws Exception {
        second.close();
        fourth.close();
        Advice outage = advice("control-plane-unavailable", "no-leader");
        assertThat(first.consoleDocument())
                .containsSubsequence("\"summary\"", outage.command("take-over"));

        Ran list = first.run(outage.command("list"));
        assertThat(list.status()).isEqualTo(1);
        assertThat(list.err()).contains("cannot reach a leader", "local member list");
        assertThat(list.out())
                .containsPattern("machine-1 .* reachable")
                .containsPattern("machine-2 .* unreachable")
                .containsPattern("machine-4 .* unreachable")
                .doesNotContain("machine-3", "voter");

        second.start(outage.command("start"));
        assertThat(adviceForADeadVoter().reason()).startsWith("machine-4 ");
    }

    private void recoversOnTheLastMachine(LoopbackMachine second) throws Exception {
        second.close();
        String takeOver = advice("control-plane-unavailable", "no-leader").command("take-over");

        String apply = first.ok(takeOver).lines().toList().getLast().strip();
        assertThat(apply).startsWith(takeOver + " --apply");
        first.ok(apply);

        Advice alone = advice("too-few-control-planes", "under-replicated");
        assertThat(first.ok(alone.command("token"))).isNotBlank();
    }

    private LoopbackMachine join(String name, String token) throws IOException {
        LoopbackMachine machine = machines.add(new LoopbackMachine(directory.resolve(name)));
        machine.start(LoopbackMachine.firstStart(ports), Map.of("KVASIR_JOIN", token));
        return machine;
    }

    private Advice adviceForADeadVoter() throws Exception {
        return advice("control-plane-down", "machine-down", "node-down", "under-replicated");
    }

    /// Waits for a report with exactly these entries, which a person must see as one problem.
    private Advice advice(String... codes) throws Exception {
        awaitCodes(codes);
        List<String> lines = first.run("kvasir cluster health").out().lines().toList();
        assertThat(lines).as("a verdict, one problem and its step").hasSize(3);
        return new Advice(lines.get(1).strip(), lines.get(2).strip());
    }

    private void awaitCodes(String... codes) {
        try (KvasirClient client = first.client()) {
            if (!Polling.until(
                    () -> codes(client).equals(Set.of(codes)),
                    LoopbackMachine.POLL,
                    LoopbackMachine.TIMEOUT)) {
                throw new AssertionError(
                        "expected " + List.of(codes) + ": " + client.admin().health());
            }
        }
    }

    private static Set<String> codes(KvasirClient client) {
        try {
            return new TreeSet<>(
                    client.admin().health().getProblemsList().stream()
                            .map(HealthProblem::getCode)
                            .toList());
        } catch (KvasirException e) {
            return Set.of(e.toString());
        }
    }
}
