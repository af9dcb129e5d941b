package io.kvasir.chaos.cluster;

import io.kvasir.launcher.ServerProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;

/// A libfaketime configuration that skews a server's clocks from its next start on.
public final class FakeClock {
    private static final List<Path> LIBRARIES =
            List.of(
                    Path.of("/usr/lib/x86_64-linux-gnu/faketime/libfaketimeMT.so.1"),
                    Path.of("/usr/lib/aarch64-linux-gnu/faketime/libfaketimeMT.so.1"));

    private FakeClock() {}

    /// The missing prerequisite, if any.
    public static Optional<String> missing() {
        return library().isPresent()
                ? Optional.empty()
                : Optional.of("libfaketime is missing (Debian: libfaketime)");
    }

    private static Optional<Path> library() {
        return LIBRARIES.stream().filter(Files::exists).findFirst();
    }

    /// Makes the wall clock adjustable with `set` at run time. The monotonic clock is unaffected.
    public static void wall(ServerProcess server) throws IOException {
        set(server, "+0");
        server.launchWith(server.launch().withEnvironment(wall(file(server))));
    }

    /// @param offset such as `+3600`
    public static void set(ServerProcess server, String offset) throws IOException {
        Files.writeString(file(server), offset + "\n");
    }

    /// Speeds up all clocks, including the monotonic one.
    ///
    /// @param speed a factor such as `1.5`
    public static void drift(ServerProcess server, String speed) {
        server.launchWith(server.launch().withEnvironment(drift(speed)));
    }

    public static void right(ServerProcess server) {
        server.launchWith(server.launch().withEnvironment(new LinkedHashMap<>()));
    }

    /// @param file the file that holds the wall clock's offset
    static SequencedMap<String, String> wall(Path file) {
        SequencedMap<String, String> environment = preloaded(false);
        environment.put("DONT_FAKE_MONOTONIC", "1");
        environment.put("FAKETIME_TIMESTAMP_FILE", file.toString());
        environment.put("FAKETIME_CACHE_DURATION", "1");
        return environment;
    }

    static SequencedMap<String, String> drift(String speed) {
        SequencedMap<String, String> environment = preloaded(true);
        environment.put("FAKETIME", "+0 x" + speed);
        return environment;
    }

    /// @param monotonicToo whether the monotonic clock is faked too. libfaketime must know which
    ///   clock a timed wait uses; with the wrong one, every wait ends immediately or never.
    private static SequencedMap<String, String> preloaded(boolean monotonicToo) {
        SequencedMap<String, String> environment = new LinkedHashMap<>();
        environment.put("LD_PRELOAD", library().orElseThrow().toString());
        environment.put("FAKETIME_FORCE_MONOTONIC_FIX", monotonicToo ? "1" : "0");
        // The JVM discards its startup cache if the jars seem to have changed.
        environment.put("NO_FAKE_STAT", "1");
        return environment;
    }

    private static Path file(ServerProcess server) {
        return server.data().resolveSibling("clock");
    }
}
