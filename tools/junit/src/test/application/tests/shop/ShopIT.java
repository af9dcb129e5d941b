package shop;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.junit.KvasirExtension;
import io.kvasir.model.key.KeySchema;
import io.kvasir.model.key.KeyType;
import io.netty.util.Version;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.annotation.Bean;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.dynamodb.DynamoDbAsyncClient;
import software.amazon.awssdk.services.dynamodb.model.AttributeValue;

@SpringBootTest(classes = ShopIT.Shop.class)
class ShopIT {
    @RegisterExtension static final KvasirExtension KVASIR = new KvasirExtension();

    @SpringBootApplication
    static class Shop {
        @Bean
        DynamoDbAsyncClient dynamoDb() {
            return DynamoDbAsyncClient.builder()
                    .endpointOverride(KVASIR.dynamoDbEndpoint())
                    .region(Region.US_EAST_1)
                    .credentialsProvider(() -> AwsBasicCredentials.create("any", "any"))
                    .build();
        }
    }

    @Autowired DynamoDbAsyncClient dynamoDb;

    @Test
    void sdkAndJavaClientReachTheSameTable() {
        KVASIR.client().createTable("Orders", KeySchema.of("id", KeyType.S));
        Map<String, AttributeValue> order = Map.of("id", AttributeValue.fromS("o-1"));

        dynamoDb.putItem(put -> put.tableName("Orders").item(order)).join();

        assertThat(
                        dynamoDb.scan(scan -> scan.tableName("Orders").consistentRead(true))
                                .join()
                                .items())
                .containsExactly(order);
    }

    @Test
    void applicationKeepsItsOwnNetty() {
        assertThat(Version.identify().values())
                .isNotEmpty()
                .allMatch(netty -> netty.artifactVersion().startsWith("4.1."));
    }

    @Test
    void serversAreNotOnTheClassPath() {
        assertThat(getClass().getResource("/io/kvasir/router/app/Router.class")).isNull();
        assertThat(getClass().getResource("/org/rocksdb/RocksDB.class")).isNull();
    }
}
