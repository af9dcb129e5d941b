package io.kvasir.cli.stream;

import io.kvasir.cli.option.Connection;
import io.kvasir.cli.terminal.Screen;
import io.kvasir.cli.terminal.TextTable;
import io.kvasir.client.GroupDescription;
import io.kvasir.client.KvasirClient;
import io.kvasir.runtime.json.Json;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// The `stream groups` command, which lists a table's consumer groups and their lag.
@Command(
        name = "groups",
        description = {
            "List a table's consumer groups and their lag.",
            "The lag is the age of the oldest change that a group has not processed."
        },
        mixinStandardHelpOptions = true)
public final class GroupsCommand implements Callable<Integer> {
    private static final double MILLIS_PER_SECOND = 1000;

    private final Screen screen;
    @Mixin private Connection connection;

    @Parameters(paramLabel = "TABLE")
    private String table;

    @Option(names = "--json", description = "Print JSON, one group per line.")
    private boolean json;

    public GroupsCommand(Screen screen) {
        this.screen = screen;
    }

    @Override
    public Integer call() {
        List<GroupDescription> groups;
        try (KvasirClient client = connection.open()) {
            groups = client.listGroups(table);
        }
        if (json) {
            groups.forEach(group -> screen.out().println(json(group).text()));
        } else if (groups.isEmpty()) {
            screen.err()
                    .println(
                            "table "
                                    + table
                                    + " has no consumer groups; `kvasir stream run` creates one");
        } else {
            TextTable rows =
                    new TextTable(
                            List.of("group", "lag", "shards behind", "batches leased", "state"));
            groups.forEach(group -> rows.row(cells(group)));
            screen.out().print(rows.rendered(screen.columns()));
        }
        return 0;
    }

    private static List<String> cells(GroupDescription group) {
        return List.of(
                group.name(),
                String.format(Locale.ROOT, "%,.1f s", group.lag().toMillis() / MILLIS_PER_SECOND),
                String.valueOf(group.shardsBehind()),
                String.valueOf(group.batchesLeased()),
                (group.shardsBehind() == 0 ? "caught up" : "behind")
                        + (group.hasGap() ? ", may have missed changes" : ""));
    }

    private static Json json(GroupDescription group) {
        return Json.object()
                .put("group", group.name())
                .put("lagMs", group.lag().toMillis())
                .put("shardsBehind", group.shardsBehind())
                .put("batchesLeased", group.batchesLeased())
                .put("gap", group.hasGap());
    }
}
