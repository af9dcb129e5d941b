package io.kvasir.bench.process;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/// A simulated slow disk for other processes: a preloaded library that makes each `fsync` and
/// `fdatasync` last for a minimum time. The processes map the file that holds this time, so it can
/// change while they run. It needs Linux and a C compiler, but no privileges.
public final class SlowSyncs {
    private static final String SOURCE =
            """
            #include <errno.h>
            #include <fcntl.h>
            #include <stdint.h>
            #include <stdlib.h>
            #include <sys/mman.h>
            #include <sys/syscall.h>
            #include <time.h>
            #include <unistd.h>

            static const volatile int64_t *nanos_min;

            __attribute__((constructor)) static void map_time(void) {
                int file = open(getenv("SYNC_TIME_FILE"), O_RDONLY);
                nanos_min = mmap(0, sizeof *nanos_min, PROT_READ, MAP_SHARED, file, 0);
                if (nanos_min == MAP_FAILED) abort();
                close(file);
            }

            static int slowly(long call, int file) {
                struct timespec end;
                clock_gettime(CLOCK_MONOTONIC, &end);
                int64_t nanos = end.tv_nsec + *nanos_min;
                end.tv_sec += nanos / 1000000000;
                end.tv_nsec = nanos % 1000000000;
                int result = syscall(call, file);
                while (clock_nanosleep(CLOCK_MONOTONIC, TIMER_ABSTIME, &end, 0) == EINTR) {}
                return result;
            }

            int fsync(int file) { return slowly(SYS_fsync, file); }
            int fdatasync(int file) { return slowly(SYS_fdatasync, file); }
            """;

    private final Path library;
    private final Path time;

    /// Compiles the library into a directory. Syncs are not slowed down yet.
    ///
    /// @throws IllegalStateException if there is no compiler, or it fails
    public SlowSyncs(Path directory) throws IOException {
        String compiler = Executables.find("gcc", "gcc").toString();
        Files.createDirectories(directory);
        library = directory.resolve("slow-syncs.so").toAbsolutePath();
        time = Files.write(directory.resolve("nanos"), new byte[Long.BYTES]).toAbsolutePath();
        Files.writeString(directory.resolve("slow-syncs.c"), SOURCE);
        List<String> command =
                List.of(compiler, "-shared", "-fPIC", "-o", library.toString(), "slow-syncs.c");
        try (ChildProcess gcc = ChildProcess.start("gcc", directory, command, Map.of())) {
            gcc.awaitSuccess(Duration.ofMinutes(2));
        }
    }

    /// The variables that load the library into a process.
    public Map<String, String> environment() {
        return Map.of("LD_PRELOAD", library.toString(), "SYNC_TIME_FILE", time.toString());
    }

    public void set(Duration timeMin) throws IOException {
        ByteBuffer nanos = ByteBuffer.allocate(Long.BYTES).order(ByteOrder.nativeOrder());
        // The file is not truncated, because it is mapped.
        Files.write(time, nanos.putLong(timeMin.toNanos()).array(), StandardOpenOption.WRITE);
    }
}
