package io.kvasir.chaos.workload;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.kvasir.chaos.tls.Connections;
import io.kvasir.testkit.Seed;
import io.kvasir.testkit.checker.Checker;
import io.kvasir.testkit.checker.Verdict;
import io.kvasir.testkit.history.History;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.IntUnaryOperator;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Tests that every DynamoDB client detects an endpoint that acknowledges all writes but stores
/// nothing.
class DynamoDbClientsTest {
    private static final int STEPS = 100;
    private static final List<String> TABLES = List.of("a", "b");

    private final Recorder recorder = new Recorder();
    private final RandomGenerator random = new Seed(3).random("test");
    private final List<String> requests = new CopyOnWriteArrayList<>();

    /// The HTTP status of each request, by its number from 1.
    private volatile IntUnaryOperator status = _ -> 200;

    private HttpServer endpoint;
    private DynamoDbCaller caller;

    @BeforeEach
    void start() throws IOException {
        endpoint = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        endpoint.createContext(
                "/",
                exchange -> {
                    requests.add(
                            new String(
                                    exchange.getRequestBody().readAllBytes(),
                                    StandardCharsets.UTF_8));
                    byte[] response =
                            "{\"Attributes\":{\"n\":{\"N\":\"1\"}}}"
                                    .getBytes(StandardCharsets.UTF_8);
                    exchange.sendResponseHeaders(
                            status.applyAsInt(requests.size()), response.length);
                    exchange.getResponseBody().write(response);
                    exchange.close();
                });
        endpoint.start();
        caller =
                new DynamoDbCaller(
                        List.of("localhost:" + endpoint.getAddress().getPort()),
                        new Connections(),
                        Duration.ofSeconds(20));
    }

    @AfterEach
    void stop() {
        caller.close();
        endpoint.stop(0);
    }

    @Test
    void singleRequestsAndStatementsDetectLostWrites() throws InterruptedException {
        AccessPath path = new DynamoDbPath(caller, random);
        repeat(new ItemClient(1, path, new KeyPool(TABLES, 4), random, recorder));
        assertThat(verdict("linearizability")).isInstanceOf(Verdict.Violated.class);
    }

    @Test
    void batchesDetectLostWrites() throws InterruptedException {
        repeat(new DynamoDbBatchClient(1, caller, new KeyPool(TABLES, 4), random, recorder));
        assertThat(verdict("linearizability")).isInstanceOf(Verdict.Violated.class);
    }

    @Test
    void listClientDetectsLostWrites() throws InterruptedException {
        repeat(new DynamoDbListClient(1, caller, new ListKeys(TABLES), random, recorder));
        assertThat(verdict("serializability")).isInstanceOf(Verdict.Violated.class);
    }

    @Test
    void tableClientDetectsLostWrites() throws InterruptedException {
        new TableClient("life-", caller, recorder).run();
        assertThat(recorder.compared().get("tables").wrong())
                .anyMatch(wrong -> wrong.contains("missing"))
                .anyMatch(wrong -> wrong.contains("deleted though protected"));
    }

    /// A router may still be retrying the write, which could then reach the next table of that
    /// name.
    @Test
    void tableClientAbandonsNameAfterWriteWithUnknownOutcome() throws InterruptedException {
        int requestsPerCycle = 10;
        int protectedDelete = 8;
        int putOfSecondCycle = requestsPerCycle + 2;
        status =
                number ->
                        number == putOfSecondCycle
                                ? 500
                                : number % requestsPerCycle == protectedDelete ? 400 : 200;
        TableClient client = new TableClient("table-", caller, recorder);

        for (int cycle = 0; cycle < 4; cycle++) {
            client.run();
        }

        assertThat(requests)
                .hasSize(4 * requestsPerCycle)
                .filteredOn(request -> request.contains("KeySchema"))
                .map(request -> request.replaceFirst("(?s).*(table-\\d).*", "$1"))
                .containsExactly("table-0", "table-0", "table-1", "table-1");
    }

    private static void repeat(ClientStep client) throws InterruptedException {
        for (int i = 0; i < STEPS; i++) {
            client.run();
        }
    }

    private Verdict verdict(String checker) {
        History history =
                new History(
                        recorder.operations(),
                        List.of(),
                        List.of(),
                        List.of(),
                        recorder.transactions());
        return Checker.run(Checker.all(), history).get(checker);
    }
}
