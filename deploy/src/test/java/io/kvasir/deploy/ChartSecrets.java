package io.kvasir.deploy;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.kvasir.certificates.CertificateAuthority;
import io.kvasir.certificates.IssuedCertificate;
import io.kvasir.cli.Kvasir;
import io.kvasir.cli.kubernetes.ReleaseSecrets;
import io.kvasir.cli.kubernetes.SecretStore;
import io.kvasir.cli.terminal.Screen;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/// The secrets of a secured release, as the chart's job, cert-manager and a reader of the chart's
/// README create them.
final class ChartSecrets {
    static final String VALUES =
            """
            tls: {mode: require, certManager: {enabled: true}}
            users: {secret: users, commandSecret: admin}
            """;

    private ChartSecrets() {}

    /// @return the values by `name/key`
    static Map<String, String> create(List<JsonNode> objects, Path directory) {
        Map<String, String> secrets = new TreeMap<>();
        CertificateAuthority authority = CertificateAuthority.create(directory);
        for (JsonNode object : objects) {
            JsonNode spec = object.path("spec");
            JsonNode arguments = spec.at("/template/spec/containers/0/args");
            if (arguments.path(1).asText().equals("secrets")) {
                generate(arguments, secrets);
            }
            if (spec.has("dnsNames")) {
                String name = spec.get("secretName").asText();
                List<String> hosts =
                        Stream.of("dnsNames", "ipAddresses")
                                .flatMap(field -> spec.get(field).valueStream())
                                .map(JsonNode::asText)
                                .toList();
                IssuedCertificate issued =
                        authority.issue(
                                name, spec.at("/subject/organizationalUnits/0").asText(), hosts);
                secrets.put(name + "/tls.crt", Repository.text(issued.certificate()));
                secrets.put(name + "/tls.key", Repository.text(issued.key()));
                secrets.put(name + "/ca.crt", Repository.text(issued.authority()));
            }
        }
        if (objects.toString().contains("users.json")) {
            addUsers(directory.resolve("users.json"), secrets);
        }
        return secrets;
    }

    /// Does what the job with these arguments does in an empty namespace.
    private static void generate(JsonNode arguments, Map<String, String> secrets) {
        ReleaseSecrets job =
                new ReleaseSecrets(
                        new SecretStore() {
                            @Override
                            public Secret read(String name) {
                                return Secret.ABSENT;
                            }

                            @Override
                            public boolean write(String name, Secret secret) {
                                String prefix =
                                        arguments.get(2).asText() + "-generated-" + name + "/";
                                secret.data()
                                        .forEach((key, value) -> secrets.put(prefix + key, value));
                                return true;
                            }
                        });
        job.ensureKeys();
        job.ensureCertificates(hosts(arguments.get(3)), hosts(arguments.get(4)), Instant.now());
    }

    private static List<String> hosts(JsonNode option) {
        return List.of(option.asText().replaceFirst(".*=", "").split(",", -1));
    }

    private static void addUsers(Path users, Map<String, String> secrets) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        Screen screen = Screen.plain(new PrintStream(out, true, UTF_8), System.err);
        assertThat(Kvasir.run(screen, "user", "add", "admin", "--file=" + users, "--allow=admin"))
                .isZero();
        secrets.put("users/users.json", Repository.text(users));
        out.toString(UTF_8)
                .lines()
                .map(line -> line.split("=", 2))
                .forEach(pair -> secrets.put("admin/" + pair[0], pair[1]));
    }
}
