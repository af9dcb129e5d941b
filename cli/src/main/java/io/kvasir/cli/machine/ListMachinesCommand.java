package io.kvasir.cli.machine;

import io.kvasir.cli.option.Connection;
import io.kvasir.cli.option.Output;
import io.kvasir.cli.terminal.Screen;
import io.kvasir.cli.terminal.TextTable;
import io.kvasir.client.KvasirClient;
import io.kvasir.proto.v1.MachineStatus;
import io.kvasir.proto.v1.MachineStatus.State;
import io.kvasir.runtime.json.Json;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/// The `machine list` command, which lists the members.
@Command(name = "list", description = "List the machines.", mixinStandardHelpOptions = true)
public final class ListMachinesCommand implements Callable<Integer> {
    private final Screen screen;

    @Mixin private Connection connection;
    @Mixin private Output output;

    public ListMachinesCommand(Screen screen) {
        this.screen = screen;
    }

    @Override
    public Integer call() {
        TextTable table =
                new TextTable(List.of("machine", "host", "state", "control plane", "replicas"));
        List<Json> json = new ArrayList<>();
        try (KvasirClient client = connection.open()) {
            for (MachineStatus each : client.admin().machines().list().getMachinesList()) {
                String state =
                        each.getState() != State.ACTIVE
                                ? each.getState().name().toLowerCase(Locale.ROOT)
                                : each.getAlive() ? "up" : "down";
                if (!isGone(each)) {
                    table.row(
                            List.of(
                                    each.getId(),
                                    each.getHost(),
                                    state,
                                    each.getVoter() ? "voter" : "",
                                    Integer.toString(each.getReplicas())));
                    json.add(
                            Json.object()
                                    .put("id", each.getId())
                                    .put("host", each.getHost())
                                    .put("state", state)
                                    .put("voter", each.getVoter())
                                    .put("replicas", each.getReplicas()));
                }
            }
        }
        screen.out()
                .println(
                        (output.isJson() ? Json.array(json, row -> row).text() : table.rendered(0))
                                .stripTrailing());
        return 0;
    }

    private static boolean isGone(MachineStatus machine) {
        return machine.getState() == State.REMOVED
                && machine.getReplicas() == 0
                && !machine.getVoter();
    }
}
