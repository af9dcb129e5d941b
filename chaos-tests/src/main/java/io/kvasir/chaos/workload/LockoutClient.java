package io.kvasir.chaos.workload;

import io.kvasir.chaos.tls.Connections;
import io.kvasir.chaos.tls.Switchable;
import io.kvasir.chaos.workload.DynamoDbCaller.Response;
import io.kvasir.client.DeleteItem;
import io.kvasir.client.GetItem;
import io.kvasir.client.KvasirClient;
import io.kvasir.client.KvasirException;
import io.kvasir.client.transport.Credentials;
import io.kvasir.model.error.ErrorCode;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;

/// A client that sends, in turn, requests that a secured cluster must never serve: to every client
/// port without a key and with a removed one, and to every router one that a table's policy denies.
/// A fault may keep a request from being rejected, but never lets it succeed.
final class LockoutClient implements ClientStep, AutoCloseable {
    static final String CHECKER = "lockout";
    private static final Duration PAUSE = Duration.ofMillis(100);
    private static final String REJECTIONS =
            "(AccessDenied|UnrecognizedClient|InvalidSignature)Exception";

    private enum Outcome {
        SERVED,
        REJECTED,
        FAILED
    }

    @FunctionalInterface
    private interface Request {
        Outcome send() throws InterruptedException;
    }

    private record Attempt(String name, Request request) {}

    private final ItemPlace place;
    private final Connections connections;
    private final Duration timeout;
    private final Recorder recorder;
    private final List<Attempt> attempts = new ArrayList<>();
    private final List<Runnable> closers = new ArrayList<>();
    private int next;

    /// @param table one that [AccessClient#createTable] has created
    LockoutClient(String table, Connections connections, Duration timeout, Recorder recorder) {
        this.timeout = timeout;
        this.place = new ItemPlace(table, "absent");
        this.connections = connections;
        this.recorder = recorder;
        recorder.compared(CHECKER, 0, List.of());
    }

    /// @param operation `GetItem` or `DeleteItem`
    void addDynamoDb(String dynamoDb, String operation, Optional<Credentials> key) {
        var caller = new DynamoDbCaller(List.of(dynamoDb), connections, timeout, key);
        closers.add(caller::close);
        add(operation, dynamoDb, key, () -> send(caller, operation));
    }

    /// @param operation `GetItem` or `DeleteItem`
    private void addGrpc(String grpc, String operation, Optional<Credentials> key) {
        Switchable<KvasirClient> client =
                connections.client(
                        KvasirClient.builder().endpoints(List.of(grpc)).timeout(timeout), key);
        closers.add(client::close);
        add(operation, grpc, key, () -> send(client.get(), operation));
    }

    void addConsole(URI server, Optional<Credentials> key) {
        Switchable<Connections.Http> http =
                connections.http(HttpClient.newBuilder().connectTimeout(timeout));
        closers.add(http::close);
        var request =
                HttpRequest.newBuilder(server.resolve("/console/api/cluster")).timeout(timeout);
        key.map(each -> (each.accessKeyId() + ":" + each.secret()).getBytes(StandardCharsets.UTF_8))
                .map(Base64.getEncoder()::encodeToString)
                .ifPresent(pair -> request.header("Authorization", "Basic " + pair));
        add(
                "the console",
                server.getAuthority(),
                key,
                () -> send(http.get().client(), request.build()));
    }

    /// Adds all attempts on these servers.
    ///
    /// @param removed a key that could read the table and use the console, until it was removed
    void addAll(List<String> grpc, List<String> dynamoDb, List<URI> consoles, Credentials removed) {
        for (Optional<Credentials> key :
                List.of(Optional.<Credentials>empty(), Optional.of(removed))) {
            grpc.forEach(address -> addGrpc(address, "GetItem", key));
            dynamoDb.forEach(address -> addDynamoDb(address, "GetItem", key));
            consoles.forEach(server -> addConsole(server, key));
        }
        grpc.forEach(address -> addGrpc(address, "DeleteItem", connections.user()));
        dynamoDb.forEach(address -> addDynamoDb(address, "DeleteItem", connections.user()));
    }

    private void add(String what, String address, Optional<Credentials> key, Request request) {
        String caller = key.map(each -> "the key " + each.accessKeyId()).orElse("no key");
        attempts.add(new Attempt("%s at %s with %s".formatted(what, address, caller), request));
    }

    private Outcome send(DynamoDbCaller caller, String operation) {
        String body =
                "{\"TableName\":\"%s\",\"Key\":%s}"
                        .formatted(place.table(), DynamoDbCaller.json(place.keyItem()));
        if (caller.call(operation, body) instanceof Response.Failed failed) {
            return failed.type().matches(REJECTIONS) ? Outcome.REJECTED : Outcome.FAILED;
        }
        return Outcome.SERVED;
    }

    private Outcome send(KvasirClient client, String operation) {
        try {
            if (operation.equals("GetItem")) {
                var _ = client.get(GetItem.from(place.table(), place.keyItem()));
            } else {
                var _ = client.delete(DeleteItem.from(place.table(), place.keyItem()));
            }
            return Outcome.SERVED;
        } catch (KvasirException e) {
            recorder.failed(CHECKER, e.code(), e.reason());
            return e.code() == ErrorCode.UNAUTHENTICATED || e.code() == ErrorCode.PERMISSION_DENIED
                    ? Outcome.REJECTED
                    : Outcome.FAILED;
        }
    }

    private static Outcome send(HttpClient http, HttpRequest request) throws InterruptedException {
        try {
            return switch (http.send(request, HttpResponse.BodyHandlers.discarding())
                    .statusCode()) {
                case 200 -> Outcome.SERVED;
                case 401, 403 -> Outcome.REJECTED;
                default -> Outcome.FAILED;
            };
        } catch (IOException e) {
            return Outcome.FAILED;
        }
    }

    @Override
    public void run() throws InterruptedException {
        Attempt attempt = attempts.get(next);
        next = (next + 1) % attempts.size();
        Outcome outcome = attempt.request().send();
        if (outcome != Outcome.FAILED) {
            recorder.compared(
                    CHECKER,
                    1,
                    outcome == Outcome.SERVED
                            ? List.of(attempt.name() + " was served")
                            : List.of());
        }
        Thread.sleep(PAUSE);
    }

    @Override
    public void close() {
        closers.forEach(Runnable::run);
    }
}
