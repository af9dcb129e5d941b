package io.kvasir.cli.cluster;

import io.kvasir.cli.option.Connection;
import io.kvasir.cli.option.Output;
import io.kvasir.cli.terminal.Screen;
import io.kvasir.client.KvasirClient;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.proto.v1.PartitionRecovery;
import io.kvasir.proto.v1.RecoverPartitionsRequest;
import io.kvasir.proto.v1.RecoverPartitionsResponse;
import java.io.IOException;
import java.io.PrintStream;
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
            "Acknowledged writes may be lost. See docs/DISASTER-RECOVERY.md."
        },
        mixinStandardHelpOptions = true)
public final class RecoverPartitionCommand implements Callable<Integer> {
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
    public Integer call() throws IOException {
        if (all != partitions.isEmpty()) {
            throw new InvalidArgumentException("pass either partition IDs or --all");
        }
        List<Long> ids = partitions.stream().map(PartitionCommand::id).toList();
        try (KvasirClient client = connection.open()) {
            RecoverPartitionsResponse plan =
                    client.admin()
                            .recoverPartitions(
                                    RecoverPartitionsRequest.newBuilder()
                                            .addAllPartitions(ids)
                                            .build());
            List<PartitionRecovery> lost = plan.getPartitionsList();
            if (output.isJson()) {
                screen.out().println(MessageJson.of(plan));
            } else {
                lost.forEach(this::print);
            }
            if (lost.isEmpty()) {
                screen.err().println("no partition has lost its quorum");
                return 0;
            }
            boolean empties =
                    lost.stream()
                            .anyMatch(each -> each.getSurvivor().isEmpty() || each.getPartial());
            if (!accepted || (empties && !allowEmpty)) {
                screen.err()
                        .println(
                                "nothing was changed. Starting the lost nodes loses no data. If they are gone for good, pass --accept-data-loss"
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

    private void print(PartitionRecovery lost) {
        PrintStream out = screen.out();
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
        out.println(
                "  may be lost: writes"
                        + (lost.getCompleteUntilMs() == 0
                                ? ""
                                : " since " + Instant.ofEpochMilli(lost.getCompleteUntilMs()))
                        + " that did not reach it, including parts of transactions"
                        + (lost.getPartial()
                                ? ", and ALL items of a neighbour that was merged in"
                                : ""));
    }
}
