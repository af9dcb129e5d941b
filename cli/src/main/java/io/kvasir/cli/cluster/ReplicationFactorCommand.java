package io.kvasir.cli.cluster;

import io.kvasir.cli.option.Connection;
import io.kvasir.cli.option.Output;
import io.kvasir.cli.option.WaitLimit;
import io.kvasir.cli.terminal.Screen;
import io.kvasir.client.ClusterAdmin;
import io.kvasir.client.KvasirClient;
import io.kvasir.proto.v1.DescribeClusterResponse;
import io.kvasir.runtime.json.Json;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/// The `cluster replication-factor` command.
@Command(
        name = "replication-factor",
        description =
                "Show the number of replicas per partition, or raise it and wait for the copies.",
        mixinStandardHelpOptions = true)
public final class ReplicationFactorCommand implements Callable<Integer> {
    private final Screen screen;

    @Mixin private Connection connection;
    @Mixin private Output output;
    @Mixin private WaitLimit limit;

    @Parameters(
            arity = "0..1",
            paramLabel = "FACTOR",
            description = "The new factor, such as 3 or 5. It cannot be lowered again.")
    private @Nullable Integer wanted;

    private int factor;

    public ReplicationFactorCommand(Screen screen) {
        this.screen = screen;
    }

    @Override
    public Integer call() throws InterruptedException {
        ProgressWait wait =
                new ProgressWait(screen, "the change of the replication factor", limit.start());
        try (KvasirClient client = connection.open()) {
            int status = wait.run(() -> remaining(client.admin()));
            if (status == 0) {
                screen.out()
                        .println(
                                output.isJson()
                                        ? Json.object().put("replicationFactor", factor).text()
                                        : "replication factor: " + factor);
            }
            return status;
        }
    }

    private Optional<String> remaining(ClusterAdmin admin) {
        if (wanted != null && factor == 0) {
            admin.raiseReplicationFactor(wanted);
        }
        DescribeClusterResponse cluster = admin.describe();
        factor = cluster.getReplicationFactor();
        long left =
                cluster.getPartitionsList().stream()
                        .filter(each ->
                                each.getPartition().getReplicasCount() - each.getLaggingCount()
                                        < factor)
                        .count();
        return Optional.of("partitions with fewer than " + factor + " caught-up replicas: " + left)
                .filter(_ -> wanted != null && left > 0);
    }
}
