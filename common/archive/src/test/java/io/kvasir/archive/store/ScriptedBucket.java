package io.kvasir.archive.store;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.base.Splitter;
import com.google.common.xml.XmlEscapers;
import com.google.protobuf.ByteString;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsServer;
import io.kvasir.proto.v1.BackupSetup;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URLDecoder;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Function;

/// An S3 bucket in memory, whose deviations from AWS a test supplies.
final class ScriptedBucket implements AutoCloseable {
    /// @param verb an HTTP method, or `LIST`
    /// @param query the script may change it
    record Request(String verb, String key, boolean exists, int bytes, Map<String, String> query) {
        boolean isMissing(String method) {
            return verb.equals(method) && !exists;
        }
    }

    record Response(int status, ByteString body) {
        static Response of(int status, String body) {
            return new Response(status, ByteString.copyFromUtf8(body));
        }

        /// @param code empty for a response without a body
        static Response error(int status, String code) {
            return of(status, code.isEmpty() ? "" : tag("Error", tag("Code", code)));
        }
    }

    final NavigableMap<String, byte[]> objects = new ConcurrentSkipListMap<>();

    /// Returns null to have a request served normally. Any other request has no effect.
    volatile Function<Request, Response> script = _ -> null;

    private final HttpServer server;

    ScriptedBucket() throws IOException {
        this(HttpServer.create());
    }

    ScriptedBucket(HttpServer unbound) throws IOException {
        server = unbound;
        server.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", this::handle);
        server.start();
    }

    BackupSetup.Builder setup() {
        String scheme = server instanceof HttpsServer ? "https" : "http";
        return BackupSetup.newBuilder()
                .setLocation(
                        "s3://b?endpoint="
                                + scheme
                                + "://127.0.0.1:"
                                + server.getAddress().getPort())
                .setAccessKeyId("id")
                .setSecretAccessKey("secret");
    }

    ObjectStore store() {
        return Archive.of(setup().build()).store();
    }

    private void handle(HttpExchange exchange) throws IOException {
        String key = exchange.getRequestURI().getPath().replaceFirst("/b/?", "");
        Map<String, String> query = new HashMap<>();
        if (key.isEmpty()) {
            for (String pair : Splitter.on('&').split(exchange.getRequestURI().getRawQuery())) {
                String[] parts = pair.split("=", 2);
                query.put(parts[0], parts.length < 2 ? "" : URLDecoder.decode(parts[1], UTF_8));
            }
        }
        byte[] body = exchange.getRequestBody().readAllBytes();
        String verb = key.isEmpty() ? "LIST" : exchange.getRequestMethod();
        Request request = new Request(verb, key, objects.containsKey(key), body.length, query);
        Response scripted = script.apply(request);
        Response response = scripted == null ? serve(request, body) : scripted;
        int length = response.body().size();
        exchange.sendResponseHeaders(response.status(), length == 0 ? -1 : length);
        response.body().writeTo(exchange.getResponseBody());
        exchange.close();
    }

    private Response serve(Request request, byte[] body) {
        return switch (request.verb()) {
            case "LIST" -> list(request.query());
            case "GET" ->
                    request.exists()
                            ? new Response(200, ByteString.copyFrom(objects.get(request.key())))
                            : Response.error(404, "NoSuchKey");
            case "PUT" -> {
                objects.put(request.key(), body);
                yield Response.of(200, "");
            }
            default -> {
                objects.remove(request.key());
                yield Response.of(204, "");
            }
        };
    }

    /// Without `list-type`, it responds as the first version of the API does, which has no tokens.
    private Response list(Map<String, String> query) {
        String prefix = query.getOrDefault("prefix", "");
        NavigableMap<String, String> entries = new ConcurrentSkipListMap<>();
        objects.forEach((key, content) -> {
            if (key.startsWith(prefix)) {
                int slash = query.containsKey("delimiter") ? key.indexOf('/', prefix.length()) : -1;
                String name = slash < 0 ? key : key.substring(0, slash + 1);
                entries.put(
                        name,
                        slash < 0
                                ? tag("Contents", text("Key", name) + tag("Size", content.length))
                                : tag("CommonPrefixes", text("Prefix", name)));
            }
        });
        var rest = entries.tailMap(query.getOrDefault("continuation-token", ""), true);
        int count = Math.min(rest.size(), Integer.parseInt(query.getOrDefault("max-keys", "1000")));
        StringBuilder xml = new StringBuilder(tag("IsTruncated", count < rest.size()));
        rest.values().stream().limit(count).forEach(xml::append);
        if (count < rest.size() && query.containsKey("list-type")) {
            xml.append(text("NextContinuationToken", List.copyOf(rest.keySet()).get(count)));
        }
        return Response.of(200, tag("ListBucketResult", xml));
    }

    private static String text(String name, String value) {
        return tag(name, XmlEscapers.xmlContentEscaper().escape(value));
    }

    private static String tag(String name, Object content) {
        return "<" + name + ">" + content + "</" + name + ">";
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
