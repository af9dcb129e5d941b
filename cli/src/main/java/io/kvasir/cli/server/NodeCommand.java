package io.kvasir.cli.server;

import io.kvasir.cli.cluster.NodeAdminCommand;
import io.kvasir.cli.terminal.Screen;
import io.kvasir.launcher.Server;
import io.kvasir.node.app.NodeConfig;
import picocli.CommandLine.Command;

/// The `node` command, which runs one storage node or administers one.
@Command(
        name = "node",
        description =
                "Run a storage node, which holds partition replicas; or drain, undrain"
                        + " or remove a node.",
        subcommands = {
            NodeAdminCommand.Drain.class,
            NodeAdminCommand.Undrain.class,
            NodeAdminCommand.Remove.class
        },
        mixinStandardHelpOptions = true)
public final class NodeCommand extends ServerCommand<NodeConfig> {
    public NodeCommand(Screen screen) {
        super(screen, Server.NODE);
    }
}
