package io.kvasir.router.dynamodb;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.router.auth.Authenticator;
import io.kvasir.router.dynamodb.operation.TableArn;
import io.kvasir.router.http.HttpServer;
import io.kvasir.router.http.NettyHttpServer;
import io.kvasir.router.limit.RequestLimit;
import io.kvasir.router.limit.UnsentResponses;
import io.kvasir.runtime.limit.MemoryLimit;
import io.kvasir.runtime.rpc.NetworkThreads;
import io.kvasir.runtime.tls.PortTls;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.time.Clock;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.zip.CRC32;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.core.interceptor.Context.ModifyHttpRequest;
import software.amazon.awssdk.core.interceptor.ExecutionAttributes;
import software.amazon.awssdk.core.interceptor.ExecutionInterceptor;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.http.SdkHttpRequest;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;

/// Tests of the endpoint's HTTP behavior, over a real socket.
class DynamoDbEndpointTest {
    private static final Executor THREADS = Executors.newVirtualThreadPerTaskExecutor();
    private static final NetworkThreads NETWORK = NetworkThreads.start();

    private static final String AUTHORIZATION =
            "AWS4-HMAC-SHA256 Credential=a/20260101/eu-west-1/dynamodb/aws4_request,"
                    + " SignedHeaders=host, Signature=c";

    private static final MemoryLimit MEMORY = MemoryLimit.ofHeap(DynamoDbEndpoint.BODY_BYTES_MAX);
    private static final UnsentResponses UNSENT = new UnsentResponses(1 << 30, System::nanoTime);
    private static final HttpClient CLIENT = HttpClient.newHttpClient();
    private static HttpServer server;

    @BeforeAll
    static void start() {
        DynamoDbEndpoint endpoint =
                new DynamoDbEndpoint(
                        ApiOperations.standalone(),
                        Authenticator.accepting(Clock.systemUTC()),
                        Optional.empty(),
                        new TableArn("eu-west-1", TableArn.DEFAULT.account()),
                        new RequestLimit(100),
                        (operation, outcome, nanos) -> {},
                        MEMORY,
                        UNSENT,
                        THREADS);
        server =
                NettyHttpServer.start(
                        NETWORK,
                        "127.0.0.1",
                        0,
                        DynamoDbEndpoint.BODY_BYTES_MAX,
                        MEMORY,
                        UNSENT,
                        endpoint,
                        PortTls.OFF);
    }

    @AfterAll
    static void stop() {
        server.close();
        CLIENT.close();
    }

    @Test
    void responseHasDynamoDbHeaders() throws Exception {
        HttpResponse<String> reply = call("DescribeLimits", "{}");

        assertThat(reply.statusCode()).isEqualTo(200);
        assertThat(reply.body())
                .isEqualTo(
                        "{\"AccountMaxReadCapacityUnits\":80000,\"AccountMaxWriteCapacityUnits\":80000,"
                                + "\"TableMaxReadCapacityUnits\":40000,\"TableMaxWriteCapacityUnits\":40000}");
        assertThat(header(reply, "content-type")).isEqualTo("application/x-amz-json-1.0");
        assertThat(header(reply, "x-amzn-requestid")).matches("[0-9A-Z]{52}");
        assertThat(header(reply, "x-amz-crc32")).isEqualTo(crc(reply.body()));
        assertThat(header(reply, "content-length"))
                .isEqualTo(Integer.toString(reply.body().length()));
    }

    @Test
    void endpointDiscoveryReturnsOwnAddress() throws Exception {
        assertThat(call("DescribeEndpoints", "{}").body())
                .isEqualTo(
                        "{\"Endpoints\":[{\"Address\":\"127.0.0.1:"
                                + server.port()
                                + "\",\"CachePeriodInMinutes\":1440}]}");
    }

    @Test
    void servesHealthCheckOnGet() throws Exception {
        HttpResponse<String> reply = send(request().GET());

        assertThat(reply.statusCode()).isEqualTo(200);
        assertThat(reply.body()).isEqualTo("healthy: dynamodb.eu-west-1.amazonaws.com ");
        // `wget --spider` sends HEAD.
        HttpResponse<String> head = send(request().HEAD());
        assertThat(head.statusCode()).isEqualTo(200);
        assertThat(header(head, "content-length")).isEqualTo("42");
        assertThat(head.body()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"PUT", "DELETE", "OPTIONS"})
    void otherMethodsAreNotFound(String method) throws Exception {
        HttpResponse<String> reply = send(request().method(method, BodyPublishers.noBody()));

        assertThat(reply.statusCode()).isEqualTo(404);
        assertThat(reply.body()).isEqualTo("<UnknownOperationException/>\n");
        assertThat(header(reply, "x-amz-crc32")).isEqualTo("3552371480");
    }

    @ParameterizedTest
    @CsvSource({
        "http://localhost:3000, true",
        "http://127.0.0.1, true",
        "http://[::1]:80, true",
        "http://localhost.example.com, false",
        "https://example.com, false",
        "null, false",
        "not a uri, false"
    })
    void allowsOnlyLoopbackOriginsWithoutAuthentication(String origin, boolean allowed)
            throws Exception {
        HttpResponse<String> preflight =
                send(
                        request()
                                .header("origin", origin)
                                .header("access-control-request-method", "POST")
                                .header(
                                        "access-control-request-headers",
                                        "x-amz-target, x-amz-date")
                                .method("OPTIONS", BodyPublishers.noBody()));
        assertThat(preflight.statusCode()).isEqualTo(allowed ? 200 : 404);
        Optional<String> none = Optional.empty();
        assertThat(preflight.headers().firstValue("access-control-allow-origin"))
                .isEqualTo(allowed ? Optional.of("*") : none);
        assertThat(preflight.headers().firstValue("access-control-allow-headers"))
                .isEqualTo(allowed ? Optional.of("x-amz-target, x-amz-date") : none);
        assertThat(preflight.headers().firstValue("access-control-allow-methods"))
                .isEqualTo(allowed ? Optional.of("POST") : none);
        assertThat(
                        send(request().header("origin", origin).GET())
                                .headers()
                                .firstValue("access-control-allow-origin"))
                .isEqualTo(allowed ? Optional.of("*") : none);
        // With DNS rebinding, the request is same-origin and the browser sends no preflight.
        assertThat(
                        send(request().header("origin", origin).POST(BodyPublishers.noBody()))
                                .statusCode())
                .isEqualTo(allowed ? 400 : 403);
    }

    private static HttpServer verifying() {
        DynamoDbEndpoint endpoint =
                new DynamoDbEndpoint(
                        ApiOperations.standalone(),
                        Authenticator.verifying(
                                Map.of("id", "secret"), "dynamodb", Clock.systemUTC()),
                        Optional.empty(),
                        new TableArn("eu-west-1", TableArn.DEFAULT.account()),
                        new RequestLimit(100),
                        (operation, outcome, nanos) -> {},
                        MEMORY,
                        UNSENT,
                        THREADS);
        return NettyHttpServer.start(
                NETWORK,
                "127.0.0.1",
                0,
                DynamoDbEndpoint.BODY_BYTES_MAX,
                MEMORY,
                UNSENT,
                endpoint,
                PortTls.OFF);
    }

    @Test
    void allowsEveryOriginWithAuthentication() throws Exception {
        try (HttpServer checked = verifying()) {
            HttpResponse<String> reply =
                    send(
                            HttpRequest.newBuilder(
                                            URI.create("http://127.0.0.1:" + checked.port() + "/"))
                                    .header("origin", "https://example.com")
                                    .GET());
            assertThat(header(reply, "access-control-allow-origin")).isEqualTo("*");
        }
    }

    @Test
    void unknownContentTypeIsNotFound() throws Exception {
        HttpResponse<String> reply =
                send(
                        request()
                                .header("content-type", "text/plain")
                                .POST(BodyPublishers.ofString("{}")));

        assertThat(reply.statusCode()).isEqualTo(404);
    }

    @Test
    void respondsToPlainJsonWithPlainJson() throws Exception {
        HttpResponse<String> reply =
                send(
                        request()
                                .header("content-type", " Application/json ; charset=utf-8")
                                .header("authorization", AUTHORIZATION)
                                .header("x-amz-date", "20260101T000000Z")
                                .header("x-amz-target", "DynamoDB_20120810.DescribeLimits")
                                .POST(BodyPublishers.ofString("{}")));

        assertThat(reply.statusCode()).isEqualTo(200);
        assertThat(header(reply, "content-type")).isEqualTo("application/json");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "whatever",
                "DynamoDB_20120810.ListTable",
                "DynamoDB_20120810.",
                "DynamoDB_20111205.ListTables",
                "DynamoDBStreams_20120810.CreateBackup",
                "DynamoDB_20120810.ListStreams",
                "DynamoDBStreams_20120810.ListTables"
            })
    void rejectsUnknownTargetAsUnknownOperation(String target) throws Exception {
        HttpResponse<String> reply =
                send(
                        request()
                                .header("content-type", "application/x-amz-json-1.0")
                                .header("x-amz-target", target)
                                .POST(BodyPublishers.ofString("{}")));

        assertThat(reply.statusCode()).isEqualTo(400);
        assertThat(reply.body())
                .contains(
                        "com.amazon.coral.service#UnknownOperationException",
                        "Unknown operation: " + target);
        CRC32 crc = new CRC32();
        crc.update(reply.body().getBytes(StandardCharsets.UTF_8));
        assertThat(header(reply, "x-amz-crc32")).isEqualTo(Long.toString(crc.getValue()));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "DynamoDB_20120810.CreateGlobalTable",
                "DynamoDB_20120810.UpdateGlobalTable"
            })
    void reportsUnsupportedOperation(String target) throws Exception {
        HttpResponse<String> reply =
                send(
                        request()
                                .header("content-type", "application/x-amz-json-1.0")
                                .header("x-amz-target", target)
                                .POST(BodyPublishers.ofString("{}")));

        assertThat(reply.statusCode()).isEqualTo(400);
        assertThat(reply.body())
                .contains(
                        "#UnknownOperationException",
                        target.substring(target.indexOf('.') + 1) + " is not yet supported");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "hi", "{"})
    void rejectsNonJsonBodyAsSerializationError(String body) throws Exception {
        HttpResponse<String> reply = call("DescribeLimits", body);

        assertThat(reply.statusCode()).isEqualTo(400);
        assertThat(reply.body())
                .isEqualTo("{\"__type\":\"com.amazon.coral.service#SerializationException\"}");
        assertThat(header(reply, "x-amz-crc32")).isEqualTo("3948637019");
    }

    @Test
    void rejectsUnsignedRequest() throws Exception {
        HttpResponse<String> reply =
                send(
                        request()
                                .header("content-type", "application/x-amz-json-1.0")
                                .header("x-amz-target", "DynamoDB_20120810.DescribeLimits")
                                .POST(BodyPublishers.ofString("{}")));

        assertThat(reply.statusCode()).isEqualTo(400);
        assertThat(reply.body())
                .isEqualTo(
                        "{\"__type\":\"com.amazon.coral.service#MissingAuthenticationTokenException\",\"message\":\"Request"
                                + " is missing Authentication Token\"}");
        assertThat(header(reply, "x-amz-crc32")).isEqualTo("2088342776");
    }

    @Test
    void acceptsBodyOfSixteenMegabytes() throws Exception {
        String most = " ".repeat(DynamoDbEndpoint.BODY_BYTES_MAX - 2) + "{}";

        assertThat(call("DescribeLimits", most).statusCode()).isEqualTo(200);
    }

    /// DynamoDB accepts compressed bodies too.
    @Test
    void acceptsCompressedBody() throws Exception {
        HttpResponse<String> reply = packed("gzip", gzip("{}".getBytes(UTF_8)));

        assertThat(reply.version()).isEqualTo(HttpClient.Version.HTTP_1_1);
        assertThat(reply.statusCode()).isEqualTo(200);
        assertThat(reply.body()).contains("AccountMaxReadCapacityUnits");
    }

    /// SDKs that compress requests sign the compressed bytes.
    @Test
    void verifiesSignatureOverCompressedBody() throws Exception {
        byte[] packed = gzip("{}".getBytes(UTF_8));
        ExecutionInterceptor packing =
                new ExecutionInterceptor() {
                    @Override
                    public Optional<RequestBody> modifyHttpContent(
                            ModifyHttpRequest context, ExecutionAttributes attributes) {
                        return Optional.of(RequestBody.fromBytes(packed));
                    }

                    @Override
                    public SdkHttpRequest modifyHttpRequest(
                            ModifyHttpRequest context, ExecutionAttributes attributes) {
                        return context.httpRequest().toBuilder()
                                .putHeader("Content-Encoding", "gzip")
                                .putHeader("Content-Length", Integer.toString(packed.length))
                                .build();
                    }
                };
        try (HttpServer checked = verifying();
                DynamoDbClient client =
                        DynamoDbClient.builder()
                                .endpointOverride(URI.create("http://127.0.0.1:" + checked.port()))
                                .region(Region.EU_WEST_1)
                                .credentialsProvider(
                                        StaticCredentialsProvider.create(
                                                AwsBasicCredentials.create("id", "secret")))
                                .overrideConfiguration(
                                        with -> with.addExecutionInterceptor(packing))
                                .build()) {
            assertThat(client.describeLimits().accountMaxReadCapacityUnits()).isPositive();
        }
    }

    @Test
    void limitsDecompressedBodySize() throws Exception {
        byte[] most = " ".repeat(DynamoDbEndpoint.BODY_BYTES_MAX - 2).concat("{}").getBytes(UTF_8);
        byte[] more = " ".repeat(DynamoDbEndpoint.BODY_BYTES_MAX - 1).concat("{}").getBytes(UTF_8);

        assertThat(packed("gzip", gzip(most)).statusCode()).isEqualTo(200);
        HttpResponse<String> tooLong = packed("gzip", gzip(more));
        assertThat(tooLong.statusCode()).isEqualTo(413);
        assertThat(tooLong.body()).contains("longer than the limit of 16777216 bytes");
        assertThat(MEMORY.take(MEMORY.bytesMax())).as("all memory was given back").isTrue();
        MEMORY.giveBack(MEMORY.bytesMax());
    }

    @Test
    void reportsDecompressionErrors() throws Exception {
        assertThat(packed("br", new byte[] {1}).body())
                .contains("#SerializationException", "Content-Encoding br is not supported");
        assertThat(packed("gzip", "{}".getBytes(UTF_8)).body())
                .contains(
                        "#SerializationException",
                        "The body is not gzip, as its Content-Encoding says");
    }

    private static HttpResponse<String> packed(String encoding, byte[] body) throws Exception {
        return send(
                request()
                        .header("content-type", "application/x-amz-json-1.0")
                        .header("content-encoding", encoding)
                        .header("authorization", AUTHORIZATION)
                        .header("x-amz-date", "20260101T000000Z")
                        .header("x-amz-target", "DynamoDB_20120810.DescribeLimits")
                        .POST(BodyPublishers.ofByteArray(body)));
    }

    private static byte[] gzip(byte[] plain) throws IOException {
        ByteArrayOutputStream packed = new ByteArrayOutputStream();
        try (GZIPOutputStream out = new GZIPOutputStream(packed)) {
            out.write(plain);
        }
        return packed.toByteArray();
    }

    @Test
    void rejectsOversizedBodyWithoutReadingIt() throws Exception {
        String head =
                String.join(
                        "\r\n",
                        "POST / HTTP/1.1",
                        "host: here",
                        "content-type: application/x-amz-json-1.0",
                        "content-length: 16777217",
                        "",
                        "");
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), server.port())) {
            socket.getOutputStream().write(head.getBytes(StandardCharsets.UTF_8));
            socket.getOutputStream().flush();

            String reply =
                    new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);

            assertThat(reply)
                    .startsWith("HTTP/1.1 413 ")
                    .contains("longer than the limit of 16777216 bytes");
        }
    }

    private static HttpResponse<String> call(String operation, String body) throws Exception {
        return send(
                request()
                        .header("content-type", "application/x-amz-json-1.0")
                        .header("authorization", AUTHORIZATION)
                        .header("x-amz-date", "20260101T000000Z")
                        .header("x-amz-target", "DynamoDB_20120810." + operation)
                        .POST(BodyPublishers.ofString(body)));
    }

    private static HttpRequest.Builder request() {
        return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + server.port() + "/"));
    }

    private static HttpResponse<String> send(HttpRequest.Builder request)
            throws IOException, InterruptedException {
        return CLIENT.send(request.build(), BodyHandlers.ofString());
    }

    private static String header(HttpResponse<String> reply, String name) {
        return reply.headers().firstValue(name).orElse("");
    }

    private static String crc(String body) {
        CRC32 crc = new CRC32();
        crc.update(body.getBytes(StandardCharsets.UTF_8));
        return Long.toString(crc.getValue());
    }
}
