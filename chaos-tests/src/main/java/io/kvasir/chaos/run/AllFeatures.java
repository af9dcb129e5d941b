package io.kvasir.chaos.run;

import com.google.common.util.concurrent.RateLimiter;
import io.kvasir.archive.store.DirectoryObjectStore;
import io.kvasir.archive.store.ObjectStore;
import io.kvasir.certificates.CertificateAuthority;
import io.kvasir.chaos.cluster.ClusterWatch;
import io.kvasir.chaos.cluster.DisposableCluster;
import io.kvasir.chaos.cluster.FakeBucket;
import io.kvasir.chaos.cluster.HttpEndpoint;
import io.kvasir.chaos.cluster.ServerLinks;
import io.kvasir.chaos.tls.Connections;
import io.kvasir.chaos.tls.InstalledCertificates;
import io.kvasir.chaos.workload.Recorder;
import io.kvasir.client.transport.Credentials;
import io.kvasir.launcher.ServerProcess;
import io.kvasir.proto.tls.TlsFiles;
import io.kvasir.proto.v1.Scrub;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

/// The server features that are off by default, and the checks of their output.
final class AllFeatures implements AutoCloseable {
    static final List<String> NAMES =
            List.of(
                    "TLS",
                    "users held by the cluster",
                    "IAM and resource policies",
                    "temporary credentials",
                    "audit log",
                    "tracing",
                    "metrics and health checks",
                    "encrypted backups",
                    "S3 archive",
                    "exports and imports",
                    "bulk puts, updates and deletes",
                    "triggers",
                    "consumer groups",
                    "queue-like tables",
                    "frequent scrubs and erasures",
                    "cache eviction");

    private static final int SECRET_BYTES = 32;
    private static final int BROKEN_RESPONSE_ONE_IN = 20;

    /// A job may need hundreds of whole responses in a row.
    private static final double BROKEN_RESPONSES_PER_SECOND_MAX = 1.0 / 30;

    private static final String USERS =
            """
            {"users": {
              "tenant": {
                "keys": [{"id": "tenant", "secret": "TENANT_SECRET"}],
                "policies": {"own": {"Statement": {"Effect": "Allow", "Action": "dynamodb:*",
                  "Resource": "*",
                  "Condition": {"ForAllValues:StringEquals": {"dynamodb:LeadingKeys": "own"}}}}}}},
             "sessionKeys": "SESSION_KEY",
             "roles": {"guest": {"users": "tenant", "maxSessionSeconds": 5,
                "policies": {"foreign": {"Statement": {"Effect": "Allow", "Action": "dynamodb:*",
                  "Resource": "*",
                  "Condition": {"ForAllValues:StringEquals": {"dynamodb:LeadingKeys": "foreign"}}}}}}}}
            """;

    private final Credentials admin = new Credentials("verify", secret());
    private final Credentials tenant = new Credentials("tenant", secret());
    private final DisposableCluster cluster;
    private final AtomicLong tracedCommits = new AtomicLong();
    private final HttpEndpoint traces;
    private final HttpEndpoint bucket;
    private int scrapes;

    /// Configures the servers and the clients, before any of them starts.
    AllFeatures(DisposableCluster cluster, Connections clients, Path work) throws IOException {
        this.cluster = cluster;
        Path directory = Files.createTempDirectory(work.toAbsolutePath(), "secrets");
        requireTls(clients, directory);
        Path localKey =
                Files.writeString(
                        directory.resolve("local-key"), admin.accessKeyId() + " " + admin.secret());
        clients.authenticate(admin);
        bucket = serveArchive(directory);
        traces = new HttpEndpoint(host(), this::collectTraces);
        cluster.nodes().forEach(node -> node.change("tracing-endpoint", traces.url()));
        cluster.nodes().forEach(node -> node.change("scrub-period", "15s"));
        cluster.nodes().forEach(node -> node.change("erase-period", "60s"));
        shrinkCaches(cluster.nodes().getFirst());
        for (ServerProcess controlPlane : cluster.controlPlanes()) {
            controlPlane.change("cluster-config", "true");
            controlPlane.change("enforce-capacity", "all");
        }
        for (ServerProcess router : cluster.routers()) {
            router.change("cluster-config", "true");
            router.change("dynamodb-credentials", localKey);
            router.change("audit", "all");
            router.change("audit-file", auditFile(router));
            router.change("tracing-endpoint", traces.url());
            router.change("tracing-sample-one-in", "20");
        }
    }

    /// The objects of the bucket, also during an outage.
    ObjectStore archive() {
        return new DirectoryObjectStore(cluster.archive().objects());
    }

    /// The address at which servers reach this process.
    String host() {
        return cluster.backend().network().map(ServerLinks::clientsAddress).orElse("127.0.0.1");
    }

    /// The bucket's objects are in the archive directory, so an outage of that fails every request.
    private HttpEndpoint serveArchive(Path secrets) throws IOException {
        Path key = Files.writeString(secrets.resolve("archive.key"), secret());
        Path credentials =
                Files.writeString(
                        secrets.resolve("credentials"),
                        "[default]\naws_access_key_id = any\naws_secret_access_key = any\n");
        RateLimiter breaks = RateLimiter.create(BROKEN_RESPONSES_PER_SECOND_MAX);
        FakeBucket objects =
                new FakeBucket(
                        new DirectoryObjectStore(cluster.archive().path()),
                        () ->
                                ThreadLocalRandom.current().nextInt(BROKEN_RESPONSE_ONE_IN) == 0
                                        && breaks.tryAcquire());
        HttpEndpoint server = new HttpEndpoint(host(), objects::handle);
        String options = "endpoint=" + server.url() + "&credentials=" + credentials;
        cluster.archive().attach(cluster.routers(), "s3://verify?key-file=" + key + "&" + options);
        return server;
    }

    /// A span of a Raft commit shows that a trace was passed from a router to a node's log.
    private FullHttpResponse collectTraces(FullHttpRequest export) {
        if (export.content().toString(StandardCharsets.ISO_8859_1).contains("raft.commit")) {
            tracedCommits.incrementAndGet();
        }
        return HttpEndpoint.response(HttpResponseStatus.OK, "");
    }

    /// Makes a node flush, compact and evict blocks as it would with far more data.
    private static void shrinkCaches(ServerProcess node) {
        node.change("block-cache", "2MB");
        node.change("write-buffer", "2MB");
        node.change("item-cache", "0");
    }

    private static String secret() {
        byte[] bytes = new byte[SECRET_BYTES];
        new SecureRandom().nextBytes(bytes);
        return HexFormat.of().formatHex(bytes);
    }

    private void requireTls(Connections clients, Path directory) throws IOException {
        CertificateAuthority authority = CertificateAuthority.create(directory.resolve("ca"));
        InstalledCertificates installed = new InstalledCertificates(directory);
        installed.trust(authority);
        installed.issueAll(authority, cluster.all());
        for (ServerProcess server : cluster.all()) {
            TlsFiles files = installed.files(server.name());
            server.requireTls(
                    files.certificate().orElseThrow(),
                    files.key().orElseThrow(),
                    installed.authorities());
            server.setInsecure(false);
        }
        installed.secure(clients, cluster.controlPlaneAddresses());
    }

    private static Path auditFile(ServerProcess router) {
        return router.log().resolveSibling("audit.jsonl");
    }

    /// A user who may access only the items with the partition key `own`, and assume the role
    /// `guest`, which may access only those with the key `foreign`.
    Credentials tenant() {
        return tenant;
    }

    /// The users file with that user and role.
    String users() {
        return USERS.replace("TENANT_SECRET", tenant.secret()).replace("SESSION_KEY", secret());
    }

    /// Scrapes the metrics of one server after the other, so that gauges meet closing replicas.
    void scrapeNext() {
        try {
            var _ =
                    cluster.all()
                            .get(scrapes++ % cluster.all().size())
                            .metric("process_uptime_seconds");
        } catch (UncheckedIOException e) {
            // The server is down or cut off.
        }
    }

    /// Crashes lose spans and audit lines, so neither is checked for completeness.
    void check(Recorder recorder, ClusterWatch watch) throws IOException {
        long scrubbed =
                watch.last().stream()
                        .flatMap(status -> status.getPartitionsList().stream())
                        .filter(each -> each.getScrub().getResult() == Scrub.Result.CONSISTENT)
                        .count();
        recorder.compared("scrubs", scrubbed, List.of());
        recorder.compared("traces", tracedCommits.get(), List.of());
        Set<String> missing = new TreeSet<>(List.of("administration", "denial", "write", "read"));
        for (ServerProcess router : cluster.routers()) {
            try (Stream<String> lines = Files.lines(auditFile(router))) {
                long leaks = 0;
                long count = 0;
                for (var each = lines.iterator(); each.hasNext(); count++) {
                    String line = each.next();
                    missing.removeIf(kind -> line.contains("\"audit\":\"" + kind));
                    leaks +=
                            line.contains(admin.secret()) || line.contains(tenant.secret()) ? 1 : 0;
                }
                recorder.compared(
                        "audit-log",
                        count,
                        leaks == 0 ? List.of() : List.of(router.name() + " logged a secret"));
            }
        }
        recorder.compared(
                "audit-log",
                0,
                missing.stream().map(kind -> "no line of the kind " + kind).toList());
    }

    @Override
    public void close() {
        traces.close();
        bucket.close();
    }
}
