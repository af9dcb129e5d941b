package io.kvasir.engines.trigger;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.kvasir.model.error.InvalidArgumentException;
import java.io.ByteArrayOutputStream;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.http.HttpClient;
import java.net.http.HttpClient.Redirect;
import java.net.http.HttpClient.Version;
import java.net.http.HttpConnectTimeoutException;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodySubscribers;
import java.net.http.HttpResponse.ResponseInfo;
import java.net.http.HttpTimeoutException;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/// A target that posts each event to one URL. It follows no redirects and uses no proxy.
public final class HttpTarget implements Target, AutoCloseable {
    /// Statuses for an incomplete request, throttling, overload and gateway errors.
    private static final Set<Integer> UNAVAILABLE_STATUSES = Set.of(408, 429, 502, 503, 504);

    /// Lambda's limit for a function's response. The rest of a longer body is discarded.
    private static final int BODY_BYTES_MAX = 6 << 20;

    private final URI address;
    private final Duration timeLimit;
    private final HttpClient client;

    public HttpTarget(String address, Duration timeLimit) {
        this.address = parse(address);
        this.timeLimit = timeLimit;
        this.client =
                HttpClient.newBuilder()
                        .version(Version.HTTP_1_1)
                        .followRedirects(Redirect.NEVER)
                        .proxy(HttpClient.Builder.NO_PROXY)
                        .connectTimeout(timeLimit)
                        .build();
    }

    private static URI parse(String text) {
        try {
            URI address = new URI(text);
            boolean isHttp =
                    "http".equals(address.getScheme()) || "https".equals(address.getScheme());
            if (isHttp && address.getHost() != null && address.getUserInfo() == null) {
                return address;
            }
        } catch (URISyntaxException e) {
            // Reported below.
        }
        throw new InvalidArgumentException(
                "--url is '"
                        + text
                        + "'; it must be http://HOST… or https://HOST…, without user"
                        + " information");
    }

    @Override
    public Delivery deliver(Event event) throws InterruptedException {
        long deadlineNanos = System.nanoTime() + timeLimit.toNanos();
        HttpRequest request =
                HttpRequest.newBuilder(address)
                        .timeout(timeLimit)
                        .header("Content-Type", "application/json")
                        .POST(BodyPublishers.ofByteArray(event.json()))
                        .build();
        CompletableFuture<ResponseInfo> head = new CompletableFuture<>();
        ByteArrayOutputStream body = new ByteArrayOutputStream();
        CompletableFuture<HttpResponse<Void>> exchange =
                client.sendAsync(
                        request,
                        info -> {
                            head.complete(info);
                            return BodySubscribers.ofByteArrayConsumer(
                                    chunk -> chunk.ifPresent(bytes -> append(body, bytes)));
                        });
        try {
            // The request's own timeout bounds this wait. Unlike a timer here, it distinguishes a
            // connection that was never established from a slow receiver.
            CompletableFuture.anyOf(head, exchange).get();
            int status = head.get().statusCode();
            if (status / 100 != 2) {
                String reason = address.getAuthority() + " responded with status " + status;
                return UNAVAILABLE_STATUSES.contains(status)
                        ? new Delivery.Unreachable(reason)
                        : new Delivery.Rejected(reason);
            }
            var response = exchange.get(deadlineNanos - System.nanoTime(), TimeUnit.NANOSECONDS);
            return outcome(response, body.toString(UTF_8), event);
        } catch (TimeoutException e) {
            return timedOut();
        } catch (ExecutionException e) {
            Throwable cause = e.getCause();
            return cause instanceof HttpTimeoutException
                            && !(cause instanceof HttpConnectTimeoutException)
                    ? timedOut()
                    : new Delivery.Unreachable(
                            "the connection to "
                                    + address.getAuthority()
                                    + " failed: "
                                    + LambdaResponse.excerpt(String.valueOf(cause)));
        } finally {
            exchange.cancel(true);
        }
    }

    private static void append(ByteArrayOutputStream body, byte[] chunk) {
        body.write(chunk, 0, Math.min(chunk.length, BODY_BYTES_MAX - body.size()));
    }

    private static Delivery outcome(HttpResponse<?> response, String body, Event event) {
        Optional<String> header = response.headers().firstValue("X-Amz-Function-Error");
        Optional<String> error =
                LambdaResponse.functionError(body).or(() -> header.map(LambdaResponse::excerpt));
        return error.isPresent()
                ? new Delivery.Rejected("function error: " + error.get())
                : LambdaResponse.outcome(body, event.sequenceNumbers());
    }

    private Delivery timedOut() {
        return new Delivery.Rejected(
                address.getAuthority()
                        + " sent no complete response within the time limit of "
                        + timeLimit.toMillis()
                        + " ms");
    }

    @Override
    public void close() {
        client.shutdownNow();
    }
}
