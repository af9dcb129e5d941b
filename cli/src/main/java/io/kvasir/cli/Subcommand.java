package io.kvasir.cli;

import java.util.Comparator;
import java.util.List;
import java.util.ServiceLoader;

/// A subcommand provided by a module that depends on this one, and discovered with [ServiceLoader].
public interface Subcommand {
    /// @return the class with picocli's `@Command`
    Class<?> command();

    /// The built-in command that it follows in the help.
    default String after() {
        return "help";
    }

    /// Every subcommand on the class path, in the order of their class names.
    static List<Subcommand> all() {
        return ServiceLoader.load(Subcommand.class).stream()
                .map(ServiceLoader.Provider::get)
                .sorted(Comparator.comparing(each -> each.command().getName()))
                .toList();
    }
}
