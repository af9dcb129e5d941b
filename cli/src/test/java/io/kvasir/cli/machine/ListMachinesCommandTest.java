package io.kvasir.cli.machine;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.kvasir.cli.option.Connection;
import io.kvasir.cli.terminal.Screen;
import io.kvasir.proto.internal.v1.Machine;
import io.kvasir.proto.v1.MachineList;
import io.kvasir.proto.v1.MachineStatus;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

/// Tests of `machine list` while no voter listens, as just after the machines were started.
class ListMachinesCommandTest {
    private static final Machine VOTER =
            Machine.newBuilder().setId("machine-1").setAppointment(1).build();
    private static final StoredMembers STORED =
            new StoredMembers(List.of(new StoredMembers.Probed(VOTER, false)));

    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private final ByteArrayOutputStream err = new ByteArrayOutputStream();

    @Test
    void aScriptGetsOnlyTheListOfALateLeader() throws Exception {
        assertThat(run(false)).isZero();
        assertThat(out.toString(UTF_8)).contains("voter").doesNotContain("unreachable");
        assertThat(err.toString(UTF_8)).isEmpty();
    }

    @Test
    void aTerminalShowsTheStoredListWhileTheCommandWaits() throws Exception {
        assertThat(run(true)).isZero();
        assertThat(out.toString(UTF_8)).containsSubsequence("unreachable", "voter");
        assertThat(err.toString(UTF_8)).containsOnlyOnce("still waiting");
    }

    @Test
    void theStoredListNamesNoVoterInJsonEither() {
        command(false, "--json").show(STORED);

        assertThat(out.toString(UTF_8)).contains("\"appointed\":true").doesNotContain("voter");
    }

    /// Runs the command with a leader that responds once the command waits without a limit.
    private int run(boolean isTerminal) throws InterruptedException {
        Thread caller = Thread.currentThread();
        return command(isTerminal)
                .showEither(
                        () -> {
                            await().until(() -> caller.getState() == Thread.State.WAITING);
                            return MachineList.newBuilder()
                                    .addMachines(MachineStatus.newBuilder().setVoter(true))
                                    .build();
                        },
                        () -> STORED,
                        Duration.ZERO);
    }

    private ListMachinesCommand command(boolean isTerminal, String... options) {
        Screen screen =
                new Screen(
                        new PrintStream(out, true, UTF_8),
                        new PrintStream(err, true, UTF_8),
                        isTerminal,
                        isTerminal,
                        0);
        ListMachinesCommand command = new ListMachinesCommand(screen);
        CommandLine.IFactory mixins =
                new CommandLine.IFactory() {
                    @Override
                    public <K> K create(Class<K> type) throws Exception {
                        return type == Connection.class
                                ? type.cast(new Connection(screen))
                                : CommandLine.defaultFactory().create(type);
                    }
                };
        new CommandLine(command, mixins).parseArgs(options);
        return command;
    }
}
