package io.kvasir.router.dynamodb;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.model.error.CancellationReason;
import io.kvasir.router.dynamodb.json.RequestReader;
import io.kvasir.router.dynamodb.operation.ApiOperation;
import io.kvasir.router.dynamodb.operation.CacheAge;
import io.kvasir.router.dynamodb.operation.Call;
import io.kvasir.router.dynamodb.operation.TableArn;
import io.kvasir.routing.Caller;
import io.kvasir.routing.DataPlane;
import io.kvasir.routing.Guard;
import io.kvasir.routing.limit.Allowance;
import io.kvasir.routing.request.DataRequest;
import io.kvasir.routing.request.TransactionOutcome;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/// The test's thread stands for the network thread that receives a transaction's outcome.
class TransactionThreadsTest {
    private static final String TABLE =
            """
            {"TableName": "People", "BillingMode": "PAY_PER_REQUEST",
             "KeySchema": [{"AttributeName": "id", "KeyType": "HASH"}],
             "AttributeDefinitions": [{"AttributeName": "id", "AttributeType": "S"}]}
            """;
    private static final String DELETE =
            """
            {"TransactItems": [{"Delete": {"TableName": "People", "Key": {"id": {"S": "a"}},
             "ConditionExpression": "attribute_not_exists(id)",
             "ReturnValuesOnConditionCheckFailure": "RETURNED"}}]}
            """;
    private static final Call CALL =
            new Call(
                    "",
                    "",
                    "TransactWriteItems",
                    new CacheAge(),
                    Guard.NONE,
                    () -> "us-east-1",
                    () -> false,
                    Allowance.UNLIMITED);

    private record Pending(CompletableFuture<TransactionOutcome> outcome) implements DataPlane {
        @Override
        @SuppressWarnings("unchecked") // The only request is a transaction.
        public <R> CompletableFuture<R> execute(DataRequest<R> request, Caller caller) {
            return (CompletableFuture<R>) outcome;
        }
    }

    @Test
    void onlyAResponseThatCanHaveItemsLeavesTheNetworkThread() {
        try (LocalEndpoint endpoint = new LocalEndpoint()) {
            endpoint.call("CreateTable", TABLE);

            assertThat(responder(endpoint.cluster(), "NONE")).isSameAs(Thread.currentThread());
            assertThat(responder(endpoint.cluster(), "ALL_OLD"))
                    .isNotSameAs(Thread.currentThread());
        }
    }

    private static Thread responder(MemoryCluster cluster, String returned) {
        Pending data = new Pending(new CompletableFuture<>());
        ApiOperations operations =
                ApiOperations.of(
                        data,
                        cluster,
                        cluster.streams(),
                        LocalEndpoint.FEATURES,
                        TableArn.DEFAULT,
                        Duration.ofSeconds(10),
                        InstantSource.system());
        ApiOperation operation = Objects.requireNonNull(operations.find(CALL.operation()));
        byte[] body = DELETE.replace("RETURNED", returned).getBytes(UTF_8);
        CompletableFuture<Thread> responder =
                operation
                        .handler()
                        .handle(RequestReader.read(body, operation.input()), CALL)
                        .handle((_, _) -> Thread.currentThread());
        data.outcome().complete(new TransactionOutcome.Canceled(List.of(CancellationReason.NONE)));
        return responder.join();
    }
}
