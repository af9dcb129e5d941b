package io.kvasir.cli.machine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.kvasir.access.syntax.StrictJson;
import io.kvasir.access.user.AccessKey;
import io.kvasir.access.user.User;
import io.kvasir.access.user.UsersDocument;
import io.kvasir.cli.Kvasir;
import io.kvasir.cli.option.ClientSecurity;
import io.kvasir.client.KvasirClient;
import io.kvasir.client.MachineAdmin;
import io.kvasir.control.machine.JoinSecret;
import io.kvasir.control.machine.JoinTokens;
import io.kvasir.embedded.internal.TrialSettings;
import io.kvasir.machine.MachineDirectory;
import io.kvasir.machine.MachineSettings;
import io.kvasir.machine.MachineSettings.Port;
import io.kvasir.machine.RunningMachine;
import io.kvasir.model.key.KeySchema;
import io.kvasir.model.key.KeyType;
import io.kvasir.model.table.ResourcePolicy;
import io.kvasir.model.table.ResourcePolicyChange;
import io.kvasir.model.table.TableChange;
import io.kvasir.proto.v1.ChangeSettingsRequest;
import io.kvasir.proto.v1.JoinTokenStatus;
import io.kvasir.proto.v1.PutUsersRequest;
import io.kvasir.proto.v1.SharedSetting;
import io.kvasir.runtime.config.ConfigFile;
import io.kvasir.runtime.lifecycle.Closing;
import io.kvasir.runtime.port.LoopbackPorts;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.Executors;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Tests of the commands for users, tokens and names against one real machine, whose cluster has
/// its own region and account.
@Timeout(180)
class MachineAccessIT {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final LoopbackPorts PORTS = new LoopbackPorts(new SecureRandom());
    private static final Closing RUNNING = new Closing();

    private static final Map<String, String> JOINER = flags();

    @TempDir static Path root;
    private static MachineDirectory directory;
    private static KvasirClient owner;
    private static List<SharedSetting> founded;

    @BeforeAll
    static void start() throws Exception {
        directory = new MachineDirectory(Files.createDirectory(root.resolve("machine")));
        Map<String, String> flags = flags();
        flags.put("audit-file", root.resolve("audit").toString());
        flags.put("dynamodb-region", "eu-west-1");
        flags.put("dynamodb-account", "111122223333");
        RUNNING.add(RunningMachine.start(directory, flags, Optional.empty())).awaitReady();
        owner = RUNNING.add(ClientSecurity.ofOwner(directory).applyTo(client()).build());
        founded = owner.admin().settings().getSettingsList();
    }

    @AfterAll
    static void stop() {
        RUNNING.close();
    }

    @Test
    void aTokenEndsWithItsKeyForGoodAndJoinsAreAudited() throws Exception {
        AccessKey key = AccessKey.generate();
        addAdministrator("leaver", key);
        String token;
        try (KvasirClient leaver =
                client().tls(directory.authorities()).credentials(key.id(), key.secret()).build()) {
            token = leaver.admin().machines().createJoinToken(Duration.ofDays(7));
        }
        String local = owner.admin().machines().createJoinToken(Duration.ofHours(1));
        assertThat(run(0, "machine tokens"))
                .contains("leaver", key.id(), "owner-machine-1")
                .doesNotContain(token);

        assertThat(run(0, "user remove leaver"))
                .contains("revoked 1 join token", "still valid: 1 join token of a machine's");
        assertThat(join("joiner", token)).contains("wrong, expired or revoked");
        awaitAudit("JoinMachine", "\"denial\"", "\"leaver\"", "\"sourceIp\":\"127.0.0.1\"");

        addAdministrator("leaver", key);
        assertThat(owner.admin().machines().list().getJoinTokensList())
                .map(JoinTokenStatus::getUser)
                .containsExactly("owner-machine-1");
        // It is admitted, and then cannot store that, so no second machine starts.
        Files.createDirectories(root.resolve("joiner/new-members/obstacle"));
        join("joiner", local);
        awaitAudit("JoinMachine", "\"done\"", "owner-machine-1", "machine-2");
    }

    @Test
    void aDemotionEndsTheTokenAndTheJoinSecretForGood() throws Exception {
        AccessKey key = AccessKey.generate();
        addAdministrator("demoted", key);
        String secret =
                run(0, "machine secret")
                        .lines()
                        .filter(line -> line.startsWith(JoinSecret.PREFIX))
                        .findFirst()
                        .orElseThrow();
        String token;
        try (KvasirClient demoted =
                client().tls(directory.authorities()).credentials(key.id(), key.secret()).build()) {
            token = demoted.admin().machines().createJoinToken(Duration.ofDays(7));
            demoted.admin().machines().acceptJoinSecret(secret, List.of("127.0.0.1"), false);
        }
        assertThat(owner.admin().machines().list().getAcceptsSecret()).isTrue();

        assertThat(run(0, "user update demoted --allow read-only"))
                .contains("revoked 1 join token", "revoked the join secret");
        addAdministrator("demoted", key);

        assertThat(owner.admin().machines().list().getAcceptsSecret()).isFalse();
        assertThat(join("demoted", token)).contains("wrong, expired or revoked");
    }

    @Test
    void aNewUserInheritsRolesAndResourcePoliciesOnlyOnRequest() throws Exception {
        owner.createTable("Salaries", KeySchema.of("id", KeyType.S));
        String policy =
                """
                {"Version": "2012-10-17", "Statement": {"Effect": "Allow", "Action": "dynamodb:GetItem",
                 "Resource": "*", "Principal": {"AWS": "arn:aws:iam::111122223333:user/sam"}}}
                """;
        owner.updateTable(
                "Salaries",
                TableChange.builder()
                        .resourcePolicy(
                                new ResourcePolicyChange(
                                        OptionalInt.empty(),
                                        Optional.of(new ResourcePolicy(policy, "1")),
                                        Optional.empty()))
                        .build());
        edit(file -> {
            file.putArray("sessionKeys").add("ab".repeat(32));
            file.withObject("/roles/oncall").put("users", "sam");
        });

        assertThat(run(2, "user add sam")).contains("role oncall", "resource policy of Salaries");
        run(0, "user add sam --inherit");
        assertThat(run(0, "user remove sam"))
                .contains("from role oncall", "resource policy of Salaries");
        assertThat(run(2, "user add sam"))
                .contains("resource policy of Salaries")
                .doesNotContain("oncall");
    }

    @Test
    void commandsUseTheRegionAndAccountOfTheCluster() throws Exception {
        String policy =
                """
                {"Statement": {"Effect": "Allow", "Action": "dynamodb:GetItem",
                 "Resource": "arn:aws:dynamodb:eu-west-1:111122223333:table/Orders"}}
                """;
        edit(file -> file.withObject("/users/shop/policies").set("p", StrictJson.parse(policy)));

        run(0, "user can shop GetItem Orders");
        assertThat(run(0, "machine env"))
                .contains("AWS_REGION='eu-west-1'", "AWS_ACCOUNT_ID='111122223333'");
        owner.createTable("Orders", KeySchema.of("id", KeyType.S));
        assertThat(owner.admin().table("Orders").getRegion()).isEqualTo("eu-west-1");
    }

    @Test
    void concurrentEditsOfTheNamesLoseNoneAndAReplacementReportsThem() throws Exception {
        MachineAdmin machines = owner.admin().machines();
        List<String> names = Stream.of("a", "b", "c", "d").map(name -> name + ".test").toList();
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            for (var each :
                    names.stream()
                            .map(name ->
                                    threads.submit(() ->
                                            machines.changeSharedNames(List.of(name), List.of())))
                            .toList()) {
                each.get();
            }
        }
        assertThat(machines.list().getSharedNamesList()).containsExactlyInAnyOrderElementsOf(names);
        assertThat(
                        machines.changeSharedNames(List.of("A.test"), List.of("D.test"))
                                .getDroppedNamesList())
                .containsExactly("d.test");

        assertThat(run(0, "machine names a.test b.test")).contains("dropped c.test;");
    }

    /// Joiners and rebuilt clusters apply the shared settings.
    @Test
    void theFounderStoresItsRegionAndAccount() {
        assertThat(founded).map(SharedSetting::getValue).contains("eu-west-1", "111122223333");
    }

    @Test
    void rejectsAUsersDenyForAnotherAccount() {
        assertThatThrownBy(() -> edit(file -> deny(file, "clerk", "eu-west-1:444455556666")))
                .hasMessageContainingAll("user clerk", "cannot apply", "account 111122223333");
    }

    @Test
    void aRestoreKeepsADenyThatCannotApplyAndHealthNamesIt() throws Exception {
        addAdministrator("replaced", AccessKey.generate());
        var read = owner.admin().users();
        var request = PutUsersRequest.newBuilder().setVersion(read.getVersion()).setRestores(true);
        ObjectNode edited = UsersDocument.parse(read.getDocument());
        deny(edited, "restored", "eu-west-1:444455556666");
        assertThatThrownBy(() ->
                        owner.admin().putUsers(request.setDocument(edited.toString()).build()))
                .hasMessageContaining("cannot apply");

        ObjectNode file = UsersDocument.parse(copyOfUsers(read.getVersion()));
        deny(file, "restored", "eu-west-1:444455556666");
        file.withObjectProperty("users").remove("replaced");
        assertThat(
                        owner.admin()
                                .putUsers(request.setDocument(file.toString()).build())
                                .getWithholdsSecrets())
                .isTrue();
        owner.createTable("Restored", KeySchema.of("id", KeyType.S));
        String policy =
                """
                {"Statement": {"Effect": "Deny", "Action": "*", "Resource": "*", "Principal": {"AWS": "444455556666"}}}
                """;
        owner.admin().restoreResourcePolicy("Restored", new ResourcePolicy(policy, "1"));

        edit(users -> users.withObject("/users/restored/tags").put("team", "red"));
        await().atMost(TIMEOUT)
                .untilAsserted(() ->
                        assertThat(owner.admin().health().toString())
                                .contains("policy-ignored", "user restored", "table Restored")
                                .doesNotContain("444455556666"));
    }

    /// A rebuilt cluster is in this state until its machines restart.
    @Test
    void aDenyForTheClustersRegionAppliesBeforeTheRouterRestarts() {
        owner.createTable("Pay", KeySchema.of("id", KeyType.S));
        AccessKey key = AccessKey.generate();
        addAdministrator("teller", key);
        rename("ap-south-1");
        try (KvasirClient teller =
                client().tls(directory.authorities()).credentials(key.id(), key.secret()).build()) {
            edit(file -> deny(file, "teller", "ap-south-1:111122223333"));

            await().atMost(TIMEOUT)
                    .untilAsserted(() ->
                            assertThatThrownBy(() -> teller.describeTable("Pay"))
                                    .hasMessageContaining("explicit deny"));
            assertThatThrownBy(() -> rename("eu-west-1"))
                    .hasMessageContainingAll("user teller", "would stop applying");
        } finally {
            edit(file -> file.withObjectProperty("users").remove("teller"));
            rename("eu-west-1");
        }
    }

    private static void rename(String region) {
        owner.admin()
                .changeSettings(
                        ChangeSettingsRequest.newBuilder()
                                .putSet("dynamodb-region", region)
                                .build());
    }

    /// @param account the region and account in the ARN of the table `Pay`
    private static void deny(ObjectNode file, String user, String account) {
        ObjectNode statement = file.withObject("/users/" + user + "/policies/no-pay/Statement");
        statement.put("Effect", "Deny").put("Action", "dynamodb:*");
        statement.put("Resource", "arn:aws:dynamodb:" + account + ":table/Pay");
    }

    private static void addAdministrator(String name, AccessKey key) {
        edit(file -> {
            ObjectNode user = file.withObject("/users/" + name);
            user.putArray("keys").add(key.toJson());
            user.putObject("policies").set("admin", StrictJson.parse(User.ADMIN_POLICY));
        });
        await().atMost(TIMEOUT).until(() -> directory.userKey(name).isPresent());
    }

    @Test
    void onlyWhoMayChangeTheUsersCanClaimARestore() {
        AccessKey key = AccessKey.generate();
        addAdministrator("operator", key);
        edit(file ->
                file.withObject("/users/operator/policies/fence/Statement")
                        .put("Effect", "Deny")
                        .put("Action", "kvasir:PutUsers")
                        .put("Resource", "*"));
        try (KvasirClient operator =
                client().tls(directory.authorities()).credentials(key.id(), key.secret()).build()) {
            operator.createTable("Claimed", KeySchema.of("id", KeyType.S));
            assertThatThrownBy(() ->
                            operator.admin()
                                    .changeSettings(
                                            ChangeSettingsRequest.newBuilder()
                                                    .putSet("dynamodb-region", "eu-west-1")
                                                    .setRestores(true)
                                                    .build()))
                    .hasMessageContaining("kvasir:PutUsers");
            assertThatThrownBy(() ->
                            operator.admin()
                                    .restoreResourcePolicy(
                                            "Claimed", new ResourcePolicy("{}", "1")))
                    .hasMessageContaining("kvasir:PutUsers");
        }
    }

    /// Returns the router's copy of the users, with their secrets.
    private static String copyOfUsers(long version) {
        var copy = new ConfigFile(root.resolve("machine/map.config"));
        return await().atMost(TIMEOUT)
                .until(
                        () -> copy.read().orElseThrow().getUsers(),
                        users -> users.getVersion() == version)
                .getText();
    }

    private static void edit(Consumer<ObjectNode> change) {
        var read = owner.admin().users();
        ObjectNode file = UsersDocument.parse(read.getDocument());
        change.accept(file);
        owner.admin()
                .putUsers(
                        PutUsersRequest.newBuilder()
                                .setVersion(read.getVersion())
                                .setDocument(file.toString())
                                .build());
    }

    /// Returns why a new machine could not start.
    private static String join(String name, String token) throws Exception {
        MachineDirectory joiner = new MachineDirectory(Files.createDirectories(root.resolve(name)));
        try (var _ = RunningMachine.start(joiner, JOINER, Optional.of(JoinTokens.parse(token)))) {
            return "it has started";
        } catch (IOException | RuntimeException e) {
            return e.toString();
        }
    }

    private static void awaitAudit(String... parts) {
        await().atMost(TIMEOUT)
                .untilAsserted(() ->
                        assertThat(Files.readAllLines(root.resolve("audit")))
                                .anyMatch(line -> Stream.of(parts).allMatch(line::contains)));
    }

    private static Map<String, String> flags() {
        Map<String, String> flags = new HashMap<>(Map.of("host", "127.0.0.1"));
        TrialSettings.limitMemory(flags);
        for (Port port : Port.values()) {
            flags.put(port.setting(), Integer.toString(PORTS.next()));
        }
        return flags;
    }

    private static KvasirClient.Builder client() {
        return KvasirClient.builder()
                .endpoints(
                        List.of("127.0.0.1:" + MachineSettings.stored(directory).port(Port.GRPC)))
                .timeout(TIMEOUT);
    }

    /// Runs the command as the machine's owner, which only its environment can select.
    private static String run(int status, String line) throws Exception {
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
        command.addAll(List.of(line.split(" ", -1)));
        ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
        builder.environment().keySet().removeIf(name -> name.startsWith("KVASIR_"));
        builder.environment().put("KVASIR_DATA", root.resolve("machine").toString());
        builder.environment().put("XDG_CONFIG_HOME", root.toString());
        Process process = builder.start();
        String text = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as("%s: %s", line, text).isEqualTo(status);
        return text;
    }
}
