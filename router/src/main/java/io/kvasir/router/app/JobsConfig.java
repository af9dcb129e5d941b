package io.kvasir.router.app;

import io.kvasir.jobs.schedule.Schedule;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.router.region.RegionCards;
import io.kvasir.runtime.config.ClusterSetting;
import io.kvasir.runtime.settings.Settings;
import io.kvasir.runtime.settings.SettingsException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/// The settings of backups, exports, imports and global tables.
///
/// @param archives each as `NAME=LOCATION`; the first is the default
/// @param backupSchedule empty if it is off
/// @param regions the file that lists the other regions
/// @param regionAddress the `host:port` at which linked regions reach the gRPC port
public record JobsConfig(
        List<String> archives,
        Optional<Schedule> backupSchedule,
        Optional<Path> regions,
        Optional<String> regionAddress) {
    public static final JobsConfig NONE =
            new JobsConfig(List.of(), Optional.empty(), Optional.empty(), Optional.empty());

    public JobsConfig {
        archives = List.copyOf(archives);
    }

    static JobsConfig from(Settings settings) {
        String regions = settings.text("regions", "");
        String address = settings.text("region-address", "");
        if (!address.isEmpty() && !RegionCards.isAddress(address)) {
            throw new SettingsException(
                    "region-address is '" + address + "'; it must be HOST:PORT");
        }
        return new JobsConfig(
                settings.list(ClusterSetting.ARCHIVES.key(), List.of()),
                schedule(settings),
                regions.isEmpty() ? Optional.empty() : Optional.of(Path.of(regions)),
                Optional.of(address).filter(given -> !given.isEmpty()));
    }

    private static Optional<Schedule> schedule(Settings settings) {
        try {
            return Schedule.parse(ClusterSetting.BACKUP_SCHEDULE.text(settings, Schedule.OFF));
        } catch (InvalidArgumentException e) {
            throw new SettingsException(String.valueOf(e.getMessage()));
        }
    }
}
