package io.kvasir.control.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.control.state.Command;
import io.kvasir.control.state.Reply;
import io.kvasir.model.cluster.ClusterId;
import io.kvasir.model.cluster.Level;
import io.kvasir.model.cluster.Node;
import io.kvasir.model.cluster.NodeId;
import io.kvasir.model.cluster.StorageId;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.RequestFailure;
import io.kvasir.model.key.KeySchema;
import io.kvasir.model.key.KeyType;
import io.kvasir.model.table.TableName;
import io.kvasir.replication.AppendResult;
import io.kvasir.runtime.time.Timers;
import io.micrometer.core.instrument.Clock;
import io.micrometer.core.instrument.MockClock;
import io.micrometer.core.instrument.simple.SimpleConfig;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CommandLogTest {
    private static final Command RAISE = new Command.RaiseLevel(Level.MINIMUM, new ClusterId(7));

    @TempDir Path directory;

    private ControlStateMachine stateMachine;
    private MemoryLog log;
    private CommandLog commands;

    @BeforeEach
    void start() throws IOException {
        stateMachine =
                ControlStateMachine.open(
                        directory, (_, _) -> StateSource.Copy.withoutMembership(new byte[0]));
        log = new MemoryLog(stateMachine);
        commands =
                new CommandLog(log, stateMachine::state, Timers.SYSTEM, new SimpleMeterRegistry());
    }

    @AfterEach
    void stop() {
        commands.close();
        stateMachine.close();
    }

    @Test
    void commandIsAppliedBeforeItsReply() {
        commands.submit(RAISE).join();
        CommandResult result = commands.submit(create("orders")).join();

        assertThat(result).isInstanceOf(CommandResult.Replied.class);
        assertThat(stateMachine.state().table(new TableName("orders"))).isPresent();
    }

    @Test
    void batchesQueuedCommandsWithinEntrySizeLimit() {
        commands.submit(RAISE).join();
        List<CompletableFuture<CommandResult>> results = new ArrayList<>();
        for (int i = 0; i < 1000; i++) {
            results.add(commands.submit(create("table-" + i)));
        }

        results.forEach(
                result -> assertThat(result.join()).isInstanceOf(CommandResult.Replied.class));
        assertThat(stateMachine.state().tables()).hasSize(1000);
        assertThat(log.entries).isBetween(3, 1000);
    }

    @Test
    void onlyServersChangeBelowTheMinimumLevel() {
        Node node = new Node(new NodeId("n1"), new StorageId("s"), "h:1", "h:2", "");
        commands.submit(new Command.RegisterNode(node)).join();

        assertThat(commands.submit(create("orders")).join())
                .isEqualTo(
                        new CommandResult.Replied(
                                new Reply.Refused(
                                        RequestFailure.of(
                                                ErrorCode.UNAVAILABLE,
                                                Level.FIRST.belowMinimum()))));
        assertThat(stateMachine.state().tables()).isEmpty();
        assertThat(stateMachine.state().nodes()).containsOnlyKeys(node.id());
    }

    @Test
    void followerAppendsNothing() {
        log.ready = false;

        assertThat(commands.submit(create("orders")).join())
                .isInstanceOf(CommandResult.NotLeader.class);
        assertThat(log.entries).isZero();
    }

    @Test
    void unknownAppendIsUnknownOutcomeAndRetrySeesItsEffect() {
        commands.submit(RAISE).join();
        log.ending = result -> new AppendResult.Unknown("leadership lost");
        assertThat(commands.submit(create("orders")).join())
                .isInstanceOf(CommandResult.Unknown.class);
        log.ending = result -> result;

        CommandResult again = commands.submit(create("orders")).join();

        assertThat(again)
                .isInstanceOfSatisfying(
                        CommandResult.Replied.class,
                        replied -> assertThat(replied.reply()).isInstanceOf(Reply.OfTable.class));
    }

    @Test
    void onlyConfirmedLeaderRejectsCommands() {
        commands.submit(RAISE).join();
        commands.submit(create("orders")).join();
        Command other =
                new Command.CreateTable(
                        new TableName("orders"),
                        KeySchema.of("id", KeyType.S),
                        "id",
                        "",
                        Instant.EPOCH);

        assertThat(commands.submit(other).join())
                .isInstanceOfSatisfying(
                        CommandResult.Replied.class,
                        replied ->
                                assertThat(((Reply.Refused) replied.reply()).failure().code())
                                        .isEqualTo(ErrorCode.TABLE_ALREADY_EXISTS));
        log.readBarrierPasses = false;
        assertThat(commands.submit(other).join()).isInstanceOf(CommandResult.NotLeader.class);
    }

    /// `submit` reads the meters' clock just before it enqueues.
    @Test
    void commandThatRacesWithCloseGetsAResult() {
        commands.close();
        Clock closing =
                new MockClock() {
                    @Override
                    public long monotonicTime() {
                        commands.close();
                        return 0;
                    }
                };
        commands =
                new CommandLog(
                        log,
                        stateMachine::state,
                        Timers.SYSTEM,
                        new SimpleMeterRegistry(SimpleConfig.DEFAULT, closing));

        assertThat(commands.submit(create("orders")))
                .isCompletedWithValue(new CommandResult.NotLeader("closing"));
    }

    private static Command create(String name) {
        return new Command.CreateTable(
                new TableName(name),
                KeySchema.of("id", KeyType.S),
                "id-of-" + name,
                "token",
                Instant.EPOCH);
    }
}
