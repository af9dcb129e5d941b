package io.kvasir.launcher;

import io.kvasir.model.error.InvalidArgumentException;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// A build of Kvasir, described by what a JVM needs to run it.
///
/// @param classPath of servers and ordinary commands
/// @param toolClassPath of `bench` and `verify`; in a distribution it starts with `classPath`
/// @param startupCache the AOT cache; the JVM ignores an incompatible one
public record Build(String classPath, String toolClassPath, Optional<Path> startupCache) {
    public static final String MAIN_CLASS = "io.kvasir.cli.Kvasir";

    private static final String STARTUP_CACHE = "kvasir.startup-cache";

    /// The property with the directory of the servers' jars, set if this process also has tools on
    /// its class path.
    private static final String LIBRARIES = "kvasir.libraries";

    /// The property with the directory of a distribution under test.
    private static final String TESTED = "kvasir.distribution";

    /// The build of this process, or the distribution under test.
    public static Build present() {
        String tested = System.getProperty(TESTED, "");
        if (!tested.isEmpty()) {
            return in(Path.of(tested));
        }
        String cache = System.getProperty(STARTUP_CACHE, "");
        String libraries = System.getProperty(LIBRARIES, "");
        String own = System.getProperty("java.class.path");
        return new Build(
                libraries.isEmpty() ? own : classPathOf(List.of(Path.of(libraries))),
                own,
                cache.isEmpty() ? Optional.empty() : Optional.of(Path.of(cache)));
    }

    /// @param distribution a directory with `kvasir` and `lib`
    /// @throws InvalidArgumentException if the directory is not a distribution
    public static Build in(Path distribution) {
        Path libraries = distribution.toAbsolutePath().normalize().resolve("lib");
        if (!Files.isDirectory(libraries)) {
            throw new InvalidArgumentException(
                    distribution + " is not a Kvasir distribution: it has no lib directory");
        }
        Path cache = libraries.resolveSibling("kvasir.aot");
        return new Build(
                classPathOf(List.of(libraries)),
                classPathOf(List.of(libraries, libraries.resolveSibling("tools"))),
                Files.exists(cache) ? Optional.of(cache) : Optional.empty());
    }

    /// Lists the directories' jars in the same order as the `kvasir` script. The JVM uses the
    /// startup cache only with exactly that class path.
    private static String classPathOf(List<Path> directories) {
        List<String> jars = new ArrayList<>();
        for (Path directory : directories.stream().filter(Files::isDirectory).toList()) {
            try (Stream<Path> files = Files.list(directory)) {
                files.map(Path::toString)
                        .filter(name -> name.endsWith(".jar"))
                        .sorted()
                        .forEach(jars::add);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
        return String.join(File.pathSeparator, jars);
    }

    /// The command line for a server or an ordinary command, without the main class and its
    /// arguments.
    public List<String> command(List<String> javaOptions) {
        return command(javaOptions, classPath);
    }

    /// As [#command(List)], for `bench` and `verify`.
    public List<String> toolCommand(List<String> javaOptions) {
        return command(javaOptions, toolClassPath);
    }

    private List<String> command(List<String> javaOptions, String jars) {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        startupCache.ifPresent(file ->
                command.addAll(
                        List.of(
                                "-XX:AOTCache=" + file,
                                "-Xlog:aot*=off",
                                "-Xlog:cds*=off",
                                "-D" + STARTUP_CACHE + "=" + file)));
        command.addAll(javaOptions);
        command.addAll(List.of("-cp", jars));
        return command;
    }
}
