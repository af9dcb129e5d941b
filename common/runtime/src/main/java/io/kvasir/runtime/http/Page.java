package io.kvasir.runtime.http;

import io.kvasir.model.Bytes;
import java.net.InetAddress;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// The response to a request.
///
/// @param headers the headers other than `Content-Type`
public record Page(int status, String contentType, Bytes body, Map<String, String> headers) {
    /// Plain text, with the content type of Prometheus' text format.
    public static Page text(int status, String body) {
        return new Page(
                status, "text/plain; version=0.0.4; charset=utf-8", Bytes.utf8(body), Map.of());
    }

    /// An authenticated user.
    ///
    /// @param sessionToken empty unless the access key is that of a session
    public record Login(String user, String accessKeyId, String sessionToken) {
        @Override
        public String toString() {
            return user;
        }
    }

    /// A GET request, or a POST request with a JSON body.
    ///
    /// @param query the values of each parameter
    /// @param headers by name in lower case; they can hold secrets
    /// @param body empty for GET
    /// @param secure whether the connection uses TLS
    public record Request(
            String path,
            Map<String, List<String>> query,
            Map<String, String> headers,
            Optional<Bytes> body,
            InetAddress peer,
            boolean secure,
            Optional<Login> login) {
        /// Returns the empty string for an absent header.
        public String header(String name) {
            return headers.getOrDefault(name, "");
        }

        public Optional<String> authorization() {
            return Optional.ofNullable(headers.get("authorization"));
        }

        public Request by(Login user) {
            return new Request(path, query, headers, body, peer, secure, Optional.of(user));
        }

        @Override
        public String toString() {
            return (body.isEmpty() ? "GET " : "POST ") + path + " from " + peer.getHostAddress();
        }
    }

    /// The pages that a component serves in addition to metrics and health.
    @FunctionalInterface
    public interface Source {
        Source NONE = (_, _) -> Optional.empty();

        /// Returns empty if there is no such page. May block.
        ///
        /// @param query the values of each parameter
        Optional<Page> get(String path, Map<String, List<String>> query);

        /// The server's entry point. A source that authenticates its callers overrides it.
        default Optional<Page> get(Request request) {
            return request.body().isEmpty()
                    ? get(request.path(), request.query())
                    : Optional.empty();
        }
    }
}
