package io.kvasir.chaos.cluster;

import io.kvasir.launcher.ServerProcess;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/// A supervisor that restarts servers that have exited, as in production. An exit for a known
/// [Reason] is allowed; any other spontaneous exit fails the run.
public final class Supervision {
    private static final Duration READY_TIMEOUT = Duration.ofMinutes(2);
    private static final int TAIL_BYTES = 32_768;
    private static final String FATAL = "fatal: ";
    private static final String RECORD = "\ntime=";

    private Supervision() {}

    /// The fatal message, or else the last one. Other threads log until the process has halted.
    private static String last(String log) {
        return log.lines()
                .filter(line -> line.contains(FATAL))
                .findFirst()
                .map(line -> "\n" + line)
                .orElseGet(() -> log.substring(Math.max(0, log.lastIndexOf(RECORD))));
    }

    /// A valid reason for a node to exit. The fault may be healed by then, because the node exits
    /// shortly after the failed read or write.
    public enum Reason {
        /// The node quarantines the replica when it restarts.
        DAMAGED_TABLE("CorruptionException", "a damaged table"),
        FULL_DISK("No space left on device", "a full disk"),
        FAILED_DISK("Input/output error", "a disk that failed");

        private final String logged;
        private final String words;

        Reason(String logged, String words) {
            this.logged = logged;
            this.words = words;
        }

        /// @param log the log of an exited server since its last start, or its tail
        /// @return empty if the fatal message gives no known reason
        static Optional<Reason> in(String log) {
            String last = last(log);
            return last.contains(FATAL)
                    ? Arrays.stream(values()).filter(each -> last.contains(each.logged)).findFirst()
                    : Optional.empty();
        }
    }

    /// A server that was restarted after exiting on its own.
    ///
    /// @param reason empty if no fault of this run explains the exit
    /// @param lastWords its fatal or last message
    public record Restart(String server, Optional<Reason> reason, String lastWords) {
        private static Restart of(ServerProcess server) {
            String log = server.logTailSinceStart(TAIL_BYTES);
            return new Restart(server.name(), Reason.in(log), last(log));
        }

        @Override
        public String toString() {
            return server
                    + " ended by itself"
                    + reason.map(known -> " over " + known.words).orElse("")
                    + " and was started again";
        }
    }

    /// Starts the stopped servers and waits until all are ready.
    ///
    /// @return a description of those that had exited for a known reason; empty if none
    /// @throws IllegalStateException if one is not ready in time or had exited without a known
    ///   reason; all others are ready by then
    public static String started(List<ServerProcess> servers) {
        List<Restart> revivals = new ArrayList<>(revived(servers));
        servers.forEach(ServerProcess::start);
        for (ServerProcess server : servers) {
            try {
                server.awaitReady(READY_TIMEOUT);
            } catch (IllegalStateException e) {
                if (server.isRunning()) {
                    throw e;
                }
                revivals.addAll(revived(List.of(server)));
            }
        }
        revivals.stream()
                .filter(revival -> revival.reason().isEmpty())
                .findFirst()
                .ifPresent(revival -> {
                    throw new IllegalStateException(
                            revival + "; last log output:" + revival.lastWords);
                });
        return revivals.stream().map(Restart::toString).collect(Collectors.joining("; "));
    }

    /// Restarts the servers that have exited on their own and waits until they are ready.
    ///
    /// @throws IllegalStateException if one is not ready in time or exits again
    public static List<Restart> revived(List<ServerProcess> servers) {
        List<ServerProcess> ended =
                servers.stream().filter(ServerProcess::hasEndedByItself).toList();
        List<Restart> revivals = ended.stream().map(Restart::of).toList();
        ended.forEach(ServerProcess::start);
        ended.forEach(server -> server.awaitReady(READY_TIMEOUT));
        return revivals;
    }
}
