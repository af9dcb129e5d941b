package io.kvasir.cli.table;

import io.kvasir.cli.backup.RecoveryOutput;
import io.kvasir.client.Expiry;
import io.kvasir.client.IndexSettings;
import io.kvasir.client.TableDescription;
import io.kvasir.client.TableIndex;
import io.kvasir.model.key.KeySchema.KeyAttribute;
import io.kvasir.model.table.AutoScaling;
import io.kvasir.model.table.Capacity;
import io.kvasir.model.table.ChangeStream;
import io.kvasir.model.table.ResourcePolicy;
import io.kvasir.model.table.TableSettings;
import io.kvasir.model.table.ThroughputSettings;
import io.kvasir.model.table.WarmThroughput;
import io.kvasir.model.vector.VectorDefinition;
import io.kvasir.proto.v1.RecoveryStatus;
import io.kvasir.proto.v1.RejectedSetting;
import io.kvasir.proto.v1.ReplicasResponse;
import io.kvasir.proto.v1.TableReplica;
import io.kvasir.runtime.json.Json;
import io.kvasir.runtime.json.JsonObject;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The JSON form of a table's description and of its parts.
final class TableJson {
    private TableJson() {}

    static Json of(TableDescription table, Expiry expiry, TableStatus status) {
        List<Json> indexes =
                table.indexes().stream()
                        .map(index -> of(index, table.indexSettings().get(index.name())))
                        .toList();
        return Json.object()
                .put("table", table.name())
                .put("state", table.state())
                .put("partitionKey", of(table.keySchema().partitionKey()))
                .putIfPresent("sortKey", table.keySchema().sortKey().map(TableJson::of))
                .putIfPresent("expiry", expiry.attribute().map(attribute -> of(attribute, expiry)))
                .putUnlessEmpty("indexes", indexes)
                .putUnlessEmpty("streams", table.streams().stream().map(TableJson::of).toList())
                .put("createdAt", table.createdAt().toString())
                .put("id", table.id())
                .putAll(of(table.settings()))
                .putIfPresent("restore", status.restore().map(RecoveryOutput::json))
                .putIfPresent(
                        "recovery",
                        status.recovery()
                                .filter(RecoveryStatus::getEnabled)
                                .map(RecoveryOutput::json))
                .putAll(status.replicas().map(TableJson::of).orElseGet(Json::object))
                .putUnlessEmpty("warnings", table.warnings());
    }

    private static Json of(KeyAttribute attribute) {
        return Json.object().put("name", attribute.name()).put("type", attribute.type());
    }

    private static Json of(String attribute, Expiry expiry) {
        return Json.object()
                .put("attribute", attribute)
                .put("status", expiry.status())
                .put("returnsExpired", expiry.returnsExpired());
    }

    /// @param settings null for a local index
    private static Json of(TableIndex index, @Nullable IndexSettings settings) {
        JsonObject json =
                Json.object()
                        .put("name", index.name())
                        .put("scope", index.scope())
                        .put("keys", IndexArgument.shown(index))
                        .put("state", index.state())
                        .put("projection", SettingsOutput.projection(index))
                        .putUnlessEmpty("nonKeyAttributes", index.shows())
                        .putIfPresent("vector", index.vector().map(TableJson::of));
        return settings == null
                ? json
                : json.putAll(of(settings.capacity(), settings.throughput()));
    }

    private static Json of(VectorDefinition vector) {
        return Json.object()
                .put("attribute", vector.attribute())
                .put("dimensions", vector.dimensions())
                .put("distance", vector.distance())
                .putUnlessEmpty("filters", vector.filters().stream().map(TableJson::of).toList());
    }

    private static Json of(ChangeStream stream) {
        return Json.object()
                .put("view", stream.view())
                .put("state", stream.state())
                .put("retentionHours", stream.retentionHours())
                .put("createdAt", stream.createdAt().toString())
                .putIfPresent("endedAt", stream.endedAt().map(Instant::toString))
                .put("tags", stream.tags())
                .putIfPresent("resourcePolicy", stream.resourcePolicy().map(TableJson::of));
    }

    private static JsonObject of(TableSettings settings) {
        return Json.object()
                .put("deletionProtection", settings.deletionProtection())
                .put("tableClass", settings.tableClass())
                .put("encryptionRequested", settings.serverSideEncryption())
                .putAll(of(settings.capacity(), settings.throughput()))
                .put("tags", settings.tags())
                .putIfPresent("resourcePolicy", settings.resourcePolicy().map(TableJson::of));
    }

    private static Json of(ResourcePolicy policy) {
        return Json.object().put("revision", policy.revision()).put("document", policy.document());
    }

    private static JsonObject of(Capacity capacity, ThroughputSettings throughput) {
        WarmThroughput warm = throughput.warm().effective(capacity);
        AutoScaling reads = throughput.readScaling();
        AutoScaling writes = throughput.writeScaling();
        Json scaling =
                Json.object()
                        .putIf(reads.isEnabled(), "read", of(reads))
                        .putIf(writes.isEnabled(), "write", of(writes));
        return Json.object()
                .put("capacity", of(capacity))
                .put("warmThroughput", units("Units", warm.readUnits(), warm.writeUnits()))
                .put("autoScaling", scaling)
                .put("contributorInsights", throughput.insights());
    }

    private static Json of(Capacity capacity) {
        return switch (capacity) {
            case Capacity.Provisioned(long reads, long writes) ->
                    Json.object().put("mode", "PROVISIONED").putAll(units("Units", reads, writes));
            case Capacity.OnDemand(long reads, long writes) ->
                    Json.object().put("mode", "ON_DEMAND").putAll(units("UnitsMax", reads, writes));
        };
    }

    /// Omits a value of 0, which means that it is not set.
    private static JsonObject units(String suffix, long reads, long writes) {
        return Json.object()
                .putIf(reads > 0, "read" + suffix, reads)
                .putIf(writes > 0, "write" + suffix, writes);
    }

    /// Empty if auto scaling is off.
    static JsonObject of(AutoScaling scaling) {
        return scaling.isEnabled()
                ? Json.object()
                        .put("unitsMin", scaling.unitsMin())
                        .put("unitsMax", scaling.unitsMax())
                        .put("targetPercent", scaling.targetPercent())
                : Json.object();
    }

    static JsonObject of(ReplicasResponse state) {
        return Json.object()
                .put("multiRegionConsistency", state.getStrong() ? "STRONG" : "EVENTUAL")
                .put("replicas", Json.array(state.getReplicasList(), TableJson::of));
    }

    private static Json of(TableReplica replica) {
        List<Json> rejected =
                replica.getRejectedSettingsList().stream().map(TableJson::of).toList();
        return Json.object()
                .put("region", replica.getRegion())
                .put("state", replica.getState())
                .put("local", replica.getLocal())
                .put("conflicts", replica.getConflicts())
                .putIf(replica.hasLagMs(), "lagMs", replica.getLagMs())
                .putIf(replica.hasScanPercent(), "scanPercent", replica.getScanPercent())
                .putUnlessEmpty("error", replica.getError())
                .putUnlessEmpty("rejectedSettings", rejected);
    }

    private static Json of(RejectedSetting setting) {
        return Json.object()
                .put("name", setting.getName())
                .put("reason", setting.getReason())
                .put("remedy", setting.getRemedy());
    }
}
