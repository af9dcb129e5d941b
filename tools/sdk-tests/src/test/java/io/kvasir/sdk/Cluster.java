package io.kvasir.sdk;

import io.kvasir.launcher.RunningCluster;
import io.kvasir.launcher.ServerProcess.Role;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;

/// A test fixture that provides one shared cluster and a client. The cluster starts with the first
/// test and stops after the last.
final class Cluster implements ParameterResolver {
    static final List<String> STRETCHED_OVER = List.of("us-east-1", "us-east-2", "us-west-2");
    static final StaticCredentialsProvider CREDENTIALS =
            StaticCredentialsProvider.create(AwsBasicCredentials.create("any", "any"));

    /// @param directory the cluster's data directory
    private record Running(Path directory, RunningCluster cluster, DynamoDbClient client)
            implements AutoCloseable {
        static Running start() {
            try {
                Path directory = Files.createTempDirectory("kvasir-sdk-");
                // Must be set before the first logger is created.
                System.setProperty("kvasir.log.file", directory.resolve("kvasir.log").toString());
                System.setProperty("kvasir.log.appender", "file");
                RunningCluster cluster = RunningCluster.startNew(directory);
                return new Running(directory, cluster, connect(cluster.dynamoDb()));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        @Override
        public void close() throws IOException {
            client.close();
            cluster.close();
            try (Stream<Path> files = Files.walk(directory)) {
                for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                    Files.delete(file);
                }
            }
        }
    }

    /// Starts a separate cluster with a node in each of [#STRETCHED_OVER].
    static RunningCluster startStretched(Path directory) throws IOException {
        Iterator<String> zones = STRETCHED_OVER.iterator();
        return RunningCluster.startNew(
                directory,
                server -> {
                    if (server.role() == Role.NODE) {
                        server.change("zone", zones.next());
                    } else if (server.role() == Role.CONTROL_PLANE) {
                        server.change("regions", String.join(",", STRETCHED_OVER));
                    }
                });
    }

    static DynamoDbClient connect(URI endpoint) {
        return connect(endpoint, "us-east-1");
    }

    /// @param region the region to sign for
    static DynamoDbClient connect(URI endpoint, String region) {
        return DynamoDbClient.builder()
                .endpointOverride(endpoint)
                .region(Region.of(region))
                .credentialsProvider(CREDENTIALS)
                .httpClientBuilder(UrlConnectionHttpClient.builder())
                .build();
    }

    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
        Class<?> type = parameter.getParameter().getType();
        return type == DynamoDbClient.class || type == URI.class || type == RunningCluster.class;
    }

    @Override
    public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
        Running running =
                context.getRoot()
                        .getStore(ExtensionContext.Namespace.create(Cluster.class))
                        .computeIfAbsent(Running.class, type -> Running.start(), Running.class);
        Class<?> type = parameter.getParameter().getType();
        if (type == URI.class) {
            return running.cluster().dynamoDb();
        }
        return type == RunningCluster.class ? running.cluster() : running.client();
    }
}
