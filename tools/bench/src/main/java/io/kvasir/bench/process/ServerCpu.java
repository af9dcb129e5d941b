package io.kvasir.bench.process;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.stream.Stream;

/// A reader of the CPU time (user and kernel) that processes have consumed, including all their
/// threads and child processes, according to /proc.
public final class ServerCpu {
    /// The kernel's USER_HZ on every architecture that Kvasir runs on.
    private static final long TICKS_PER_SECOND = 100;

    private static final long NANOS_PER_TICK = 1_000_000_000 / TICKS_PER_SECOND;

    /// Field positions after the command's closing parenthesis.
    private static final int STAT_USER_TICKS = 11;

    private static final int STAT_ENDED_CHILDREN_TICKS = 13;

    /// The thread name as truncated by the kernel.
    private static final String COMPILER_THREAD = " CompilerThre)";

    private ServerCpu() {}

    /// @throws UncheckedIOException if one of the processes has exited
    public static Duration consumed(Collection<Long> pids) {
        Duration sum = Duration.ZERO;
        for (long pid : pids) {
            String stat = stat(pid);
            sum = sum.plus(parsed(stat)).plus(userAndKernel(stat, STAT_ENDED_CHILDREN_TICKS));
            Stream<ProcessHandle> children =
                    ProcessHandle.of(pid).stream().flatMap(ProcessHandle::descendants);
            for (ProcessHandle child : children.toList()) {
                sum = sum.plus(ofChild(child.pid()));
            }
        }
        return sum;
    }

    /// Returns the CPU time of the JIT compiler threads, identified by name. Threads that have
    /// ended are not counted.
    public static Duration ofCompilers(Collection<Long> pids) {
        Duration sum = Duration.ZERO;
        for (long pid : pids) {
            Path threads = Path.of("/proc", Long.toString(pid), "task");
            try (Stream<Path> all = Files.list(threads)) {
                for (Path thread : all.toList()) {
                    sum = sum.plus(ofCompiler(thread));
                }
            } catch (IOException e) {
                throw new UncheckedIOException("process " + pid + " of a server has ended", e);
            }
        }
        return sum;
    }

    private static Duration ofCompiler(Path thread) {
        try {
            String stat = Files.readString(thread.resolve("stat"));
            return stat.contains(COMPILER_THREAD) ? parsed(stat) : Duration.ZERO;
        } catch (IOException ended) {
            return Duration.ZERO;
        }
    }

    /// @param stat a line of /proc/PID/stat
    static Duration parsed(String stat) {
        return userAndKernel(stat, STAT_USER_TICKS);
    }

    private static Duration userAndKernel(String stat, int userField) {
        String[] fields = stat.substring(stat.lastIndexOf(')') + 2).strip().split(" ", -1);
        long ticks = Long.parseLong(fields[userField]) + Long.parseLong(fields[userField + 1]);
        return Duration.ofNanos(ticks * NANOS_PER_TICK);
    }

    /// Returns zero if the child has just exited.
    private static Duration ofChild(long pid) {
        try {
            return parsed(stat(pid));
        } catch (UncheckedIOException ended) {
            return Duration.ZERO;
        }
    }

    private static String stat(long pid) {
        try {
            return Files.readString(Path.of("/proc", Long.toString(pid), "stat"));
        } catch (IOException e) {
            throw new UncheckedIOException("process " + pid + " of a server has ended", e);
        }
    }
}
