package io.kvasir.cli.cluster;

import io.kvasir.cli.option.Connection;
import io.kvasir.cli.option.Output;
import io.kvasir.cli.terminal.Screen;
import io.kvasir.client.KvasirClient;
import io.kvasir.model.Plural;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.proto.v1.DamagedRange;
import io.kvasir.proto.v1.PartitionRecovery;
import io.kvasir.proto.v1.RecoverPartitionsRequest;
import io.kvasir.proto.v1.RecoverPartitionsResponse;
import io.kvasir.proto.v1.Salvage;
import java.io.IOException;
import java.io.PrintStream;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// The `partition recover` command, which replaces partitions that have lost their quorum.
@Command(
        name = "recover",
        description = {
            "Continue partitions that have lost their quorum for good from their best replicas.",
            "Damaged replicas are salvaged.",
            "Acknowledged writes may be lost. See docs/DISASTER-RECOVERY.md."
        },
        mixinStandardHelpOptions = true)
public final class RecoverPartitionCommand implements Callable<Integer> {
    private static final Duration POLL = Duration.ofSeconds(1);

    private final Screen screen;

    @Mixin private Connection connection;
    @Mixin private Output output;

    @Parameters(paramLabel = "ID", description = "The partitions, such as p7.")
    private List<String> partitions = new ArrayList<>();

    @Option(names = "--all", description = "All partitions without a quorum.")
    private boolean all;

    @Option(
            names = "--accept-data-loss",
            description = "Recover, instead of only showing what may be lost.")
    private boolean accepted;

    @Option(
            names = "--allow-empty",
            description = "Also give up the keys of which no replica survives.")
    private boolean allowEmpty;

    public RecoverPartitionCommand(Screen screen) {
        this.screen = screen;
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (all != partitions.isEmpty()) {
            throw new InvalidArgumentException("pass either partition IDs or --all");
        }
        List<Long> ids = partitions.stream().map(PartitionCommand::id).toList();
        try (KvasirClient client = connection.open()) {
            RecoverPartitionsResponse plan = plan(client, ids);
            List<PartitionRecovery> lost = plan.getPartitionsList();
            if (output.isJson()) {
                screen.out().println(MessageJson.of(plan));
            } else {
                lost.forEach(each -> print(each, screen.out()));
            }
            if (lost.isEmpty()) {
                screen.err().println("no partition has lost its quorum");
                return 0;
            }
            boolean empties = lost.stream().anyMatch(RecoverPartitionCommand::empties);
            if (!accepted || (empties && !allowEmpty)) {
                screen.err()
                        .println(
                                "nothing was changed. "
                                        + advice(lost)
                                        + (empties ? " --allow-empty" : ""));
                return accepted ? 1 : 0;
            }
            var _ =
                    client.admin()
                            .recoverPartitions(
                                    RecoverPartitionsRequest.newBuilder()
                                            .addAllConfirmed(lost)
                                            .build());
        }
        screen.err().println("replaced under new IDs; next: kvasir cluster health");
        return 0;
    }

    /// Whether some of a partition's keys would continue without their items.
    public static boolean empties(PartitionRecovery lost) {
        return lost.getSurvivor().isEmpty() || lost.getPartial();
    }

    private RecoverPartitionsResponse plan(KvasirClient client, List<Long> ids)
            throws IOException, InterruptedException {
        var request = RecoverPartitionsRequest.newBuilder().addAllPartitions(ids).build();
        for (boolean first = true; ; first = false) {
            RecoverPartitionsResponse plan = client.admin().recoverPartitions(request);
            if (plan.getPartitionsList().stream().noneMatch(PartitionRecovery::getSurveying)) {
                return plan;
            }
            List<String> failures =
                    plan.getPartitionsList().stream()
                            .flatMap(each -> each.getSurveyFailuresList().stream())
                            .toList();
            if (!failures.isEmpty()) {
                throw new IOException(
                        String.join("; ", failures)
                                + ". Correct that, stop the node to do without its replica, or pass the IDs of other partitions");
            }
            if (first) {
                screen.err().println("waiting while nodes read their damaged replicas");
            }
            Thread.sleep(POLL);
        }
    }

    private static String advice(List<PartitionRecovery> lost) {
        return (lost.stream().anyMatch(PartitionRecovery::hasSalvage)
                        ? "Start any stopped node first. To continue with what is readable"
                        : "Starting the lost nodes loses no data. If they are gone for good")
                + ", pass --accept-data-loss";
    }

    private static void print(Salvage salvage, PrintStream out) {
        out.println(
                salvage.getStoreLost()
                        ? "  it is damaged: ALL items are lost, except those in its log"
                        : "  it is damaged: about %s and %s are unreadable, and the rest is salvaged"
                                .formatted(
                                        Plural.of(salvage.getUnreadableRecords(), "record"),
                                        Plural.of(
                                                salvage.getUnreadableLogEntries(),
                                                "log entry",
                                                "log entries")));
        salvage.getLaggingNodesList()
                .forEach(node ->
                        out.println(
                                "  not used: the sound replica on " + node + ", which lacks more"));
        for (DamagedRange range : salvage.getRangesList()) {
            out.printf(
                    "  lost or stale: items in [%s, %s) of %s%n",
                    range.getStart().isEmpty() ? "start" : range.getStart(),
                    range.getEnd().isEmpty() ? "end" : range.getEnd(),
                    range.getTablesCount() == 0
                            ? "no table"
                            : String.join(", ", range.getTablesList()));
        }
    }

    /// Describes what the recovery of a partition may lose.
    public static void print(PartitionRecovery lost, PrintStream out) {
        out.println(
                "p"
                        + lost.getPartition()
                        + " has lost its replicas on "
                        + String.join(", ", lost.getLostNodesList()));
        out.println(
                "  tables: "
                        + (lost.getTablesCount() == 0
                                ? "none"
                                : String.join(", ", lost.getTablesList())));
        if (lost.getSurvivor().isEmpty()) {
            out.println("  no replica survives: ALL its items are lost");
            return;
        }
        out.println("  best replica: " + lost.getSurvivor());
        if (lost.hasSalvage()) {
            print(lost.getSalvage(), out);
        }
        out.println(
                "  may be lost: writes"
                        + (lost.getCompleteUntilMs() == 0
                                ? ""
                                : " since " + Instant.ofEpochMilli(lost.getCompleteUntilMs()))
                        + (lost.hasSalvage() ? " that its log lacks" : " that did not reach it")
                        + ", including parts of transactions"
                        + (lost.getPartial() && !lost.getSalvage().getStoreLost()
                                ? ", and ALL items of a neighbour that was merged in"
                                : ""));
    }
}
