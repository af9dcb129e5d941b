package io.kvasir.cli.cluster;

import io.kvasir.cli.option.Connection;
import io.kvasir.cli.option.Output;
import io.kvasir.cli.option.WaitLimit;
import io.kvasir.cli.terminal.Screen;
import io.kvasir.client.ClusterAdmin;
import io.kvasir.client.KvasirClient;
import io.kvasir.proto.v1.Operation;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// The base of the `kvasir node` subcommands that administer one node.
public abstract class NodeAdminCommand implements Callable<Integer> {
    private final Screen screen;

    @Mixin private Connection connection;
    @Mixin private Output output;

    @Parameters(paramLabel = "NODE", description = "The node's ID.")
    private String node;

    NodeAdminCommand(Screen screen) {
        this.screen = screen;
    }

    abstract Operation command(ClusterAdmin admin, String id);

    @Override
    public Integer call() throws InterruptedException {
        try (KvasirClient client = connection.open()) {
            return run(client.admin(), node, screen);
        }
    }

    int run(ClusterAdmin admin, String id, Screen to) throws InterruptedException {
        OperationPrinter.print(to, output, command(admin, id));
        return 0;
    }

    /// The `node drain` command.
    @Command(
            name = "drain",
            description = "Move all replicas off a node, and assign it no new ones.",
            mixinStandardHelpOptions = true)
    public static final class Drain extends NodeAdminCommand {
        @Option(
                names = "--wait",
                description =
                        "Wait until the node holds no replica; fail if its replicas have nowhere to go.")
        private boolean waits;

        @Mixin private WaitLimit limit;

        public Drain(Screen screen) {
            super(screen);
        }

        @Override
        int run(ClusterAdmin admin, String id, Screen to) throws InterruptedException {
            return waits
                    ? new DrainWait(admin, id, to).run(limit.start())
                    : super.run(admin, id, to);
        }

        @Override
        Operation command(ClusterAdmin admin, String id) {
            return admin.drain(id);
        }
    }

    /// The `node undrain` command.
    @Command(
            name = "undrain",
            description = "Cancel a drain, so that the node receives replicas again.",
            mixinStandardHelpOptions = true)
    public static final class Undrain extends NodeAdminCommand {
        public Undrain(Screen screen) {
            super(screen);
        }

        @Override
        Operation command(ClusterAdmin admin, String id) {
            return admin.undrain(id);
        }
    }

    /// The `node remove` command.
    @Command(
            name = "remove",
            description = "Remove an empty, stopped node from the cluster.",
            mixinStandardHelpOptions = true)
    public static final class Remove extends NodeAdminCommand {
        public Remove(Screen screen) {
            super(screen);
        }

        @Override
        Operation command(ClusterAdmin admin, String id) {
            return admin.remove(id);
        }
    }
}
