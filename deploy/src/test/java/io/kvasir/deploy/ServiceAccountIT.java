package io.kvasir.deploy;

import static io.kvasir.deploy.Programs.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.launcher.RunningCluster;
import io.kvasir.launcher.ServerProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Instant;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;

/// An AWS SDK that has only environment variables and the token of a real Kubernetes API server.
@Tag("soak")
@Timeout(value = 10, unit = TimeUnit.MINUTES)
class ServiceAccountIT {
    private static final int SESSION_SECONDS = 10;

    @TempDir Path directory;
    private Kubernetes kubernetes;

    /// The application. It prints the time of each call, and ends at its first failure.
    static final class Pod {
        public static void main(String[] arguments) {
            try (DynamoDbClient dynamoDb = DynamoDbClient.create()) {
                while (true) {
                    dynamoDb.listTables();
                    System.out.println("listed " + Instant.now().getEpochSecond());
                }
            }
        }
    }

    @Test
    void sdkObtainsAndRefreshesCredentials() throws IOException {
        Path home = Files.createDirectory(directory.resolve("pod"));
        try (Kubernetes started = new Kubernetes(directory);
                Programs pods = new Programs(home)) {
            kubernetes = started;
            kubernetes.start();
            try (RunningCluster cluster = startCluster()) {
                Path token = token("shop-1", "--audience=kvasir");
                Programs.Started pod = startPod(pods, cluster, token);
                eventually()
                        .untilAsserted(() -> assertThat(pod.log()).content().contains("listed"));
                long expiry = Instant.now().getEpochSecond() + SESSION_SECONDS + 1;
                eventually().untilAsserted(() -> assertThat(lastCall(pod)).isGreaterThan(expiry));

                Files.move(
                        token("shop-2", "--audience=kvasir"),
                        token,
                        StandardCopyOption.ATOMIC_MOVE);
                eventually()
                        .untilAsserted(() ->
                                assertThat(directory.resolve("audit"))
                                        .content()
                                        .contains("system:serviceaccount:data:shop-2"));
                assertThat(pod.process().isAlive()).isTrue();
                pod.process().destroyForcibly();

                assertThat(startPod(pods, cluster, token("shop-3", "")).fails())
                        .contains("does not trust");
                assertThat(startPod(pods, cluster, token("mail", "--audience=kvasir")).fails())
                        .contains("does not trust");
            }
            kubernetes
                    .run(
                            "helm install roles \"$1\" --set users.secret=users,users.kubernetesIssuer=true")
                    .succeeds();
            assertThat(kubernetes.get("deployment roles-router", "..volumes[?(@.name==\"users\")]"))
                    .contains("serviceAccountToken", "kube-root-ca.crt");
        }
    }

    private RunningCluster startCluster() throws IOException {
        String issuer = kubernetes.kubectl("config view -o jsonpath='{..server}'");
        String content =
                """
                {"users": {}, "sessionKeys": "0123456789abcdef0123456789abcdef",
                 "issuers": {"pods": {"url": "%s", "authority": "%s", "tokenFile": "%s"}},
                 "roles": {"shop": {"issuer": "pods", "audience": "kvasir", "subject": "system:serviceaccount:data:shop-*",
                   "maxSessionSeconds": %d,
                   "policies": {"p": {"Statement": {"Effect": "Allow", "Action": "dynamodb:ListTables", "Resource": "*"}}}}}}
                """
                        .formatted(
                                issuer,
                                directory.resolve("pki/ca.crt"),
                                token("router", ""),
                                SESSION_SECONDS);
        Path users = Files.writeString(directory.resolve("users"), content);
        return RunningCluster.startNew(
                Files.createDirectory(directory.resolve("cluster")),
                server -> {
                    if (server.role() == ServerProcess.Role.ROUTER) {
                        server.change("users", users);
                        server.change("audit-file", directory.resolve("audit"));
                    }
                });
    }

    private Path token(String account, String options) throws IOException {
        kubernetes.kubectl("create serviceaccount " + account);
        return Files.writeString(
                directory.resolve(account),
                kubernetes.kubectl("create token " + account + " " + options));
    }

    private static Programs.Started startPod(Programs pods, RunningCluster cluster, Path token) {
        return pods.start(
                """
                env AWS_REGION=us-east-1 AWS_EC2_METADATA_DISABLED=true
                AWS_ENDPOINT_URL_DYNAMODB=$1 AWS_ENDPOINT_URL_STS=$1
                AWS_ROLE_ARN=arn:aws:iam::123456789012:role/shop AWS_WEB_IDENTITY_TOKEN_FILE="$2"
                "$3/bin/java" -XX:TieredStopAtLevel=1 -Duser.home="$HOME" -cp "$4" "$5"
                """,
                cluster.dynamoDb(),
                token,
                System.getProperty("java.home"),
                System.getProperty("java.class.path"),
                Pod.class.getName());
    }

    private static long lastCall(Programs.Started pod) {
        return Repository.text(pod.log())
                .lines()
                .filter(line -> line.matches("listed \\d+"))
                .mapToLong(line -> Long.parseLong(line.substring("listed ".length())))
                .max()
                .orElse(0);
    }
}
