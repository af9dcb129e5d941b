package io.kvasir.router.config;

import io.kvasir.model.error.InvalidArgumentException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/// The files and directories of a router that the cluster's users and settings must not name.
public record PrivateFiles(List<Path> paths) {
    public static final PrivateFiles NONE = new PrivateFiles(List.of());

    /// Follows symbolic links, and so blocks while a file system hangs.
    ///
    /// @throws InvalidArgumentException if the path contains a private one, or leads through one
    public void requireApart(Path named) {
        List<Path> steps =
                Stream.iterate(named.toAbsolutePath(), Objects::nonNull, Path::getParent)
                        .map(PrivateFiles::resolved)
                        .toList();
        for (Path each : paths) {
            Path own = resolved(each.toAbsolutePath());
            if (own.startsWith(steps.getFirst())
                    || steps.stream().anyMatch(step -> step.startsWith(own))) {
                throw new InvalidArgumentException(
                        named + " overlaps " + each + ", which is private to the router");
            }
        }
    }

    /// Resolves the part of an absolute path that exists.
    private static Path resolved(Path path) {
        try {
            return path.toRealPath();
        } catch (IOException missing) {
            Path parent = path.getParent();
            return parent == null ? path : resolved(parent).resolve(path.getFileName()).normalize();
        }
    }
}
