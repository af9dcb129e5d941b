package io.kvasir.cli.machine;

import io.kvasir.cli.option.Connection;
import io.kvasir.cli.option.Output;
import io.kvasir.cli.terminal.Screen;
import io.kvasir.cli.terminal.TextTable;
import io.kvasir.client.KvasirClient;
import io.kvasir.proto.v1.JoinTokenStatus;
import io.kvasir.proto.v1.MachineList;
import io.kvasir.runtime.json.Json;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/// The `machine tokens` command, which lists the valid join tokens.
@Command(
        name = "tokens",
        description = "List the valid join tokens and their creators, without their secrets.",
        mixinStandardHelpOptions = true)
public final class ListTokensCommand implements Callable<Integer> {
    private final Screen screen;

    @Mixin private Connection connection;
    @Mixin private Output output;

    public ListTokensCommand(Screen screen) {
        this.screen = screen;
    }

    @Override
    public Integer call() {
        MachineList list;
        try (KvasirClient client = connection.open()) {
            list = client.admin().machines().list();
        }
        List<JoinTokenStatus> tokens = list.getJoinTokensList();
        screen.out().println(output.isJson() ? json(tokens) : table(tokens));
        if (list.getTokens() > tokens.size()) {
            screen.warn(
                    "the control plane's release cannot list its tokens; it has "
                            + list.getTokens());
        }
        return 0;
    }

    private static String table(List<JoinTokenStatus> tokens) {
        TextTable table = new TextTable(List.of("token", "created", "expires", "by", "access key"));
        for (JoinTokenStatus each : tokens) {
            table.row(
                    List.of(
                            each.getId(),
                            time(each.getCreatedMs()),
                            time(each.getExpiresMs()),
                            each.getUser().isEmpty() ? "(unknown)" : each.getUser(),
                            each.getAccessKeyId()));
        }
        return table.rendered(0).stripTrailing();
    }

    private static String json(List<JoinTokenStatus> tokens) {
        return Json.array(
                        tokens,
                        each ->
                                Json.object()
                                        .put("id", each.getId())
                                        .put("created", time(each.getCreatedMs()))
                                        .put("expires", time(each.getExpiresMs()))
                                        .put("user", each.getUser())
                                        .put("accessKeyId", each.getAccessKeyId()))
                .text();
    }

    private static String time(long ms) {
        return Instant.ofEpochMilli(ms).truncatedTo(ChronoUnit.SECONDS).toString();
    }
}
