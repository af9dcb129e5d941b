package io.kvasir.migrate;

import io.kvasir.client.KvasirClient;
import java.util.Optional;
import software.amazon.awssdk.awscore.client.builder.AwsClientBuilder;
import software.amazon.awssdk.awscore.retry.AwsRetryStrategy;
import software.amazon.awssdk.core.client.builder.SdkSyncClientBuilder;
import software.amazon.awssdk.http.apache5.Apache5HttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.streams.DynamoDbStreamsClient;

/// The clients of both sides of a migration.
record Clients(DynamoDbClient dynamoDb, DynamoDbStreamsClient streams, KvasirClient kvasir)
        implements AutoCloseable {
    private static final int CONNECTIONS_MAX = 1024;

    static Clients open(MigrateOptions options) {
        return new Clients(
                build(DynamoDbClient.builder(), options),
                build(DynamoDbStreamsClient.builder(), options),
                options.connection.open());
    }

    private static <C, B extends AwsClientBuilder<B, C> & SdkSyncClientBuilder<B, C>> C build(
            B builder, MigrateOptions options) {
        Optional.ofNullable(options.sourceEndpoint).ifPresent(builder::endpointOverride);
        Optional.ofNullable(options.sourceRegion).map(Region::of).ifPresent(builder::region);
        return builder.httpClientBuilder(
                        Apache5HttpClient.builder().maxConnections(CONNECTIONS_MAX))
                .overrideConfiguration(
                        client -> client.retryStrategy(AwsRetryStrategy.doNotRetry()))
                .build();
    }

    @Override
    public void close() {
        kvasir.close();
        streams.close();
        dynamoDb.close();
    }
}
