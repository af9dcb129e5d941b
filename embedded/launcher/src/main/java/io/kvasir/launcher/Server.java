package io.kvasir.launcher;

import io.kvasir.control.app.ControlPlane;
import io.kvasir.control.app.ControlPlaneConfig;
import io.kvasir.node.app.NodeConfig;
import io.kvasir.node.app.StorageNode;
import io.kvasir.router.app.Router;
import io.kvasir.router.app.RouterConfig;
import io.kvasir.runtime.diagnostics.ProcessRecord;
import io.kvasir.runtime.settings.Settings;
import java.io.IOException;
import java.util.function.Function;

/// A server type: how to parse its settings and start it.
///
/// @param name the command
/// @param parse reads the settings of this type
/// @param start starts the server; closing the result stops it
public record Server<C>(String name, Function<Settings, C> parse, Start<C> start) {
    public static final Server<ControlPlaneConfig> CONTROL_PLANE =
            new Server<>(
                    "control-plane",
                    ControlPlaneConfig::from,
                    config ->
                            Restarting.start(() -> {
                                ControlPlane plane = ControlPlane.start(config);
                                return new Restarting.Run(
                                        () -> {
                                            plane.handOver();
                                            plane.close();
                                        },
                                        plane.restartDue());
                            }));
    public static final Server<NodeConfig> NODE = node(StorageNode::start);
    public static final Server<RouterConfig> ROUTER =
            new Server<>("router", RouterConfig::from, Router::start);

    /// A function that starts a server.
    @FunctionalInterface
    public interface Start<C> {
        AutoCloseable start(C config) throws IOException;
    }

    /// A storage node that transfers its leaderships before it stops.
    public static Server<NodeConfig> node(Function<NodeConfig, StorageNode> start) {
        return new Server<>(
                "node",
                NodeConfig::from,
                config ->
                        Restarting.start(() -> {
                            StorageNode node = start.apply(config);
                            return new Restarting.Run(
                                    () -> {
                                        node.handOver();
                                        node.close();
                                    },
                                    node.restartDue());
                        }));
    }

    /// @throws io.kvasir.runtime.settings.SettingsException if a setting is unknown or invalid
    public AutoCloseable startWith(Settings settings) throws IOException {
        C config = parse.apply(settings);
        settings.rejectUnknown();
        ProcessRecord.addSettings(name, settings);
        return start.start(config);
    }
}
