package io.kvasir.embedded.internal;

import java.time.Duration;
import java.util.Map;

/// The settings of every cluster whose servers share one machine.
public final class TrialSettings {
    public static final String LOOPBACK = "127.0.0.1";
    public static final Duration READY_TIMEOUT = Duration.ofMinutes(2);

    private TrialSettings() {}

    /// Gives a storage node small caches.
    public static void limitMemory(Map<String, String> nodeSettings) {
        nodeSettings.put("block-cache", "96MB");
        nodeSettings.put("write-buffer", "48MB");
    }

    /// The address at which this machine reaches a server that binds `host`.
    public static String reachable(String host) {
        return host.equals("0.0.0.0") ? LOOPBACK : host;
    }
}
