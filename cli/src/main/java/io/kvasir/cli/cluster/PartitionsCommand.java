package io.kvasir.cli.cluster;

import io.kvasir.cli.option.Connection;
import io.kvasir.cli.option.Output;
import io.kvasir.cli.terminal.Figures;
import io.kvasir.cli.terminal.Screen;
import io.kvasir.cli.terminal.TextTable;
import io.kvasir.client.ClusterAdmin;
import io.kvasir.client.KvasirClient;
import io.kvasir.model.Bytes;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.proto.ItemCodec;
import io.kvasir.proto.v1.PartitionStatus;
import io.kvasir.proto.v1.Scrub;
import io.kvasir.runtime.json.Json;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// The `partitions` command, which lists partitions.
@Command(
        name = "partitions",
        description =
                "List partitions: key range, size, load, replicas, and what blocks a split,"
                        + " merge or move.",
        mixinStandardHelpOptions = true)
public final class PartitionsCommand implements Callable<Integer> {
    private static final int HOT_SHOWN = 20;

    private final Screen screen;

    @Mixin private Connection connection;
    @Mixin private Output output;

    @Option(names = "--hot", description = "Show only the 20 busiest, busiest first.")
    private boolean hot;

    @Option(
            names = "--why",
            paramLabel = "ID",
            description =
                    "Show one partition, such as p7, with all reasons why it is not split,"
                            + " merged or moved.")
    private @Nullable String why;

    public PartitionsCommand(Screen screen) {
        this.screen = screen;
    }

    @Override
    public Integer call() {
        List<PartitionStatus> partitions;
        try (KvasirClient client = connection.open()) {
            if (why != null) {
                return explain(client.admin(), why);
            }
            partitions = client.describeCluster().getPartitionsList();
        }
        List<PartitionStatus> shown =
                hot
                        ? partitions.stream()
                                .sorted(
                                        Comparator.comparingDouble(PartitionsCommand::load)
                                                .reversed())
                                .limit(HOT_SHOWN)
                                .toList()
                        : partitions.stream()
                                .sorted(Comparator.comparing(PartitionsCommand::start))
                                .toList();
        if (output.isJson()) {
            screen.out().println(Json.array(shown, PartitionsCommand::json).text());
        } else {
            print(shown);
        }
        return 0;
    }

    private int explain(ClusterAdmin admin, String id) {
        PartitionStatus status =
                admin.explain(PartitionCommand.id(id))
                        .orElseThrow(
                                () -> new InvalidArgumentException("partition not found: " + id));
        if (output.isJson()) {
            screen.out().println(json(status).text());
            return 0;
        }
        print(List.of(status.toBuilder().clearWhyNot().build()));
        screen.out().println();
        status.getWhyNotList().forEach(screen.out()::println);
        return 0;
    }

    private void print(List<PartitionStatus> shown) {
        TextTable table =
                new TextTable(
                        List.of(
                                "partition",
                                "epoch",
                                "from",
                                "to",
                                "size",
                                "reads",
                                "writes",
                                "leader",
                                "replicas",
                                "last scrub",
                                "why not"));
        for (PartitionStatus each : shown) {
            var partition = each.getPartition();
            table.row(
                    List.of(
                            "p" + partition.getId(),
                            Long.toString(partition.getEpoch()),
                            hex(start(each)),
                            hex(ItemCodec.fromWire(partition.getRange().getEnd())),
                            Figures.bytes(each.getStoredBytes()),
                            Figures.rate(each.getReadUnits()),
                            Figures.rate(each.getWriteUnits()),
                            partition.getLeader(),
                            String.join(
                                    " ",
                                    partition.getReplicasList().stream()
                                            .map(PartitionsCommand::node)
                                            .toList()),
                            text(each.getScrub()),
                            String.join("; ", each.getWhyNotList())));
        }
        screen.out().print(table.rendered(screen.columns()));
    }

    private static Json json(PartitionStatus status) {
        var partition = status.getPartition();
        return Json.object()
                .put("id", "p" + partition.getId())
                .put("epoch", partition.getEpoch())
                .put("start", start(status).toString())
                .put("end", ItemCodec.fromWire(partition.getRange().getEnd()).toString())
                .put("storedBytes", status.getStoredBytes())
                .put("readUnits", status.getReadUnits())
                .put("writeUnits", status.getWriteUnits())
                .put("leader", partition.getLeader())
                .put("replicas", partition.getReplicasList())
                .put("whyNot", status.getWhyNotList())
                .putIf(status.hasScrub(), "scrub", json(status.getScrub()));
    }

    private static Json json(Scrub scrub) {
        return Json.object()
                .put("result", result(scrub))
                .putIf(scrub.getFinishedMs() != 0, "finished", finished(scrub))
                .put("suspects", scrub.getSuspectsList())
                .put("pending", scrub.getPending());
    }

    private static String text(Scrub scrub) {
        return result(scrub)
                + (scrub.getSuspectsCount() == 0 ? "" : " " + scrub.getSuspectsList())
                + (scrub.getFinishedMs() == 0 ? "" : " " + finished(scrub))
                + (scrub.getPending() ? ", pending" : "");
    }

    private static String result(Scrub scrub) {
        return scrub.getFinishedMs() == 0 ? "NONE" : scrub.getResult().name();
    }

    private static String finished(Scrub scrub) {
        return Instant.ofEpochSecond(scrub.getFinishedMs() / 1000).toString();
    }

    private static double load(PartitionStatus status) {
        return status.getReadUnits() + status.getWriteUnits();
    }

    private static Bytes start(PartitionStatus status) {
        return ItemCodec.fromWire(status.getPartition().getRange().getStart());
    }

    private static String hex(Bytes key) {
        return key.isEmpty() ? "-" : key.toString();
    }

    private static String node(String replica) {
        return replica.substring(0, replica.indexOf('.'));
    }
}
