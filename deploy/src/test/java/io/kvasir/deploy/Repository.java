package io.kvasir.deploy;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;

/// The source repository under test.
final class Repository {
    /// The nearest directory, from the working directory upward, that contains the Maven wrapper.
    static final Path ROOT = root();

    /// Listed once, because tests query it hundreds of times and the tree contains much build
    /// output.
    private static final List<Path> FILES = kept();

    private Repository() {}

    private static Path root() {
        Path directory = Path.of("").toAbsolutePath();
        while (!Files.exists(directory.resolve("mvnw"))) {
            directory = directory.getParent();
        }
        return directory;
    }

    /// Source files only: no build output, and no hidden directories except `.ci` and `.mvn`.
    static List<Path> files(String suffix) {
        return FILES.stream().filter(path -> path.toString().endsWith(suffix)).toList();
    }

    private static List<Path> kept() {
        List<Path> files = new ArrayList<>();
        try {
            Files.walkFileTree(
                    ROOT,
                    new SimpleFileVisitor<>() {
                        @Override
                        public FileVisitResult preVisitDirectory(
                                Path directory, BasicFileAttributes attributes) {
                            return isKept(ROOT.relativize(directory))
                                    ? FileVisitResult.CONTINUE
                                    : FileVisitResult.SKIP_SUBTREE;
                        }

                        @Override
                        public FileVisitResult visitFile(
                                Path file, BasicFileAttributes attributes) {
                            if (Files.isRegularFile(file) && isKept(ROOT.relativize(file))) {
                                files.add(file);
                            }
                            return FileVisitResult.CONTINUE;
                        }
                    });
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return files.stream().sorted().toList();
    }

    private static boolean isKept(Path relative) {
        String name = relative.getFileName().toString();
        boolean hidden = name.startsWith(".") && !name.equals(".ci") && !name.equals(".mvn");
        return !hidden
                && !name.equals("target")
                && !name.equals("node_modules")
                && !relative.equals(Path.of("data"));
    }

    /// The directory of the Maven module that contains a file.
    static Path module(Path file) {
        Path directory = file.getParent();
        while (!Files.exists(directory.resolve("pom.xml"))) {
            directory = directory.getParent();
        }
        return directory;
    }

    static String text(Path file) {
        try {
            return Files.readString(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
