package io.kvasir.runtime.settings;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Pattern;

/// Flat settings with dotted keys. A component reads each of its keys once, which also records the
/// default, then calls `rejectUnknown`; `described` then lists every setting with its value and
/// source, for the log at start.
public final class Settings {
    /// A resolved setting, with its source.
    public record Described(String key, String value, String source) {}

    private record Given(String value, String source) {}

    private static final String ENVIRONMENT_PREFIX = "KVASIR_";
    private static final String DEFAULT_SOURCE = "default";
    private static final String CLUSTER_SOURCE = "cluster";

    /// For a service named `kvasir-dynamodb`, Kubernetes sets variables such as
    /// `KVASIR_DYNAMODB_PORT` to values of this form. No setting has such a value.
    private static final Pattern SERVICE_ADDRESS = Pattern.compile("(tcp|udp|sctp)://.*");

    private static final Set<String> ALL_ADDRESSES = Set.of("0.0.0.0", "::", "[::]", "*");

    private final SequencedMap<String, Given> given;
    private final Map<String, String> environment;
    private final SequencedMap<String, Described> requested = new LinkedHashMap<>();

    private Settings(SequencedMap<String, Given> given, Map<String, String> environment) {
        this.given = given;
        this.environment = environment;
    }

    /// @param file a YAML file; nested keys are joined with dots, and lists with commas
    /// @param environment `KVASIR_STORAGE_PORT` sets `storage.port`; dashes and dots both become
    ///   underscores
    /// @param flags the flag values, by key
    /// @throws SettingsException if the file cannot be read or is not a YAML mapping
    public static Settings load(
            Optional<Path> file, Map<String, String> environment, Map<String, String> flags) {
        SequencedMap<String, Given> given = new LinkedHashMap<>();
        file.ifPresent(path ->
                YamlFile.read(path)
                        .forEach((key, value) -> given.put(key, new Given(value, "file " + path))));
        flags.forEach((key, value) -> given.put(key, new Given(value, "flag")));
        return new Settings(given, environment);
    }

    /// Returns a copy in which the values that a cluster holds override all other sources.
    public Settings overriddenBy(Map<String, String> ofCluster) {
        Settings copy = new Settings(new LinkedHashMap<>(given), environment);
        ofCluster.forEach((key, value) -> copy.given.put(key, new Given(value, CLUSTER_SOURCE)));
        copy.requested.putAll(requested);
        return copy;
    }

    public String text(String key, String fallback) {
        return value(key, fallback, "text", text -> text);
    }

    public int integer(String key, int fallback, int min, int max) {
        return (int) number(key, fallback, min, max);
    }

    public long number(String key, long fallback, long min, long max) {
        return value(
                key,
                Long.toString(fallback),
                "a whole number from " + min + " to " + max,
                text -> {
                    long number = Long.parseLong(text);
                    if (number < min || number > max) {
                        throw new NumberFormatException(text);
                    }
                    return number;
                });
    }

    /// A host name or address that others can connect to. Wildcard addresses are rejected.
    public String reachableHost(String key, String fallback) {
        return value(
                key,
                fallback,
                "the name or address by which others reach this process",
                text -> {
                    if (text.isBlank() || ALL_ADDRESSES.contains(text)) {
                        throw new IllegalArgumentException(text);
                    }
                    return text;
                });
    }

    /// A TCP port; 0 lets the system choose.
    public int port(String key, int fallback) {
        return integer(key, fallback, 0, 65_535);
    }

    public boolean flag(String key, boolean fallback) {
        return value(
                key,
                Boolean.toString(fallback),
                "true or false",
                text ->
                        switch (text) {
                            case "true" -> true;
                            case "false" -> false;
                            default -> throw new IllegalArgumentException(text);
                        });
    }

    public Path path(String key, Path fallback) {
        return value(key, fallback.toString(), "a path", Path::of);
    }

    /// A path without a default; empty if it is not set.
    public Optional<Path> optionalPath(String key) {
        return value(
                key,
                "",
                "a path",
                text -> text.isEmpty() ? Optional.empty() : Optional.of(Path.of(text)));
    }

    /// For a file without which a protection is off: an unset template variable leaves a blank.
    ///
    /// @throws SettingsException if the setting is given, but blank
    public void rejectBlank(String key) {
        Given found = find(key, "");
        if (found.value().isBlank() && !found.source().equals(DEFAULT_SOURCE)) {
            throw new SettingsException(
                    "setting "
                            + key
                            + " is blank ("
                            + found.source()
                            + "); name a file, or remove the setting to run without one");
        }
    }

    /// One of the allowed constants, written in lower case.
    public <E extends Enum<E>> E choice(String key, E fallback, List<E> allowed) {
        List<String> names =
                allowed.stream().map(each -> each.name().toLowerCase(Locale.ROOT)).toList();
        return value(
                key,
                fallback.name().toLowerCase(Locale.ROOT),
                "one of " + String.join(", ", names),
                text -> {
                    if (!names.contains(text)) {
                        throw new IllegalArgumentException(text);
                    }
                    return allowed.get(names.indexOf(text));
                });
    }

    /// Such as `500ms`, `10s`, `5m`, `24h`.
    public Duration duration(String key, Duration fallback) {
        return value(
                key,
                shown(fallback),
                "a duration such as 500ms, 10s, 5m or 24h",
                Settings::parseDuration);
    }

    public Duration duration(String key, Duration fallback, Duration min, Duration max) {
        return value(
                key,
                shown(fallback),
                "a duration from " + shown(min) + " to " + shown(max),
                text -> {
                    Duration duration = parseDuration(text);
                    if (duration.compareTo(min) < 0 || duration.compareTo(max) > 0) {
                        throw new IllegalArgumentException(text);
                    }
                    return duration;
                });
    }

    /// Such as `4096`, `64KB`, `256MB`, `10GB`; powers of 1,024.
    public long bytes(String key, long fallback) {
        return value(
                key,
                Long.toString(fallback),
                "a size such as 4096, 64KB, 256MB or 10GB",
                Settings::parseBytes);
    }

    /// A list, which is comma-separated in flags and in the environment.
    public List<String> list(String key, List<String> fallback) {
        return value(
                key,
                String.join(",", fallback),
                "a list joined with commas",
                text -> text.isBlank() ? List.of() : List.of(text.strip().split("\\s*,\\s*")));
    }

    /// @throws SettingsException if the file or a flag sets a key that no component has read
    public void rejectUnknown() {
        for (var entry : given.entrySet()) {
            if (!requested.containsKey(entry.getKey())) {
                throw new SettingsException(
                        "unknown setting "
                                + entry.getKey()
                                + " ("
                                + entry.getValue().source()
                                + "); valid settings are: "
                                + String.join(", ", requested.keySet()));
            }
        }
    }

    /// The keys that the file and the flags set.
    public List<String> givenKeys() {
        return List.copyOf(given.keySet());
    }

    public List<Described> described() {
        return new ArrayList<>(requested.values());
    }

    private <T> T value(String key, String fallback, String allowed, Function<String, T> parse) {
        Given found = find(key, fallback);
        requested.put(key, new Described(key, found.value(), found.source()));
        try {
            return parse.apply(found.value());
        } catch (IllegalArgumentException | ArithmeticException e) {
            throw new SettingsException(
                    "setting "
                            + key
                            + " is '"
                            + found.value()
                            + "' ("
                            + found.source()
                            + "); it must be "
                            + allowed);
        }
    }

    private Given find(String key, String fallback) {
        Given direct = given.get(key);
        if (direct != null
                && (direct.source().equals("flag") || direct.source().equals(CLUSTER_SOURCE))) {
            return direct;
        }
        String variable = environment.get(environmentName(key));
        if (variable != null && !SERVICE_ADDRESS.matcher(variable).matches()) {
            return new Given(variable, "environment " + environmentName(key));
        }
        return direct != null ? direct : new Given(fallback, DEFAULT_SOURCE);
    }

    private static String environmentName(String key) {
        return ENVIRONMENT_PREFIX
                + key.toUpperCase(Locale.ROOT).replace('.', '_').replace('-', '_');
    }

    private static String shown(Duration duration) {
        return duration.toMillis() % 1000 == 0
                ? duration.toSeconds() + "s"
                : duration.toMillis() + "ms";
    }

    /// @throws IllegalArgumentException unless the text is like `500ms`, `10s`, `5m` or `24h`
    public static Duration parseDuration(String text) {
        int unitAt = 0;
        while (unitAt < text.length() && Character.isDigit(text.charAt(unitAt))) {
            unitAt++;
        }
        long amount = Long.parseLong(text.substring(0, unitAt));
        return switch (text.substring(unitAt)) {
            case "ms" -> Duration.ofMillis(amount);
            case "s" -> Duration.ofSeconds(amount);
            case "m" -> Duration.ofMinutes(amount);
            case "h" -> Duration.ofHours(amount);
            default -> throw new IllegalArgumentException(text);
        };
    }

    private static long parseBytes(String text) {
        String upper = text.toUpperCase(Locale.ROOT);
        int shift =
                upper.endsWith("KB")
                        ? 10
                        : upper.endsWith("MB") ? 20 : upper.endsWith("GB") ? 30 : 0;
        String digits = shift == 0 ? upper : upper.substring(0, upper.length() - 2);
        long amount = Long.parseLong(digits.strip());
        if (amount < 0 || amount > Long.MAX_VALUE >> shift) {
            throw new IllegalArgumentException(text);
        }
        return amount << shift;
    }
}
