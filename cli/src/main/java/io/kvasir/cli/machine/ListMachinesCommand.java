package io.kvasir.cli.machine;

import io.kvasir.cli.option.Connection;
import io.kvasir.cli.option.Output;
import io.kvasir.cli.terminal.Screen;
import io.kvasir.cli.terminal.TextTable;
import io.kvasir.client.KvasirClient;
import io.kvasir.client.KvasirException;
import io.kvasir.machine.MachineDirectory;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.proto.MachineAddresses;
import io.kvasir.proto.v1.MachineList;
import io.kvasir.proto.v1.MachineStatus;
import io.kvasir.proto.v1.MachineStatus.State;
import io.kvasir.runtime.json.Json;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/// The `machine list` command, which lists the members.
///
/// Without a leader, it shows the [StoredMembers] and still fails. Scripts take the exit status 0
/// to mean that the cluster has a leader, and search the table for `up`, `down` and `voter`. Only a
/// leader knows those, so the stored list has none of these words, in JSON either.
@Command(
        name = "list",
        description = {
            "List the machines.",
            "If the control plane has no leader, a machine shows its stored list, and the exit status is 1."
        },
        mixinStandardHelpOptions = true)
public final class ListMachinesCommand implements Callable<Integer> {
    /// How long the leader may take before a terminal shows the stored list.
    private static final Duration LEADER_WAIT = Duration.ofSeconds(3);

    private final Screen screen;

    @Mixin private Connection connection;
    @Mixin private Output output;

    /// @param replicas empty in the stored list
    private record Row(
            String id, String host, String state, boolean isVoter, Optional<Integer> replicas) {
        List<String> cells() {
            return List.of(
                    id,
                    host,
                    state,
                    !isVoter ? "" : replicas.isPresent() ? "voter" : "appointed",
                    replicas.map(String::valueOf).orElse("?"));
        }

        Json json() {
            return Json.object()
                    .put("id", id)
                    .put("host", host)
                    .put("state", state)
                    .put(replicas.isPresent() ? "voter" : "appointed", isVoter)
                    .putIfPresent("replicas", replicas);
        }
    }

    public ListMachinesCommand(Screen screen) {
        this.screen = screen;
    }

    @Override
    public Integer call() throws InterruptedException {
        try (KvasirClient client = connection.open()) {
            return connection.ownedMachine().isPresent()
                    ? showEither(
                            client.admin().machines()::list,
                            ListMachinesCommand::probe,
                            LEADER_WAIT)
                    : show(client.admin().machines().list());
        }
    }

    /// Always waits for the leader until the request times out, because a script may have started
    /// the machines a moment ago. A person sees the stored list meanwhile.
    int showEither(Callable<MachineList> leader, Supplier<StoredMembers> probe, Duration patience)
            throws InterruptedException {
        FutureTask<MachineList> call = new FutureTask<>(leader);
        Thread.startVirtualThread(call);
        try {
            if (screen.isTerminal() && !output.isJson()) {
                try {
                    return show(call.get(patience.toMillis(), TimeUnit.MILLISECONDS));
                } catch (TimeoutException pending) {
                    show(probe.get());
                    screen.err()
                            .println(
                                    "this is the local member list; still waiting for a leader of the control plane");
                }
            }
            return show(call.get());
        } catch (ExecutionException e) {
            if (e.getCause() instanceof KvasirException failed
                    && (failed.code() == ErrorCode.UNAVAILABLE
                            || failed.code() == ErrorCode.DEADLINE_EXCEEDED)) {
                show(probe.get());
                screen.err()
                        .println(
                                "error: cannot reach a leader of the control plane ("
                                        + failed.getMessage()
                                        + "), so this is the local member list, which may be out of date; `kvasir cluster health` has the next step");
                return 1;
            }
            throw e.getCause() instanceof RuntimeException other
                    ? other
                    : new IllegalStateException(e);
        }
    }

    private static StoredMembers probe() {
        return StoredMembers.probe(MachineDirectory.usual(System.getenv()).members());
    }

    private int show(MachineList list) {
        print(
                list.getMachinesList().stream()
                        .filter(each -> !isGone(each))
                        .map(each ->
                                new Row(
                                        each.getId(),
                                        each.getHost(),
                                        state(each),
                                        each.getVoter(),
                                        Optional.of(each.getReplicas())))
                        .toList());
        return 0;
    }

    void show(StoredMembers stored) {
        print(
                stored.members().stream()
                        .map(each ->
                                new Row(
                                        each.machine().getId(),
                                        MachineAddresses.current(each.machine()).getHost(),
                                        each.isReachable() ? "reachable" : "unreachable",
                                        each.isVoter(),
                                        Optional.empty()))
                        .toList());
    }

    private void print(List<Row> rows) {
        TextTable table =
                new TextTable(List.of("machine", "host", "state", "control plane", "replicas"));
        rows.forEach(row -> table.row(row.cells()));
        screen.out()
                .println(
                        (output.isJson() ? Json.array(rows, Row::json).text() : table.rendered(0))
                                .stripTrailing());
    }

    private static String state(MachineStatus machine) {
        if (machine.getState() != State.ACTIVE) {
            return machine.getState().name().toLowerCase(Locale.ROOT);
        }
        return machine.getAlive() ? "up" : "down";
    }

    private static boolean isGone(MachineStatus machine) {
        return machine.getState() == State.REMOVED
                && machine.getReplicas() == 0
                && !machine.getVoter();
    }
}
