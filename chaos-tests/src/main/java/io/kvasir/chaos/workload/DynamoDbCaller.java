package io.kvasir.chaos.workload;

import io.kvasir.archive.json.JsonFormat;
import io.kvasir.archive.json.JsonItems;
import io.kvasir.chaos.tls.Connections;
import io.kvasir.chaos.tls.Switchable;
import io.kvasir.client.transport.Credentials;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.AttributeValue.ListValue;
import io.kvasir.model.item.AttributeValue.MapValue;
import io.kvasir.model.item.AttributeValue.NumberValue;
import io.kvasir.model.item.AttributeValue.StringValue;
import io.kvasir.model.item.Item;
import io.kvasir.testkit.history.Result;
import io.kvasir.testkit.history.Stamp;
import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpConnectTimeoutException;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import software.amazon.awssdk.http.ContentStreamProvider;
import software.amazon.awssdk.http.SdkHttpMethod;
import software.amazon.awssdk.http.SdkHttpRequest;
import software.amazon.awssdk.http.auth.aws.signer.AwsV4HttpSigner;
import software.amazon.awssdk.http.auth.spi.signer.SignRequest;
import software.amazon.awssdk.identity.spi.AwsCredentialsIdentity;

/// A minimal client for the routers' DynamoDB endpoints. Each request is sent once, to the router
/// that responded last. An INTERNAL error looks like any other unknown outcome here; only the
/// server's log distinguishes them.
final class DynamoDbCaller implements AutoCloseable {
    /// A cluster without users requires credentials but accepts any; see `dynamodb-credentials`.
    private static final String SIGNED =
            "AWS4-HMAC-SHA256 Credential=any/20260101/us-east-1/dynamodb/aws4_request,"
                    + " SignedHeaders=host, Signature=any";

    private static final int DONE = 200;
    private static final int SERVER_AT_FAULT = 500;

    private final List<String> endpoints;
    private final Duration timeout;
    private final Switchable<Connections.Http> http;
    private Optional<AwsCredentialsIdentity> user;
    private int at;

    /// @param endpoints `host:port` of routers
    DynamoDbCaller(List<String> endpoints, Connections connections, Duration timeout) {
        this(endpoints, connections, timeout, connections.user());
    }

    DynamoDbCaller(
            List<String> endpoints,
            Connections connections,
            Duration timeout,
            Optional<Credentials> user) {
        this.user = user.map(key -> AwsCredentialsIdentity.create(key.accessKeyId(), key.secret()));
        this.endpoints = List.copyOf(endpoints);
        this.timeout = timeout;
        this.http =
                connections.http(
                        HttpClient.newBuilder()
                                .version(HttpClient.Version.HTTP_1_1)
                                .connectTimeout(timeout));
    }

    /// The outcome of a request.
    sealed interface Response {
        record Done(MapValue body) implements Response {
            Optional<Item> item(String name) {
                return body.entries().get(name) instanceof MapValue map
                        ? Optional.of(JsonItems.item(map, JsonFormat.DYNAMODB))
                        : Optional.empty();
            }

            /// @return empty if there is no list with this name
            List<Item> items(String name) {
                return body.entries().get(name) instanceof ListValue(List<AttributeValue> items)
                        ? items.stream()
                                .map(item -> JsonItems.item((MapValue) item, JsonFormat.DYNAMODB))
                                .toList()
                        : List.of();
            }

            /// @return empty if there is no list with this name
            List<Done> all(String name) {
                return body.entries().get(name) instanceof ListValue(List<AttributeValue> each)
                        ? each.stream().map(value -> new Done((MapValue) value)).toList()
                        : List.of();
            }

            /// @return empty if there is no string with this name
            String text(String name) {
                return DynamoDbCaller.text(body, name);
            }

            /// @return -1 if there is no number with this name
            long number(String name) {
                return body.entries().get(name) instanceof NumberValue number
                        ? number.value().value().longValue()
                        : -1;
            }

            /// The nested object with this name, such as the tables in a batch response.
            Done of(String name) {
                return body.entries().get(name) instanceof MapValue inner
                        ? new Done(inner)
                        : new Done(new MapValue(new LinkedHashMap<>()));
            }

            boolean has(String name) {
                return body.entries().containsKey(name);
            }
        }

        /// @param type the exception type, such as `ConditionalCheckFailedException`
        /// @param unknown whether the request may have taken effect
        record Failed(String type, String message, boolean unknown) implements Response {}

        /// Converts this outcome to a history result.
        default Result result(Function<Done, Result> ofDone) {
            return switch (this) {
                case Done done -> ofDone.apply(done);
                case Failed(String type, _, _)
                        when type.equals("ConditionalCheckFailedException")
                                || type.equals("DuplicateItemException") ->
                        new Result.ConditionFailed(Stamp.NONE);
                case Failed(String type, String message, boolean unknown) ->
                        unknown
                                ? new Result.Unknown(type + ": " + message)
                                : new Result.Rejected(type + ": " + message);
            };
        }
    }

    static String json(Item item) {
        return JsonItems.write(item, JsonFormat.DYNAMODB);
    }

    /// @param operation such as `PutItem`
    /// @param body JSON
    Response call(String operation, String body) {
        return send("DynamoDB_20120810." + operation, body);
    }

    /// @param operation a Streams operation, such as `GetRecords`
    /// @param body JSON
    Response callStreams(String operation, String body) {
        return send("DynamoDBStreams_20120810." + operation, body);
    }

    private Response send(String target, String body) {
        Connections.Http current = http.get();
        URI uri = URI.create(current.scheme() + "://" + endpoints.get(at) + "/");
        HttpRequest.Builder request =
                HttpRequest.newBuilder(uri)
                        .timeout(timeout)
                        .header("Content-Type", "application/x-amz-json-1.0")
                        .header("Authorization", SIGNED)
                        .header("X-Amz-Date", "20260101T000000Z")
                        .header("X-Amz-Target", target)
                        .POST(HttpRequest.BodyPublishers.ofString(body));
        user.ifPresent(key -> sign(request, body, "dynamodb", key));
        try {
            HttpResponse<String> reply =
                    current.client().send(request.build(), HttpResponse.BodyHandlers.ofString());
            MapValue reported = (MapValue) JsonItems.readValue(reply.body());
            return reply.statusCode() == DONE
                    ? new Response.Done(reported)
                    : new Response.Failed(
                            text(reported, "__type").replaceFirst(".*#", ""),
                            text(reported, "message"),
                            reply.statusCode() == SERVER_AT_FAULT);
        } catch (ConnectException | HttpConnectTimeoutException e) {
            return failed(e, /* unknown= */ false);
        } catch (IOException e) {
            return failed(e, /* unknown= */ true);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return failed(e, /* unknown= */ true);
        }
    }

    /// Calls STS's `AssumeRole`.
    ///
    /// @return the XML of a session or of an error; empty if no response arrived
    String assumeRole(String arn) throws InterruptedException {
        Connections.Http current = http.get();
        URI uri = URI.create(current.scheme() + "://" + endpoints.get(at) + "/");
        String body = "Action=AssumeRole&Version=2011-06-15&RoleSessionName=verify&RoleArn=" + arn;
        HttpRequest.Builder request =
                HttpRequest.newBuilder(uri)
                        .timeout(timeout)
                        .header("Content-Type", "application/x-www-form-urlencoded")
                        .POST(HttpRequest.BodyPublishers.ofString(body));
        sign(request, body, "sts", user.orElseThrow());
        try {
            return current.client()
                    .send(request.build(), HttpResponse.BodyHandlers.ofString())
                    .body();
        } catch (IOException e) {
            return "";
        }
    }

    /// Signs all further requests with these credentials.
    void signAs(AwsCredentialsIdentity credentials) {
        user = Optional.of(credentials);
    }

    private static void sign(
            HttpRequest.Builder request, String body, String service, AwsCredentialsIdentity key) {
        HttpRequest plain = request.build();
        var unsigned =
                SignRequest.builder(key)
                        .request(
                                SdkHttpRequest.builder()
                                        .method(SdkHttpMethod.POST)
                                        .uri(plain.uri())
                                        .headers(plain.headers().map())
                                        .removeHeader("Authorization")
                                        .build())
                        .payload(ContentStreamProvider.fromUtf8String(body))
                        .putProperty(AwsV4HttpSigner.SERVICE_SIGNING_NAME, service)
                        .putProperty(AwsV4HttpSigner.REGION_NAME, "us-east-1")
                        .build();
        // The HTTP client sets the host itself.
        AwsV4HttpSigner.create().sign(unsigned).request().toBuilder()
                .removeHeader("Host")
                .forEachHeader((name, values) -> request.setHeader(name, values.getFirst()));
    }

    /// Sends the next request to another router, if there is one.
    void changeRouter() {
        at = (at + 1) % endpoints.size();
    }

    private Response failed(Exception e, boolean unknown) {
        changeRouter();
        return new Response.Failed(
                e.getClass().getSimpleName(), String.valueOf(e.getMessage()), unknown);
    }

    private static String text(MapValue body, String name) {
        return body.entries().get(name) instanceof StringValue(String text) ? text : "";
    }

    @Override
    public void close() {
        http.close();
    }
}
