package io.kvasir.control.console;

import com.google.common.cache.CacheBuilder;
import com.google.common.cache.CacheLoader;
import com.google.common.cache.LoadingCache;
import io.kvasir.control.service.LeaderGate;
import io.kvasir.control.state.ClusterState;
import io.kvasir.model.Bytes;
import io.kvasir.model.cluster.Deployment;
import io.kvasir.proto.HealthReports;
import io.kvasir.proto.internal.v1.JobReport;
import io.kvasir.proto.internal.v1.RouterReport;
import io.kvasir.proto.v1.HealthReport;
import io.kvasir.runtime.http.Page;
import io.kvasir.runtime.json.Json;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.Supplier;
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
    private static final int FILTERS_MAX = 64;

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
        ApiResponse query(
                String leader, String document, Map<String, String> query, TableFilter filter);
    }

    private record FilterKey(Viewer viewer, long stateVersion) {}

    /// A filter takes a decision for each table, and a page polls several documents. Entries expire
    /// because policies can test the time.
    private final LoadingCache<FilterKey, TableFilter> filters;

    private final LeaderGate gate;
    private final Supplier<ClusterState> state;
    private final Documents documents;
    private final Peers peers;
    private final RouterLinks routers;
    private final RouterHealth routerHealth;
    private final DataAccess access;
    private final boolean changesTables;
    private final Deployment deployment;

    public Console(
            LeaderGate gate,
            Supplier<ClusterState> state,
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
        this.state = state;
        this.filters =
                CacheBuilder.newBuilder()
                        .maximumSize(FILTERS_MAX)
                        .expireAfterWrite(Duration.ofSeconds(1))
                        .build(
                                CacheLoader.from(
                                        key -> key.viewer().filter(state.get(), Instant.now())));
        this.documents = documents;
        this.peers = peers;
    }

    /// Serves a cluster without users.
    @Override
    public Optional<Page> get(Page.Request request) {
        return serve(request, Optional.empty());
    }

    public Optional<Page> get(Page.Request request, Viewer viewer) {
        return serve(request, Optional.of(viewer));
    }

    private Optional<Page> serve(Page.Request request, Optional<Viewer> viewer) {
        if (!request.path().startsWith(API)) {
            return Page.Source.super.get(request);
        }
        String name = request.path().substring(API.length());
        ClusterState current = state.get();
        TableFilter filter =
                viewer.map(each -> filters.getUnchecked(new FilterKey(each, current.version())))
                        .orElse(TableFilter.ALL);
        Optional<OfferedActions> actions =
                viewer.map(each -> new OfferedActions(each, filter, current, Instant.now()));
        ApiResponse response =
                request.body().isPresent()
                        ? DataCalls.call(name, request, access, changesTables, routers, filter)
                        : document(name, request, filter, actions);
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

    private ApiResponse document(
            String name,
            Page.Request request,
            TableFilter filter,
            Optional<OfferedActions> actions) {
        Map<String, String> query = new TreeMap<>();
        request.query()
                .forEach((key, values) ->
                        values.stream().findFirst().ifPresent(v -> query.put(key, v)));
        String table = query.getOrDefault("table", "");
        if (filter.isRestricted()
                && (name.equals("latency") || (name.equals("traffic") && table.isEmpty()))) {
            return ApiResponse.failed(403, Redactor.NEEDS_ALL_TABLES);
        }
        Json local =
                switch (name) {
                    case "session" -> session(request, filter);
                    case "actions" ->
                            Json.array(
                                    actions.map(each -> each.on(table))
                                            .orElse(OfferedActions.all(table)),
                                    action -> action);
                    case "traffic" ->
                            json ->
                                    routers.traffic()
                                            .write(
                                                    json,
                                                    Optional.of(table).filter(filter::shows),
                                                    Instant.now());
                    case "latency" -> routers.traffic().operations(Instant.now());
                    case "routers" -> routers(filter, actions);
                    default -> null;
                };
        return local == null ? respond(name, query, filter) : new ApiResponse(200, local.bytes());
    }

    private Json routers(TableFilter filter, Optional<OfferedActions> actions) {
        Predicate<JobReport> isListed =
                job ->
                        !job.getKind().startsWith("bulk-operation")
                                || actions.map(each -> each.listsBulkJob(job.getId())).orElse(true);
        return Json.array(
                routers.reports(),
                each -> Json.raw(ProtoJson.print(new Redactor(filter).router(each, isListed))));
    }

    private Json session(Page.Request request, TableFilter filter) {
        return Json.object()
                .put("user", request.login().map(Page.Login::user).orElse(""))
                .put(
                        "canLogOut",
                        request.login()
                                .filter(login -> !login.sessionToken().isEmpty())
                                .isPresent())
                .put("hasUsers", access == DataAccess.LOGIN)
                .put("restricted", filter.isRestricted())
                .put("dataDenial", access.denial(request).orElse(""))
                .put("tableDenial", access.tableDenial(request, changesTables).orElse(""));
    }

    private ApiResponse respond(String name, Map<String, String> query, TableFilter filter) {
        Optional<ApiResponse> served =
                gate.isLeading()
                        ? Optional.of(documents.get(name, query, filter))
                        : gate.leader()
                                .map(leader -> peers.query(leader, name, query, filter))
                                .filter(response -> response.status() != UNAVAILABLE);
        served.ifPresent(_ -> routerHealth.forget());
        return served.orElseGet(() -> withoutLeader(filter));
    }

    private ApiResponse withoutLeader(TableFilter filter) {
        HealthReport health =
                routerHealth
                        .latest()
                        .map(new Redactor(filter)::health)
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
    public ApiResponse servePeer(String name, Map<String, String> query, TableFilter filter) {
        return gate.isLeading()
                ? documents.get(name, query, filter)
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
