package io.kvasir.cli.machine;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import io.grpc.MethodDescriptor;
import io.kvasir.cli.machine.FloodClients.Connection;
import io.kvasir.cli.machine.FloodClients.Response;
import io.kvasir.proto.v1.ChangesGrpc;
import io.kvasir.proto.v1.DataGrpc;
import io.kvasir.proto.v1.GroupsGrpc;
import io.kvasir.runtime.lifecycle.Polling;
import io.kvasir.runtime.port.LoopbackPorts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Floods of each operation whose response is much larger than its request, against a machine with
/// the heap and collector of `kvasir start --memory 1GB`. The machine exits if it runs out of
/// memory.
@Tag("soak")
@Timeout(300)
class FloodIT {
    private static final int ITEM_BYTES = 390_000;
    private static final int HTTP_CLIENTS = 100;
    private static final int GRPC_CLIENTS = 1000;
    private static final Duration FLOOD = Duration.ofSeconds(2);

    private static final String KEY = "{'pk':{'S':'p'},'sk':{'S':'%d'}}";
    private static final String GRPC_KEY =
            "{attributes {key:'pk' value {s:'p'}} attributes {key:'sk' value {s:'%d'}}}";
    private static final String SELECT = "SELECT * FROM Large WHERE pk=`p` AND sk=`%d`";
    private static final String FAILING =
            "'ConditionExpression':'attribute_not_exists(pk)','ReturnValuesOnConditionCheckFailure':'ALL_OLD'";
    private static final String GRPC_FAILING =
            "condition_expression:'attribute_not_exists(pk)' return_item_on_condition_failure:true";

    @TempDir static Path root;
    private static LoopbackMachine machine;

    @BeforeAll
    @Timeout(300)
    static void start() throws Exception {
        machine = new LoopbackMachine(root, "-XX:+UseG1GC");
        machine.start(
                LoopbackMachine.firstStart(new LoopbackPorts(new SecureRandom()))
                        + " --memory=1GB");
        Polling.until(
                () -> machine.directory().userKey("admin").isPresent(),
                LoopbackMachine.POLL,
                LoopbackMachine.TIMEOUT);
        create(
                "Large",
                100,
                ",{'AttributeName':'l','AttributeType':'S'}",
                "'LocalSecondaryIndexes':[{'IndexName':'local','Projection':{'ProjectionType':'ALL'},'KeySchema':[{'AttributeName':'pk','KeyType':'HASH'},{'AttributeName':'l','KeyType':'RANGE'}]}]");
        create(
                "Streamed",
                6,
                "",
                "'StreamSpecification':{'StreamEnabled':true,'StreamViewType':'NEW_AND_OLD_IMAGES'}");
        create(
                "Vectors",
                30,
                "",
                "'VectorIndexes':[{'IndexName':'near','VectorAttribute':{'AttributeName':'e'},'Dimensions':1,'DistanceFunction':'EUCLIDEAN','Projection':{'ProjectionType':'ALL'}}]");
    }

    private static void create(String table, int items, String attributes, String members)
            throws Exception {
        try (FloodClients clients = new FloodClients(machine)) {
            Connection http = clients.connect();
            byte[] create =
                    clients.signed(
                            "CreateTable",
                            "{'TableName':'"
                                    + table
                                    + "','BillingMode':'PAY_PER_REQUEST','KeySchema':[{'AttributeName':'pk','KeyType':'HASH'},{'AttributeName':'sk','KeyType':'RANGE'}],'AttributeDefinitions':[{'AttributeName':'pk','AttributeType':'S'},{'AttributeName':'sk','AttributeType':'S'}"
                                    + attributes
                                    + "],"
                                    + members
                                    + "}");
            await(() -> call(http, create), "TableDescription|ResourceInUse");
            for (int i = 0; i < items; i++) {
                String item =
                        "{'pk':{'S':'p'},'sk':{'S':'%1$d'},'l':{'S':'l'},'e':{'L':[{'N':'%1$d'}]},'v':{'S':'%2$s'}}"
                                .formatted(i, "x".repeat(ITEM_BYTES));
                byte[] put =
                        clients.signed(
                                "PutItem", "{'TableName':'" + table + "','Item':" + item + "}");
                await(() -> call(http, put), "^\\{}$");
            }
        }
    }

    @AfterAll
    static void stop() {
        machine.close();
    }

    @Test
    void gets() throws Exception {
        flood(
                "GetItem",
                "{'TableName':'Large','Key':" + each(1, KEY) + "}",
                DataGrpc.getGetItemMethod(),
                "table:'Large' key " + each(1, GRPC_KEY));
    }

    @Test
    void multiplexedGets() throws Exception {
        flood(
                "GetItem",
                "{'TableName':'Large','ConsistentRead':true,'Key':" + each(1, KEY) + "}",
                DataGrpc.getExchangeMethod(),
                each(8, "requests {id:%d get_item {table:'Large' key " + GRPC_KEY + "}}"));
    }

    @Test
    void batchGets() throws Exception {
        flood(
                "BatchGetItem",
                "{'RequestItems':{'Large':{'Keys':[" + each(100, KEY) + "]}}}",
                DataGrpc.getBatchGetItemMethod(),
                "tables {table:'Large' keys [" + each(100, GRPC_KEY) + "]}");
    }

    @Test
    void scans() throws Exception {
        flood("Scan", "{'TableName':'Large'}", DataGrpc.getScanMethod(), "table:'Large'");
    }

    @Test
    void queriesOfALocalIndex() throws Exception {
        flood(
                "Query",
                "{'TableName':'Large','IndexName':'local','KeyConditionExpression':'pk=:p','ExpressionAttributeValues':{':p':{'S':'p'}}}",
                DataGrpc.getQueryMethod(),
                "table:'Large' index:'local' key_condition_expression:'pk=:p' expression_attribute_values {key:':p' value {s:'p'}}");
    }

    @Test
    void readTransactions() throws Exception {
        flood(
                "TransactGetItems",
                "{'TransactItems':["
                        + each(10, "{'Get':{'TableName':'Large','Key':" + KEY + "}}")
                        + "]}",
                DataGrpc.getTransactGetMethod(),
                each(100, "items {table:'Large' key " + GRPC_KEY + "}"));
    }

    @Test
    void batchesOfStatements() throws Exception {
        flood(
                "BatchExecuteStatement",
                "{'Statements':[" + each(25, "{'Statement':'" + SELECT + "'}") + "]}",
                DataGrpc.getBatchExecuteStatementMethod(),
                each(25, "statements {text:\"" + SELECT + "\"}"));
    }

    @Test
    void transactionsOfStatements() throws Exception {
        flood(
                "ExecuteTransaction",
                "{'TransactStatements':[" + each(10, "{'Statement':'" + SELECT + "'}") + "]}",
                DataGrpc.getExecuteTransactionMethod(),
                each(100, "statements {text:\"" + SELECT + "\"}"));
    }

    @Test
    void selects() throws Exception {
        flood(
                "ExecuteStatement",
                "{'Statement':'SELECT * FROM Large'}",
                DataGrpc.getExecuteStatementMethod(),
                "statement {text:\"SELECT * FROM Large WHERE pk=`p` AND sk IN ["
                        + each(10, "`%d`")
                        + "]\"}");
    }

    @Test
    void vectorSearches() throws Exception {
        flood(
                "SearchVectors",
                "{'TableName':'Vectors','IndexName':'near','SearchVector':[{'N':'1'}],'TopK':30}",
                DataGrpc.getSearchVectorsMethod(),
                "table:'Vectors' index:'near' vector:1 top_k:30");
    }

    @Test
    void returnedValues() throws Exception {
        flood(
                "UpdateItem",
                "{'TableName':'Large','ReturnValues':'ALL_NEW','UpdateExpression':'ADD n :n','ExpressionAttributeValues':{':n':{'N':'1'}},'Key':"
                        + each(1, KEY)
                        + "}",
                DataGrpc.getUpdateItemMethod(),
                "table:'Large' return_values:ALL_OLD update_expression:'REMOVE n' key "
                        + each(1, GRPC_KEY));
    }

    @Test
    void failedConditions() throws Exception {
        flood(
                "DeleteItem",
                "{'TableName':'Large'," + FAILING + ",'Key':" + each(1, KEY) + "}",
                DataGrpc.getDeleteItemMethod(),
                "table:'Large' failure_in_reply:true "
                        + GRPC_FAILING
                        + " key "
                        + each(1, GRPC_KEY));
    }

    @Test
    void canceledTransactions() throws Exception {
        flood(
                "TransactWriteItems",
                "{'TransactItems':["
                        + each(
                                100,
                                "{'ConditionCheck':{'TableName':'Large',"
                                        + FAILING
                                        + ",'Key':"
                                        + KEY
                                        + "}}")
                        + "]}",
                DataGrpc.getTransactWriteMethod(),
                // With more than 4 MB, the response would have no items.
                "failure_in_reply:true "
                        + each(
                                10,
                                "actions {check {table:'Large' "
                                        + GRPC_FAILING
                                        + " key "
                                        + GRPC_KEY
                                        + "}}"));
    }

    @Test
    void watches() throws Exception {
        flood(
                "GetRecords",
                getRecords(),
                ChangesGrpc.getWatchMethod(),
                "table:'Streamed' start:BEGINNING");
    }

    @Test
    void consumerGroups() throws Exception {
        AtomicInteger groups = new AtomicInteger();
        flood(
                "GetRecords",
                getRecords(),
                GroupsGrpc.getTakeChangesMethod(),
                () ->
                        parsed(
                                GroupsGrpc.getTakeChangesMethod(),
                                "table:'Streamed' group:'g" + groups.incrementAndGet() + "'"));
    }

    private static String getRecords() throws Exception {
        try (FloodClients clients = new FloodClients(machine)) {
            Connection http = clients.connect();
            String stream =
                    "'StreamArn':'"
                            + member(
                                    http.call(
                                            clients.signed(
                                                    "DescribeTable", "{'TableName':'Streamed'}")),
                                    "LatestStreamArn")
                            + "'";
            String shard =
                    member(
                            http.call(clients.signed("DescribeStream", "{" + stream + "}")),
                            "ShardId");
            byte[] start =
                    clients.signed(
                            "GetShardIterator",
                            "{"
                                    + stream
                                    + ",'ShardIteratorType':'TRIM_HORIZON','ShardId':'"
                                    + shard
                                    + "'}");
            return "{'ShardIterator':'" + member(http.call(start), "ShardIterator") + "'}";
        }
    }

    private static String member(Response response, String name) {
        Matcher found = Pattern.compile("\"" + name + "\":\"([^\"]+)").matcher(response.head());
        assertThat(found.find()).as(response.head()).isTrue();
        return found.group(1);
    }

    private static String each(int count, String format) {
        return IntStream.range(0, count)
                .mapToObj(i -> format.replace("%d", Integer.toString(i)))
                .collect(Collectors.joining(","));
    }

    private static Message parsed(MethodDescriptor<?, ?> method, String text) {
        var marshaller = (MethodDescriptor.PrototypeMarshaller<?>) method.getRequestMarshaller();
        Message.Builder request = ((Message) marshaller.getMessagePrototype()).newBuilderForType();
        try {
            TextFormat.merge(text.replace('`', '\''), request);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return request.build();
    }

    private static void flood(
            String operation, String json, MethodDescriptor<?, ?> method, String text)
            throws Exception {
        Message request = parsed(method, text);
        flood(operation, json, method, () -> request);
    }

    /// Floods both APIs at once, first with clients that read their responses and then with clients
    /// that do not. Afterwards both must return a large response, so no memory has leaked and the
    /// requests were valid.
    private static void flood(
            String operation, String json, MethodDescriptor<?, ?> method, Supplier<Message> request)
            throws Exception {
        try {
            for (boolean reads : List.of(true, false)) {
                try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
                        FloodClients clients = new FloodClients(machine)) {
                    byte[] signed = clients.signed(operation, json);
                    for (Connection http : connections(clients)) {
                        threads.execute(() -> repeat(http, signed, reads));
                    }
                    IntStream.range(0, GRPC_CLIENTS)
                            .forEach(client ->
                                    threads.execute(() -> {
                                        while (!clients.isClosed()) {
                                            clients.call(method, request.get(), client, reads)
                                                    .join();
                                        }
                                    }));
                    Thread.sleep(FLOOD);
                }
            }
            try (FloodClients clients = new FloodClients(machine)) {
                Connection http = clients.connect();
                awaitLarge(() -> call(http, clients.signed(operation, json)));
                awaitLarge(() -> clients.call(method, request.get(), 0, true).join());
            }
        } finally {
            machine.assertRunning();
        }
    }

    private static List<Connection> connections(FloodClients clients) throws IOException {
        List<Connection> connections = new ArrayList<>();
        while (connections.size() < HTTP_CLIENTS) {
            connections.add(clients.connect());
        }
        return connections;
    }

    private static void repeat(Connection http, byte[] request, boolean reads) {
        try {
            while (reads) {
                http.call(request);
            }
            http.send(request);
        } catch (IOException ended) {
            // The flood is over, or the router has disconnected a slow client.
        }
    }

    private static Response call(Connection http, byte[] request) {
        try {
            return http.call(request);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void await(Supplier<Response> call, String pattern) {
        awaitThat(call, response -> Pattern.compile(pattern).matcher(response.head()).find());
    }

    private static void awaitLarge(Supplier<Response> call) {
        awaitThat(call, response -> response.bytes() > ITEM_BYTES);
    }

    private static void awaitThat(Supplier<Response> call, Predicate<Response> isRight) {
        Response[] last = new Response[1];
        Polling.until(
                () -> {
                    last[0] = call.get();
                    return isRight.test(last[0])
                            || last[0].head()
                                    .matches("(?s).*(ValidationException|INVALID_ARGUMENT).*");
                },
                LoopbackMachine.POLL,
                Duration.ofMinutes(1));
        assertThat(last[0]).matches(isRight);
    }
}
