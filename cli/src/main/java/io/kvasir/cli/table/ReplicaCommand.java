package io.kvasir.cli.table;

import io.grpc.Deadline;
import io.kvasir.archive.json.JsonFormat;
import io.kvasir.archive.json.JsonItems;
import io.kvasir.cli.option.Confirmation;
import io.kvasir.cli.option.Connection;
import io.kvasir.cli.option.Output;
import io.kvasir.cli.option.WaitLimit;
import io.kvasir.cli.terminal.ProgressDisplay;
import io.kvasir.cli.terminal.Screen;
import io.kvasir.cli.terminal.TextTable;
import io.kvasir.client.KvasirClient;
import io.kvasir.client.TableNotFoundException;
import io.kvasir.client.TableReplicas;
import io.kvasir.model.Plural;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.proto.ItemCodec;
import io.kvasir.proto.v1.CheckReplicasResponse;
import io.kvasir.proto.v1.ReplicaDifference;
import io.kvasir.proto.v1.ReplicasResponse;
import io.kvasir.proto.v1.TableReplica;
import io.kvasir.runtime.json.Json;
import java.io.IOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// The `table replica` command, which manages the regions of a global table.
@Command(
        name = "replica",
        description =
                "Manage a global table's replicas in other regions: add, remove, list, check.",
        mixinStandardHelpOptions = true,
        synopsisSubcommandLabel = "COMMAND")
public final class ReplicaCommand {
    private static final Duration POLL = Duration.ofMillis(200);

    private static final String NO_WAIT = "Return once the change is accepted.";

    private final Screen screen;

    public ReplicaCommand(Screen screen) {
        this.screen = screen;
    }

    @Command(
            name = "add",
            description = {
                "Replicate a table to other regions, and wait until they have all items.",
                "Every region then accepts writes, and the last writer wins."
            },
            mixinStandardHelpOptions = true)
    int add(
            @Mixin Connection connection,
            @Mixin WaitLimit limit,
            @Mixin Output output,
            @Parameters(index = "0", paramLabel = "TABLE") String table,
            @Parameters(index = "1..*", arity = "1..*", paramLabel = "REGION") List<String> regions,
            @Option(
                            names = "--strong",
                            description =
                                    "Make the table strongly consistent instead, on one cluster"
                                            + " that is stretched over the regions.")
                    boolean strong,
            @Option(names = "--no-wait", description = NO_WAIT) boolean noWait)
            throws IOException, InterruptedException {
        try (KvasirClient client = connection.open()) {
            TableReplicas replicas = client.replicas(table);
            Deadline end = limit.start();
            ReplicasResponse state =
                    strong ? replicas.addStrong(regions) : ReplicasResponse.getDefaultInstance();
            List<String> awaited =
                    strong
                            ? state.getReplicasList().stream().map(TableReplica::getRegion).toList()
                            : regions;
            for (String region : awaited) {
                if (!strong) {
                    state = replicas.add(region);
                }
                if (!noWait) {
                    state = await(replicas, state, region, ReplicaCommand::isCreating, end);
                    if (find(state, region).filter(ReplicaCommand::isCreating).isPresent()) {
                        return WaitLimit.exceeded(screen, "the copy to " + region);
                    }
                    if (find(state, region)
                            .filter(each -> each.getState() == TableReplica.State.ACTIVE)
                            .isEmpty()) {
                        screen.err()
                                .println(
                                        "error: the replica in "
                                                + region
                                                + " was removed before it became active");
                        return 1;
                    }
                }
            }
            return print(output, state);
        }
    }

    @Command(
            name = "remove",
            description = "Delete a table in a region, once the other regions have all its writes.",
            mixinStandardHelpOptions = true)
    int remove(
            @Mixin Connection connection,
            @Mixin Output output,
            @Mixin Confirmation confirmation,
            @Mixin WaitLimit limit,
            @Parameters(index = "0", paramLabel = "TABLE") String table,
            @Parameters(
                            index = "1..*",
                            arity = "1..*",
                            paramLabel = "REGION",
                            description = "One region, or all others of a strong table.")
                    List<String> regions,
            @Option(
                            names = "--force",
                            description =
                                    "Remove a lost region without contacting it. Its writes"
                                            + " that reached no other region are lost.")
                    boolean force,
            @Option(names = "--no-wait", description = NO_WAIT) boolean noWait)
            throws IOException, InterruptedException {
        if (force && regions.size() > 1) {
            throw new InvalidArgumentException("--force removes one region at a time");
        }
        String prompt =
                "Remove the replica of "
                        + table
                        + " in "
                        + String.join(", ", regions)
                        + (force ? ", and lose its unreplicated writes?" : "?");
        try (KvasirClient client = connection.open()) {
            if (!confirmation.isGiven(screen, prompt)) {
                return 1;
            }
            TableReplicas replicas = client.replicas(table);
            Deadline end = limit.start();
            ReplicasResponse state =
                    force
                            ? replicas.removeLost(regions.getFirst())
                            : replicas.remove(regions.toArray(String[]::new));
            if (!noWait) {
                state = await(replicas, state, regions.getFirst(), _ -> true, end);
                if (find(state, regions.getFirst()).isPresent()) {
                    return WaitLimit.exceeded(screen, "the removal of " + regions.getFirst());
                }
            }
            return print(output, state);
        }
    }

    /// Waits while the region is listed and its replica is pending, at most until the deadline.
    private ReplicasResponse await(
            TableReplicas replicas,
            ReplicasResponse first,
            String region,
            Predicate<TableReplica> isPending,
            Deadline end)
            throws IOException, InterruptedException {
        AtomicReference<String> line = new AtomicReference<>("");
        Set<String> shown = new HashSet<>(Set.of(""));
        return ProgressDisplay.showing(
                screen,
                () -> "waiting for " + region + ": " + line,
                () -> {
                    ReplicasResponse state = first;
                    while (find(state, region).filter(isPending).isPresent() && !end.isExpired()) {
                        line.set(TableStatus.shown(find(state, region).orElseThrow()));
                        // Show the errors of all regions, because any of them can block the change.
                        for (TableReplica each : state.getReplicasList()) {
                            if (shown.add(each.getError())) {
                                String job = "replication with " + each.getRegion();
                                ProgressDisplay.warnOfJob(screen, job, true, each.getError());
                            }
                        }
                        Thread.sleep(POLL);
                        try {
                            state = replicas.list();
                        } catch (TableNotFoundException removedHere) {
                            state = ReplicasResponse.getDefaultInstance();
                        }
                    }
                    return state;
                });
    }

    private static boolean isCreating(TableReplica replica) {
        return replica.getState() == TableReplica.State.CREATING;
    }

    private static Optional<TableReplica> find(ReplicasResponse state, String region) {
        return state.getReplicasList().stream()
                .filter(each -> each.getRegion().equals(region))
                .findFirst();
    }

    @Command(
            name = "list",
            description =
                    "Show a table's regions, with this region's lag behind each, and the conflicts.",
            mixinStandardHelpOptions = true)
    int list(
            @Mixin Connection connection,
            @Mixin Output output,
            @Parameters(paramLabel = "TABLE") String table) {
        try (KvasirClient client = connection.open()) {
            return print(output, client.replicas(table).list());
        }
    }

    private int print(Output output, ReplicasResponse state) {
        if (output.isJson()) {
            screen.out().println(TableJson.of(state).text());
        } else if (state.getReplicasCount() == 0) {
            screen.out().println("no replicas");
        } else {
            TextTable rows =
                    new TextTable(List.of("region", "replica (" + TableStatus.mode(state) + ")"));
            state.getReplicasList()
                    .forEach(each -> TableStatus.addRows(rows, each.getRegion(), each));
            screen.out().print(rows.rendered(0));
        }
        return 0;
    }

    @Command(
            name = "check",
            description = {
                "Compare all items between the regions, while the table is in use.",
                "The exit status is 1 if items differ. Writes that may still be in flight are"
                        + " counted separately."
            },
            mixinStandardHelpOptions = true)
    int check(
            @Mixin Connection connection,
            @Mixin Output output,
            @Parameters(paramLabel = "TABLE") String table)
            throws IOException, InterruptedException {
        AtomicLong compared = new AtomicLong();
        long start = System.nanoTime();
        try (KvasirClient client = connection.open()) {
            CheckReplicasResponse result =
                    ProgressDisplay.during(
                            screen,
                            () -> CountCommand.progress(compared.get(), start),
                            () ->
                                    client.replicas(table)
                                            .check(sum ->
                                                    compared.set(
                                                            sum.getEqual()
                                                                    + sum.getInFlight()
                                                                    + sum.getDifferent())));
            if (output.isJson()) {
                screen.out().println(json(result, output).text());
            } else {
                printDifferences(result);
            }
            return result.getDifferent() == 0 ? 0 : 1;
        }
    }

    private void printDifferences(CheckReplicasResponse result) {
        TextTable rows =
                new TextTable(
                        Stream.concat(
                                        Stream.of("key"),
                                        result.getRegionsList().stream()
                                                .map(region -> "version in " + region))
                                .toList());
        for (ReplicaDifference difference : result.getDifferencesList()) {
            String key = JsonItems.write(ItemCodec.fromWire(difference.getKey()), JsonFormat.PLAIN);
            rows.row(
                    Stream.concat(
                                    Stream.of(key),
                                    difference.getVersionsList().stream()
                                            .map(version ->
                                                    version == 0 ? "absent" : version.toString()))
                            .toList());
        }
        if (result.getDifferencesCount() > 0) {
            screen.out().print(rows.rendered(0));
        }
        screen.out()
                .printf(
                        Locale.ROOT,
                        "compared %s: %s equal, %d in flight, %d different%n",
                        String.join(", ", result.getRegionsList()),
                        Plural.of(result.getEqual(), "item"),
                        result.getInFlight(),
                        result.getDifferent());
    }

    private static Json json(CheckReplicasResponse result, Output output) {
        return Json.object()
                .put("regions", result.getRegionsList())
                .put("equal", result.getEqual())
                .put("inFlight", result.getInFlight())
                .put("different", result.getDifferent())
                .put(
                        "differences",
                        Json.array(result.getDifferencesList(), each -> json(each, output)));
    }

    /// Versions are strings, because they exceed the precision of many JSON readers.
    private static Json json(ReplicaDifference difference, Output output) {
        return Json.object()
                .put("key", output.json(difference.getKey()))
                .put("versions", Json.array(difference.getVersionsList(), Object::toString));
    }
}
