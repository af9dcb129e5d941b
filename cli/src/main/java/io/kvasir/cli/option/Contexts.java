package io.kvasir.cli.option;

import io.kvasir.cli.option.ClientSecurity.Part;
import io.kvasir.files.DurableFiles;
import io.kvasir.files.DurableFiles.Readers;
import io.kvasir.model.Plural;
import io.kvasir.model.error.InvalidArgumentException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;

/// The user's named clusters, stored in a file that only the user can read. Each line is `name
/// address,address`, optionally followed by a DynamoDB endpoint, an access key ID and its secret,
/// and by security settings and a region as URL-encoded `name=value`. A `*` before the name marks
/// the current context.
public final class Contexts {
    private static final String FILE = "kvasir/contexts";
    private static final int WORDS_OF_CREDENTIALS = 3;
    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{0,62}");

    private static final String REGION_PREFIX = "region=";

    private final Path file;
    private final Map<String, String> regions = new HashMap<>();
    private final SequencedMap<String, String> endpoints = new TreeMap<>();
    private final Map<String, DynamoDb> dynamoDb = new HashMap<>();
    private final Map<String, ClientSecurity> security = new HashMap<>();
    private Optional<String> current = Optional.empty();

    /// A cluster's DynamoDB endpoint and credentials.
    ///
    /// @param address the URL of a router's DynamoDB endpoint
    public record DynamoDb(String address, String accessKeyId, String secretAccessKey) {
        public DynamoDb {
            for (String word : List.of(address, accessKeyId, secretAccessKey)) {
                if (word.isEmpty() || word.chars().anyMatch(Character::isWhitespace)) {
                    throw new InvalidArgumentException(
                            "the DynamoDB endpoint, access key ID and secret must be"
                                    + " non-empty and contain no whitespace");
                }
            }
        }

        /// Omits the secret.
        @Override
        public String toString() {
            return address + " as " + accessKeyId;
        }
    }

    private Contexts(Path file) {
        this.file = file;
    }

    /// The contexts of the current user.
    public static Contexts ofUser() {
        return ofUser(System.getenv(), Path.of(System.getProperty("user.home")));
    }

    /// Version 0.2.0 ignored `HOME` and used the account's home directory. Its file is read until
    /// the first change creates one under `HOME`.
    ///
    /// @param accountHome the home directory in the system's user database
    static Contexts ofUser(Map<String, String> environment, Path accountHome) {
        String configuration = environment.getOrDefault("XDG_CONFIG_HOME", "");
        if (!configuration.isEmpty()) {
            return in(Path.of(configuration, FILE));
        }
        String home = environment.getOrDefault("HOME", "");
        Path released = accountHome.resolve(".config", FILE);
        Path file = home.isEmpty() ? released : Path.of(home, ".config", FILE);
        return load(Files.exists(file) || !Files.isReadable(released) ? file : released, file);
    }

    public static Contexts in(Path file) {
        return load(file, file);
    }

    private static Contexts load(Path file, Path savedTo) {
        Contexts contexts = new Contexts(savedTo);
        if (Files.exists(file)) {
            try {
                Files.readAllLines(file).forEach(line -> contexts.read(file, line));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
        return contexts;
    }

    private void read(Path source, String line) {
        String[] words = line.strip().split("\\s+", -1);
        Optional<String> region =
                Optional.of(words[words.length - 1]).filter(word -> word.startsWith(REGION_PREFIX));
        if (region.isPresent() && words.length > 2) {
            words = Arrays.copyOf(words, words.length - 1);
        }
        boolean hasDynamoDb = words.length > 2 && part(words[2]).isEmpty();
        int positional = hasDynamoDb ? 2 + WORDS_OF_CREDENTIALS : 2;
        Map<Part, String> parts = new EnumMap<>(Part.class);
        for (int i = positional; i < words.length; i++) {
            String value = words[i].substring(words[i].indexOf('=') + 1);
            part(words[i])
                    .ifPresent(part ->
                            parts.put(part, URLDecoder.decode(value, StandardCharsets.UTF_8)));
        }
        if (words.length != positional + parts.size()) {
            throw new InvalidArgumentException(
                    ("%s has a line of %s that starts with '%s'; expected a name"
                                    + " and addresses, optionally followed by a DynamoDB"
                                    + " endpoint, an"
                                    + " access key ID and its secret, and by TLS settings")
                            .formatted(source, Plural.of(words.length, "field"), words[0]));
        }
        boolean isCurrent = words[0].startsWith("*");
        String name = isCurrent ? words[0].substring(1) : words[0];
        endpoints.put(name, words[1]);
        region.ifPresent(word -> regions.put(name, word.substring(REGION_PREFIX.length())));
        security.put(name, new ClientSecurity(parts));
        if (hasDynamoDb) {
            dynamoDb.put(name, new DynamoDb(words[2], words[3], words[4]));
        }
        if (isCurrent) {
            current = Optional.of(name);
        }
    }

    private static Optional<Part> part(String word) {
        return Arrays.stream(Part.values())
                .filter(part -> word.startsWith(prefix(part)))
                .findFirst();
    }

    private static String prefix(Part part) {
        return part.name().toLowerCase(Locale.ROOT) + "=";
    }

    /// The TLS settings and credentials for gRPC; none for an unknown name.
    public ClientSecurity security(String name) {
        return security.getOrDefault(name, ClientSecurity.NONE);
    }

    public SequencedMap<String, String> endpoints() {
        return endpoints;
    }

    /// The directory of the contexts file, which holds the user's other files too.
    public Path directory() {
        return file.toAbsolutePath().resolveSibling("");
    }

    public Optional<String> current() {
        return current;
    }

    /// @return the addresses, separated by commas
    /// @throws InvalidArgumentException if no context has that name
    public String endpoints(String name) {
        String found = endpoints.get(name);
        if (found == null) {
            throw new InvalidArgumentException(
                    "no context is named '"
                            + name
                            + "'"
                            + (endpoints.isEmpty()
                                    ? "; create one with: kvasir context set NAME HOST:PORT"
                                    : "; the contexts are: "
                                            + String.join(", ", endpoints.keySet())));
        }
        return found;
    }

    /// @throws InvalidArgumentException if no context has that name
    public Optional<DynamoDb> dynamoDb(String name) {
        endpoints(name);
        return Optional.ofNullable(dynamoDb.get(name));
    }

    /// Creates or updates a context. The first one becomes the current context.
    ///
    /// @param programs the DynamoDB endpoint and credentials; empty keeps the previous ones
    public void set(String name, String addresses, Optional<DynamoDb> programs) {
        set(name, addresses, programs, security(name));
    }

    /// The region for AWS SDKs, if the context has one.
    public Optional<String> region(String name) {
        return Optional.ofNullable(regions.get(name));
    }

    /// Gives a context a region, which the next [#set] saves.
    public void assignRegion(String name, String region) {
        requireName("region", region);
        regions.put(name, region);
    }

    /// Also replaces the context's security settings.
    public void set(
            String name, String addresses, Optional<DynamoDb> programs, ClientSecurity secured) {
        requireName("context", name);
        if (endpoints.isEmpty()) {
            current = Optional.of(name);
        }
        endpoints.put(name, addresses);
        security.put(name, secured);
        programs.ifPresent(each -> dynamoDb.put(name, each));
        write();
    }

    private static void requireName(String kind, String name) {
        if (!NAME.matcher(name).matches()) {
            throw new InvalidArgumentException(
                    kind
                            + " '"
                            + name
                            + "' must have 1 to 63 letters, digits, dots, dashes or"
                            + " underscores, and start with a letter or digit");
        }
    }

    public void use(String name) {
        endpoints(name);
        current = Optional.of(name);
        write();
    }

    public void remove(String name) {
        endpoints(name);
        endpoints.remove(name);
        dynamoDb.remove(name);
        security.remove(name);
        regions.remove(name);
        current = current.filter(used -> !used.equals(name));
        write();
    }

    private void write() {
        StringBuilder text = new StringBuilder();
        endpoints.forEach((name, addresses) -> text.append(line(name, addresses)).append('\n'));
        try {
            Files.createDirectories(file.toAbsolutePath().getParent());
            DurableFiles.replace(
                    file, StandardCharsets.UTF_8.encode(text.toString()), Readers.OWNER);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private String line(String name, String addresses) {
        List<String> words = new ArrayList<>();
        words.add((current.equals(Optional.of(name)) ? "*" : "") + name);
        words.add(addresses);
        DynamoDb programs = dynamoDb.get(name);
        if (programs != null) {
            words.addAll(
                    List.of(
                            programs.address(),
                            programs.accessKeyId(),
                            programs.secretAccessKey()));
        }
        security(name)
                .parts()
                .forEach((part, value) ->
                        words.add(prefix(part) + URLEncoder.encode(value, StandardCharsets.UTF_8)));
        region(name).ifPresent(region -> words.add(REGION_PREFIX + region));
        return String.join(" ", words);
    }
}
