package io.kvasir.router.app;

import io.kvasir.runtime.settings.Settings;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/// The settings of backups, exports, imports and global tables.
///
/// @param archives each as `NAME=LOCATION`; the first is the default
/// @param regions the file that lists the other regions
public record JobsConfig(List<String> archives, Optional<Path> regions) {
    public static final JobsConfig NONE = new JobsConfig(List.of(), Optional.empty());

    public JobsConfig {
        archives = List.copyOf(archives);
    }

    static JobsConfig from(Settings settings) {
        String regions = settings.text("regions", "");
        return new JobsConfig(
                settings.list("archives", List.of()),
                regions.isEmpty() ? Optional.empty() : Optional.of(Path.of(regions)));
    }
}
