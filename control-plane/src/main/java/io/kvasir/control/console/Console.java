package io.kvasir.control.console;

import io.kvasir.control.service.LeaderGate;
import io.kvasir.model.Bytes;
import io.kvasir.model.cluster.Deployment;
import io.kvasir.proto.HealthReports;
import io.kvasir.proto.internal.v1.RouterReport;
import io.kvasir.proto.v1.HealthReport;
import io.kvasir.runtime.http.Page;
import io.kvasir.runtime.json.Json;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The web console's pages and JSON API. Every control plane serves it; followers forward requests
/// for documents about nodes and tables to the leader.
public final class Console implements Page.Source {
    static final String LOGIN = "/console/login";

    private static final int UNAVAILABLE = 503;
    private static final String UPLOT = "/META-INF/resources/webjars/uplot/1.6.30/dist/";
    private static final Pattern ASSET = Pattern.compile("/console/([a-z]+\\.(css|js|svg))");
    static final String API = "/console/api/";

    /// Same-origin content only: no inline scripts, external hosts or framing.
    static final Map<String, String> HEADERS =
            Map.of(
                    "Content-Security-Policy",
                    "default-src 'none'; script-src 'self'; style-src 'self'; connect-src 'self';"
                            + " img-src 'self' data:; base-uri 'none'; form-action 'none';"
                            + " frame-ancestors 'none'",
                    "X-Content-Type-Options",
                    "nosniff",
                    "Referrer-Policy",
                    "same-origin",
                    "Cache-Control",
                    "no-store");

    private static final Map<String, String> TYPES =
            Map.of(
                    "html",
                    "text/html",
                    "css",
                    "text/css",
                    "js",
                    "text/javascript",
                    "svg",
                    "image/svg+xml");

    /// A client that forwards a request to the leader.
    @FunctionalInterface
    public interface Peers {
        ApiResponse query(String leader, String document, Map<String, String> query);
    }

    private final LeaderGate gate;
    private final Documents documents;
    private final Peers peers;
    private final RouterLinks routers;
    private final RouterHealth routerHealth;
    private final DataAccess access;
    private final boolean changesTables;
    private final Deployment deployment;

    public Console(
            LeaderGate gate,
            Documents documents,
            Peers peers,
            RouterLinks routers,
            DataAccess access,
            boolean changesTables,
            Deployment deployment) {
        this.deployment = deployment;
        this.changesTables = changesTables;
        this.routers = routers;
        this.routerHealth =
                new RouterHealth(
                        routers::checkHealth, Thread::startVirtualThread, System::nanoTime);
        this.access = access;
        this.gate = gate;
        this.documents = documents;
        this.peers = peers;
    }

    @Override
    public Optional<Page> get(Page.Request request) {
        if (!request.path().startsWith(API)) {
            return Page.Source.super.get(request);
        }
        String name = request.path().substring(API.length());
        ApiResponse response =
                request.body().isPresent()
                        ? DataCalls.call(name, request, access, changesTables, routers)
                        : document(name, request);
        return Optional.of(
                new Page(response.status(), "application/json", response.json(), HEADERS));
    }

    @Override
    public Optional<Page> get(String path, Map<String, List<String>> query) {
        Matcher asset = ASSET.matcher(path);
        return switch (path) {
            case "/" -> resource("index.html");
            case "/console", "/console/" -> resource("console.html");
            case "/console/uplot.js" -> resource(UPLOT + "uPlot.esm.js");
            case "/console/uplot.css" -> resource(UPLOT + "uPlot.min.css");
            case LOGIN ->
                    Optional.of(
                            new Page(
                                    303,
                                    "text/plain",
                                    Bytes.EMPTY,
                                    Map.of("Location", "/console/")));
            default -> asset.matches() ? resource(asset.group(1)) : Optional.empty();
        };
    }

    private ApiResponse document(String name, Page.Request request) {
        Map<String, String> query = new TreeMap<>();
        request.query()
                .forEach((key, values) ->
                        values.stream().findFirst().ifPresent(v -> query.put(key, v)));
        Json local =
                switch (name) {
                    case "session" -> session(request);
                    case "traffic" ->
                            json ->
                                    routers.traffic()
                                            .write(
                                                    json,
                                                    query.getOrDefault("table", ""),
                                                    Instant.now());
                    case "latency" -> routers.traffic().operations(Instant.now());
                    case "routers" ->
                            Json.array(routers.reports(), each -> Json.raw(ProtoJson.print(each)));
                    default -> null;
                };
        return local == null ? respond(name, query) : new ApiResponse(200, local.bytes());
    }

    private Json session(Page.Request request) {
        return Json.object()
                .put("user", request.login().map(Page.Login::user).orElse(""))
                .put(
                        "canLogOut",
                        request.login()
                                .filter(login -> !login.sessionToken().isEmpty())
                                .isPresent())
                .put("hasUsers", access == DataAccess.LOGIN)
                .put("dataDenial", access.denial(request).orElse(""))
                .put("tableDenial", access.tableDenial(request, changesTables).orElse(""));
    }

    private ApiResponse respond(String name, Map<String, String> query) {
        Optional<ApiResponse> served =
                gate.isLeading()
                        ? Optional.of(documents.get(name, query))
                        : gate.leader()
                                .map(leader -> peers.query(leader, name, query))
                                .filter(response -> response.status() != UNAVAILABLE);
        served.ifPresent(_ -> routerHealth.forget());
        return served.orElseGet(this::withoutLeader);
    }

    private ApiResponse withoutLeader() {
        HealthReport health =
                routerHealth
                        .latest()
                        .orElseGet(() -> HealthReports.withoutControlPlane(deployment));
        String error =
                gate.leader()
                        .map(leader -> "the control plane's leader " + leader + " does not respond")
                        .orElse("the control plane has no leader");
        Json document =
                Json.object()
                        .put("error", error)
                        .put("health", Json.raw(ProtoJson.print(health)))
                        .put(
                                "stored",
                                documents.storedServers(
                                        routers.reports().stream()
                                                .map(RouterReport::getServer)
                                                .toList(),
                                        health));
        return new ApiResponse(UNAVAILABLE, document.bytes());
    }

    /// Serves a request forwarded by a control plane that believes this one is the leader.
    public ApiResponse servePeer(String name, Map<String, String> query) {
        return gate.isLeading()
                ? documents.get(name, query)
                : ApiResponse.failed(UNAVAILABLE, "the control plane is electing a leader");
    }

    private static Optional<Page> resource(String name) {
        try (@Nullable InputStream in = Console.class.getResourceAsStream(name)) {
            if (in == null) {
                return Optional.empty();
            }
            String type = TYPES.get(name.substring(name.lastIndexOf('.') + 1)) + "; charset=utf-8";
            return Optional.of(new Page(200, type, Bytes.ofOwned(in.readAllBytes()), HEADERS));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
