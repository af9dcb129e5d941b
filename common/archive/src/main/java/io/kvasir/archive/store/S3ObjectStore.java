package io.kvasir.archive.store;

import com.google.common.hash.Hashing;
import io.kvasir.files.TimedFiles;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.AccessDeniedException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProviderChain;
import software.amazon.awssdk.auth.credentials.AwsSessionCredentials;
import software.amazon.awssdk.auth.credentials.ContainerCredentialsProvider;
import software.amazon.awssdk.auth.credentials.DefaultCredentialsProvider;
import software.amazon.awssdk.auth.credentials.EnvironmentVariableCredentialsProvider;
import software.amazon.awssdk.auth.credentials.InstanceProfileCredentialsProvider;
import software.amazon.awssdk.auth.credentials.WebIdentityTokenFileCredentialsProvider;
import software.amazon.awssdk.awscore.defaultsmode.DefaultsMode;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.checksums.ResponseChecksumValidation;
import software.amazon.awssdk.core.exception.SdkClientException;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.profiles.Profile;
import software.amazon.awssdk.profiles.ProfileFile;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.S3ClientBuilder;
import software.amazon.awssdk.services.s3.model.NoSuchKeyException;
import software.amazon.awssdk.services.s3.model.S3Exception;
import software.amazon.awssdk.services.s3.model.S3Object;

/// An object store under a prefix of an S3 bucket.
final class S3ObjectStore implements ObjectStore {
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(5);

    /// A whole call, with its retries, may take this many times the timeout of a silent connection.
    private static final int CALL_TIMEOUTS = 4;

    private static final int CREDENTIALS_BYTES_MAX = 1 << 20;

    private final S3Client client;
    private final String bucket;
    private final String root;

    /// @param root empty, or ending in a slash
    S3ObjectStore(
            String bucket,
            String root,
            Optional<URI> endpoint,
            String region,
            AwsCredentialsProvider credentials,
            Duration timeout) {
        this.bucket = bucket;
        this.root = root;
        S3ClientBuilder builder =
                S3Client.builder()
                        .region(Region.of(region))
                        // The mode `auto`, which the environment can select, queries instance
                        // metadata.
                        .defaultsMode(DefaultsMode.STANDARD)
                        .credentialsProvider(credentials)
                        // Many S3-compatible stores reject trailing checksums and chunked
                        // signatures.
                        .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
                        .responseChecksumValidation(ResponseChecksumValidation.WHEN_REQUIRED)
                        .serviceConfiguration(s3 -> s3.chunkedEncodingEnabled(false))
                        .httpClientBuilder(
                                UrlConnectionHttpClient.builder()
                                        .connectionTimeout(CONNECT_TIMEOUT)
                                        .socketTimeout(timeout))
                        .overrideConfiguration(all ->
                                all.apiCallTimeout(timeout.multipliedBy(CALL_TIMEOUTS))
                                        .defaultProfileFile(ProfileFile.aggregator().build()));
        endpoint.ifPresent(url -> builder.endpointOverride(url).forcePathStyle(true));
        this.client = builder.build();
    }

    /// @param credentials `environment`, `instance`, `container`, `web-identity`, `chain`, or the
    ///   path of an AWS credentials file
    static AwsCredentialsProvider provider(String credentials) {
        return switch (credentials) {
            case "environment" ->
                    AwsCredentialsProviderChain.of(
                            EnvironmentVariableCredentialsProvider.create(),
                            WebIdentityTokenFileCredentialsProvider.create());
            case "web-identity" -> WebIdentityTokenFileCredentialsProvider.create();
            case "chain" -> DefaultCredentialsProvider.builder().build();
            case "instance" -> InstanceProfileCredentialsProvider.create();
            case "container" -> ContainerCredentialsProvider.builder().build();
            default -> () -> read(Path.of(credentials));
        };
    }

    /// Called for each request, so that the keys can be rotated.
    static AwsCredentials read(Path file) {
        try {
            Profile profile =
                    ProfileFile.builder()
                            .type(ProfileFile.Type.CREDENTIALS)
                            .content(
                                    new ByteArrayInputStream(
                                            TimedFiles.read(file, CREDENTIALS_BYTES_MAX)))
                            .build()
                            .profile("default")
                            .orElseThrow();
            String id = profile.property("aws_access_key_id").orElseThrow();
            String secret = profile.property("aws_secret_access_key").orElseThrow();
            return profile.property("aws_session_token")
                    .<AwsCredentials>map(token -> AwsSessionCredentials.create(id, secret, token))
                    .orElseGet(() -> AwsBasicCredentials.create(id, secret));
        } catch (IOException | RuntimeException e) {
            // The cause could quote the file.
            throw SdkClientException.create(
                    file
                            + " must be a readable file with aws_access_key_id and aws_secret_access_key under [default]");
        }
    }

    @Override
    public void put(String key, byte[] content) throws IOException {
        RequestBody body =
                RequestBody.fromContentProvider(
                        () -> new ByteArrayInputStream(content),
                        content.length,
                        "application/octet-stream");
        call(
                "write",
                key,
                () ->
                        client.putObject(
                                put ->
                                        put.bucket(bucket)
                                                .key(root + ObjectKeys.check(key))
                                                .contentMD5(md5(content)),
                                body));
    }

    /// Buckets with Object Lock require a checksum, and all compatible stores know this one.
    @SuppressWarnings("deprecation") // The protocol prescribes MD5.
    private static String md5(byte[] content) {
        return Base64.getEncoder().encodeToString(Hashing.md5().hashBytes(content).asBytes());
    }

    @Override
    public InputStream open(String key) throws IOException {
        var body =
                call(
                        "read",
                        key,
                        () ->
                                client.getObject(get ->
                                        get.bucket(bucket).key(root + ObjectKeys.check(key))));
        return new InputStream() {
            private long left = Objects.requireNonNullElse(body.response().contentLength(), 0L);

            @Override
            public int read() throws IOException {
                byte[] one = new byte[1];
                return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
            }

            // The JDK's client can report a broken connection as the end of the body.
            @Override
            public int read(byte[] into, int offset, int length) throws IOException {
                int count = call("read", key, () -> body.read(into, offset, length));
                if (count < 0 && left > 0) {
                    throw new IOException(
                            "the connection closed " + left + " bytes before the end of " + key);
                }
                left -= Math.max(0, count);
                return count;
            }

            @Override
            public void close() throws IOException {
                body.close();
            }
        };
    }

    @Override
    public List<Entry> list(String prefix) throws IOException {
        List<Entry> entries =
                call(
                        "list",
                        prefix,
                        () ->
                                client
                                        .listObjectsV2Paginator(list ->
                                                list.bucket(bucket)
                                                        .prefix(
                                                                root
                                                                        + ObjectKeys.checkPrefix(
                                                                                prefix)))
                                        .contents()
                                        .stream()
                                        .filter(object -> !object.key().endsWith("/"))
                                        .limit(LIST_ENTRIES_MAX + 1L)
                                        .map(this::entry)
                                        .sorted(Comparator.comparing(Entry::key))
                                        .toList());
        ObjectKeys.checkListing(prefix, entries.size());
        return entries;
    }

    private Entry entry(S3Object object) {
        return new Entry(
                object.key().substring(root.length()),
                object.size(),
                Objects.toString(object.eTag(), "").replace("\"", ""));
    }

    @Override
    public List<String> firstKeys(String directory, int limit) throws IOException {
        String prefix = root + ObjectKeys.checkPrefix(directory);
        return call(
                "list",
                directory,
                () -> {
                    var pages =
                            client.listObjectsV2Paginator(
                                    list -> list.bucket(bucket).prefix(prefix));
                    return pages.contents().stream()
                            .map(object -> object.key().substring(root.length()))
                            .limit(limit)
                            .sorted()
                            .toList();
                });
    }

    @Override
    public List<String> keysAfter(String directory, String after, int limit) throws IOException {
        String prefix = root + ObjectKeys.checkPrefix(directory);
        return call(
                "list",
                directory,
                () -> {
                    var pages =
                            client.listObjectsV2Paginator(list ->
                                    list.bucket(bucket).prefix(prefix).startAfter(root + after));
                    return pages.contents().stream()
                            .map(object -> object.key().substring(root.length()))
                            // A store may ignore the start.
                            .filter(key -> key.compareTo(after) > 0 && !key.endsWith("/"))
                            .limit(limit)
                            .toList();
                });
    }

    @Override
    public List<String> directories(String prefix) throws IOException {
        String parent = root + ObjectKeys.checkPrefix(prefix);
        List<String> names =
                call(
                        "list",
                        prefix,
                        () ->
                                client
                                        .listObjectsV2Paginator(list ->
                                                list.bucket(bucket).prefix(parent).delimiter("/"))
                                        .commonPrefixes()
                                        .stream()
                                        .limit(LIST_ENTRIES_MAX + 1L)
                                        .map(child ->
                                                child.prefix()
                                                        .substring(
                                                                parent.length(),
                                                                child.prefix().length() - 1))
                                        .sorted()
                                        .toList());
        ObjectKeys.checkListing(prefix, names.size());
        return names;
    }

    @Override
    public void delete(String key) throws IOException {
        call(
                "delete",
                key,
                () ->
                        client.deleteObject(
                                delete -> delete.bucket(bucket).key(root + ObjectKeys.check(key))));
    }

    private interface Request<T> {
        T send() throws IOException;
    }

    private <T> T call(String action, String key, Request<T> request) throws IOException {
        try {
            return request.send();
        } catch (NoSuchKeyException e) {
            throw ObjectKeys.missing(key);
        } catch (SdkException | UncheckedIOException | IOException e) {
            String message = "cannot " + action + " " + this + key + ": " + e.getMessage();
            if (e instanceof software.amazon.awssdk.services.s3.model.NoSuchBucketException) {
                throw new NoSuchBucketException(message);
            }
            throw e instanceof S3Exception s3 && s3.statusCode() == 403
                    ? new AccessDeniedException(message)
                    : new IOException(message, e);
        }
    }

    @Override
    public void close() {
        client.close();
    }

    @Override
    public String toString() {
        return "s3://" + bucket + "/" + root;
    }
}
