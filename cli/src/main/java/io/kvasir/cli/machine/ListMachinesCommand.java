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
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/// The `machine list` command, which lists the members.
///
/// Without a leader, it shows the [StoredMembers] and still fails. Scripts take the exit status 0
/// to mean that the cluster has a leader, and search the table for `up`, `down` and `voter`. Only a
/// leader knows those, so the table of the stored list has none of these words.
@Command(
        name = "list",
        description = {
            "List the machines.",
            "If the control plane has no leader, a machine shows its stored list, and the exit status is 1."
        },
        mixinStandardHelpOptions = true)
public final class ListMachinesCommand implements Callable<Integer> {
    /// How long the leader may take before the voters are probed.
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
                    .put("voter", isVoter)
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
                    ? showEither(client)
                    : show(client.admin().machines().list());
        }
    }

    /// Waits for the leader until the request times out. Unless `--timeout` asks for that wait, it
    /// ends as soon as too few voters are reachable to elect one.
    private int showEither(KvasirClient client) throws InterruptedException {
        FutureTask<MachineList> call = new FutureTask<>(client.admin().machines()::list);
        Thread.startVirtualThread(call);
        while (true) {
            try {
                return show(call.get(LEADER_WAIT.toMillis(), TimeUnit.MILLISECONDS));
            } catch (TimeoutException pending) {
                if (!connection.hasTimeout()) {
                    StoredMembers stored = probe();
                    if (!stored.mayElect() && !call.isDone()) {
                        return show(stored, "most voters are unreachable");
                    }
                }
            } catch (ExecutionException e) {
                if (e.getCause() instanceof KvasirException failed
                        && (failed.code() == ErrorCode.UNAVAILABLE
                                || failed.code() == ErrorCode.DEADLINE_EXCEEDED)) {
                    return show(probe(), String.valueOf(failed.getMessage()));
                }
                throw e.getCause() instanceof RuntimeException other
                        ? other
                        : new IllegalStateException(e);
            }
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

    private int show(StoredMembers stored, String cause) {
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
        screen.err()
                .println(
                        "error: cannot reach a leader of the control plane ("
                                + cause
                                + "), so this is the local member list, which may be out of date; `kvasir cluster health` has the next step");
        return 1;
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
