package io.kvasir.router.region;

import io.kvasir.proto.tls.TlsFiles;
import io.kvasir.runtime.settings.Settings;
import io.kvasir.runtime.settings.SettingsException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// A parser of the YAML file that maps region names to their routers and credentials.
final class RegionsFile {
    private static final Pattern NAME = Pattern.compile("[a-z0-9-]{1,32}");
    private static final Pattern ADDRESS =
            Pattern.compile("([\\w.-]+|\\[[0-9a-fA-F:]+]):([0-9]{1,5})");
    private static final int PORT_MAX = 65_535;

    private RegionsFile() {}

    /// @param tls empty for plain text
    /// @param credentials a file with one access key of that region
    record Entry(
            String name,
            List<String> routers,
            Optional<TlsFiles> tls,
            Optional<Path> credentials) {}

    /// @throws SettingsException if the file is unreadable or invalid
    static List<Entry> read(Path file) {
        Settings settings = Settings.load(Optional.of(file), Map.of(), Map.of());
        List<Entry> entries =
                settings.givenKeys().stream()
                        .map(key -> key.split("\\.", 2)[0])
                        .distinct()
                        .map(name -> entry(file, settings, name))
                        .toList();
        settings.rejectUnknown();
        return entries;
    }

    private static Entry entry(Path file, Settings settings, String name) {
        Function<String, SettingsException> invalid =
                fault ->
                        new SettingsException(
                                "regions file " + file + ": region '" + name + "' " + fault);
        if (!isName(name)) {
            throw invalid.apply("must be named with 1 to 32 characters of a-z, 0-9 and '-'");
        }
        List<String> routers = settings.list(name + ".routers", List.of());
        if (routers.isEmpty() || !routers.stream().allMatch(RegionsFile::isAddress)) {
            throw invalid.apply(
                    "has routers " + routers + "; it needs one or more, each as HOST:PORT");
        }
        Function<String, Optional<Path>> path =
                key -> settings.optionalPath(name + "." + key).map(file::resolveSibling);
        Optional<Path> certificate = path.apply("tls-certificate");
        Optional<Path> key = path.apply("tls-key");
        if (certificate.isPresent() != key.isPresent()) {
            throw invalid.apply("needs tls-certificate and tls-key together");
        }
        TlsFiles tls = new TlsFiles(certificate, key, path.apply("tls-authority"));
        Optional<Path> credentials = path.apply("credentials");
        boolean plaintext = settings.flag(name + ".plaintext", false);
        if (plaintext && (credentials.isPresent() || !tls.equals(TlsFiles.NONE))) {
            throw invalid.apply("has plaintext: true, which excludes credentials and TLS files");
        }
        return new Entry(
                name, routers, plaintext ? Optional.empty() : Optional.of(tls), credentials);
    }

    static boolean isName(String text) {
        return NAME.matcher(text).matches();
    }

    static boolean isAddress(String text) {
        Matcher address = ADDRESS.matcher(text);
        return address.matches() && Integer.parseInt(address.group(2)) <= PORT_MAX;
    }
}
