package io.kvasir.model;

import java.util.Locale;

/// Counts with their nouns, for messages: `1 item`, `2 items`.
public final class Plural {
    private Plural() {}

    /// @param noun in the singular; its plural adds an s
    public static String of(long count, String noun) {
        return of(count, noun, noun + "s");
    }

    public static String of(long count, String singular, String plural) {
        return count + " " + (count == 1 ? singular : plural);
    }

    /// Like [#of(long, String)], with thousands separators: `1,200 items`.
    public static String grouped(long count, String noun) {
        return String.format(Locale.ROOT, "%,d %s%s", count, noun, count == 1 ? "" : "s");
    }
}
