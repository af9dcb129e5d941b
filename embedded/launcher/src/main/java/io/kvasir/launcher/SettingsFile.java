package io.kvasir.launcher;

import io.kvasir.runtime.settings.Settings;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.regex.Pattern;

/// The YAML settings file of one server. It is read with the server's own parser, and edited as
/// text, which keeps a user's comments. Values are written verbatim: see [#quoted].
record SettingsFile(Path path) {
    static SettingsFile in(Path directory) {
        return new SettingsFile(directory.resolve("settings.yaml"));
    }

    /// Quotes for YAML, since a path may contain any character.
    static String quoted(String text) {
        return "'" + text.replace("'", "''") + "'";
    }

    /// The environment is ignored: a variable would apply to all servers.
    ///
    /// @param flags override the file
    Settings load(Map<String, String> flags) {
        return Settings.load(Optional.of(path), Map.of(), flags);
    }

    Optional<String> find(String key) {
        return Optional.of(load(Map.of()).text(key, "")).filter(value -> !value.isEmpty());
    }

    /// @throws IllegalStateException if the file has no such key
    String get(String key) {
        return find(key)
                .orElseThrow(() -> new IllegalStateException(path + " has no setting " + key));
    }

    /// @throws UncheckedIOException if the file exists
    void create(SequencedMap<String, String> values) {
        StringBuilder yaml = new StringBuilder();
        values.forEach((key, value) -> yaml.append(entry(key, value)));
        try {
            Files.createDirectories(Objects.requireNonNull(path.getParent()));
            Files.writeString(path, yaml, StandardOpenOption.CREATE_NEW);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// Replaces a key's line, and the lines of a list or other value that continues below it.
    ///
    /// @param value empty removes the setting
    void set(String key, Optional<String> value) {
        String old = "(?m)^" + Pattern.quote(key) + ":(\\h.*)?\\n((\\h|-\\h).*\\n)*";
        try {
            String yaml = String.join("\n", Files.readAllLines(path)) + "\n";
            Files.writeString(
                    path,
                    yaml.replaceAll(old, "") + value.map(text -> entry(key, text)).orElse(""));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static String entry(String key, String value) {
        return key + ": " + value + "\n";
    }
}
