package io.kvasir.bench.process;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// A lookup of programs installed on this machine.
public final class Executables {
    private Executables() {}

    /// Finds a program on the PATH or in the given directories.
    ///
    /// @param debianPackage the package that provides the program
    /// @throws IllegalStateException if it is not found
    public static Path find(String program, String debianPackage, Path... directories) {
        return find(program, List.of(directories))
                .orElseThrow(() ->
                        new IllegalStateException(
                                program
                                        + " is not installed; install the Debian package "
                                        + debianPackage));
    }

    /// Finds a program that has no Debian package on the PATH.
    public static Optional<Path> find(String program) {
        return find(program, List.of());
    }

    private static Optional<Path> find(String program, List<Path> directories) {
        String path = System.getenv().getOrDefault("PATH", "");
        return Stream.concat(
                        directories.stream(),
                        Stream.of(path.split(File.pathSeparator, -1)).map(Path::of))
                .map(directory -> directory.resolve(program))
                .filter(Files::isExecutable)
                .findFirst();
    }
}
