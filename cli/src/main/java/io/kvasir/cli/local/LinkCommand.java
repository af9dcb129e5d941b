package io.kvasir.cli.local;

import io.kvasir.cli.server.UntilStopped;
import io.kvasir.cli.terminal.Screen;
import io.kvasir.cli.terminal.TextTable;
import io.kvasir.launcher.RegionLinks;
import io.kvasir.launcher.RegionLinks.Link;
import io.kvasir.model.error.InvalidArgumentException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ScopeType;

/// The `link` command, which injects faults between the regions of `dev` and `local`.
@Command(
        name = "link",
        description = "Cut, heal and delay the links between the regions of `dev` or `local`.",
        mixinStandardHelpOptions = true,
        synopsisSubcommandLabel = "COMMAND")
public final class LinkCommand {
    private static final List<Path> DEFAULT_DIRECTORIES =
            List.of(Path.of("data"), Path.of(".kvasir/local"));
    private static final String REGIONS =
            "Two regions for their link, one for all its links, none for all links.";

    private final Screen screen;

    @Option(
            names = {"--dir", "--data"},
            scope = ScopeType.INHERIT,
            paramLabel = "DIR",
            description = "The cluster directory (default: data or .kvasir/local, whichever runs).")
    private @Nullable Path directory;

    public LinkCommand(Screen screen) {
        this.screen = screen;
    }

    @Command(
            name = "cut",
            description = "Cut links. Each region keeps serving its own clients.",
            mixinStandardHelpOptions = true)
    int cut(
            @Parameters(arity = "0..2", paramLabel = "REGION", description = REGIONS)
                    String @Nullable [] regions) {
        running().cut(regions == null ? new String[0] : regions);
        return list();
    }

    @Command(name = "heal", description = "Reconnect links.", mixinStandardHelpOptions = true)
    int heal(
            @Parameters(arity = "0..2", paramLabel = "REGION", description = REGIONS)
                    String @Nullable [] regions) {
        running().heal(regions == null ? new String[0] : regions);
        return list();
    }

    @Command(
            name = "delay",
            description = "Set the one-way delay of all links.",
            mixinStandardHelpOptions = true)
    int delay(@Parameters(paramLabel = "DURATION", description = "0ms to 2s.") String delay) {
        running().delay(RegionLinks.parseDelay(delay));
        return list();
    }

    @Command(name = "list", description = "Show the links.", mixinStandardHelpOptions = true)
    int list() {
        TextTable table = new TextTable(List.of("between", "and", "state", "one-way delay"));
        running().links().stream()
                .filter(link -> link.from().compareTo(link.to()) > 0)
                .map(LinkCommand::row)
                .distinct()
                .forEach(table::row);
        screen.out().print(table.rendered(screen.columns()));
        return 0;
    }

    private static List<String> row(Link link) {
        return List.of(
                link.from(),
                link.to(),
                link.isCut() ? "cut" : "connected",
                link.delayMillis() + " ms");
    }

    @Command(
            name = "serve",
            hidden = true,
            description = "Run the proxies for `local up`.",
            mixinStandardHelpOptions = true)
    int serve() throws IOException, InterruptedException {
        UntilStopped.run(new RegionLinks(directories().getLast()).serve(), () -> {});
        return 0;
    }

    private List<Path> directories() {
        return directory == null ? DEFAULT_DIRECTORIES : List.of(directory);
    }

    private RegionLinks running() {
        List<RegionLinks> running =
                directories().stream()
                        .map(RegionLinks::new)
                        .filter(links -> links.server().isPresent())
                        .toList();
        if (running.size() > 1) {
            throw new InvalidArgumentException(
                    "both data and .kvasir/local have running regions; choose one with --dir");
        }
        if (running.isEmpty()) {
            throw new InvalidArgumentException(
                    "no regions are running in "
                            + directories().stream()
                                    .map(Path::toString)
                                    .collect(Collectors.joining(" or "))
                            + "; pass their directory with --dir, or start some with: kvasir dev --regions 2");
        }
        return running.getFirst();
    }
}
