package io.kvasir.cli.cluster;

import io.kvasir.cli.option.Connection;
import io.kvasir.cli.option.Output;
import io.kvasir.cli.terminal.Screen;
import io.kvasir.cli.terminal.TextTable;
import io.kvasir.client.KvasirClient;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.proto.v1.Zones;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// The `cluster leader-zone` command.
@Command(
        name = "leader-zone",
        description = {"Show or set the zone that should hold the partitions' leaders."},
        mixinStandardHelpOptions = true)
public final class LeaderZoneCommand implements Callable<Integer> {
    private final Screen screen;

    @Mixin private Connection connection;
    @Mixin private Output output;

    @Parameters(
            arity = "0..1",
            paramLabel = "ZONE",
            description = "The zone or region to move the leaders to.")
    private String zone = "";

    @Option(names = "--none", description = "Spread the leaders over all zones.")
    private boolean none;

    public LeaderZoneCommand(Screen screen) {
        this.screen = screen;
    }

    @Override
    public Integer call() {
        if (none && !zone.isEmpty()) {
            throw new InvalidArgumentException("pass either a zone or --none");
        }
        Zones zones;
        try (KvasirClient client = connection.open()) {
            zones =
                    none || !zone.isEmpty()
                            ? client.admin().setLeaderZone(zone)
                            : client.admin().zones();
        }
        if (output.isJson()) {
            screen.out().println(MessageJson.of(zones));
            return 0;
        }
        screen.out()
                .println(
                        zones.getLeaderZone().isEmpty()
                                ? "no leader zone"
                                : "leader zone: " + zones.getLeaderZone());
        TextTable table = new TextTable(List.of("zone", "leaders now"));
        zones.getLeadersMap().forEach((name, count) -> table.row(List.of(name, count.toString())));
        screen.out().print(table.rendered(screen.columns()));
        return 0;
    }
}
