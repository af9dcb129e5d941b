package io.kvasir.cli.server;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.turbo.TurboFilter;
import ch.qos.logback.core.spi.FilterReply;
import io.kvasir.client.GetItem;
import io.kvasir.client.KvasirClient;
import io.kvasir.client.PutItem;
import io.kvasir.launcher.RunningCluster;
import io.kvasir.launcher.ServerProcess;
import io.kvasir.launcher.ServerProcess.Role;
import io.kvasir.model.Bytes;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Item;
import io.kvasir.model.key.KeySchema;
import io.kvasir.model.key.KeyType;
import io.kvasir.runtime.file.DirectoryContent;
import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.random.RandomGenerator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.Marker;

/// A load on a temporary cluster in this process, so that the JIT compiler has compiled the paths
/// of reads and writes before a server starts. The cluster listens on loopback and shares no data
/// or setting with that server.
final class WarmUp {
    private static final Logger LOG = LoggerFactory.getLogger(WarmUp.class);
    private static final String TABLE = "WarmUp";
    private static final int KEYS = 1000;
    private static final Bytes VALUE = Bytes.ofOwned(new byte[1000]);

    /// Batches take other branches than single requests do, so the number of callers varies.
    private static final List<Integer> CALLERS = List.of(2, 8, 24);

    private static final long ROUND_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(10);

    private static final String HEAD =
            """
            POST / HTTP/1.1\r
            Host: localhost\r
            Content-Type: application/x-amz-json-1.0\r
            X-Amz-Date: 20260101T000000Z\r
            Authorization: AWS4-HMAC-SHA256 Credential=a/20260101/us-east-1/dynamodb/aws4_request, \
            SignedHeaders=host;x-amz-target, Signature=none\r
            X-Amz-Target: DynamoDB_20120810.\
            """;
    private static final String UPDATE =
            """
            "UpdateExpression":"ADD n :one","ExpressionAttributeValues":{":one":{"N":"1"}}\
            """;
    private static final int END_OF_HEAD = 0x0D0A0D0A;
    private static final Pattern SUCCESS =
            Pattern.compile("(?is)HTTP/1.1 200 .*?content-length: *(\\d+)");

    private final KvasirClient client;
    private final URI dynamoDb;
    private final LongAdder requests = new LongAdder();

    private WarmUp(KvasirClient client, URI dynamoDb) {
        this.client = client;
        this.dynamoDb = dynamoDb;
    }

    /// Takes `time`, and a moment to stop the cluster. A failure only ends the warm-up.
    ///
    /// @param parent the directory for temporary files
    /// @return the number of requests that were served
    static long run(Duration time, Path parent) throws InterruptedException {
        long end = System.nanoTime() + time.toNanos();
        LOG.info("warming up for {} s", time.toSeconds());
        try {
            Path directory = Files.createTempDirectory(parent, "kvasir-warm-up-");
            TurboFilter quiet = new ErrorsOnly();
            LoggerContext logs = (LoggerContext) LoggerFactory.getILoggerFactory();
            logs.addTurboFilter(quiet);
            try (RunningCluster cluster = RunningCluster.startNew(directory, WarmUp::shrink);
                    KvasirClient client =
                            KvasirClient.builder()
                                    .endpoints(List.of(cluster.endpoint()))
                                    .timeout(REQUEST_TIMEOUT)
                                    .build()) {
                return new WarmUp(client, cluster.dynamoDb()).loadUntil(end);
            } finally {
                logs.getTurboFilterList().remove(quiet);
                DirectoryContent.delete(directory);
            }
        } catch (IOException | ExecutionException | RuntimeException e) {
            LOG.warn("the warm-up has failed, and the server starts without it", e);
            return 0;
        }
    }

    private static void shrink(ServerProcess server) {
        if (server.role() == Role.NODE) {
            server.change("block-cache", "16MB");
            server.change("write-buffer", "16MB");
            server.change("item-cache", "1MB");
        } else if (server.role() == Role.CONTROL_PLANE) {
            server.change("automatic-split", "false");
        }
    }

    private long loadUntil(long endNanos) throws InterruptedException, ExecutionException {
        client.createTable(TABLE, KeySchema.of("k", KeyType.S));
        try (ExecutorService threads = Executors.newCachedThreadPool()) {
            for (int round = 0; round == 0 || System.nanoTime() - endNanos < 0; round++) {
                long until = System.nanoTime() + ROUND_NANOS;
                List<Callable<Boolean>> callers = new ArrayList<>();
                for (int i = 0; i < CALLERS.get(round % CALLERS.size()); i += 2) {
                    callers.add(() -> callGrpc(until));
                    callers.add(() -> callDynamoDb(until));
                }
                for (Future<Boolean> caller : threads.invokeAll(callers)) {
                    caller.get();
                }
            }
        }
        return requests.sum();
    }

    private boolean callGrpc(long untilNanos) {
        RandomGenerator random = ThreadLocalRandom.current();
        while (System.nanoTime() - untilNanos < 0) {
            Item key = Item.of("k", AttributeValue.of("key-" + random.nextInt(KEYS)));
            switch (random.nextInt(8)) {
                case 0, 1, 2 ->
                        client.put(PutItem.into(TABLE, key.with("v", AttributeValue.of(VALUE))));
                case 3 -> client.get(GetItem.from(TABLE, key));
                default -> client.get(GetItem.from(TABLE, key).strong());
            }
            requests.increment();
        }
        return true;
    }

    /// Uses a plain socket, because an HTTP client's code would keep the compiler busy.
    private boolean callDynamoDb(long untilNanos) throws IOException {
        RandomGenerator random = ThreadLocalRandom.current();
        String value = Base64.getEncoder().encodeToString(VALUE.array());
        try (Socket socket = new Socket(dynamoDb.getHost(), dynamoDb.getPort())) {
            socket.setSoTimeout((int) REQUEST_TIMEOUT.toMillis());
            InputStream in = new BufferedInputStream(socket.getInputStream());
            while (System.nanoTime() - untilNanos < 0) {
                String key = "\"k\":{\"S\":\"key-" + random.nextInt(KEYS) + "\"}";
                byte[] request =
                        switch (random.nextInt(8)) {
                            case 0, 1 ->
                                    request(
                                            "PutItem",
                                            "\"Item\":{"
                                                    + key
                                                    + ",\"v\":{\"B\":\""
                                                    + value
                                                    + "\"}}");
                            case 2 -> request("UpdateItem", "\"Key\":{" + key + "}," + UPDATE);
                            case 3 -> request("GetItem", "\"Key\":{" + key + "}");
                            default ->
                                    request(
                                            "GetItem",
                                            "\"Key\":{" + key + "},\"ConsistentRead\":true");
                        };
                socket.getOutputStream().write(request);
                skipResponse(in);
                requests.increment();
            }
        }
        return true;
    }

    private static byte[] request(String operation, String members) {
        String body = "{\"TableName\":\"" + TABLE + "\"," + members + "}";
        return (HEAD + operation + "\r\nContent-Length: " + body.length() + "\r\n\r\n" + body)
                .getBytes(StandardCharsets.US_ASCII);
    }

    private static void skipResponse(InputStream in) throws IOException {
        StringBuilder head = new StringBuilder();
        for (int last = 0; last != END_OF_HEAD; ) {
            int next = in.read();
            if (next < 0) {
                throw new EOFException();
            }
            head.append((char) next);
            last = last << 8 | next;
        }
        Matcher length = SUCCESS.matcher(head);
        if (!length.lookingAt()) {
            throw new IOException("unexpected response: " + head);
        }
        in.skipNBytes(Long.parseLong(length.group(1)));
    }

    /// Hides the log of the temporary servers, which would look like that of the real one.
    private static final class ErrorsOnly extends TurboFilter {
        @Override
        public FilterReply decide(
                Marker marker,
                ch.qos.logback.classic.Logger logger,
                Level level,
                String format,
                Object[] arguments,
                Throwable thrown) {
            return level.isGreaterOrEqual(Level.ERROR) ? FilterReply.NEUTRAL : FilterReply.DENY;
        }
    }
}
