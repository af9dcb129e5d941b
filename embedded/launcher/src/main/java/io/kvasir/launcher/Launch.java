package io.kvasir.launcher;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;

/// The launch configuration of a server, which applies from its next start.
///
/// @param prefix a wrapper command, such as one that enters a network namespace; it must exec the
///   server, not fork it
/// @param environment additional variables
/// @param javaOptions additional JVM options
/// @param starter a custom launcher; empty to start a child process with the prefix
/// @param build the build to run, unless the starter has its own
public record Launch(
        List<String> prefix,
        SequencedMap<String, String> environment,
        List<String> javaOptions,
        Optional<Starter> starter,
        Build build) {
    public static final Launch PLAIN =
            new Launch(
                    List.of(), new LinkedHashMap<>(), List.of(), Optional.empty(), Build.present());

    public Launch {
        prefix = List.copyOf(prefix);
        environment = Collections.unmodifiableSequencedMap(new LinkedHashMap<>(environment));
        javaOptions = List.copyOf(javaOptions);
    }

    public Launch withPrefix(List<String> command) {
        return new Launch(command, environment, javaOptions, starter, build);
    }

    public Launch withEnvironment(SequencedMap<String, String> variables) {
        return new Launch(prefix, variables, javaOptions, starter, build);
    }

    public Launch withJavaOptions(List<String> options) {
        return new Launch(prefix, environment, options, starter, build);
    }

    public Launch withStarter(Starter other) {
        return new Launch(prefix, environment, javaOptions, Optional.of(other), build);
    }

    public Launch withBuild(Build other) {
        return new Launch(prefix, environment, javaOptions, starter, other);
    }
}
