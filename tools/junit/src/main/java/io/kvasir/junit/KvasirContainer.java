package io.kvasir.junit;

import io.kvasir.client.KvasirClient;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.testcontainers.containers.GenericContainer;
import org.testcontainers.containers.wait.strategy.Wait;
import org.testcontainers.utility.DockerImageName;

/// A container of Kvasir's image that runs `kvasir dev --ephemeral`. The application must add
/// Testcontainers to its own dependencies.
///
/// ```
/// try (KvasirContainer kvasir = new KvasirContainer("kvasir:0.3.0")) {
///     kvasir.start();
///     URI dynamoDb = kvasir.dynamoDbEndpoint();
/// }
/// ```
public final class KvasirContainer extends GenericContainer<KvasirContainer> {
    /// The port of the gRPC API inside the container.
    public static final int GRPC_PORT = 7400;

    /// The port of the DynamoDB endpoint inside the container.
    public static final int DYNAMODB_PORT = 8000;

    /// Printed after the sample data is loaded, unlike the response of the health check.
    private static final String READY_LINE = "Kvasir is ready.*";

    private static final Duration START_TIMEOUT = Duration.ofMinutes(2);

    /// @param image the name and tag of an image of version 0.3.0 or later
    public KvasirContainer(String image) {
        this(DockerImageName.parse(image));
    }

    /// @param image an image of version 0.3.0 or later
    public KvasirContainer(DockerImageName image) {
        super(image);
        addExposedPorts(GRPC_PORT, DYNAMODB_PORT);
        setCommand("dev", "--ephemeral", "--host=0.0.0.0");
        setWaitStrategy(Wait.forLogMessage(READY_LINE, 1).withStartupTimeout(START_TIMEOUT));
    }

    /// Makes index reads eventually consistent, as in production, and delays each change to a
    /// global secondary index (GSI).
    ///
    /// @param lag from 0 to 5 seconds; with another value the container does not start
    public KvasirContainer withIndexLag(Duration lag) {
        return withOption("--index-lag", "=" + lag.toMillis() + "ms");
    }

    /// Gives each access key and region its own tables at the DynamoDB endpoint.
    public KvasirContainer withIsolation() {
        return withOption("--isolate", "");
    }

    /// Loads the tables of a small generated shop.
    public KvasirContainer withSampleData() {
        return withOption("--sample-data", "");
    }

    private KvasirContainer withOption(String name, String suffix) {
        List<String> command = new ArrayList<>(List.of(getCommandParts()));
        command.removeIf(part -> part.startsWith(name));
        command.add(name + suffix);
        return withCommand(command.toArray(String[]::new));
    }

    /// The `host:port` of the running container's gRPC API.
    public String grpcEndpoint() {
        return getHost() + ":" + getMappedPort(GRPC_PORT);
    }

    /// The URL of the running container's DynamoDB endpoint, which accepts any credentials.
    public URI dynamoDbEndpoint() {
        return URI.create("http://" + getHost() + ":" + getMappedPort(DYNAMODB_PORT));
    }

    /// Connects a new client to the running container. The caller must close it.
    public KvasirClient connect() {
        return KvasirClient.connect(grpcEndpoint());
    }
}
