package io.kvasir.control.service;

import io.kvasir.control.health.CheckedServer;
import io.kvasir.control.health.RouterSightings;
import io.kvasir.control.log.CommandLog;
import io.kvasir.control.state.ClusterState;
import io.kvasir.control.state.Command;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.proto.internal.v1.ChangeConfigRequest;
import io.kvasir.proto.internal.v1.ConfigDocument;
import io.kvasir.runtime.config.ClusterSetting;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The loop that stores the routers' region and account as shared settings. Policies name both, so
/// a router that joins without them, or a rebuilt cluster, would ignore a Deny.
///
/// A value is stored only if the cluster has none, and every router already runs with it. Storing
/// it therefore changes no ARN. A cluster of machines knows all its routers. Separate routers are
/// known only by their reports, so they must agree for a while, in case one is still starting. A
/// new cluster does not wait for that once it gets its first users. The routers of a stretched
/// cluster keep their own regions.
public final class AccountRecorder implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(AccountRecorder.class);
    private static final Duration PERIOD = Duration.ofSeconds(1);
    private static final int AGREEING_ROUNDS_MIN = 30;

    private final Supplier<ClusterState> state;
    private final LeaderGate gate;
    private final CommandLog commands;
    private final Servers servers;
    private final List<ClusterSetting> settings;
    private final Thread thread = Thread.ofVirtual().name("control-account").unstarted(this::run);

    public AccountRecorder(
            Supplier<ClusterState> state,
            LeaderGate gate,
            CommandLog commands,
            Servers servers,
            boolean isStretched) {
        this.state = state;
        this.gate = gate;
        this.commands = commands;
        this.servers = servers;
        settings =
                isStretched
                        ? List.of(ClusterSetting.DYNAMODB_ACCOUNT)
                        : List.of(ClusterSetting.DYNAMODB_ACCOUNT, ClusterSetting.DYNAMODB_REGION);
    }

    public void start() {
        thread.start();
    }

    private void run() {
        int rounds = 0;
        try {
            while (true) {
                Thread.sleep(PERIOD);
                rounds = due(state.get().config().settings()).isEmpty() ? 0 : rounds + 1;
                if (rounds >= (state.get().registry().exists() ? 1 : AGREEING_ROUNDS_MIN)) {
                    store();
                }
            }
        } catch (InterruptedException closed) {
            Thread.currentThread().interrupt();
        }
    }

    /// Stores the values that the routers agree on now. After a failure, the loop tries again.
    void store() throws InterruptedException {
        ConfigDocument held = state.get().config().settings();
        Map<String, String> values = due(held);
        if (values.isEmpty()) {
            return;
        }
        var request =
                ChangeConfigRequest.newBuilder().setSettings(held.toBuilder().putAllValues(values));
        try {
            Calls.run(commands, gate, new Command.ChangeConfig(request.build(), Instant.now()));
            LOG.info("Stored the routers' {} as the cluster's", values);
        } catch (RuntimeException e) {
            LOG.debug("Cannot store the routers' {} yet: {}", values, e.getMessage());
        }
    }

    private Map<String, String> due(ConfigDocument held) {
        return !gate.isLeading()
                        || settings.stream().allMatch(each -> held.containsValues(each.key()))
                ? Map.of()
                : agreed(settings, held, servers.all().toList());
    }

    /// Returns the values that the cluster lacks and all routers have. There are none while a
    /// router is down, or a server has newer settings that a recovered control plane has yet to get
    /// back.
    static Map<String, String> agreed(
            List<ClusterSetting> settings, ConfigDocument held, List<CheckedServer> all) {
        List<CheckedServer> routers =
                all.stream().filter(each -> each.server().getRole().equals("router")).toList();
        Map<String, String> values = new TreeMap<>();
        if (!routers.stream().allMatch(each -> each.server().getAlive() && each.check().hasConfig())
                || !RouterSightings.missingFrom(all).isEmpty()
                || all.stream()
                        .anyMatch(each ->
                                each.check().getConfig().getSettings().getVersion()
                                        > held.getVersion())) {
            return values;
        }
        for (ClusterSetting setting : settings) {
            List<String> reported =
                    routers.stream()
                            .map(each -> each.check().getSettingsOrDefault(setting.key(), ""))
                            .distinct()
                            .toList();
            if (!held.containsValues(setting.key())
                    && reported.size() == 1
                    && isValid(setting, reported.getFirst())) {
                values.put(setting.key(), reported.getFirst());
            }
        }
        return values;
    }

    /// A router's own value may be one that the cluster cannot hold.
    private static boolean isValid(ClusterSetting setting, String value) {
        try {
            setting.check(value);
            return true;
        } catch (InvalidArgumentException _) {
            return false;
        }
    }

    @Override
    public void close() {
        thread.interrupt();
    }
}
