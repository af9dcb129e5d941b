package io.kvasir.launcher;

import java.io.IOException;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;

/// A launcher that starts a server other than as a child process, such as in a container.
@FunctionalInterface
public interface Starter {
    /// Starts the process and leaves it running, with its output appended to the server's log.
    ///
    /// @return the host PID of the server itself, not of its launcher
    long start(ServerProcess server, Program program) throws IOException;

    /// A program to run, independent of the JVM and class path that the launcher uses.
    ///
    /// @param javaOptions JVM options
    /// @param arguments the main class and its arguments
    /// @param environment additional variables
    record Program(
            List<String> javaOptions,
            List<String> arguments,
            SequencedMap<String, String> environment) {
        public Program {
            javaOptions = List.copyOf(javaOptions);
            arguments = List.copyOf(arguments);
            environment = Collections.unmodifiableSequencedMap(new LinkedHashMap<>(environment));
        }
    }
}
