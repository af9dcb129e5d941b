package io.kvasir.cli.server;

import io.kvasir.cli.terminal.Screen;
import io.kvasir.launcher.Server;
import io.kvasir.machine.EarlierServers;
import io.kvasir.node.app.StoredMembership;
import io.kvasir.proto.tls.Role;
import io.kvasir.router.app.RouterConfig;
import io.kvasir.runtime.tls.Exposure;
import java.io.IOException;
import picocli.CommandLine.Command;

/// The `router` command, which runs one router.
@Command(
        name = "router",
        description = "Run a router, which serves the gRPC and DynamoDB APIs.",
        mixinStandardHelpOptions = true)
public final class RouterCommand extends ServerCommand<RouterConfig> {
    public RouterCommand(Screen screen) {
        super(screen, Server.ROUTER);
    }

    @Override
    Exposure exposure(RouterConfig config) {
        return config.exposure();
    }

    @Override
    void requireNoEarlierServers(RouterConfig config) throws IOException {
        requireNone(
                new EarlierServers(StoredMembership.NONE, config.controlPlanes()),
                config.security().tls(),
                Role.ROUTER);
    }
}
