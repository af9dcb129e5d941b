package io.kvasir.cli.server;

import io.kvasir.cli.terminal.Screen;
import io.kvasir.control.app.ControlPlaneConfig;
import io.kvasir.launcher.Server;
import picocli.CommandLine.Command;

/// The `control-plane` command, which runs one control plane.
@Command(
        name = "control-plane",
        description = "Run a control plane, which manages nodes, tables and the partition map.",
        mixinStandardHelpOptions = true)
public final class ControlPlaneCommand extends ServerCommand<ControlPlaneConfig> {
    public ControlPlaneCommand(Screen screen) {
        super(screen, Server.CONTROL_PLANE);
    }
}
