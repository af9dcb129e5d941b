package io.kvasir.cli.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvasir.access.user.AccessKey;
import io.kvasir.access.user.Users;
import io.kvasir.access.user.UsersDocument;
import io.kvasir.cli.kubernetes.SecretStore.Secret;
import io.kvasir.proto.v1.GetUsersResponse;
import io.kvasir.proto.v1.PutUsersRequest;
import java.io.ByteArrayInputStream;
import java.nio.charset.StandardCharsets;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ReleaseSecretsTest {
    private static final Instant NOW = Instant.parse("2030-01-01T00:00:00Z");
    private static final List<String> MEMBERS = List.of("*.data.svc.cluster.local");

    private final Map<String, Secret> stored = new TreeMap<>();
    private final ReleaseSecrets secrets = new ReleaseSecrets(new MemoryStore());
    private GetUsersResponse cluster = users(0, UsersDocument.EMPTY);
    private int writes;
    private Runnable beforeWrite = () -> {};

    private final class MemoryStore implements SecretStore {
        @Override
        public Secret read(String name) {
            return stored.getOrDefault(name, Secret.ABSENT);
        }

        @Override
        public boolean write(String name, Secret secret) {
            writes++;
            beforeWrite.run();
            if (!read(name).version().equals(secret.version())) {
                return false;
            }
            stored.put(name, new Secret(secret.data(), secret.version() + "+"));
            return true;
        }
    }

    private void run(Instant now, String... routers) {
        secrets.ensureKeys();
        secrets.ensureCertificates(MEMBERS, List.of(routers), now);
    }

    @Test
    void keepsEverySecretUntilACertificateIsDue() throws Exception {
        run(NOW, "kv");
        Map<String, Secret> first = Map.copyOf(stored);
        run(NOW.plus(Duration.ofDays(124)), "kv");
        assertThat(changedSince(first)).isEmpty();

        run(NOW.plus(Duration.ofDays(126)), "kv");
        assertThat(changedSince(first)).containsExactly("member", "router");
        assertComplete();

        run(NOW.plus(Duration.ofDays(36_500)), "kv");
        assertThat(stored.get("ca")).isEqualTo(first.get("ca"));
    }

    @Test
    void reissuesACertificateForOtherHostsOrOneThatIsMalformed() throws Exception {
        run(NOW, "kv");
        Map<String, Secret> first = Map.copyOf(stored);
        run(NOW, "kv", "db.example.net");
        assertThat(changedSince(first)).containsExactly("router");

        stored.put("member", new Secret(Map.of("tls.crt", "?", "tls.key", "?"), "1"));
        run(NOW, "kv");
        assertComplete();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4, 5, 6})
    void completesARunThatCrashedBeforeAnyWrite(int write) throws Exception {
        beforeWrite = () -> assertThat(writes).isNotEqualTo(write);
        assertThatThrownBy(() -> run(NOW, "kv")).isInstanceOf(AssertionError.class);
        run(NOW, "kv");
        assertComplete();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4, 5, 6})
    void keepsWhatAConcurrentRunHasWritten(int write) throws Exception {
        Map<String, Secret> others = new TreeMap<>();
        beforeWrite =
                () -> {
                    if (writes == write) {
                        run(NOW, "kv");
                        others.putAll(stored);
                    }
                };
        run(NOW, "kv");
        assertThat(changedSince(others)).isEmpty();
        assertComplete();
    }

    @Test
    void replacesTheAuthorityInThreeStepsThatKeepAllServersTrusted() throws Exception {
        run(NOW, "kv");
        Map<String, Secret> first = Map.copyOf(stored);
        stored.remove("ca-key");
        run(NOW, "kv");
        assertThat(changedSince(first)).containsExactly("ca", "ca-key");
        assertThat(certificates("ca", "ca.crt")).hasSize(2);
        assertComplete();

        stored.keySet().removeAll(List.of("member", "router"));
        run(NOW, "kv");
        Map<String, Secret> second = Map.copyOf(stored);
        stored.remove("ca");
        run(NOW, "kv");
        assertThat(changedSince(second)).containsExactly("ca");
        assertThat(certificates("ca", "ca.crt")).hasSize(1);
        assertComplete();
    }

    @Test
    void addsTheAdministratorOnceAndNeverRevivesItsKey() {
        secrets.ensureKeys();
        assertThat(ensureAdministrator()).isTrue();
        assertThat(Users.parse(cluster.getDocument()).secrets())
                .containsExactly(
                        Map.entry(
                                adminEntry("AWS_ACCESS_KEY_ID"),
                                adminEntry("AWS_SECRET_ACCESS_KEY")));
        assertThat(ensureAdministrator()).isTrue();
        assertThat(cluster.getVersion()).isEqualTo(1);

        cluster = users(2, UsersDocument.EMPTY);
        assertThat(ensureAdministrator()).isFalse();
        stored.remove("admin");
        secrets.ensureKeys();
        assertThat(ensureAdministrator()).isFalse();
        assertThat(stored).doesNotContainKey("admin");
        assertThat(cluster.getVersion()).isEqualTo(2);
    }

    @Test
    void addsTheAdministratorAfterAConflictAndToEmptyVolumes() {
        secrets.ensureKeys();
        assertThatThrownBy(() ->
                        secrets.ensureAdministrator(
                                cluster,
                                _ -> {
                                    throw new IllegalStateException();
                                }))
                .isInstanceOf(IllegalStateException.class);
        cluster = users(1, "{\"users\": {\"shop\": {}}}");
        assertThat(ensureAdministrator()).isTrue();
        assertThat(Users.parse(cluster.getDocument()).all()).hasSize(2);

        String id = adminEntry("AWS_ACCESS_KEY_ID");
        cluster = users(0, UsersDocument.EMPTY);
        assertThat(ensureAdministrator()).isTrue();
        assertThat(cluster.getDocument()).contains(id);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void newSecretsOnOldVolumesRemoveNoKeyAndAddNoPolicy(int count) {
        AccessKey[] old = new AccessKey[count];
        Arrays.setAll(old, _ -> AccessKey.generate());
        String keys =
                Arrays.stream(old)
                        .map(key -> key.toJson().toString())
                        .collect(Collectors.joining(","));
        cluster = users(7, "{\"users\": {\"admin\": {\"keys\": [" + keys + "]}}}");
        secrets.ensureKeys();

        if (count == Users.KEYS_MAX) {
            assertThatThrownBy(this::ensureAdministrator).hasMessageContaining("--finish");
            keys = old[1].toJson().toString();
            cluster = users(8, "{\"users\": {\"admin\": {\"keys\": [" + keys + "]}}}");
        }
        assertThat(ensureAdministrator()).isTrue();
        assertThat(cluster.getDocument()).contains(keys).doesNotContain("policies");
    }

    @Test
    void aRenewalNeedsTheAuthorityOrItsKey() {
        run(NOW, "kv");
        stored.remove("ca-key");
        secrets.requireAuthority();
        stored.remove("ca");
        assertThatThrownBy(secrets::requireAuthority).hasMessageContaining("authority is missing");
    }

    private boolean ensureAdministrator() {
        return secrets.ensureAdministrator(cluster, this::put);
    }

    private void put(PutUsersRequest request) {
        assertThat(request.getVersion()).isEqualTo(cluster.getVersion());
        cluster = users(request.getVersion() + 1, request.getDocument());
    }

    private static GetUsersResponse users(long version, String document) {
        return GetUsersResponse.newBuilder().setVersion(version).setDocument(document).build();
    }

    private String adminEntry(String key) {
        return stored.get("admin").data().get(key);
    }

    private List<String> changedSince(Map<String, Secret> before) {
        return stored.keySet().stream()
                .filter(name -> !stored.get(name).equals(before.get(name)))
                .toList();
    }

    private void assertComplete() throws Exception {
        assertThat(stored)
                .containsOnlyKeys("admin", "ca", "ca-key", "local-key", "member", "router");
        for (String role : List.of("member", "router")) {
            X509Certificate leaf = certificates(role, "tls.crt").getFirst();
            assertThat(leaf.getSubjectX500Principal().getName()).contains("OU=" + role);
            assertThat(certificates("ca", "ca.crt"))
                    .anySatisfy(authority -> {
                        assertThatCode(() -> leaf.verify(authority.getPublicKey()))
                                .doesNotThrowAnyException();
                    });
        }
    }

    private List<X509Certificate> certificates(String name, String key) throws Exception {
        byte[] text = stored.get(name).data().get(key).getBytes(StandardCharsets.UTF_8);
        return CertificateFactory.getInstance("X.509")
                .generateCertificates(new ByteArrayInputStream(text))
                .stream()
                .map(X509Certificate.class::cast)
                .toList();
    }
}
