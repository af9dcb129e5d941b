package io.kvasir.archive.store;

import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.error.RequestFailedException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// The archives of the router setting `archives`. Callers can name no others. The first is the
/// default.
public final class Archives implements AutoCloseable {
    public static final Archives NONE = new Archives(List.of());

    public static final String NAME_FORM = "\\w[\\w.-]{0,62}";

    private static final Pattern ENTRY = Pattern.compile("(" + NAME_FORM + ")\\s*=\\s*(.+)");

    private final Supplier<List<Archive>> current;

    private Archives(Supplier<List<Archive>> current) {
        this.current = current;
    }

    public Archives(List<Archive> archives) {
        List<Archive> all = List.copyOf(archives);
        current = () -> all;
        Set<String> names = new HashSet<>();
        for (Archive archive : all) {
            if (!names.add(archive.name())) {
                throw new InvalidArgumentException(
                        "archives has the name " + archive.name() + " twice");
            }
        }
    }

    /// Returns a view of a setting that can change.
    public static Archives following(Supplier<Archives> setting) {
        return new Archives(() -> setting.get().all());
    }

    public List<Archive> all() {
        return current.get();
    }

    public static Archives of(Archive... archives) {
        return new Archives(List.of(archives));
    }

    /// @param entries each `NAME=LOCATION`, with a location as for [Archive#parse]
    /// @throws InvalidArgumentException if an entry is invalid
    public static Archives parse(List<String> entries) {
        List<Archive> all = new ArrayList<>();
        for (String entry : entries) {
            Matcher parts = ENTRY.matcher(entry);
            if (!parts.matches()) {
                throw new InvalidArgumentException(
                        "entry "
                                + (all.size() + 1)
                                + " of archives must be NAME=LOCATION, such as backups=file:/mnt/backups, with a name of up to 63 letters, digits, '_', '.' and '-'");
            }
            all.add(Archive.parse(parts.group(1), parts.group(2)));
        }
        return new Archives(all);
    }

    /// Returns the name in an entry of the setting.
    public static String nameOf(String entry) {
        return entry.split("=", 2)[0].strip();
    }

    public boolean isEmpty() {
        return all().isEmpty();
    }

    /// @param name empty for the default archive
    /// @throws RequestFailedException if no such archive is configured
    public Archive get(String name) {
        if (isEmpty()) {
            throw new RequestFailedException(
                    ErrorCode.PRECONDITION_FAILED,
                    "no archive is configured; set the router setting archives, for example to backups=file:/mnt/backups");
        }
        return all().stream()
                .filter(archive -> name.isEmpty() || archive.name().equals(name))
                .findFirst()
                .orElseThrow(() ->
                        new RequestFailedException(
                                ErrorCode.INVALID_ARGUMENT,
                                "'"
                                        + name
                                        + "' is not a configured archive; the router setting archives has: "
                                        + all().stream()
                                                .map(Archive::name)
                                                .collect(Collectors.joining(", "))));
    }

    @Override
    public void close() {
        all().forEach(archive -> archive.store().close());
    }
}
