package io.kvasir.testkit;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.Signature;
import java.security.interfaces.RSAPublicKey;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;

/// An OpenID Connect issuer on loopback. It signs with the JDK alone, independently of the library
/// that verifies. Its arguments are JSON with single quotes.
public final class TestIssuer implements AutoCloseable {
    public static final String DISCOVERY = "/.well-known/openid-configuration";
    public static final String KEYS = "/keys";
    public static final String TOKEN = "/token";

    /// The keys of closed issuers, because generating one takes seconds.
    private static final Queue<KeyPair> UNUSED_KEYS = new ConcurrentLinkedQueue<>();

    private final ServerSocket server;
    private final Map<String, String> responses = new ConcurrentHashMap<>();
    private final List<String> requests = new CopyOnWriteArrayList<>();
    private final List<KeyPair> usedKeys = new ArrayList<>();
    private KeyPair key;
    private int keyId;

    public TestIssuer() throws IOException {
        server = new ServerSocket(0, 0, InetAddress.ofLiteral("127.0.0.1"));
        rotate();
        serve(
                DISCOVERY,
                "{'issuer':'@','jwks_uri':'@/keys','authorization_endpoint':'@/login','token_endpoint':'@/token'}"
                        .replace("@", url()));
        Thread.startVirtualThread(this::accept);
    }

    public String url() {
        return "http://127.0.0.1:" + server.getLocalPort();
    }

    /// Replaces the signing key, and withdraws the old one.
    public void rotate() {
        key = Objects.requireNonNullElseGet(UNUSED_KEYS.poll(), TestIssuer::generateKey);
        usedKeys.add(key);
        byte[] signed = ((RSAPublicKey) key.getPublic()).getModulus().toByteArray();
        String modulus = encode(Arrays.copyOfRange(signed, 1, signed.length));
        serve(
                KEYS,
                "{'keys':[{'kty':'RSA','kid':'%d','e':'AQAB','n':'%s'}]}"
                        .formatted(++keyId, modulus));
    }

    private static KeyPair generateKey() {
        try {
            KeyPairGenerator generator = KeyPairGenerator.getInstance("RSA");
            generator.initialize(2048);
            return generator.generateKeyPair();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    /// Returns a token that is valid for ten minutes.
    ///
    /// @param claims members other than `iss`, `iat` and `exp`
    public String token(Instant now, String claims) {
        long seconds = now.getEpochSecond();
        return sign(
                "{'iss':'%s','iat':%d,'exp':%d,%s}"
                        .formatted(url(), seconds, seconds + 600, claims));
    }

    public String sign(String payload) {
        return sign("", payload);
    }

    /// @param header further members of the header, each followed by a comma
    public String sign(String header, String payload) {
        String content =
                encode("{%s'alg':'RS256','kid':'%d'}".formatted(header, keyId))
                        + "."
                        + encode(payload);
        try {
            Signature signature = Signature.getInstance("SHA256withRSA");
            signature.initSign(key.getPrivate());
            signature.update(content.getBytes(UTF_8));
            return content + "." + encode(signature.sign());
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    /// Encodes a part of a token.
    public static String encode(String json) {
        return encode(json.replace('\'', '"').getBytes(UTF_8));
    }

    private static String encode(byte[] bytes) {
        return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
    }

    public void serve(String path, String json) {
        serveRaw(path, "HTTP/1.1 200 OK\r\nConnection: close\r\n\r\n" + json.replace('\'', '"'));
    }

    /// @param response the whole HTTP response; if empty, the client waits in vain
    public void serveRaw(String path, String response) {
        responses.put(path, response);
    }

    /// Each request so far, with its headers and body.
    public List<String> requests() {
        return List.copyOf(requests);
    }

    private void accept() {
        while (!server.isClosed()) {
            try (Socket socket = server.accept()) {
                respond(socket);
            } catch (IOException _) {
                // The client gave up, or the issuer was closed.
            }
        }
    }

    private void respond(Socket socket) throws IOException {
        var in = new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8));
        StringBuilder request = new StringBuilder();
        int length = 0;
        for (String line = in.readLine(); line != null && !line.isEmpty(); line = in.readLine()) {
            request.append(line).append('\n');
            length =
                    line.startsWith("Content-Length: ")
                            ? Integer.parseInt(line.substring(16))
                            : length;
        }
        for (int i = 0; i < length; i++) {
            request.append((char) in.read());
        }
        requests.add(request.toString());
        String path = request.isEmpty() ? "" : request.toString().split(" ", 3)[1];
        String response = responses.getOrDefault(path, "HTTP/1.1 404 Not Found\r\n\r\n");
        socket.getOutputStream().write(response.getBytes(UTF_8));
        if (response.isEmpty()) {
            var _ = in.read();
        }
    }

    @Override
    public void close() {
        try {
            server.close();
            UNUSED_KEYS.addAll(usedKeys);
            usedKeys.clear();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
