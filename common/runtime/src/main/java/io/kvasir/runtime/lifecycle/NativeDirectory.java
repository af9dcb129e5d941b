package io.kvasir.runtime.lifecycle;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/// The directory into which native libraries are unpacked from their jars, to be loaded and
/// deleted. That is the temporary directory, unless it is mounted `noexec`, as on hardened
/// machines.
public final class NativeDirectory {
    /// The properties that Netty, Ratis's copy of Netty, and zstd read when they are first used.
    private static final List<String> PROPERTIES =
            List.of(
                    "io.netty.native.workdir",
                    "org.apache.ratis.thirdparty.io.netty.native.workdir",
                    "ZstdTempFolder");

    private NativeDirectory() {}

    /// Finds a directory that allows execution, and directs the libraries there that have not been
    /// given another. Empty if there is none.
    public static Optional<Path> prepare() {
        Optional<Path> found =
                candidates().stream().filter(NativeDirectory::allowsExecution).findFirst();
        found.filter(directory -> !directory.equals(temporary()))
                .ifPresent(directory ->
                        PROPERTIES.forEach(name ->
                                System.getProperties().putIfAbsent(name, directory.toString())));
        return found;
    }

    /// The directories that are tried, in order. In the package's services and in the image, the
    /// working directory is on the data volume.
    public static List<Path> candidates() {
        Path cache =
                variable("KVASIR_CACHE")
                        .or(() -> variable("XDG_CACHE_HOME").map(base -> base.resolve("kvasir")))
                        .or(() -> variable("HOME").map(home -> home.resolve(".cache/kvasir")))
                        .orElse(temporary());
        return Stream.of(
                        temporary(),
                        cache,
                        Path.of("").toAbsolutePath(),
                        Path.of("/var/tmp"),
                        Path.of("/dev/shm"))
                .distinct()
                .toList();
    }

    private static Path temporary() {
        return Path.of(System.getProperty("java.io.tmpdir")).toAbsolutePath();
    }

    private static Optional<Path> variable(String name) {
        return Optional.of(Objects.requireNonNullElse(System.getenv(name), ""))
                .filter(value -> !value.isEmpty())
                .map(value -> Path.of(value).toAbsolutePath());
    }

    /// On a `noexec` mount, the kernel reports a file as not executable whatever its mode.
    private static boolean allowsExecution(Path directory) {
        try {
            Path probe = Files.createTempFile(Files.createDirectories(directory), "kvasir-", "");
            try {
                return probe.toFile().setExecutable(true) && Files.isExecutable(probe);
            } finally {
                Files.delete(probe);
            }
        } catch (IOException e) {
            return false;
        }
    }
}
