package io.kvasir.cli.server;

import io.kvasir.cli.cluster.DrainWait;
import io.kvasir.cli.cluster.OperationPrinter;
import io.kvasir.cli.cluster.ProgressWait;
import io.kvasir.cli.option.Connection;
import io.kvasir.cli.option.Output;
import io.kvasir.cli.option.WaitLimit;
import io.kvasir.cli.terminal.Screen;
import io.kvasir.client.ClusterAdmin;
import io.kvasir.client.KvasirClient;
import io.kvasir.launcher.Server;
import io.kvasir.machine.EarlierServers;
import io.kvasir.model.error.ErrorText;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.node.app.NodeConfig;
import io.kvasir.node.app.StoredMembership;
import io.kvasir.proto.tls.Role;
import io.kvasir.proto.v1.Operation;
import io.kvasir.runtime.settings.Settings;
import io.kvasir.runtime.tls.Exposure;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiFunction;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// The `node` command, which runs one storage node or administers one.
@Command(
        name = "node",
        description = "Run a storage node, which holds replicas; or drain, maintain or remove one.",
        mixinStandardHelpOptions = true)
public final class NodeCommand extends ServerCommand<NodeConfig> {
    /// The arguments of every subcommand.
    @Command(mixinStandardHelpOptions = true)
    static final class Target {
        @Mixin private Connection connection;
        @Mixin private Output output;

        @Parameters(paramLabel = "NODE", description = "The node's ID.")
        private String node;
    }

    public NodeCommand(Screen screen) {
        super(screen, Server.NODE);
    }

    @Override
    Exposure exposure(NodeConfig config) {
        return config.exposure();
    }

    @Override
    void requireNoEarlierServers(NodeConfig config) throws IOException {
        requireNone(
                new EarlierServers(StoredMembership.ofNode(config.data()), config.controlPlanes()),
                config.tls(),
                Role.MEMBER);
    }

    @Override
    Optional<Path> dataDirectory(NodeConfig config) {
        return Optional.of(config.data());
    }

    @Command(
            name = "drain",
            description = "Move all replicas off a node, and assign it no new ones.")
    int drain(
            @Mixin Target target,
            @Option(
                            names = "--wait",
                            description =
                                    "Wait until the node holds no replica; fail if its replicas have nowhere to go.")
                    boolean waits,
            @Mixin WaitLimit limit)
            throws InterruptedException {
        if (!waits) {
            return change(target, ClusterAdmin::drain);
        }
        try (KvasirClient client = target.connection.open()) {
            return new DrainWait(client.admin(), target.node, screen).run(limit.start());
        }
    }

    @Command(
            name = "undrain",
            description = "Cancel a drain, so that the node receives replicas again.")
    int undrain(@Mixin Target target) {
        return change(target, ClusterAdmin::undrain);
    }

    @Command(
            name = "maintenance",
            description =
                    "Move a node's leaderships away, postpone its repair, and wait until it is safe to stop.")
    int maintenance(
            @Mixin Target target,
            @Option(
                            names = "--for",
                            required = true,
                            paramLabel = "DURATION",
                            description =
                                    "How long the node may be away, such as 30m; at most 168h.")
                    String duration,
            @Mixin WaitLimit limit)
            throws InterruptedException {
        if (!duration.matches("[1-9][0-9]{0,8}[smh]")) {
            throw new InvalidArgumentException(
                    "--for is '" + ErrorText.value(duration) + "'; it must be like 90s, 30m or 4h");
        }
        var wait = new ProgressWait(screen, "the preparation of " + target.node, limit.start());
        var asked = new AtomicReference<>(Settings.parseDuration(duration));
        try (KvasirClient client = target.connection.open()) {
            return wait.run(() -> {
                Operation progress = client.admin().startMaintenance(target.node, asked.get());
                // Later polls pass no duration, so they only report the progress. Otherwise they
                // could start the maintenance again after another operator has ended it.
                asked.set(Duration.ZERO);
                if (progress.getEnded()) {
                    OperationPrinter.print(screen, target.output, progress);
                }
                return Optional.of(progress.getStep()).filter(_ -> !progress.getEnded());
            });
        }
    }

    @Command(name = "end-maintenance", description = "Let a node lead again, or be repaired.")
    int endMaintenance(@Mixin Target target) {
        return change(target, ClusterAdmin::endMaintenance);
    }

    @Command(
            name = "remove",
            description =
                    "Remove an empty, stopped node from the cluster. Under `kvasir start`, use `kvasir machine remove` instead.")
    int remove(@Mixin Target target) {
        return change(target, ClusterAdmin::remove);
    }

    private int change(Target target, BiFunction<ClusterAdmin, String, Operation> call) {
        try (KvasirClient client = target.connection.open()) {
            OperationPrinter.print(screen, target.output, call.apply(client.admin(), target.node));
            return 0;
        }
    }
}
