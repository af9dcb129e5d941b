package io.kvasir.launcher;

import io.kvasir.files.DurableFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/// A process identified by its PID and start time. A PID alone may have been reused by an unrelated
/// process.
///
/// @param started on Linux, the boot ID and the ticks since boot, which clock changes do not
///   affect; otherwise the start time
record ProcessIdentity(long pid, String started) {
    private static final Path PROC = Path.of("/proc");
    private static final Path BOOT_ID = PROC.resolve("sys/kernel/random/boot_id");

    /// Field indexes in /proc/PID/stat, counted after the command's closing parenthesis.
    private static final int STAT_STATE = 0;

    private static final int STAT_START_TICKS = 19;

    /// The process that currently has this PID, if any.
    static Optional<ProcessIdentity> running(long pid) {
        return startOf(pid).map(started -> new ProcessIdentity(pid, started));
    }

    /// Whether this same process is still running. A zombie is not.
    boolean isRunning() {
        return startOf(pid).equals(Optional.of(started));
    }

    private static Optional<String> startOf(long pid) {
        if (!Files.exists(BOOT_ID)) {
            return ProcessHandle.of(pid)
                    .filter(ProcessHandle::isAlive)
                    .flatMap(handle -> handle.info().startInstant())
                    .map(Object::toString);
        }
        try {
            String stat = Files.readString(PROC.resolve(pid + "/stat"));
            String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1);
            boolean dead = fields[STAT_STATE].equals("Z") || fields[STAT_STATE].equals("X");
            return dead
                    ? Optional.empty()
                    : Optional.of(
                            Files.readString(BOOT_ID).strip() + ":" + fields[STAT_START_TICKS]);
        } catch (IOException e) {
            // The process has exited, possibly during the read.
            return Optional.empty();
        }
    }

    void write(Path file) {
        try {
            DurableFiles.replace(file, StandardCharsets.UTF_8.encode(pid + "\n" + started + "\n"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// The process in a PID file; empty if the file is missing or has another format.
    static Optional<ProcessIdentity> read(Path file) {
        try {
            List<String> lines = Files.readAllLines(file);
            if (lines.size() == 2 && lines.getFirst().matches("[0-9]{1,18}")) {
                return Optional.of(
                        new ProcessIdentity(Long.parseLong(lines.getFirst()), lines.getLast()));
            }
            return Optional.empty();
        } catch (IOException e) {
            return Optional.empty();
        }
    }
}
