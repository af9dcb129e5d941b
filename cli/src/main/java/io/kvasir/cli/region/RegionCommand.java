package io.kvasir.cli.region;

import io.kvasir.cli.option.Connection;
import io.kvasir.cli.option.Output;
import io.kvasir.cli.terminal.Screen;
import io.kvasir.cli.terminal.TextTable;
import io.kvasir.client.KvasirClient;
import io.kvasir.client.RegionAdmin;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.proto.v1.LinkedRegion;
import io.kvasir.proto.v1.RegionList;
import io.kvasir.proto.v1.UnlinkRegionResponse;
import io.kvasir.runtime.json.Json;
import io.kvasir.runtime.lifecycle.Polling;
import io.kvasir.runtime.settings.Settings;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// The `region` command, which links the clusters of `kvasir start` for global tables.
@Command(
        name = "region",
        description = "Link clusters of `kvasir start` as the regions of global tables.",
        mixinStandardHelpOptions = true,
        synopsisSubcommandLabel = "COMMAND")
public final class RegionCommand {
    private static final String VARIABLE = "KVASIR_REGION_TOKEN";
    private static final int TOKEN_BYTES_MAX = 4096;

    /// Longer than a call to an address that drops all packets.
    private static final Duration CONTACT_MAX = Duration.ofSeconds(25);

    private static final Duration POLL = Duration.ofMillis(300);

    private final Screen screen;

    public RegionCommand(Screen screen) {
        this.screen = screen;
    }

    @Command(
            name = "token",
            description =
                    "Print a token for `kvasir region link` on one other cluster. That cluster can then create replicas here, and read and write the tables that it shares.",
            mixinStandardHelpOptions = true)
    void token(
            @Mixin Connection connection,
            @Option(
                            names = "--valid-for",
                            paramLabel = "DURATION",
                            defaultValue = "1h",
                            description = "From 1s to 168h (default: 1h).")
                    String validFor,
            @Option(
                            names = "--region",
                            paramLabel = "REGION",
                            defaultValue = "",
                            description =
                                    "Link only this region. Required for one that was unlinked by force.")
                    String region) {
        Duration validity =
                Settings.load(Optional.empty(), Map.of(), Map.of("valid-for", validFor))
                        .duration("valid-for", Duration.ZERO);
        try (KvasirClient client = connection.open()) {
            screen.out().println(client.admin().regions().createToken(validity, region));
        }
    }

    @Command(
            name = "revoke-tokens",
            description = "Revoke all unused region tokens.",
            mixinStandardHelpOptions = true)
    void revokeTokens(@Mixin Connection connection) {
        try (KvasirClient client = connection.open()) {
            client.admin().regions().revokeTokens();
        }
        screen.out().println("all region tokens are revoked");
    }

    @Command(
            name = "link",
            description = {
                "Link this cluster and the one that printed a token, in both directions.",
                "The token comes from --token-file, else the variable "
                        + VARIABLE
                        + ", else standard input."
            },
            mixinStandardHelpOptions = true)
    int link(
            @Mixin Connection connection,
            @Option(
                            names = "--token-file",
                            paramLabel = "FILE",
                            description = "A file with the output of `kvasir region token`.")
                    @Nullable Path file,
            @Option(
                            names = "--region",
                            paramLabel = "REGION",
                            defaultValue = "",
                            description =
                                    "The region that the token must be from. Required for one that was unlinked by force.")
                    String expected,
            // Without it, the error for an unexpected argument would repeat the token.
            @Parameters(arity = "0..*", hidden = true) @Nullable List<String> arguments)
            throws IOException {
        if (arguments != null) {
            throw new InvalidArgumentException(
                    "other users can read arguments; pass the token on standard input, with --token-file or in "
                            + VARIABLE);
        }
        String token = token(file);
        try (KvasirClient client = connection.open()) {
            RegionAdmin regions = client.admin().regions();
            String region = regions.link(token, expected);
            Polling.until(() -> problem(regions, region).isEmpty(), POLL, CONTACT_MAX);
            String problem = problem(regions, region);
            if (!problem.isEmpty()) {
                screen.warn(
                        "the link is stored, but does not work yet: "
                                + problem
                                + ". Each region must reach the other's gRPC ports; see --region-address of `kvasir start`, and `kvasir region list`");
                return 1;
            }
            screen.out()
                    .printf(
                            "%s and %s are linked; replicate a table with: kvasir table replica add TABLE %2$s%n",
                            regions.list().getLocal(), region);
            return 0;
        }
    }

    private String token(@Nullable Path file) throws IOException {
        if (file != null) {
            try (InputStream in = Files.newInputStream(file)) {
                return new String(in.readNBytes(TOKEN_BYTES_MAX), StandardCharsets.UTF_8);
            }
        }
        String variable = System.getenv().getOrDefault(VARIABLE, "");
        if (!variable.isEmpty()) {
            return variable;
        }
        if (!Screen.isInputTerminal()) {
            return new String(System.in.readNBytes(TOKEN_BYTES_MAX), StandardCharsets.UTF_8);
        }
        screen.err().print("Token from `kvasir region token` on the other cluster: ");
        screen.err().flush();
        return Objects.requireNonNullElse(
                new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8))
                        .readLine(),
                "");
    }

    private static String problem(RegionAdmin regions, String region) {
        return regions.list().getRegionsList().stream()
                .filter(each -> each.getName().equals(region))
                .map(LinkedRegion::getProblem)
                .findFirst()
                .orElse("this machine does not have it");
    }

    @Command(
            name = "list",
            description = "List the linked regions, and whether each link works.",
            mixinStandardHelpOptions = true)
    void list(@Mixin Connection connection, @Mixin Output output) {
        RegionList list;
        try (KvasirClient client = connection.open()) {
            list = client.admin().regions().list();
        }
        if (output.isJson()) {
            screen.out().println(json(list).text().stripTrailing());
            return;
        }
        TextTable table = new TextTable(List.of("region", "link", "tables", "addresses"));
        table.row(List.of(list.getLocal(), "this cluster", "", ""));
        for (LinkedRegion each : list.getRegionsList()) {
            table.row(
                    List.of(
                            each.getName(),
                            state(each),
                            Integer.toString(each.getTables()),
                            String.join(", ", each.getAddressesList())));
        }
        screen.out().println(table.rendered(0).stripTrailing());
        list.getRegionsList().stream()
                .filter(each -> !each.getProblem().isEmpty())
                .forEach(each -> screen.warn(each.getName() + ": " + each.getProblem()));
    }

    private static String state(LinkedRegion region) {
        return !region.getProblem().isEmpty() ? "down" : region.getRotating() ? "rotating" : "up";
    }

    private static Json json(RegionList list) {
        return Json.object()
                .put("local", list.getLocal())
                .put("tokens", list.getTokens())
                .put(
                        "regions",
                        Json.array(
                                list.getRegionsList(),
                                each ->
                                        Json.object()
                                                .put("name", each.getName())
                                                .put("link", state(each))
                                                .put("problem", each.getProblem())
                                                .put("tables", each.getTables())
                                                .put(
                                                        "addresses",
                                                        Json.of(
                                                                List.copyOf(
                                                                        each
                                                                                .getAddressesList())))));
    }

    @Command(
            name = "unlink",
            description = "Remove the link to a region, on both sides. It deletes no data.",
            mixinStandardHelpOptions = true)
    void unlink(
            @Mixin Connection connection,
            @Option(
                            names = "--force",
                            description =
                                    "Lock the region out at once, even if it is unreachable or tables still replicate to it.")
                    boolean force,
            @Parameters(paramLabel = "REGION", description = "A name from `kvasir region list`.")
                    String region) {
        UnlinkRegionResponse done;
        try (KvasirClient client = connection.open()) {
            done = client.admin().regions().unlink(region, force);
        }
        screen.out().println(region + (done.getRemoved() ? " is unlinked" : " was not linked"));
        if (!done.getRemoteProblem().isEmpty()) {
            screen.warn(
                    "if %s still runs, unlink this region there too: %s"
                            .formatted(region, done.getRemoteProblem()));
        }
        if (done.getTables() > 0) {
            screen.warn(
                    "tables with a replica in %s: %d. They keep their tombstones until you link it again, or run `kvasir table replica remove TABLE %1$s --force`"
                            .formatted(region, done.getTables()));
        }
    }
}
