package io.kvasir.archive.format;

import java.util.HexFormat;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The version range of a manifest.
///
/// A log segment holds all changes committed after `from` and up to `to`. A base is a scan that saw
/// all changes up to `from` and none after `to`.
public record Span(Kind kind, long from, long to) {
    private static final Pattern NAME = Pattern.compile("(base|log)-([0-9a-f]{16})-([0-9a-f]{16})");

    public enum Kind {
        BASE,
        LOG
    }

    static Optional<Span> parse(String name) {
        Matcher parts = NAME.matcher(name);
        if (!parts.matches()) {
            return Optional.empty();
        }
        return Optional.of(
                new Span(
                        Kind.valueOf(parts.group(1).toUpperCase(Locale.ROOT)),
                        HexFormat.fromHexDigitsToLong(parts.group(2)),
                        HexFormat.fromHexDigitsToLong(parts.group(3))));
    }

    public String name() {
        return kind.name().toLowerCase(Locale.ROOT)
                + "-"
                + BackupStore.hex(from)
                + "-"
                + BackupStore.hex(to);
    }
}
