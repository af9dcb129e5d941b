package io.kvasir.archive.store;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.base.Splitter;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.proto.v1.BackupSetup;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.URLDecoder;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.core.exception.SdkClientException;

/// An object store that the operator configured.
///
/// @param name the name that callers use, also as a bucket name in DynamoDB's API
/// @param keyFile the key that encrypts backups; exports are not encrypted with it
public record Archive(String name, ObjectStore store, Optional<Path> keyFile) {
    private static final List<String> FILE_OPTIONS = List.of("key-file");
    private static final List<String> S3_OPTIONS =
            List.of("endpoint", "region", "credentials", "timeout", "key-file", "ca-file");
    private static final Pattern S3 = Pattern.compile("s3:(?://)?([\\w.-]+)(?:/(.*?))?/*");

    /// Parses `file:DIRECTORY` or `s3://BUCKET/PREFIX`, followed by options as in `?a=1&b=2`. Only
    /// the path of a `file:///` URI is percent-decoded. The store is not accessed.
    ///
    /// @throws InvalidArgumentException if the location is invalid; the message does not quote it,
    ///   because it could hold a secret
    public static Archive parse(String name, String location) {
        return parse(name, location, BackupSetup.getDefaultInstance());
    }

    /// Opens the archive of `kvasir backup setup`, whose keys are not in a file.
    ///
    /// @throws InvalidArgumentException if the location is invalid, or depends on a router's files
    public static Archive of(BackupSetup setup) {
        String name = setup.getArchive();
        String location = setup.getLocation();
        if (location.matches("(?s)file:[^/].*|.*[?&]key-file=.*|.*\\p{Cntrl}.*")
                || location.matches(
                        ".*[?&]credentials=(?!(environment|web-identity|chain|instance|container)(&|$)).*")) {
            throw invalid(
                    name, "the location must be absolute, and name no file of keys or credentials");
        }
        if (location.matches(".*[?&]ca-file=.*")) {
            throw invalid(name, "the location must name no ca-file; pass that file with --ca-file");
        }
        if (!(setup.getAccessKeyId() + setup.getSecretAccessKey()).isEmpty()
                && !(setup.getAccessKeyId().matches("\\p{Graph}+")
                        && setup.getSecretAccessKey().matches("\\p{Graph}+"))) {
            throw invalid(
                    name,
                    "the access key id and its secret must be printable ASCII without spaces");
        }
        return parse(name, location, setup);
    }

    /// Reads the keys under `[default]` in an AWS credentials file into a setup.
    ///
    /// @throws InvalidArgumentException if it has none, or they expire
    public static BackupSetup.Builder withCredentials(BackupSetup.Builder setup, Path file) {
        try {
            if (!(S3ObjectStore.read(file) instanceof AwsBasicCredentials keys)) {
                throw new InvalidArgumentException(
                        file + " has a session token, which expires; use a permanent key");
            }
            return setup.setAccessKeyId(keys.accessKeyId())
                    .setSecretAccessKey(keys.secretAccessKey());
        } catch (SdkClientException e) {
            throw new InvalidArgumentException(String.valueOf(e.getMessage()));
        }
    }

    /// @param held supplies the credentials and authorities, if it has any
    private static Archive parse(String name, String location, BackupSetup held) {
        String[] parts = location.split("\\?", 2);
        String directory =
                parts[0].startsWith("file:///")
                        ? decoded(name, parts[0].substring("file://".length()))
                        : parts[0].replaceFirst("^file:", "");
        boolean isDirectory =
                parts[0].startsWith("file:") && !directory.isEmpty() && !directory.startsWith("//");
        Matcher s3 = S3.matcher(parts[0]);
        if (!isDirectory && !s3.matches()) {
            throw invalid(name, "the location must be file:DIRECTORY or s3://BUCKET/PREFIX");
        }
        Map<String, String> options =
                options(
                        name,
                        parts.length == 2 ? parts[1] : "",
                        isDirectory ? FILE_OPTIONS : S3_OPTIONS);
        return new Archive(
                name,
                isDirectory
                        ? new DirectoryObjectStore(Path.of(directory))
                        : s3(
                                name,
                                s3.group(1),
                                Objects.requireNonNullElse(s3.group(2), ""),
                                options,
                                held),
                Optional.ofNullable(options.get("key-file")).map(Path::of));
    }

    private static String decoded(String name, String path) {
        try {
            return URLDecoder.decode(path.replace("+", "%2B"), UTF_8);
        } catch (IllegalArgumentException e) {
            throw invalid(name, "write % as %25 in a file:/// URI");
        }
    }

    private static ObjectStore s3(
            String name,
            String bucket,
            String prefix,
            Map<String, String> options,
            BackupSetup held) {
        String timeout = options.getOrDefault("timeout", "30s");
        if (!timeout.matches("[1-9][0-9]{0,2}s")) {
            throw invalid(name, "timeout is '" + timeout + "'; it must be from 1s to 999s");
        }
        return new S3ObjectStore(
                bucket,
                prefix.isEmpty() ? "" : ObjectKeys.check(prefix) + "/",
                Optional.ofNullable(options.get("endpoint")).map(url -> endpoint(name, url)),
                options.getOrDefault("region", "us-east-1"),
                held.getAccessKeyId().isEmpty()
                        ? S3ObjectStore.provider(options.getOrDefault("credentials", "environment"))
                        : StaticCredentialsProvider.create(
                                AwsBasicCredentials.create(
                                        held.getAccessKeyId(), held.getSecretAccessKey())),
                Optional.ofNullable(options.get("ca-file"))
                        .map(file ->
                                StoreAuthorities.read(
                                        "the option ca-file of archive " + name, Path.of(file)))
                        .orElse(held.getAuthoritiesList()),
                Duration.parse("PT" + timeout));
    }

    private static URI endpoint(String name, String url) {
        String rule = "endpoint must be an http:// or https:// URL without a user or password";
        try {
            URI endpoint = new URI(url);
            if (!url.matches("https?://.*")
                    || endpoint.getHost() == null
                    || endpoint.getUserInfo() != null) {
                throw invalid(name, rule);
            }
            return endpoint;
        } catch (URISyntaxException e) {
            throw invalid(name, rule);
        }
    }

    private static Map<String, String> options(String name, String query, List<String> allowed) {
        Map<String, String> options = new HashMap<>();
        for (String option : Splitter.on('&').omitEmptyStrings().split(query)) {
            String[] pair = option.split("=", 2);
            if (!allowed.contains(pair[0])) {
                throw invalid(
                        name,
                        "unknown option '"
                                + pair[0]
                                + "'; valid options are: "
                                + String.join(", ", allowed));
            }
            if (pair.length < 2 || pair[1].isBlank() || options.put(pair[0], pair[1]) != null) {
                throw invalid(name, "option " + pair[0] + " must have exactly one value");
            }
        }
        return options;
    }

    private static InvalidArgumentException invalid(String name, String fault) {
        return new InvalidArgumentException("archive " + name + ": " + fault);
    }
}
