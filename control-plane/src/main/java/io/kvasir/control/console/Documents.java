package io.kvasir.control.console;

import io.kvasir.control.console.PartitionsDocument.Order;
import io.kvasir.control.console.PartitionsDocument.Query;
import io.kvasir.control.placement.plan.ClusterSnapshot;
import io.kvasir.control.reconcile.LiveCluster;
import io.kvasir.control.reconcile.Reconciler;
import io.kvasir.control.service.LeaderGate;
import io.kvasir.control.service.Servers;
import io.kvasir.model.Bytes;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.table.TableName;
import io.kvasir.proto.v1.HealthReport;
import io.kvasir.proto.v1.ServerInfo;
import io.kvasir.runtime.json.Json;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.function.LongSupplier;

/// A cache of the leader's console documents. Each is kept for one second or four times its build
/// time, whichever is longer, so the cost does not grow with the number of browsers.
public final class Documents {
    static final int PARTITIONS_MAX = 500;
    private static final int PARTITIONS_DEFAULT = 100;
    private static final int KEPT_MAX = 32;
    private static final long FRESH_NANOS = 1_000_000_000L;
    private static final int PAUSE_FACTOR = 4;

    private final LiveCluster cluster;
    private final Reconciler reconciler;
    private final HistoryRecorder recorder;
    private final LeaderGate gate;
    private final String self;
    private final Servers servers;
    private final LongSupplier nanoClock;
    private final SequencedMap<CacheKey, CacheEntry> kept = new LinkedHashMap<>();

    private record CacheKey(String document, Query query, String contains, TableFilter filter) {}

    private record CacheEntry(Bytes json, long untilNanos) {}

    /// @param self the id of this control plane
    public Documents(
            LiveCluster cluster,
            Reconciler reconciler,
            HistoryRecorder recorder,
            LeaderGate gate,
            String self,
            Servers servers,
            LongSupplier nanoClock) {
        this.servers = servers;
        this.cluster = cluster;
        this.reconciler = reconciler;
        this.recorder = recorder;
        this.gate = gate;
        this.self = self;
        this.nanoClock = nanoClock;
    }

    /// @param document the path below `/console/api/`
    public ApiResponse get(String document, Map<String, String> query, TableFilter filter) {
        Query termQuery;
        try {
            termQuery = query(query);
        } catch (IllegalArgumentException wrong) {
            return ApiResponse.failed(400, String.valueOf(wrong.getMessage()));
        }
        return switch (document) {
            case "cluster", "heat", "partitions", "events", "servers" ->
                    new ApiResponse(200, cached(new CacheKey(document, termQuery, "", filter)));
            case "tables" ->
                    new ApiResponse(
                            200,
                            cached(
                                    new CacheKey(
                                            document,
                                            termQuery,
                                            query.getOrDefault("contains", ""),
                                            filter)));
            case "node" -> node(query.getOrDefault("name", ""));
            case "table" -> table(query.getOrDefault("name", ""), filter);
            default -> ApiResponse.failed(404, "there is no document '" + document + "'");
        };
    }

    /// The servers that this control plane knows of without a leader.
    Json storedServers(List<ServerInfo> routers, HealthReport health) {
        return new StoredServersDocument(
                        cluster.snapshot().state(), self, gate.voters(), routers, health)
                .json();
    }

    private ApiResponse node(String name) {
        return cluster.snapshot().state().nodes().keySet().stream()
                .filter(id -> id.value().equals(name))
                .findFirst()
                .map(id -> new ApiResponse(200, recorder.nodes().json(id).bytes()))
                .orElseGet(() -> ApiResponse.failed(404, "there is no node '" + name + "'"));
    }

    static Optional<TableName> tableName(String name) {
        try {
            return Optional.of(new TableName(name));
        } catch (InvalidArgumentException e) {
            return Optional.empty();
        }
    }

    /// A hidden table gets the error of one that does not exist.
    private ApiResponse table(String name, TableFilter filter) {
        ClusterSnapshot snapshot = cluster.snapshot();
        return tableName(name)
                .filter(_ -> filter.shows(name))
                .flatMap(snapshot.state()::table)
                .map(table -> new ApiResponse(200, tables(snapshot, filter).of(table).bytes()))
                .orElseGet(() -> ApiResponse.failed(404, "there is no table '" + name + "'"));
    }

    private TablesDocument tables(ClusterSnapshot snapshot, TableFilter filter) {
        return new TablesDocument(snapshot, cluster.consumed().at(snapshot.nowNanos()), filter);
    }

    private static Query query(Map<String, String> query) {
        String order = query.getOrDefault("order", "heat");
        String limit = query.getOrDefault("limit", Integer.toString(PARTITIONS_DEFAULT));
        String id = query.getOrDefault("id", "p0");
        Optional<Order> known =
                List.of(Order.values()).stream()
                        .filter(each -> each.name().toLowerCase(Locale.ROOT).equals(order))
                        .findFirst();
        if (known.isEmpty()) {
            throw new IllegalArgumentException(
                    "order is '" + order + "'; it must be heat, size or key");
        }
        if (!limit.matches("[0-9]{1,4}") || Integer.parseInt(limit) > PARTITIONS_MAX) {
            throw new IllegalArgumentException(
                    "limit is '" + limit + "'; it must be from 0 to " + PARTITIONS_MAX);
        }
        if (!id.matches("p?[0-9]{1,18}")) {
            throw new IllegalArgumentException(
                    "id is '" + id + "'; it must be a partition id such as p7");
        }
        long only = Long.parseLong(id.startsWith("p") ? id.substring(1) : id);
        return new Query(
                known.get(), Integer.parseInt(limit), only, query.getOrDefault("node", ""));
    }

    private synchronized Bytes cached(CacheKey requested) {
        long begun = nanoClock.getAsLong();
        CacheEntry known = kept.get(requested);
        if (known != null && known.untilNanos() - begun > 0) {
            return known.json();
        }
        Bytes json = build(requested).bytes();
        long now = nanoClock.getAsLong();
        long rest = Math.max(FRESH_NANOS, (now - begun) * PAUSE_FACTOR);
        kept.remove(requested);
        kept.put(requested, new CacheEntry(json, now + rest));
        if (kept.size() > KEPT_MAX) {
            kept.pollFirstEntry();
        }
        return json;
    }

    private Json build(CacheKey requested) {
        ClusterSnapshot snapshot = cluster.snapshot();
        TableFilter filter = requested.filter();
        Redactor redactor = new Redactor(filter);
        return switch (requested.document()) {
            case "heat" ->
                    new HeatDocument(
                                    new RangeTables(
                                            snapshot.state().catalog(), recorder.history().busy()),
                                    recorder.history().columns(),
                                    filter::ranges)
                            .json();
            case "servers" ->
                    new ServersDocument(snapshot, gate.voters(), servers.all().toList()).json();
            case "tables" -> tables(snapshot, filter).containing(requested.contains());
            case "events" ->
                    Json.object()
                            .put(
                                    "events",
                                    recorder.events().json(filter.partitionsIn(snapshot.state())))
                            .put(
                                    "slowRequests",
                                    Json.array(
                                            redactor.shown(
                                                    servers.heartbeats().slowRequests(),
                                                    each -> each.getTable()),
                                            each -> Json.raw(ProtoJson.print(each))));
            case "partitions" ->
                    new PartitionsDocument(
                                    snapshot,
                                    reconciler.limits(),
                                    reconciler.lastPlan(),
                                    new RangeTables(
                                            snapshot.state().catalog(),
                                            cluster.consumed().busy(snapshot.nowNanos())),
                                    requested.query(),
                                    filter)
                            .json();
            default ->
                    new ClusterDocument(
                                    snapshot,
                                    tables(snapshot, filter),
                                    redactor.health(servers.health(reconciler.limits())),
                                    reconciler.operations(),
                                    reconciler.lastPlan(),
                                    reconciler.planning(),
                                    new ClusterDocument.Members(self, gate.leader(), gate.voters()))
                            .json();
        };
    }
}
