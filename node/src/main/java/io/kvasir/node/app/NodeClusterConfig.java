package io.kvasir.node.app;

import io.kvasir.proto.internal.v1.ConfigState;
import io.kvasir.routing.ControlPlaneCalls;
import io.kvasir.runtime.config.AppliedSettings;
import io.kvasir.runtime.config.ConfigFile;
import io.kvasir.runtime.config.ConfigFollower;
import io.kvasir.runtime.diagnostics.InspectionService;
import io.kvasir.runtime.lifecycle.Closing;
import io.kvasir.runtime.settings.Settings;
import io.kvasir.runtime.tls.ServerTls;
import java.util.function.Consumer;

/// A node's use of the settings that the cluster holds.
record NodeClusterConfig(ConfigFollower follower, AppliedSettings<NodeConfig> settings) {
    /// Blocks as [ConfigFollower#open] does.
    static NodeClusterConfig open(Settings own, ServerTls tls, Closing parts) {
        var settings = new AppliedSettings<>("node", own, NodeConfig::from);
        NodeConfig config = settings.current();
        var leader = parts.add(new ControlPlaneCalls(config.controlPlanes(), tls.credentials()));
        ConfigFile file = new ConfigFile(config.data().resolve("cluster-config"));
        ConfigFollower follower = parts.add(ConfigFollower.open(file, false, leader::repeat));
        var _ = settings.atStart(follower.current().getSettings());
        return new NodeClusterConfig(follower, settings);
    }

    /// @param node applies the settings that need no restart
    void follow(InspectionService own, Consumer<NodeConfig> node) {
        follower.start(
                _ -> {},
                held ->
                        ConfigState.newBuilder()
                                .setSettings(settings.update(held.getSettings(), node))
                                .build());
        own.addCheck(check -> settings.check(check.setConfig(follower.state())));
    }
}
