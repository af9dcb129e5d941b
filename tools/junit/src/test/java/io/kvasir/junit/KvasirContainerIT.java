package io.kvasir.junit;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.client.GetItem;
import io.kvasir.client.KvasirClient;
import io.kvasir.client.PutItem;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Item;
import io.kvasir.model.key.KeySchema;
import io.kvasir.model.key.KeyType;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfEnvironmentVariable;

/// The image in a Docker engine. `.ci/soak containers` provides both.
@Tag("soak")
@EnabledIfEnvironmentVariable(named = KvasirContainerIT.IMAGE, matches = ".+")
@Timeout(value = 5, unit = TimeUnit.MINUTES)
class KvasirContainerIT {
    static final String IMAGE = "KVASIR_TEST_IMAGE";

    private static KvasirContainer container() {
        return new KvasirContainer(System.getenv(IMAGE));
    }

    private static String call(KvasirContainer kvasir, String accessKey, String target, String body)
            throws Exception {
        HttpRequest request =
                HttpRequest.newBuilder(kvasir.dynamoDbEndpoint())
                        .header("Content-Type", "application/x-amz-json-1.0")
                        .header("X-Amz-Target", "DynamoDB_20120810." + target)
                        .header("X-Amz-Date", "20300101T000000Z")
                        .header(
                                "Authorization",
                                "AWS4-HMAC-SHA256 Credential="
                                        + accessKey
                                        + "/20300101/us-east-1/dynamodb/aws4_request,"
                                        + " SignedHeaders=host, Signature=0")
                        .POST(HttpRequest.BodyPublishers.ofString(body))
                        .build();
        try (HttpClient http = HttpClient.newHttpClient()) {
            HttpResponse<String> response =
                    http.send(request, HttpResponse.BodyHandlers.ofString());
            assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
            return response.body();
        }
    }

    @Test
    void servesBothApisWithTheSampleDataOnceStarted() throws Exception {
        try (KvasirContainer kvasir = container().withSampleData()) {
            kvasir.start();

            assertThat(call(kvasir, "any", "Scan", "{\"TableName\": \"Orders\", \"Limit\": 3}"))
                    .contains("\"Count\":3");
            try (KvasirClient client = kvasir.connect()) {
                Item item = Item.of("id", AttributeValue.of("n-1"));
                client.createTable("Notes", KeySchema.of("id", KeyType.S));
                client.put(PutItem.into("Notes", item));
                assertThat(client.get(GetItem.from("Notes", item).strong()).item()).contains(item);
            }
        }
    }

    @Test
    void isolatesAccessKeys() throws Exception {
        try (KvasirContainer kvasir =
                container().withIsolation().withIndexLag(Duration.ofMillis(100))) {
            kvasir.start();

            call(
                    kvasir,
                    "first",
                    "CreateTable",
                    """
                    {"TableName": "Notes", "BillingMode": "PAY_PER_REQUEST",
                     "AttributeDefinitions": [{"AttributeName": "id", "AttributeType": "S"}],
                     "KeySchema": [{"AttributeName": "id", "KeyType": "HASH"}]}
                    """);

            assertThat(call(kvasir, "first", "ListTables", "{}")).contains("Notes");
            assertThat(call(kvasir, "second", "ListTables", "{}")).doesNotContain("Notes");
        }
    }
}
