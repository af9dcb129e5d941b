package io.kvasir.formats.source;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/// The warnings of one import, grouped by kind: a count and the first few occurrences of each.
public final class Warnings {
    private static final int EXAMPLES_MAX = 3;
    private static final int SHOWN_CHARS_MAX = 60;

    private final Map<String, Occurrences> kinds = new LinkedHashMap<>();

    private static final class Occurrences {
        private final List<String> examples = new ArrayList<>();
        private long count;
    }

    /// @param kind a constant message: what happened, and the option that changes it
    /// @param example the column and value; evaluated only for the first occurrences
    public void add(String kind, long line, Supplier<String> example) {
        Occurrences occurrences = kinds.computeIfAbsent(kind, _ -> new Occurrences());
        occurrences.count++;
        if (occurrences.count <= EXAMPLES_MAX) {
            occurrences.examples.add("line " + line + ": " + example.get());
        }
    }

    /// One message for each kind, with its occurrences on indented lines.
    public List<String> messages() {
        List<String> messages = new ArrayList<>();
        kinds.forEach((kind, occurrences) -> {
            long more = occurrences.count - occurrences.examples.size();
            messages.add(
                    kind
                            + "\n  "
                            + String.join("\n  ", occurrences.examples)
                            + (more == 0 ? "" : "\n  and " + more + " more"));
        });
        return messages;
    }

    /// A value in quotes, shortened and without control characters.
    public static String shown(String value) {
        StringBuilder shown = new StringBuilder("'");
        value.codePoints()
                .limit(SHOWN_CHARS_MAX)
                .forEach(c -> shown.appendCodePoint(Character.isISOControl(c) ? '·' : c));
        return shown + (shown.length() <= value.length() ? "…'" : "'");
    }
}
