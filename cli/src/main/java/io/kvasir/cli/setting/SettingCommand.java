package io.kvasir.cli.setting;

import io.kvasir.cli.option.Connection;
import io.kvasir.cli.terminal.Rollout;
import io.kvasir.cli.terminal.Screen;
import io.kvasir.cli.terminal.TextTable;
import io.kvasir.client.KvasirClient;
import io.kvasir.proto.v1.ChangeSettingsRequest;
import io.kvasir.proto.v1.ListSettingsResponse;
import io.kvasir.proto.v1.SharedSetting;
import io.kvasir.runtime.json.Json;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// The `setting` command, which manages the settings that the cluster holds for all its servers.
@Command(
        name = "setting",
        description = "Manage the settings that all servers share: list, set, reset.",
        mixinStandardHelpOptions = true,
        synopsisSubcommandLabel = "COMMAND")
public final class SettingCommand {
    private final Screen screen;

    public SettingCommand(Screen screen) {
        this.screen = screen;
    }

    @Command(
            name = "list",
            description = "List the shared settings, and the servers that have not applied them.",
            mixinStandardHelpOptions = true)
    int list(
            @Mixin Connection connection,
            @Option(names = "--json", description = "Print JSON, one setting per line.")
                    boolean isJson) {
        ListSettingsResponse listed;
        try (KvasirClient client = connection.open()) {
            listed = client.admin().settings();
        }
        TextTable table = new TextTable(List.of("setting", "servers", "takes effect", "value"));
        for (SharedSetting each : listed.getSettingsList()) {
            Optional<String> value = Optional.of(each.getValue()).filter(_ -> each.hasValue());
            table.row(
                    List.of(
                            each.getKey(),
                            String.join(", ", each.getRolesList()),
                            each.getNeedsRestart() ? "at restart" : "at once",
                            value.orElse("(not set)")));
            if (isJson) {
                screen.out()
                        .println(
                                Json.object()
                                        .put("setting", each.getKey())
                                        .putIfPresent("value", value)
                                        .put("needsRestart", each.getNeedsRestart())
                                        .text());
            }
        }
        if (!isJson) {
            screen.out().print(table.rendered(0));
        }
        Rollout.print(screen, listed.getServersList());
        return 0;
    }

    @Command(
            name = "set",
            description = "Set values for all servers. They override the servers' own settings.",
            mixinStandardHelpOptions = true)
    int set(
            @Mixin Connection connection,
            @Parameters(arity = "1..*", paramLabel = "KEY=VALUE") Map<String, String> values) {
        return change(connection, ChangeSettingsRequest.newBuilder().putAllSet(values));
    }

    @Command(
            name = "reset",
            description = "Return settings to each server's own value, or to the default.",
            mixinStandardHelpOptions = true)
    int reset(
            @Mixin Connection connection,
            @Parameters(arity = "1..*", paramLabel = "KEY") List<String> keys) {
        return change(connection, ChangeSettingsRequest.newBuilder().addAllReset(keys));
    }

    private int change(Connection connection, ChangeSettingsRequest.Builder request) {
        try (KvasirClient client = connection.open()) {
            Rollout.print(screen, client.admin().changeSettings(request.build()).getServersList());
        }
        return 0;
    }
}
