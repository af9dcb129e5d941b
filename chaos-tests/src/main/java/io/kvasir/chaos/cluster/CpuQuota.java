package io.kvasir.chaos.cluster;

import io.kvasir.launcher.ServerProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/// A CPU limit for one server, enforced by a dedicated control group (version 1).
public final class CpuQuota {
    private static final Path GROUPS = Path.of("/sys/fs/cgroup/cpu");
    private static final int PERIOD_MICROS = 100_000;

    /// Unique to this process, because concurrent runs use the same server names.
    static final String GROUP_PREFIX = "kvasir-" + ProcessHandle.current().pid() + "-";

    private CpuQuota() {}

    /// The missing prerequisite, if any.
    public static Optional<String> missing() {
        return Shell.isRoot() && Files.isWritable(GROUPS.resolve("cgroup.procs"))
                ? Optional.empty()
                : Optional.of("CPU limits require root and the CPU control group at " + GROUPS);
    }

    /// @param percent the share of one CPU
    public static void limit(ServerProcess server, int percent) throws IOException {
        Path group = group(server);
        Files.createDirectories(group);
        Files.writeString(group.resolve("cpu.cfs_period_us"), Integer.toString(PERIOD_MICROS));
        Files.writeString(
                group.resolve("cpu.cfs_quota_us"), Integer.toString(PERIOD_MICROS * percent / 100));
        Files.writeString(group.resolve("cgroup.procs"), server.pid().orElseThrow().toString());
    }

    public static void free(ServerProcess server) throws IOException {
        if (server.pid().isPresent()) {
            Files.writeString(GROUPS.resolve("cgroup.procs"), server.pid().get().toString());
        }
        Files.deleteIfExists(group(server));
    }

    private static Path group(ServerProcess server) {
        return GROUPS.resolve(GROUP_PREFIX + server.name());
    }
}
