package io.kvasir.cli.option;

import io.kvasir.cli.terminal.Screen;
import io.kvasir.runtime.config.ClusterSetting;
import java.util.Map;
import java.util.TreeMap;

/// The shared settings that a cluster on other disks may take from an archive.
public final class ArchivedSettings {
    private ArchivedSettings() {}

    /// Returns a mutable copy without what describes the old disks, and warns if that matters.
    public static Map<String, String> forNewDisks(Map<String, String> archived, Screen screen) {
        Map<String, String> settings = new TreeMap<>(archived);
        if (Boolean.parseBoolean(settings.remove(ClusterSetting.ENCRYPTED_VOLUMES.key()))) {
            screen.warn(
                    "encrypted-volumes described the old disks; if the new ones are encrypted too, run `kvasir setting set encrypted-volumes=true`");
        }
        return settings;
    }
}
