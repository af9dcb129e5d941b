package io.kvasir.archive.store;

import java.nio.file.Path;

/// The conversion of arguments to the locations of the router setting `archives`.
public final class ArchiveLocation {
    private ArchiveLocation() {}

    public static boolean hasScheme(String argument) {
        return argument.matches("(?s)(file:|s3:|\\w+://).*");
    }

    /// @param argument a location, or the path of a directory
    public static String of(String argument) {
        return hasScheme(argument) ? argument : of(Path.of(argument));
    }

    /// Escapes commas too, which separate the setting's entries.
    public static String of(Path directory) {
        String uri = directory.toAbsolutePath().normalize().toUri().toString();
        // The URI of a directory ends in a slash only once it exists.
        return (uri.endsWith("/") ? uri : uri + "/").replace(",", "%2C");
    }
}
