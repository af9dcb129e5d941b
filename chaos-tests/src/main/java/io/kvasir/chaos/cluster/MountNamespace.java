package io.kvasir.chaos.cluster;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/// A private Linux mount namespace for a run's mounts. No other process on the machine can hold a
/// copy of them, so a broken file system is released as soon as it is unmounted.
///
/// A keeper process holds the namespace while this process lives. When this process exits or is
/// killed, the keeper kills everything in the namespace, and the kernel releases the unused mounts.
public final class MountNamespace implements AutoCloseable {
    private static final long END_SECONDS_MAX = 30;

    /// The keeper's script. A process blocked on a frozen disk cannot be killed, and a frozen file
    /// system outlives its mount. A single command scans all processes, because a busy machine may
    /// have many.
    private static final String KEEPER =
            """
            echo ready
            cat >/dev/null
            run=$1 image=$2 groups=$3
            while read -r _ folder _; do
              case $folder in "$run"/*) fsfreeze --unfreeze "$folder" 2>/dev/null ;; esac
            done </proc/self/mounts
            space=$(stat -L -c %i "/proc/$$/ns/mnt")
            for _ in 1 2 3 4 5 6 7 8 9 10; do
              set -- /proc/[0-9]*/ns/mnt
              left=$(ls -l "$@" 2>/dev/null |
                sed -n "s,.* /proc/\\([0-9]*\\)/ns/mnt -> mnt:.$space.\\$,\\1,p" | grep -vx $$)
              [ -n "$left" ] || break
              kill -9 $left 2>/dev/null
              sleep 0.5
            done
            rm -f "$run"/*/"$image"
            rmdir /sys/fs/cgroup/*/"$groups"* 2>/dev/null
            """;

    private final Optional<Process> keeper;

    private MountNamespace(Optional<Process> keeper) {
        this.keeper = keeper;
    }

    /// The host's namespace, for servers that are not children of this process.
    static MountNamespace ofMachine() {
        return new MountNamespace(Optional.empty());
    }

    /// Creates a namespace with a copy of the host's mounts.
    ///
    /// @param directory the run's directory; disk images in its server directories are removed at
    ///   the end
    /// @throws IllegalStateException if this machine or user cannot create one
    static MountNamespace open(Path directory) {
        try {
            Process process =
                    new ProcessBuilder(
                                    "setsid",
                                    "unshare",
                                    "--mount",
                                    // Follows the host's mounts and unmounts, so that none is
                                    // pinned here.
                                    "--propagation",
                                    "slave",
                                    "/bin/sh",
                                    "-c",
                                    KEEPER,
                                    "kvasir-verify-mounts",
                                    directory.toAbsolutePath().normalize().toString(),
                                    LoopDisks.IMAGE,
                                    CpuQuota.GROUP_PREFIX)
                            .redirectErrorStream(true)
                            .start();
            BufferedReader said =
                    new BufferedReader(
                            new InputStreamReader(
                                    process.getInputStream(), StandardCharsets.UTF_8));
            String first = said.readLine();
            if (!"ready".equals(first)) {
                process.destroyForcibly();
                throw new IllegalStateException("cannot create a mount namespace: " + first);
            }
            return new MountNamespace(Optional.of(process));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// The missing prerequisite for a private namespace, if any.
    static Optional<String> missing() {
        if (!Shell.isRoot()) {
            return Optional.of("creating mount namespaces requires root");
        }
        for (String command : List.of("setsid", "unshare", "nsenter", "fsfreeze")) {
            if (!Shell.has(command)) {
                return Optional.of("the command " + command + " is missing (Debian: util-linux)");
            }
        }
        return Probe.UNAVAILABLE_REASON;
    }

    /// A one-time check: in a container, even root may lack the permission.
    private static final class Probe {
        private static final Optional<String> UNAVAILABLE_REASON = unavailableReason();

        private static Optional<String> unavailableReason() {
            try (MountNamespace probe = open(Path.of("/nowhere"))) {
                probe.run("true");
                return Optional.empty();
            } catch (IllegalStateException | UncheckedIOException e) {
                return Optional.of(String.valueOf(e.getMessage()));
            }
        }
    }

    /// The command prefix that execs a command in this namespace, without an intermediate parent.
    List<String> entering() {
        return keeper.map(
                        process -> List.of("nsenter", "--mount=/proc/" + process.pid() + "/ns/mnt"))
                .orElse(List.of());
    }

    /// Like `Shell.run`, inside this namespace.
    String run(String... command) {
        List<String> all = new ArrayList<>(entering());
        all.addAll(List.of(command));
        return Shell.run(all.toArray(String[]::new));
    }

    /// Like `Shell.unavailableReason`, inside this namespace.
    Optional<String> unavailableReason(String... command) {
        List<String> all = new ArrayList<>(entering());
        all.addAll(List.of(command));
        return Shell.unavailableReason(all.toArray(String[]::new));
    }

    /// Translates a path inside the namespace to one that this process can access.
    Path reached(Path inside) {
        return keeper.map(process ->
                        Path.of("/proc", Long.toString(process.pid()), "root")
                                .resolve(
                                        Path.of("/")
                                                .relativize(inside.toAbsolutePath().normalize())))
                .orElse(inside);
    }

    /// Kills everything still running in the namespace. Idempotent.
    @Override
    public void close() {
        keeper.ifPresent(process -> {
            try {
                process.getOutputStream().close();
                if (!process.waitFor(END_SECONDS_MAX, TimeUnit.SECONDS)) {
                    throw new IllegalStateException(
                            "the keeper of the mount namespace, process "
                                    + process.pid()
                                    + ", did not exit");
                }
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        });
    }
}
