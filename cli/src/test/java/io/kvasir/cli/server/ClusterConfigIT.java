package io.kvasir.cli.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import io.kvasir.access.user.AccessKey;
import io.kvasir.archive.format.ArchiveKeys;
import io.kvasir.archive.format.ArchiveVerifier;
import io.kvasir.archive.format.BackupCatalog;
import io.kvasir.archive.format.BackupStore;
import io.kvasir.archive.format.ConfigCopies;
import io.kvasir.archive.format.TableArchive;
import io.kvasir.archive.setup.RecoveryFile;
import io.kvasir.archive.store.DirectoryObjectStore;
import io.kvasir.archive.store.ObjectStore;
import io.kvasir.certificates.CertificateAuthority;
import io.kvasir.certificates.IssuedCertificate;
import io.kvasir.cli.Kvasir;
import io.kvasir.client.GetItem;
import io.kvasir.client.KvasirClient;
import io.kvasir.client.KvasirException;
import io.kvasir.client.PutItem;
import io.kvasir.client.ThrottledException;
import io.kvasir.launcher.Server;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Item;
import io.kvasir.model.key.KeySchema;
import io.kvasir.model.key.KeyType;
import io.kvasir.model.table.Capacity;
import io.kvasir.model.table.ChangeStream;
import io.kvasir.model.table.ResourcePolicy;
import io.kvasir.model.table.StreamChange;
import io.kvasir.model.table.StreamSettings;
import io.kvasir.model.table.StreamView;
import io.kvasir.model.table.TableChange;
import io.kvasir.proto.internal.v1.BackupManifest;
import io.kvasir.proto.v1.Backup;
import io.kvasir.proto.v1.ChangeSettingsRequest;
import io.kvasir.proto.v1.DeleteBackupRequest;
import io.kvasir.proto.v1.HealthReport;
import io.kvasir.proto.v1.PutUsersRequest;
import io.kvasir.router.access.Resource;
import io.kvasir.router.app.Router;
import io.kvasir.runtime.config.ClusterSetting;
import io.kvasir.runtime.file.DirectoryContent;
import io.kvasir.runtime.port.LoopbackPorts;
import io.kvasir.runtime.settings.Settings;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests of the commands for users and settings, on a control plane, a node and two routers in this
/// process. Only the router `a` has a local key.
class ClusterConfigIT {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final AccessKey OWNER = AccessKey.generate();

    @TempDir Path directory;
    private final LoopbackPorts free = new LoopbackPorts(new SecureRandom());
    private final Map<String, Integer> ports = new ConcurrentHashMap<>();
    private final SequencedMap<String, AutoCloseable> running = new LinkedHashMap<>();
    private CertificateAuthority authority;
    private IssuedCertificate member;
    private IssuedCertificate router;

    @BeforeEach
    void startCluster() throws Exception {
        authority = CertificateAuthority.create(directory.resolve("pki"));
        member = authority.issue("member", "member", List.of("127.0.0.1"));
        router = authority.issue("router", "router", List.of("127.0.0.1"));
        Files.writeString(directory.resolve("owner"), OWNER.id() + " " + OWNER.secret());
        Files.writeString(directory.resolve("key"), "ab".repeat(32));
        start("cp", "node", "a", "b");
    }

    @AfterEach
    void stopAll() throws Exception {
        stop(running.sequencedKeySet().reversed().toArray(String[]::new));
    }

    private int port(String name) {
        return ports.computeIfAbsent(name, _ -> free.next());
    }

    private void start(String... ids) throws IOException {
        for (String id : ids) {
            String peer = " control-planes=127.0.0.1:" + port("cp");
            String stored = " data=@/" + id + " raft-port=" + port(id + "-raft");
            running.put(
                    id,
                    switch (id) {
                        case "cp" ->
                                Server.CONTROL_PLANE.startWith(
                                        settings(
                                                id,
                                                member,
                                                "replication-factor=1 audit-file=@/cp.audit grpc-port="
                                                        + port(id)
                                                        + stored));
                        case "node" ->
                                Server.NODE.startWith(
                                        settings(
                                                id,
                                                member,
                                                "heartbeat=200ms storage-port="
                                                        + port(id)
                                                        + stored
                                                        + peer));
                        default ->
                                Server.ROUTER.startWith(
                                        settings(
                                                id,
                                                router,
                                                "client-tls=require dynamodb-port=0 audit-file=@/audit map-cache=@/%s/map grpc-port=%d"
                                                                .formatted(id, port(id))
                                                        + peer
                                                        + (id.equals("a")
                                                                ? " dynamodb-credentials=@/owner"
                                                                : "")));
                    });
        }
    }

    private Settings settings(String id, IssuedCertificate issued, String own) {
        String all =
                "id=%s http-port=%d cluster-config=true tls=require tls-certificate=%s tls-key=%s tls-authority=%s %s"
                        .formatted(
                                id,
                                port(id + "-http"),
                                issued.certificate(),
                                issued.key(),
                                issued.authority(),
                                own);
        return Settings.load(
                Optional.empty(),
                Map.of(),
                ServerCommand.parsed(Stream.of(words(all)).map("--"::concat).toList()));
    }

    /// `@` stands for the directory.
    private String[] words(String line) {
        return line.replace("@", directory.toString()).split(" ", -1);
    }

    private void stop(String... ids) throws Exception {
        for (String id : ids) {
            running.remove(id).close();
        }
    }

    private void lose(String... ids) throws Exception {
        stop(ids);
        for (String id : ids) {
            DirectoryContent.delete(directory.resolve(id + ".old"));
            Files.move(directory.resolve(id), directory.resolve(id + ".old"));
        }
    }

    private String run(String line) throws Exception {
        return run(0, line);
    }

    /// Runs the command with the local key, which only its environment can supply.
    private String run(int status, String line) throws Exception {
        List<String> command =
                new ArrayList<>(
                        List.of(
                                ProcessHandle.current().info().command().orElseThrow(),
                                "-XX:TieredStopAtLevel=1",
                                "-XX:+UseSerialGC",
                                "--sun-misc-unsafe-memory-access=allow",
                                "--enable-native-access=ALL-UNNAMED",
                                "-cp",
                                System.getProperty("java.class.path"),
                                Kvasir.class.getName()));
        command.addAll(List.of(words(line)));
        ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
        builder.environment()
                .putAll(
                        Map.of(
                                "KVASIR_ENDPOINT",
                                "127.0.0.1:" + port("a"),
                                "KVASIR_ENDPOINT_AUTHORITY",
                                authority.certificate().toString(),
                                "KVASIR_ACCESS_KEY_ID",
                                OWNER.id(),
                                "KVASIR_SECRET_ACCESS_KEY",
                                OWNER.secret()));
        Process process = builder.start();
        String text = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as("%s: %s", line, text).isEqualTo(status);
        return text;
    }

    private AccessKey key(String line) throws Exception {
        List<String> pair =
                run(line)
                        .lines()
                        .filter(each -> each.startsWith("AWS_"))
                        .map(each -> each.substring(each.indexOf('=') + 1))
                        .toList();
        return new AccessKey(pair.getFirst(), pair.getLast());
    }

    private KvasirClient client(String at, AccessKey key) {
        return KvasirClient.builder()
                .endpoints(List.of("127.0.0.1:" + port(at)))
                .tls(authority.certificate())
                .credentials(key.id(), key.secret())
                .timeout(TIMEOUT)
                .build();
    }

    /// The outcome of a write through the router that takes no commands.
    private String write(AccessKey key) {
        try (KvasirClient client = client("b", key)) {
            client.put(PutItem.into("Orders", Item.of("id", AttributeValue.of("1"))));
            return "done";
        } catch (KvasirException e) {
            return e.code().name();
        }
    }

    private void awaitWrite(AccessKey key, String outcome) {
        await().atMost(TIMEOUT).untilAsserted(() -> assertThat(write(key)).isEqualTo(outcome));
    }

    private int console(AccessKey key) throws Exception {
        String pair =
                Base64.getEncoder()
                        .encodeToString(
                                (key.id() + ":" + key.secret()).getBytes(StandardCharsets.UTF_8));
        try (HttpClient http = HttpClient.newHttpClient()) {
            return http.send(
                            HttpRequest.newBuilder(
                                            URI.create(
                                                    "http://127.0.0.1:"
                                                            + port("cp-http")
                                                            + "/console/api/cluster"))
                                    .header("Authorization", "Basic " + pair)
                                    .build(),
                            HttpResponse.BodyHandlers.discarding())
                    .statusCode();
        }
    }

    private void awaitAudit(String file, String... parts) {
        await().atMost(TIMEOUT)
                .untilAsserted(() ->
                        assertThat(Files.readAllLines(directory.resolve(file)))
                                .anyMatch(line -> Stream.of(parts).allMatch(line::contains)));
    }

    @Test
    void aUserWorksOnEveryRouterAndItsSecretStaysHidden() throws Exception {
        run("table create Orders -p id");
        AccessKey ann = key("user add ann --allow admin");

        awaitWrite(ann, "done");
        assertThat(List.of(console(ann), console(OWNER))).containsExactly(200, 401);
        awaitAudit("audit", "kvasir:PutUsers", OWNER.id(), "users/ann", ann.id(), "done");
        assertThat(run("user export")).contains(ann.id()).doesNotContain(ann.secret());
        try (Stream<Path> files = Files.walk(directory)) {
            assertThat(
                            files.filter(file ->
                                    !file.startsWith(directory.resolve("cp"))
                                            && holds(file, ann.secret())))
                    .isSubsetOf(
                            directory.resolve("a/map.config"), directory.resolve("b/map.config"));
        }
        assertThat(Files.getPosixFilePermissions(directory.resolve("cp")))
                .isEqualTo(PosixFilePermissions.fromString("rwx------"));
        try (KvasirClient client = client("a", OWNER)) {
            assertThatThrownBy(() -> setArchive(client, "a"))
                    .hasMessageContaining("private to the router");
            // Only the other router knows that this directory is private.
            setArchive(client, "b");
        }
        try (KvasirClient client = client("b", ann)) {
            await().atMost(TIMEOUT)
                    .untilAsserted(() ->
                            assertThatThrownBy(() -> client.backups().list())
                                    .hasMessageContaining("private to the router"));
        }
    }

    /// A named pipe without a writer stands in for a file on a hung mount.
    @Test
    void aHungKeyFileDelaysNeitherTheRemovalOfAUserNorARestart() throws Exception {
        run("table create Orders -p id");
        AccessKey ann = key("user add ann --allow read-write");
        awaitWrite(ann, "done");
        stop("b");
        run("setting set archives=b=file:@/archive?key-file=@/key");
        Path key = directory.resolve("key");
        Files.delete(key);
        assertThat(new ProcessBuilder("mkfifo", key.toString()).start().waitFor()).isZero();
        try {
            assertTimeoutPreemptively(TIMEOUT, () -> start("b"));
            run("user remove ann");
            awaitWrite(ann, "UNAUTHENTICATED");
            assertThat(run("setting list")).contains("cannot apply archives", "did not respond");
        } finally {
            // Opening both ends releases the readers.
            new RandomAccessFile(key.toFile(), "rw").close();
        }
    }

    /// Each round gives every setting its next extreme, while the servers run and after a restart.
    @Test
    @Tag("soak")
    void noExtremeOfASettingBreaksAServer() throws Exception {
        run("table create Orders -p id");
        int rounds =
                Stream.of(ClusterSetting.values())
                        .mapToInt(each -> each.extremes().size())
                        .max()
                        .orElseThrow();
        for (int round = 0; round < rounds; round++) {
            var change = ChangeSettingsRequest.newBuilder();
            for (ClusterSetting each : ClusterSetting.values()) {
                String value = each.extremes().get(round % each.extremes().size());
                change.putSet(each.key(), value.replace("file:", "file:" + directory + "/"));
            }
            try (KvasirClient client = client("a", OWNER)) {
                client.admin().changeSettings(change.build());
                requireServing(client);
            }
            stop("b", "a", "node", "cp");
            start("cp", "node", "a", "b");
            try (KvasirClient client = client("a", OWNER)) {
                await().atMost(TIMEOUT)
                        .untilAsserted(() ->
                                assertThat(client.admin().settings().getServersList())
                                        .filteredOn(each -> each.getProblem().isEmpty())
                                        .hasSize(4));
                requireServing(client);
            }
        }
    }

    /// Writes more than the smallest `split-size`, reads it, and makes the control plane act.
    private static void requireServing(KvasirClient client) {
        String table = "T" + UUID.randomUUID();
        client.createTable(table, KeySchema.of("id", KeyType.S));
        for (int i = 0; i < 4; i++) {
            Item key = Item.of("id", AttributeValue.of("k" + i));
            client.put(
                    PutItem.into(
                            "Orders", key.with("text", AttributeValue.of("x".repeat(30_000)))));
            GetItem get = GetItem.from("Orders", key);
            assertThat(client.get(get.strong()).item()).isPresent();
            // Only after all replicas have timed out does a router fall back to a strong read.
            await().atMost(TIMEOUT).until(() -> client.get(get).info().staleness().isPositive());
        }
        client.deleteTable(table);
        assertThat(client.admin().health()).isNotNull();
    }

    @Test
    void routerWithAnotherKeyIsReportedAndTakesNoBackupJob() throws Exception {
        String right = Files.readString(directory.resolve("key"));
        try (KvasirClient client = client("a", OWNER)) {
            client.createTable("Orders", KeySchema.of("id", KeyType.S));
            stop("b");
            setArchive(client, "archive?key-file=" + directory.resolve("key"));
            backUp(client);
            // A router reads the file when it starts, so this is the key of b alone.
            Files.writeString(directory.resolve("key"), "cd".repeat(32));
            start("b");
            Files.writeString(directory.resolve("key"), right);

            await().atMost(TIMEOUT)
                    .untilAsserted(() ->
                            assertThat(client.admin().health().getProblemsList())
                                    .anySatisfy(problem -> {
                                        assertThat(problem.getCode()).isEqualTo("archive-unusable");
                                        assertThat(problem.getReason())
                                                .startsWith("warning: router b ");
                                        assertThat(problem.getVerdict())
                                                .isEqualTo(HealthReport.Verdict.HEALTHY);
                                    }));
            client.backups().enableRecovery("Orders", 1);
            backUp(client);
        }
        assertThat(run("backup verify @/archive --key-file @/key")).contains("2 backups", "intact");
    }

    @Test
    void anArchiveIsSealedWithItsFirstKeyAndGetsNoNewSecretsUntilItIsConfirmed() throws Exception {
        BackupStore plain =
                new BackupStore(
                        new DirectoryObjectStore(directory.resolve("archive")), ArchiveKeys.NONE);
        try (KvasirClient client = client("a", OWNER)) {
            client.createTable("Orders", KeySchema.of("id", KeyType.S));
            setArchive(client, "archive");
            backUp(client);
            AccessKey leaked = key("user add ops --allow admin");
            run("backup setup @/archive --name b --days 0 --no-schedule --recovery-file @/file");
            RecoveryFile file = RecoveryFile.read(directory.resolve("file"));
            assertThat(file.isSealed()).isTrue();
            BackupStore keyed = plain.withKeys(ArchiveKeys.read(directory.resolve("file")));

            Backup sealed = client.backups().list().getFirst();
            assertThat(new BackupCatalog(keyed).find(sealed.getId()).orElseThrow().getCluster())
                    .isEqualTo(file.cluster().value());
            Backup forged = sealed.toBuilder().setId("01700000000000-0123abcd").build();
            new BackupCatalog(plain)
                    .commit(BackupManifest.newBuilder().setBackup(forged).setCluster(7).build());
            assertThat(ArchiveVerifier.verify(keyed, Optional.empty(), _ -> {}).problems())
                    .singleElement()
                    .asString()
                    .contains(forged.getId(), "may be forged");
            await().atMost(TIMEOUT)
                    .until(() ->
                            client.backups().list().stream()
                                    .filter(Backup::hasTable)
                                    .map(Backup::getId)
                                    .toList()
                                    .equals(List.of(sealed.getId())));

            assertThatThrownBy(() -> client.backups().delete(forged.getId()))
                    .hasMessageContaining("may belong to cluster");
            client.backups()
                    .delete(
                            DeleteBackupRequest.newBuilder()
                                    .setId(forged.getId())
                                    .setOfOtherCluster(true)
                                    .build());

            Callable<String> archived =
                    () ->
                            ConfigCopies.newest(keyed, file.cluster().value())
                                    .orElseThrow()
                                    .getUsers()
                                    .getText();
            await().atMost(TIMEOUT).until(archived, users -> users.contains(leaked.secret()));
            AccessKey fresh = key("user rotate ops --replace");
            await().atMost(TIMEOUT).until(archived, users -> !users.contains(leaked.secret()));
            assertThat(archived.call()).contains("ops").doesNotContain(fresh.secret());
            await().atMost(TIMEOUT)
                    .until(() -> client.admin().health().toString().contains("secrets-withheld"));

            String location = file.access().getLocation();
            String keyId = keyed.keyIds().getFirst();
            assertThatThrownBy(() -> client.admin().confirmArchive(location, "0".repeat(16)))
                    .hasMessageContaining("not what you have confirmed");
            assertThatThrownBy(() -> client.admin().confirmArchive(location + "other", keyId))
                    .hasMessageContaining("not what you have confirmed");
            restoreOnTheRouterWithoutALocalKey(fresh, archived.call());

            assertThat(run("backup confirm --recovery-file @/file")).contains("all secrets again");
            await().atMost(TIMEOUT).until(archived, users -> users.contains(fresh.secret()));
        }
    }

    private void restoreOnTheRouterWithoutALocalKey(AccessKey caller, String users) {
        try (KvasirClient client = client("b", caller)) {
            var request =
                    PutUsersRequest.newBuilder()
                            .setVersion(client.admin().users().getVersion())
                            .setDocument(users)
                            .setRestores(true);
            assertThat(client.admin().putUsers(request.build()).getKeptUser()).isEqualTo("ops");
        }
    }

    @Test
    @Tag("soak")
    void aCopyLeavesTheArchiveAsItWasAndKeepsNoSecretOfIt() throws Exception {
        try (KvasirClient client = client("a", OWNER)) {
            client.createTable("Orders", KeySchema.of("id", KeyType.S));
            client.put(PutItem.into("Orders", Item.of("id", AttributeValue.of("1"))));
            var enable = new StreamChange.Enable(new StreamSettings(StreamView.KEYS_ONLY, 24));
            ChangeStream stream = client.updateStream("Orders", enable).streams().getLast();
            client.admin().restoreResourcePolicy("Orders", stream.number(), denyOf(stream));
            run("backup setup @/archive --no-schedule --recovery-file @/recovery");
            backUp(client);
        }
        assertThat(run(2, "backup forget")).contains("no copy");
        lose("a", "b", "node", "cp");
        List<ObjectStore.Entry> before = archivedExceptPins();
        start("cp", "node", "a", "b");

        run("backup rebuild @/recovery --copy --table Orders");

        assertThat(run("item get Orders id=1")).contains("1");
        try (KvasirClient client = client("a", OWNER)) {
            ChangeStream stream = client.describeTable("Orders").streams().getLast();
            assertThat(stream.resourcePolicy().map(ResourcePolicy::document))
                    .contains(denyOf(stream).document());
        }
        assertThat(archivedExceptPins()).isEqualTo(before);
        String key =
                RecoveryFile.read(directory.resolve("recovery"))
                        .access()
                        .getKeys(0)
                        .toString(StandardCharsets.ISO_8859_1);
        assertThat(directory.resolve("b/map.config"))
                .content(StandardCharsets.ISO_8859_1)
                .doesNotContain(key);
        run("backup forget");
        run("backup setup @/own --recovery-file @/own-recovery");
    }

    private static ResourcePolicy denyOf(ChangeStream stream) {
        String policy =
                """
                {"Statement": {"Effect": "Deny", "Principal": "*", "Action": "dynamodb:GetRecords",
                 "Resource": "arn:aws:dynamodb:*:*:table/Orders/stream/%s"}}
                """
                        .formatted(Resource.label(stream));
        return new ResourcePolicy(policy, "1");
    }

    private List<ObjectStore.Entry> archivedExceptPins() throws IOException {
        return new DirectoryObjectStore(directory.resolve("archive"))
                .list("").stream().filter(each -> !each.key().contains("/pins/")).toList();
    }

    private static void backUp(KvasirClient client) {
        String id = client.backups().create("Orders").getFirst().getId();
        await().atMost(TIMEOUT)
                .until(() -> client.backups().describe(id).getState() == Backup.State.AVAILABLE);
    }

    private void setArchive(KvasirClient client, String name) {
        client.admin()
                .changeSettings(
                        ChangeSettingsRequest.newBuilder()
                                .putSet("archives", "b=file:" + directory.resolve(name))
                                .build());
    }

    private boolean hasRecovery() {
        var store =
                new BackupStore(
                        new DirectoryObjectStore(directory.resolve("archive")), ArchiveKeys.NONE);
        return TableArchive.all(store, "Orders").stream()
                .anyMatch(table -> table.timeline().newestBase().isPresent());
    }

    private static boolean holds(Path file, String text) {
        try {
            return Files.readString(file, StandardCharsets.ISO_8859_1).contains(text);
        } catch (IOException directoryOrDeleted) {
            return false;
        }
    }

    @Test
    @Tag("soak")
    void importsAndConcurrentEditsLoseNothing() throws Exception {
        run("table create Orders -p id");
        Router first = (Router) running.get("a");
        await().atMost(TIMEOUT)
                .untilAsserted(() ->
                        assertThat(run("cluster health")).contains("router b: denies everybody"));
        first.createFirstAdmin();
        AccessKey ann = key("user add ann --allow read-write --file @/users.json");
        assertThat(run("user import @/users.json")).contains("holds 2 users");
        assertThat(run(2, "user import @/users.json")).contains("already has users/ann");
        awaitWrite(ann, "done");

        Files.writeString(
                directory.resolve("export.json"),
                run("user export").replace("dynamodb:PutItem", "dynamodb:GetItem"));
        run("user import @/export.json --replace");
        awaitWrite(ann, "PERMISSION_DENIED");
        assertThat(run(2, "user import @/export.json --replace")).contains("export them again");

        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            for (var each :
                    Stream.of("add bob", "add cy", "remove admin")
                            .map(edit -> threads.submit(() -> run("user " + edit)))
                            .toList()) {
                each.get();
            }
        }
        first.createFirstAdmin();
        assertThat(run("user list")).contains("ann", "bob", "cy").doesNotContain("admin");
    }

    @Test
    @Tag("soak")
    void settingsApplyAtOnceOrNameTheServersToRestart() throws Exception {
        run("table create Orders -p id");
        assertThat(run(2, "setting set moves-max=0")).contains("moves-max");
        assertThat(run(2, "setting set archives=b=s3://id:misplaced%40bucket"))
                .contains("location");
        assertThat(run(2, "setting set archives=b=file:@/archive?key-file=@/none"))
                .contains("key file");
        run(
                "setting set archives=b=file:@/archive audit=writes strict-arns=false leader-leases=true");
        await().atMost(TIMEOUT)
                .untilAsserted(() ->
                        assertThat(run("cluster health"))
                                .contains(
                                        "router a: strict-arns needs a restart",
                                        "node: leader-leases needs a restart"));

        run("item put Orders id=1");
        awaitAudit("audit", "dynamodb:PutItem");
        awaitAudit("audit", "kvasir:ChangeSettings", "leader-leases", "done");
        assertThat(directory.resolve("audit")).content().doesNotContain("misplaced");
        run("backup create Orders --name first");
        run("table recovery Orders on");
        await().atMost(TIMEOUT).until(this::hasRecovery);
        assertThat(run(2, "setting reset archives")).contains("Orders");
        assertThat(directory.resolve("archive/maps/config")).doesNotExist();
        assertThat(run(2, "setting set archives=b=file:@/elsewhere")).contains("lacks", "Orders");
        run("setting set archives=b=file:@/archive?key-file=@/key");
        assertThat(run(2, "setting set archives=b=file:@/archive")).contains("key-file");

        stop("a", "b", "node");
        start("node", "a", "b");
        await().atMost(TIMEOUT).until(() -> run("setting list").contains("4 of 4"));
        run("backup restore first --to Copy");
        run("setting reset audit");
        assertThat(run("setting list --json")).contains("/archive").doesNotContain("writes");
    }

    @Test
    @Tag("soak")
    void controlPlanesEnforceCapacityWithoutARestart() throws Exception {
        run("table create Orders -p id");
        try (KvasirClient client =
                KvasirClient.builder()
                        .endpoints(List.of("127.0.0.1:" + port("a")))
                        .tls(authority.certificate())
                        .credentials(OWNER.id(), OWNER.secret())
                        .timeout(Duration.ofSeconds(5))
                        .build()) {
            client.updateTable(
                    "Orders",
                    TableChange.builder().capacity(new Capacity.Provisioned(1, 1)).build());
            PutItem large =
                    PutItem.into(
                            "Orders",
                            Item.of("id", AttributeValue.of("1"))
                                    .with("text", AttributeValue.of("x".repeat(300_000))));
            client.put(large);
            run("setting set enforce-capacity=all");
            await().atMost(TIMEOUT)
                    .untilAsserted(() ->
                            assertThatThrownBy(() -> client.put(large))
                                    .isInstanceOf(ThrottledException.class));
        }
    }

    @Test
    @Tag("soak")
    void usersSurviveTheLossOfTheControlPlaneAndOfTheCluster() throws Exception {
        String archive = "file:@/archive?key-file=@/key";
        run("table create Orders -p id");
        AccessKey lost = key("user add ann --allow admin");
        AccessKey ann = key("user rotate ann --replace");
        run("setting set archives=b=" + archive);
        run("backup confirm file:@/archive --key-file @/key");
        awaitWrite(ann, "done");

        lose("cp");
        stop("b");
        start("b");
        assertThat(List.of(write(ann), write(lost))).containsExactly("done", "UNAUTHENTICATED");
        start("cp");
        run("cluster recover --apply --timeout 60");
        awaitAudit("cp.audit", "RestoreConfig");
        // The next copy must use the new key, without a restart.
        Files.writeString(directory.resolve("key"), "cd".repeat(32) + "\n" + "ab".repeat(32));
        AccessKey bob = key("user add bob --allow read-write");
        awaitWrite(bob, "done");
        assertThat(write(ann)).isEqualTo("done");
        assertThat(run("cluster restore-config --copy @/cp.old")).contains("[ann]", "archives");
        assertThat(run(2, "cluster restore-config --copy @/b/map.config --apply"))
                .contains("--replace");
        await().atMost(TIMEOUT)
                .until(() -> run("cluster restore-config --archive " + archive).contains("bob"));

        lose("a", "b", "node", "cp");
        Files.writeString(directory.resolve("key"), "cd".repeat(32));
        start("cp", "node", "a", "b");
        run("table create Orders -p id");
        assertThat(write(bob)).isEqualTo("UNAUTHENTICATED");
        run("cluster restore-config --apply --archive " + archive);
        awaitWrite(bob, "done");
        assertThat(run("setting list")).contains("key-file");
    }

    @Test
    @Tag("soak")
    void anEditAfterARecoveryRevivesNoRemovedKey() throws Exception {
        run("table create Orders -p id");
        AccessKey removed = key("user add ann --allow admin");
        awaitWrite(removed, "done");
        await().atMost(TIMEOUT).until(() -> holds(directory.resolve("a/map.config"), removed.id()));
        stop("a");
        try (KvasirClient client = client("b", removed)) {
            var read = client.admin().users();
            client.admin()
                    .putUsers(
                            PutUsersRequest.newBuilder()
                                    .setVersion(read.getVersion())
                                    .setDocument(
                                            read.getDocument()
                                                    .replace("\"ann\"", "\"bob\"")
                                                    .replace(removed.id(), "bob-1")
                                                    .replaceAll("unchanged[^\"]*", "b".repeat(40)))
                                    .build());
        }
        awaitWrite(removed, "UNAUTHENTICATED");
        // A node fetches the newest version when it starts.
        stop("b", "node");
        start("node");
        lose("cp");
        start("cp", "a");
        run("cluster recover --apply --timeout 60");
        awaitAudit("cp.audit", "RestoreConfig");

        Files.writeString(directory.resolve("export.json"), run("user export"));
        for (String edit : List.of("add cy", "import @/export.json --replace")) {
            assertThat(run(1, "user " + edit)).contains("revive");
        }
        assertThat(run("cluster health")).contains("revive");
        start("b");
        await().atMost(TIMEOUT).until(() -> run("user list").contains("bob"));
        run("user add cy");
        assertThat(write(removed)).isEqualTo("UNAUTHENTICATED");
    }
}
