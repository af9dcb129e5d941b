package io.kvasir.sdk;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;
import static software.amazon.awssdk.services.dynamodb.model.AttributeValue.fromS;

import io.kvasir.certificates.CertificateAuthority;
import io.kvasir.certificates.IssuedCertificate;
import io.kvasir.cli.Kvasir;
import io.kvasir.cli.terminal.Screen;
import io.kvasir.client.AccessDeniedException;
import io.kvasir.client.GetItem;
import io.kvasir.client.KvasirClient;
import io.kvasir.client.PutItem;
import io.kvasir.client.Scan;
import io.kvasir.client.UnauthenticatedException;
import io.kvasir.launcher.Build;
import io.kvasir.launcher.LocalCluster;
import io.kvasir.launcher.RunningCluster;
import io.kvasir.launcher.ServerProcess;
import io.kvasir.launcher.ServerProcess.Role;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Item;
import io.kvasir.model.key.KeySchema;
import io.kvasir.model.key.KeyType;
import io.kvasir.model.table.ResourcePolicy;
import io.kvasir.model.table.ResourcePolicyChange;
import io.kvasir.model.table.StreamSettings;
import io.kvasir.model.table.StreamView;
import io.kvasir.model.table.TableChange;
import io.kvasir.proto.ItemCodec;
import io.kvasir.proto.tls.TlsFiles;
import io.kvasir.proto.tls.TlsMaterial;
import io.kvasir.proto.v1.RestoreItemsRequest;
import io.kvasir.proto.v1.RestoreSource;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Properties;
import java.util.function.Consumer;
import javax.net.ssl.TrustManager;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.model.DynamoDbException;

/// Tests of every kind of client as a restricted user, on a cluster that requires TLS on all ports.
/// The user `nina` may read and write her own items in `Notes`; `worker` may use all of `Notes`.
class SecuredClusterIT {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final String OWN_NOTES =
            """
            {"Version": "2012-10-17", "Statement": [
              {"Effect": "Allow", "Action": "dynamodb:DescribeTable",
               "Resource": "arn:aws:dynamodb:*:*:table/Notes"},
              {"Effect": "Allow", "Action": ["dynamodb:GetItem", "dynamodb:PutItem"],
               "Resource": "arn:aws:dynamodb:*:*:table/Notes",
               "Condition": {"ForAllValues:StringEquals": {"dynamodb:LeadingKeys": "${aws:username}"}}}]}
            """;

    private static final String ALL_TABLES =
            """
            {"Version": "2012-10-17", "Statement": [
              {"Effect": "Allow", "Action": "dynamodb:*", "Resource": "*"}]}
            """;
    private static final String NO_SCANS =
            """
            {"Version": "2012-10-17", "Statement": [
              {"Effect": "Deny", "Principal": "*", "Action": "dynamodb:Scan", "Resource": "*"}]}
            """;

    @TempDir static Path directory;
    private static IssuedCertificate member;
    private static IssuedCertificate router;
    private static AwsBasicCredentials nina;
    private static AwsBasicCredentials worker;
    private static AwsBasicCredentials consumer;
    private static AwsBasicCredentials copier;
    private static AwsBasicCredentials admin;
    private static RunningCluster cluster;

    @BeforeAll
    static void start() throws Exception {
        CertificateAuthority authority = CertificateAuthority.create(directory.resolve("tls"));
        member = authority.issue("member", "member", CertificateAuthority.LOOPBACK);
        router = authority.issue("router", "router", CertificateAuthority.LOOPBACK);
        nina =
                addUser(
                        "nina",
                        "--policy=" + Files.writeString(directory.resolve("own.json"), OWN_NOTES));
        worker = addUser("worker --allow=read-write --table=Notes");
        consumer = addUser("consumer --allow=stream-consumer --table=Notes");
        copier =
                addUser(
                        "copier",
                        "--policy=" + Files.writeString(directory.resolve("all.json"), ALL_TABLES));
        admin = addUser("admin --allow=admin");
        cluster =
                RunningCluster.startNew(
                        Files.createDirectory(directory.resolve("data")), SecuredClusterIT::secure);
        try (KvasirClient client = builder(admin).build()) {
            KeySchema schema = KeySchema.of("owner", KeyType.S, "id", KeyType.S);
            var stream = Optional.of(new StreamSettings(StreamView.KEYS_ONLY));
            client.createTable("Notes", schema, List.of(), stream);
            client.createTable("Payroll", schema, List.of(), stream);
        }
        shell(
                """
                echo '%s' | kvasir context set live %s --dynamodb %s --tls-authority tls/ca.crt --access-key %s
                kvasir context env > aws.env
                """
                        .formatted(
                                nina.secretAccessKey(),
                                cluster.endpoint(),
                                cluster.dynamoDb().getAuthority(),
                                nina.accessKeyId()));
    }

    private static void secure(ServerProcess server) {
        IssuedCertificate own = server.role() == Role.ROUTER ? router : member;
        server.requireTls(own.certificate(), own.key(), own.authority());
        if (server.role() != Role.NODE) {
            server.change("users", directory.resolve("users.json").toString());
            server.change("audit-file", directory.resolve(server.name() + ".audit").toString());
        }
    }

    @AfterAll
    static void stop() throws IOException {
        if (cluster != null) {
            cluster.close();
        }
    }

    @Test
    void javaClientReachesOnlyTheUsersItems() {
        Item own = key("nina", "client");
        try (KvasirClient client = builder(nina).build()) {
            client.put(PutItem.into("Notes", own));
            List<ThrowingCallable> denied =
                    List.of(
                            () -> client.get(GetItem.from("Notes", key("otis", "client"))),
                            () -> client.put(PutItem.into("Payroll", own)),
                            () -> client.scan(Scan.of("Notes")),
                            () -> client.changes("Notes"),
                            () -> client.deleteTable("Notes"),
                            client::describeCluster);
            assertThat(denied)
                    .allSatisfy(request ->
                            assertThatExceptionOfType(AccessDeniedException.class)
                                    .isThrownBy(request));
            assertThat(client.get(GetItem.from("Notes", own).strong()).item()).contains(own);
        }
    }

    @Test
    void policyOfATableGovernsItsBackupsEvenAfterItIsReplaced() {
        KeySchema schema = KeySchema.of("owner", KeyType.S, "id", KeyType.S);
        var policy =
                new ResourcePolicyChange(
                        OptionalInt.empty(),
                        Optional.of(new ResourcePolicy(NO_SCANS, "1")),
                        Optional.empty());
        try (KvasirClient client = builder(copier).build();
                KvasirClient root = builder(admin).build()) {
            root.createTable("Secrets", schema);
            root.put(PutItem.into("Secrets", key("otis", "pin")));
            root.updateTable("Secrets", TableChange.builder().resourcePolicy(policy).build());
            String id = client.backups().create("Secrets").getFirst().getId();
            client.backups().await(id);
            var items =
                    RestoreItemsRequest.newBuilder()
                            .setTable("Notes")
                            .setSource(RestoreSource.newBuilder().setBackupId(id))
                            .addKeys(ItemCodec.toWire(key("otis", "pin")))
                            .build();
            List<ThrowingCallable> copies =
                    List.of(
                            () -> client.backups().restore(id, "Copy"),
                            () -> client.backups().restoreItems(items));
            Consumer<ThrowingCallable> denied =
                    copy ->
                            assertThatExceptionOfType(AccessDeniedException.class)
                                    .isThrownBy(copy)
                                    .withMessageContaining("dynamodb:Scan");
            copies.forEach(denied);

            await().atMost(TIMEOUT)
                    .ignoreExceptions()
                    .untilAsserted(() -> root.deleteTable("Secrets"));
            await().atMost(TIMEOUT)
                    .ignoreExceptions()
                    .untilAsserted(() -> client.createTable("Secrets", schema));
            copies.forEach(denied);
            assertThat(root.backups().restoreItems(items).getDifferencesCount())
                    .as("with kvasir:RecoverResourcePolicy")
                    .isOne();
        }
    }

    @Test
    void wrongSecretIsRejected() {
        try (KvasirClient client =
                builder(AwsBasicCredentials.create(nina.accessKeyId(), "mistyped")).build()) {
            assertThatExceptionOfType(UnauthenticatedException.class)
                    .isThrownBy(() -> client.put(PutItem.into("Notes", key("nina", "never"))))
                    .withMessageNotContaining("mistyped");
        }
    }

    @Test
    void directClientNeedsOnlyItsCertificate() {
        Item item = key("otis", "direct");
        try (KvasirClient client =
                builder(controlPlane())
                        .direct()
                        .certificate(router.certificate(), router.key())
                        .build()) {
            client.put(PutItem.into("Payroll", item));
            assertThat(client.get(GetItem.from("Payroll", item).strong()).item()).contains(item);
        }
    }

    @Test
    void javaSdkReachesOnlyTheUsersItems() {
        var own = Map.of("owner", fromS("nina"), "id", fromS("sdk"));
        var foreign = Map.of("owner", fromS("otis"), "id", fromS("sdk"));
        try (TlsMaterial tls = TlsMaterial.load(TlsFiles.trusting(router.authority()));
                DynamoDbClient client = sdk(tls.trustManager())) {
            client.putItem(put -> put.tableName("Notes").item(own));
            assertThat(
                            client.getItem(get ->
                                            get.tableName("Notes").key(own).consistentRead(true))
                                    .item())
                    .isEqualTo(own);
            List<ThrowingCallable> denied =
                    List.of(
                            () -> client.getItem(get -> get.tableName("Notes").key(foreign)),
                            () -> client.putItem(put -> put.tableName("Payroll").item(own)),
                            client::listTables);
            for (ThrowingCallable request : denied) {
                assertThatExceptionOfType(DynamoDbException.class)
                        .isThrownBy(request)
                        .extracting(failure -> failure.awsErrorDetails().errorCode())
                        .isEqualTo("AccessDeniedException");
            }
        }
    }

    @Test
    void javaScriptSdkReachesOnlyTheUsersItems() throws Exception {
        Node.require();
        Path test = Node.projectFile("tools/sdk-tests/src/test/js/restricted-user.test.mjs");
        assertThat(shell(". ./aws.env; node --test '" + test + "'")).contains("pass 1");
    }

    @Test
    void awsCommandReachesOnlyTheUsersItems() throws Exception {
        assumeTrue(
                Node.isThere("aws"),
                "SKIPPED: the aws command is not installed (Debian: apt-get install awscli)");
        String script =
                """
                . ./aws.env
                ddb() { aws dynamodb --endpoint-url "${AWS_ENDPOINT_URL_DYNAMODB:?}" "$@"; }
                ddb put-item --table-name Notes --item '{"owner":{"S":"nina"},"id":{"S":"aws"}}'
                ! ddb get-item --table-name Notes --key '{"owner":{"S":"otis"},"id":{"S":"aws"}}'
                """;
        assertThat(shell(script)).contains("(AccessDeniedException)", "dynamodb:GetItem");
    }

    @Test
    void commandUsesTheContextsUser() throws Exception {
        String script =
                """
                kvasir item put Notes owner=nina id=command --timeout 60
                kvasir item put Notes owner=otis id=command --timeout 60 || echo "status $?"
                """;
        assertThat(shell(script))
                .contains("error: PERMISSION_DENIED", "dynamodb:PutItem", "status 1");
    }

    @Test
    void commandExplainsWhatIsMissing() {
        String list = "table list --timeout=60 --endpoint=";
        String authority = "--tls-authority=" + router.authority();
        assertThat(kvasir(1, list + cluster.endpoint()))
                .contains("requires TLS", "--tls-authority");
        assertThat(kvasir(1, list + cluster.endpoint(), "--tls")).contains("not trusted");
        assertThat(kvasir(1, list + cluster.endpoint(), authority))
                .contains("KVASIR_ACCESS_KEY_ID");
        assertThat(kvasir(1, list + cluster.dynamoDb().getAuthority(), authority))
                .contains("is a DynamoDB port");
        assertThat(kvasir(1, list + controlPlane(), authority)).contains("client certificate");
        assertThat(
                        kvasir(
                                0,
                                list + controlPlane(),
                                authority,
                                "--tls-certificate=" + router.certificate(),
                                "--tls-key=" + router.key()))
                .contains("Payroll");
    }

    @Test
    void triggerReadsOnlyItsTableAndHidesItsSecretFromTheHandler() throws Exception {
        try (KvasirClient client = builder(worker).build()) {
            client.put(PutItem.into("Notes", key("otis", "for-the-trigger")));
            assertThatExceptionOfType(AccessDeniedException.class)
                    .isThrownBy(() -> client.group("Payroll", "mail").take());
        }
        List<String> command = new ArrayList<>(kvasirCommand());
        command.addAll(
                List.of(
                        "stream",
                        "run",
                        "Notes",
                        "--group=mail",
                        "--timeout=60",
                        "--exec=env | grep ^KVASIR_; cat; echo"));
        Map<String, String> environment =
                Map.of(
                        "KVASIR_ENDPOINT", cluster.endpoint(),
                        "KVASIR_ENDPOINT_AUTHORITY", router.authority().toString(),
                        "KVASIR_ACCESS_KEY_ID", consumer.accessKeyId(),
                        "KVASIR_SECRET_ACCESS_KEY", consumer.secretAccessKey());
        Path output = directory.resolve("trigger.log");
        Process trigger = Node.start(command, environment, output.toFile());
        try {
            await().atMost(TIMEOUT)
                    .until(() ->
                            !trigger.isAlive()
                                    || Files.readString(output).contains("for-the-trigger"));
        } finally {
            trigger.destroyForcibly().waitFor();
        }
        assertThat(output)
                .content()
                .contains("for-the-trigger", "KVASIR_ENDPOINT=")
                .doesNotContain(consumer.secretAccessKey());
    }

    private static Item key(String owner, String id) {
        return Item.of("owner", AttributeValue.of(owner)).with("id", AttributeValue.of(id));
    }

    private static String controlPlane() {
        return "127.0.0.1:"
                + LocalCluster.open(directory.resolve("data"))
                        .server("control-plane-1")
                        .setting("grpc-port");
    }

    private static KvasirClient.Builder builder(String endpoint) {
        return KvasirClient.builder()
                .endpoints(List.of(endpoint))
                .timeout(TIMEOUT)
                .tls(router.authority());
    }

    private static KvasirClient.Builder builder(AwsBasicCredentials user) {
        return builder(cluster.endpoint()).credentials(user.accessKeyId(), user.secretAccessKey());
    }

    private static DynamoDbClient sdk(TrustManager trust) {
        return DynamoDbClient.builder()
                .endpointOverride(cluster.dynamoDb())
                .region(Region.US_EAST_1)
                .credentialsProvider(() -> nina)
                .httpClientBuilder(
                        UrlConnectionHttpClient.builder()
                                .connectionTimeout(TIMEOUT)
                                .tlsTrustManagersProvider(() -> new TrustManager[] {trust}))
                .build();
    }

    private static AwsBasicCredentials addUser(String words, String... options) throws IOException {
        List<String> all = new ArrayList<>(List.of(options));
        all.add("--file=" + directory.resolve("users.json"));
        Properties printed = new Properties();
        printed.load(new StringReader(kvasir(0, "user add " + words, all.toArray(String[]::new))));
        return AwsBasicCredentials.create(
                printed.getProperty("AWS_ACCESS_KEY_ID"),
                printed.getProperty("AWS_SECRET_ACCESS_KEY"));
    }

    /// Runs the command in this process, and returns all its output.
    private static String kvasir(int status, String words, String... options) {
        List<String> all = new ArrayList<>(List.of(words.split(" ", -1)));
        all.addAll(List.of(options));
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        PrintStream both = new PrintStream(out, true, UTF_8);
        int actual = Kvasir.run(Screen.plain(both, both), all.toArray(String[]::new));
        assertThat(actual).as("%s", out).isEqualTo(status);
        return out.toString(UTF_8);
    }

    private static List<String> kvasirCommand() {
        List<String> command =
                new ArrayList<>(
                        Build.present()
                                .command(List.of("-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1")));
        command.add(Build.MAIN_CLASS);
        return command;
    }

    /// Runs a script in the test's directory, with that directory's contexts.
    private static String shell(String script) throws Exception {
        String prelude =
                """
                cd "$XDG_CONFIG_HOME"
                unset "${!KVASIR_@}" "${!AWS_@}"
                export AWS_PAGER= AWS_CONFIG_FILE=/dev/null AWS_SHARED_CREDENTIALS_FILE=/dev/null AWS_EC2_METADATA_DISABLED=true
                program=("$@")
                kvasir() { "${program[@]}" "$@"; }
                """;
        List<String> command = new ArrayList<>(List.of("bash", "-ec", prelude + script, "bash"));
        command.addAll(kvasirCommand());
        Node.Ended ended =
                Node.run(command, Map.of("XDG_CONFIG_HOME", directory.toString()), TIMEOUT);
        assertThat(ended.status()).as(ended.output()).isZero();
        return ended.output();
    }
}
