package io.kvasir.cli.server;

import io.kvasir.cli.option.Connection;
import io.kvasir.cli.option.Output;
import io.kvasir.cli.terminal.Screen;
import io.kvasir.cli.terminal.TextTable;
import io.kvasir.client.KvasirClient;
import io.kvasir.control.app.ControlPlaneConfig;
import io.kvasir.launcher.Server;
import io.kvasir.machine.EarlierServers;
import io.kvasir.proto.tls.Role;
import io.kvasir.proto.v1.ChangeControlPlaneRequest;
import io.kvasir.proto.v1.ControlPlaneMember;
import io.kvasir.runtime.json.Json;
import io.kvasir.runtime.json.JsonObject;
import io.kvasir.runtime.tls.Exposure;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/// The `control-plane` command, which runs one control plane or administers the voters.
@Command(
        name = "control-plane",
        description =
                "Run a control plane, which manages nodes, tables and the partition map; or list, add or remove one.",
        mixinStandardHelpOptions = true)
public final class ControlPlaneCommand extends ServerCommand<ControlPlaneConfig> {
    public ControlPlaneCommand(Screen screen) {
        super(screen, Server.CONTROL_PLANE);
    }

    @Override
    Exposure exposure(ControlPlaneConfig config) {
        return config.exposure();
    }

    @Override
    void requireNoEarlierServers(ControlPlaneConfig config) throws IOException {
        List<String> peers = config.peers().stream().map(peer -> peer.grpcAddress()).toList();
        requireNone(
                new EarlierServers(EarlierServers.ofControlPlane(config.data()), peers),
                config.tls(),
                Role.MEMBER);
    }

    @Override
    Optional<Path> dataDirectory(ControlPlaneConfig config) {
        return Optional.of(config.data());
    }

    @Command(name = "list", description = "List the voters.", mixinStandardHelpOptions = true)
    void list(@Mixin Connection connection, @Mixin Output output) {
        TextTable table = new TextTable(List.of("voter", "address", "state"));
        List<Json> json = new ArrayList<>();
        try (KvasirClient client = connection.open()) {
            for (ControlPlaneMember voter : client.describeCluster().getControlPlanesList()) {
                // Only a control plane that responds has a TLS status.
                String state = voter.getLeader() ? "leader" : voter.hasTls() ? "follower" : "down";
                table.row(List.of(voter.getId(), voter.getAddress(), state));
                JsonObject row = Json.object().put("id", voter.getId());
                json.add(row.put("address", voter.getAddress()).put("state", state));
            }
        }
        String text = output.isJson() ? Json.array(json, row -> row).text() : table.rendered(0);
        screen.out().println(text.stripTrailing());
    }

    @Command(
            name = "add",
            description = "Add a voter. Only for separate servers.",
            mixinStandardHelpOptions = true)
    void add(
            @Mixin Connection connection,
            @Parameters(paramLabel = "ID", description = "A running control plane.") String id) {
        change(connection, ChangeControlPlaneRequest.newBuilder().setAdd(id));
        screen.out().println(id + " is a voter; add it to the settings of all servers");
    }

    @Command(
            name = "remove",
            description = "Remove a voter. Only for separate servers.",
            mixinStandardHelpOptions = true)
    void remove(
            @Mixin Connection connection,
            @Parameters(paramLabel = "ID", description = "The voter's ID.") String id) {
        change(connection, ChangeControlPlaneRequest.newBuilder().setRemove(id));
        screen.out().println(id + " is removed; stop it, and delete it from all settings");
    }

    private static void change(Connection connection, ChangeControlPlaneRequest.Builder request) {
        try (KvasirClient client = connection.open()) {
            client.admin().changeControlPlane(request.build());
        }
    }
}
