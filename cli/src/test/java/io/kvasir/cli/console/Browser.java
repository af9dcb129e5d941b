package io.kvasir.cli.console;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.WebSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A headless Chromium with one page, driven over its DevTools protocol.
public final class Browser implements AutoCloseable {
    private static final List<String> NAMES =
            List.of("chromium", "chromium-browser", "google-chrome", "chrome");
    private static final String LISTENING = "DevTools listening on ";
    private static final long RESPONSE_SECONDS_MAX = 60;
    private static final Map<String, Integer> KEY_CODES =
            Map.of("Tab", 9, "Enter", 13, "Escape", 27, "ArrowDown", 40);

    private final ObjectMapper json = new ObjectMapper();
    private final Process process;
    private final HttpClient http = HttpClient.newHttpClient();
    private final WebSocket socket;
    private final AtomicInteger calls = new AtomicInteger();
    private final Map<Integer, CompletableFuture<JsonNode>> waiting = new ConcurrentHashMap<>();
    private final List<String> complaints = new CopyOnWriteArrayList<>();
    private String session = "";

    /// The installed browser, if any. `KVASIR_BROWSER` takes precedence.
    public static Optional<Path> find() {
        @Nullable String named = System.getenv("KVASIR_BROWSER");
        if (named != null) {
            return Optional.of(Path.of(named));
        }
        List<String> directories =
                Arrays.asList(System.getenv().getOrDefault("PATH", "").split(":"));
        return NAMES.stream()
                .flatMap(name -> directories.stream().map(directory -> Path.of(directory, name)))
                .filter(Files::isExecutable)
                .findFirst();
    }

    /// @param profile an empty, private directory
    public Browser(Path executable, Path profile) throws Exception {
        List<String> command =
                List.of(
                        executable.toString(),
                        "--headless=new",
                        "--disable-gpu",
                        "--disable-dev-shm-usage",
                        "--disable-background-networking",
                        "--no-first-run",
                        "--hide-scrollbars",
                        "--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1, EXCLUDE localhost",
                        "--no-proxy-server",
                        "--remote-debugging-port=0",
                        "--user-data-dir=" + profile,
                        "about:blank");
        // As root it refuses to start inside its sandbox.
        boolean root = System.getProperty("user.name").equals("root");
        ProcessBuilder builder =
                new ProcessBuilder(
                        root
                                ? Stream.concat(command.stream(), Stream.of("--no-sandbox"))
                                        .toList()
                                : command);
        // Its leftover files are deleted with the profile.
        builder.environment().put("TMPDIR", Files.createDirectories(profile).toString());
        process = builder.redirectErrorStream(true).start();
        try {
            socket =
                    http.newWebSocketBuilder()
                            .buildAsync(URI.create(listening()), new Messages())
                            .get(RESPONSE_SECONDS_MAX, TimeUnit.SECONDS);
            openPage();
        } catch (Exception e) {
            process.destroyForcibly();
            throw e;
        }
    }

    /// Drains the remaining output, so that the browser never blocks on it.
    private String listening() throws IOException {
        BufferedReader out = process.inputReader();
        StringBuilder said = new StringBuilder();
        for (String line = out.readLine(); line != null; line = out.readLine()) {
            if (line.startsWith(LISTENING)) {
                Thread.ofVirtual().start(() -> out.lines().forEach(_ -> {}));
                return line.substring(LISTENING.length()).strip();
            }
            said.append(line).append('\n');
        }
        throw new IOException("the browser ended: " + said);
    }

    private void openPage() throws Exception {
        String target =
                call("Target.createTarget", Map.of("url", "about:blank")).get("targetId").asText();
        session =
                call("Target.attachToTarget", Map.of("targetId", target, "flatten", true))
                        .get("sessionId")
                        .asText();
        call("Page.enable", Map.of());
        call("Runtime.enable", Map.of());
        call("Log.enable", Map.of());
    }

    public void visit(String url) throws Exception {
        call("Page.navigate", Map.of("url", url));
    }

    /// Accepts the certificates of a test cluster's own authority.
    public void ignoreCertificateErrors() throws Exception {
        call("Security.setIgnoreCertificateErrors", Map.of("ignore", true));
    }

    /// @param scheme light or dark
    public void look(int width, int height, String scheme) throws Exception {
        call(
                "Emulation.setDeviceMetricsOverride",
                Map.of(
                        "width",
                        width,
                        "height",
                        height,
                        "deviceScaleFactor",
                        1,
                        "mobile",
                        width < 600));
        call(
                "Emulation.setEmulatedMedia",
                Map.of(
                        "features",
                        List.of(Map.of("name", "prefers-color-scheme", "value", scheme))));
    }

    /// The value of an expression, awaited.
    public JsonNode evaluate(String expression) throws Exception {
        JsonNode result =
                call(
                        "Runtime.evaluate",
                        Map.of(
                                "expression",
                                expression,
                                "returnByValue",
                                true,
                                "awaitPromise",
                                true));
        if (result.has("exceptionDetails")) {
            throw new AssertionError(expression + ": " + result.get("exceptionDetails"));
        }
        return result.get("result").path("value");
    }

    public void press(String key) throws Exception {
        for (String type : List.of("keyDown", "keyUp")) {
            call(
                    "Input.dispatchKeyEvent",
                    Map.of(
                            "type",
                            type,
                            "key",
                            key,
                            "code",
                            key,
                            "windowsVirtualKeyCode",
                            KEY_CODES.get(key),
                            "text",
                            key.equals("Enter") ? "\r" : ""));
        }
    }

    public void type(String text) throws Exception {
        call("Input.insertText", Map.of("text", text));
    }

    public byte[] screenshot() throws Exception {
        JsonNode shot =
                call(
                        "Page.captureScreenshot",
                        Map.of("format", "png", "captureBeyondViewport", true));
        return Base64.getDecoder().decode(shot.get("data").asText());
    }

    /// Exceptions, errors and refused resources so far.
    public List<String> complaints() {
        return complaints;
    }

    private JsonNode call(String method, Map<String, Object> parameters) throws Exception {
        int id = calls.incrementAndGet();
        ObjectNode message = json.createObjectNode().put("id", id).put("method", method);
        if (!session.isEmpty()) {
            message.put("sessionId", session);
        }
        message.set("params", json.valueToTree(parameters));
        CompletableFuture<JsonNode> response = new CompletableFuture<>();
        waiting.put(id, response);
        socket.sendText(message.toString(), true).get(RESPONSE_SECONDS_MAX, TimeUnit.SECONDS);
        return response.get(RESPONSE_SECONDS_MAX, TimeUnit.SECONDS);
    }

    private void receive(JsonNode message) {
        if (message.has("id")) {
            CompletableFuture<JsonNode> response = waiting.remove(message.get("id").asInt());
            if (response != null && message.has("error")) {
                response.completeExceptionally(new IOException(message.get("error").toString()));
            } else if (response != null) {
                response.complete(message.path("result"));
            }
            return;
        }
        String method = message.path("method").asText();
        boolean error =
                method.equals("Runtime.exceptionThrown")
                        || (method.equals("Log.entryAdded")
                                && message.at("/params/entry/level").asText().equals("error"));
        if (error) {
            complaints.add(message.path("params").toString());
        }
    }

    private final class Messages implements WebSocket.Listener {
        private final StringBuilder text = new StringBuilder();

        @Override
        public @Nullable CompletionStage<?> onText(
                WebSocket from, CharSequence data, boolean last) {
            text.append(data);
            if (last) {
                try {
                    receive(json.readTree(text.toString()));
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
                text.setLength(0);
            }
            from.request(1);
            return null;
        }
    }

    @Override
    public void close() {
        socket.abort();
        http.close();
        process.descendants().forEach(ProcessHandle::destroyForcibly);
        process.destroyForcibly().onExit().join();
    }
}
