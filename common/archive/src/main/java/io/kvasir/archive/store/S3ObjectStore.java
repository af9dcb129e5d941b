package io.kvasir.archive.store;

import com.google.common.base.Strings;
import com.google.common.base.Throwables;
import com.google.common.hash.Hashing;
import com.google.protobuf.ByteString;
import io.kvasir.files.TimedFiles;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.cert.CertPathBuilderException;
import java.security.cert.CertPathValidatorException;
import java.security.cert.PKIXReason;
import java.time.Duration;
import java.util.Base64;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.net.ssl.TrustManager;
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
import software.amazon.awssdk.services.s3.model.CommonPrefix;
import software.amazon.awssdk.services.s3.model.DeleteObjectResponse;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Request;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Response;
import software.amazon.awssdk.services.s3.model.NoSuchKeyException;
import software.amazon.awssdk.services.s3.model.S3Exception;
import software.amazon.awssdk.services.s3.model.S3Object;

/// An object store under a prefix of an S3 bucket.
///
/// It hides two differences between stores. For a missing object, some respond with 403, or with a
/// 404 that has no error code. Wrong credentials and proxies cause the same responses, so those
/// mean "missing" only if a listing confirms it. And some tools write *folder objects*, whose only
/// purpose is to show a directory. Listings omit them.
final class S3ObjectStore implements ObjectStore {
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(5);

    /// A whole call, with its retries, may take this many times the timeout of a silent connection.
    private static final int CALL_TIMEOUTS = 4;

    private static final int CREDENTIALS_BYTES_MAX = 1 << 20;

    private static final int PAGE_KEYS_MAX = 1000;

    private final S3Client client;
    private final String bucket;
    private final String root;
    private final Optional<URI> endpoint;

    /// @param root empty, or ending in a slash
    /// @param authorities see [StoreAuthorities]
    S3ObjectStore(
            String bucket,
            String root,
            Optional<URI> endpoint,
            String region,
            AwsCredentialsProvider credentials,
            List<ByteString> authorities,
            Duration timeout) {
        this.bucket = bucket;
        this.root = root;
        this.endpoint = endpoint;
        UrlConnectionHttpClient.Builder http =
                UrlConnectionHttpClient.builder()
                        .connectionTimeout(CONNECT_TIMEOUT)
                        .socketTimeout(timeout);
        if (!authorities.isEmpty()) {
            TrustManager[] trust = StoreAuthorities.trusting(authorities);
            http.tlsTrustManagersProvider(() -> trust);
        }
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
                        .httpClientBuilder(http)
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
                onObject(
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
                                entries(listing(prefix))
                                        .limit(LIST_ENTRIES_MAX + 1L)
                                        .sorted(Comparator.comparing(Entry::key))
                                        .toList());
        ObjectKeys.checkListing(prefix, entries.size());
        return entries;
    }

    @Override
    public List<String> firstKeys(String directory, int limit) throws IOException {
        var request = listing(directory).maxKeys(Math.clamp(limit, 1, PAGE_KEYS_MAX));
        return call(
                "list",
                directory,
                () -> entries(request).map(Entry::key).limit(limit).sorted().toList());
    }

    @Override
    public List<String> keysAfter(String directory, String after, int limit) throws IOException {
        return call(
                "list",
                directory,
                () ->
                        entries(listing(directory).startAfter(root + after))
                                .map(Entry::key)
                                // A store may ignore the start.
                                .filter(key -> key.compareTo(after) > 0)
                                .limit(limit)
                                .toList());
    }

    @Override
    public List<String> directories(String prefix) throws IOException {
        int start = root.length() + prefix.length();
        List<String> names =
                call(
                        "list",
                        prefix,
                        () ->
                                listed(
                                                listing(prefix).delimiter("/"),
                                                ListObjectsV2Response::commonPrefixes)
                                        .map(CommonPrefix::prefix)
                                        .map(child -> child.substring(start, child.length() - 1))
                                        .filter(name -> !name.isEmpty())
                                        .limit(LIST_ENTRIES_MAX + 1L)
                                        .sorted()
                                        .toList());
        ObjectKeys.checkListing(prefix, names.size());
        return names;
    }

    private ListObjectsV2Request.Builder listing(String prefix) {
        return ListObjectsV2Request.builder()
                .bucket(bucket)
                .prefix(root + ObjectKeys.checkPrefix(prefix));
    }

    private Stream<Entry> entries(ListObjectsV2Request.Builder request) {
        return listed(request, ListObjectsV2Response::contents)
                .filter(object -> !isFolder(object.key()))
                .map(object ->
                        new Entry(
                                object.key().substring(root.length()),
                                object.size(),
                                Objects.toString(object.eTag(), "").replace("\"", "")));
    }

    /// The second form is Hadoop's.
    private static boolean isFolder(String key) {
        return key.endsWith("/") || key.endsWith("_$folder$");
    }

    /// Requests the pages as they are consumed. The SDK would take a truncated page without a token
    /// for the last one, and a restore would then miss objects.
    private <T> Stream<T> listed(
            ListObjectsV2Request.Builder request, Function<ListObjectsV2Response, List<T>> part) {
        return client.listObjectsV2Paginator(request.build()).stream()
                .flatMap(page -> {
                    if (Boolean.TRUE.equals(page.isTruncated())
                            && Strings.isNullOrEmpty(page.nextContinuationToken())) {
                        throw SdkClientException.create(
                                "the listing is truncated, but has no continuation token; the store must support ListObjectsV2");
                    }
                    return part.apply(page).stream();
                });
    }

    @Override
    public void delete(String key) throws IOException {
        try {
            onObject("delete", key, () -> deleteObject(root + ObjectKeys.check(key)));
        } catch (NoSuchFileException e) {
            // AWS reports success for a missing object.
        }
    }

    @Override
    public void deleteFolders(String directory) throws IOException {
        List<String> folders =
                call(
                        "list",
                        directory,
                        () ->
                                listed(listing(directory), ListObjectsV2Response::contents)
                                        .limit(PAGE_KEYS_MAX)
                                        .map(S3Object::key)
                                        .filter(S3ObjectStore::isFolder)
                                        .toList());
        for (String folder : folders.reversed()) {
            try {
                deleteObject(folder);
            } catch (S3Exception e) {
                // A store with real directories may reject this, and they hold no data.
            } catch (SdkException e) {
                throw failure("delete", directory, e);
            }
        }
    }

    private DeleteObjectResponse deleteObject(String fullKey) {
        return client.deleteObject(delete -> delete.bucket(bucket).key(fullKey));
    }

    private interface Request<T> {
        T send() throws IOException;
    }

    /// Sends a request for one object. If it is denied although the object is listed, it is sent
    /// once more, because the object may have been written in between.
    ///
    /// @throws NoSuchFileException if the object does not exist
    private <T> T onObject(String action, String key, Supplier<T> request) throws IOException {
        for (boolean isRetry = false; ; isRetry = true) {
            try {
                return request.get();
            } catch (NoSuchKeyException e) {
                throw ObjectKeys.missing(key);
            } catch (SdkException | UncheckedIOException e) {
                boolean mayBeMissing =
                        e instanceof S3Exception s3
                                && (s3.statusCode() == 403 || s3.statusCode() == 404);
                if (mayBeMissing && isUnlisted(key)) {
                    throw ObjectKeys.missing(key);
                }
                if (!mayBeMissing || isRetry) {
                    throw failure(action, key, e);
                }
            }
        }
    }

    /// False if the listing is denied too.
    private boolean isUnlisted(String key) throws IOException {
        try {
            return call(
                    "list",
                    key,
                    () ->
                            listed(listing(key).delimiter("/"), ListObjectsV2Response::contents)
                                    .noneMatch(object -> object.key().equals(root + key)));
        } catch (AccessDeniedException e) {
            return false;
        }
    }

    private <T> T call(String action, String key, Request<T> request) throws IOException {
        try {
            return request.send();
        } catch (SdkException | UncheckedIOException | IOException e) {
            throw failure(action, key, e);
        }
    }

    private IOException failure(String action, String key, Exception cause) {
        String message = "cannot " + action + " " + url(key) + ": " + cause.getMessage();
        if (cause instanceof software.amazon.awssdk.services.s3.model.NoSuchBucketException) {
            return new NoSuchBucketException(message);
        }
        if (Throwables.getCausalChain(cause).stream().anyMatch(S3ObjectStore::isUnknownAuthority)) {
            return new IOException(
                    "cannot %s %s: its certificate is not from a trusted authority; pass that authority's certificate with --ca-file to `kvasir backup setup` or `rebuild`, and elsewhere with the location's option ca-file"
                            .formatted(action, url(key)),
                    cause);
        }
        return cause instanceof S3Exception s3 && s3.statusCode() == 403
                ? new AccessDeniedException(message)
                : new IOException(message, cause);
    }

    private static boolean isUnknownAuthority(Throwable failure) {
        return failure instanceof CertPathBuilderException
                || (failure instanceof CertPathValidatorException invalid
                        && (invalid.getReason() == PKIXReason.NO_TRUST_ANCHOR
                                || invalid.getReason()
                                        == CertPathValidatorException.BasicReason
                                                .INVALID_SIGNATURE));
    }

    @Override
    public void close() {
        client.close();
    }

    private String url(String key) {
        return "s3://" + bucket + "/" + root + key;
    }

    /// The location. It includes the endpoint, because any store can have a bucket of this name.
    @Override
    public String toString() {
        return url("") + endpoint.map(url -> "?endpoint=" + url).orElse("");
    }
}
