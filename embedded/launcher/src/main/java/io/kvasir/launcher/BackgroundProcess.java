package io.kvasir.launcher;

import io.kvasir.runtime.lifecycle.Polling;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/// A process that outlives its launcher. Its PID file and log are in a directory, through which any
/// later command finds it.
///
/// @param name for error messages
record BackgroundProcess(String name, Path directory) {
    static final Duration POLL_INTERVAL = Duration.ofMillis(20);

    private static final Duration KILL_TIMEOUT = Duration.ofSeconds(20);
    private static final int QUOTED_BYTES_MAX = 32 * 1024;
    private static final int QUOTED_LINES_MAX = 12;
    private static final Pattern STACK_FRAME = Pattern.compile("\\s+(at |\\.\\.\\. \\d+ ).*");
    private static final Path SETSID = Path.of("/usr/bin/setsid");

    Path pidFile() {
        return directory.resolve("pid");
    }

    Path log() {
        return directory.resolve("log");
    }

    /// Prepares a start that appends all output to the log.
    ProcessBuilder builder(List<String> program) {
        List<String> command = new ArrayList<>();
        // A separate session shields the process from the terminal's Ctrl-C and hang-up.
        if (Files.isExecutable(SETSID)) {
            command.add(SETSID.toString());
        }
        command.addAll(program);
        return new ProcessBuilder(command)
                .redirectInput(new File("/dev/null"))
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(log().toFile()));
    }

    /// Writes the PID file of a process that has just started.
    void register(long pid) {
        ProcessIdentity.running(pid)
                .orElseThrow(() -> notReady("exited immediately"))
                .write(pidFile());
    }

    /// Empty if it is not running.
    Optional<Long> pid() {
        return running().map(ProcessIdentity::pid);
    }

    private Optional<ProcessIdentity> running() {
        return ProcessIdentity.read(pidFile()).filter(ProcessIdentity::isRunning);
    }

    /// @return false if it is still running after the timeout
    boolean awaitExit(Duration timeout) {
        return Polling.until(() -> running().isEmpty(), POLL_INTERVAL, timeout);
    }

    /// Sends SIGTERM without waiting.
    void terminate() {
        pid().flatMap(ProcessHandle::of).ifPresent(ProcessHandle::destroy);
    }

    /// Sends SIGKILL and waits until that process is gone, even if another takes its place.
    void kill() {
        running()
                .ifPresent(process -> {
                    ProcessHandle.of(process.pid()).ifPresent(ProcessHandle::destroyForcibly);
                    if (!Polling.until(() -> !process.isRunning(), POLL_INTERVAL, KILL_TIMEOUT)) {
                        throw new IllegalStateException(
                                name
                                        + " (process "
                                        + process.pid()
                                        + ") is still running after SIGKILL");
                    }
                });
    }

    /// An error that quotes the end of the log, without the frames of stack traces.
    ServerNotReadyException notReady(String what) {
        List<String> lines =
                logTail(QUOTED_BYTES_MAX)
                        .lines()
                        .filter(STACK_FRAME.asMatchPredicate().negate())
                        .toList();
        List<String> last =
                lines.subList(Math.max(0, lines.size() - QUOTED_LINES_MAX), lines.size());
        return new ServerNotReadyException(
                name + " " + what + "; last lines of " + log() + ":\n" + String.join("\n", last));
    }

    String logTail(int bytes) {
        try {
            byte[] all = Files.exists(log()) ? Files.readAllBytes(log()) : new byte[0];
            int length = Math.min(bytes, all.length);
            return new String(all, all.length - length, length, StandardCharsets.UTF_8);
        } catch (IOException e) {
            return "(" + log() + " cannot be read: " + e.getMessage() + ")";
        }
    }
}
