package io.kvasir.chaos.cluster;

import io.kvasir.launcher.ServerProcess;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;

/// The routers' archive. They reach it through a symbolic link, which an outage turns into a loop:
/// every access then fails with an I/O error, also for root.
public final class ArchiveDirectory {
    /// Its name, next to the directories of the servers.
    static final String NAME = "archive";

    private static final String LINK = "link";
    private static final String OBJECTS = "objects";

    private final Path parent;

    ArchiveDirectory(Path cluster) {
        this.parent = cluster.resolve(NAME);
    }

    public Path path() {
        return parent.resolve(LINK);
    }

    /// The directory behind the link.
    public Path objects() {
        return parent.resolve(OBJECTS);
    }

    /// @param location that of [#path], or of a bucket that is stored there
    public void attach(List<ServerProcess> routers, String location) {
        setReachable(true);
        // Releases without archives ignore the variable, but would reject the setting in a file.
        SequencedMap<String, String> environment = new LinkedHashMap<>();
        environment.put("KVASIR_ARCHIVES", "verify=" + location);
        routers.forEach(router -> router.launchWith(router.launch().withEnvironment(environment)));
    }

    public void setReachable(boolean reachable) {
        try {
            Files.createDirectories(parent.resolve(OBJECTS));
            Path next =
                    Files.createSymbolicLink(
                            parent.resolve(LINK + ".next"), Path.of(reachable ? OBJECTS : LINK));
            Files.move(next, path(), StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
