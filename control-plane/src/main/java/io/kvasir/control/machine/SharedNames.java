package io.kvasir.control.machine;

import io.kvasir.control.state.Registry;
import io.kvasir.model.error.ErrorText;
import io.kvasir.model.error.InvalidArgumentException;
import java.util.ArrayList;
import java.util.List;

/// The edits of the names that all machines' certificates share. Names that differ only in case are
/// the same, as in DNS.
public final class SharedNames {
    private static final int NAMES_MAX = 16;

    private SharedNames() {}

    public static void requireFew(List<String> names) {
        if (names.size() > NAMES_MAX) {
            throw new InvalidArgumentException(
                    names.size() + " names are given; the limit is " + NAMES_MAX);
        }
    }

    public static Registry replacing(Registry registry, List<String> names) {
        if (names.size() > NAMES_MAX) {
            throw new InvalidArgumentException(
                    "there would be " + names.size() + " names; the limit is " + NAMES_MAX);
        }
        return names.equals(registry.members().getSharedNamesList())
                ? registry
                : registry.changed(next ->
                        next.getMembersBuilder().clearSharedNames().addAllSharedNames(names));
    }

    /// Keeps the order, because `kvasir machine env` prints the first name.
    public static Registry changing(Registry registry, List<String> add, List<String> remove) {
        List<String> names =
                new ArrayList<>(without(registry.members().getSharedNamesList(), remove));
        for (String name : add) {
            if (has(remove, name)) {
                throw new InvalidArgumentException(
                        "the name '" + ErrorText.value(name) + "' is both added and removed");
            }
            if (!has(names, name)) {
                names.add(name);
            }
        }
        return replacing(registry, names);
    }

    public static List<String> without(List<String> names, List<String> others) {
        return names.stream().filter(name -> !has(others, name)).toList();
    }

    private static boolean has(List<String> names, String name) {
        return names.stream().anyMatch(name::equalsIgnoreCase);
    }
}
