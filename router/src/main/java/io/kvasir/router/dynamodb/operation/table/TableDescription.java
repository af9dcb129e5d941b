package io.kvasir.router.dynamodb.operation.table;

import io.kvasir.jobs.region.GlobalTables;
import io.kvasir.model.key.KeySchema;
import io.kvasir.model.key.KeySchema.KeyAttribute;
import io.kvasir.model.table.Capacity;
import io.kvasir.model.table.ChangeStream;
import io.kvasir.model.table.SettingsHistory;
import io.kvasir.model.table.Table;
import io.kvasir.model.table.TableSize;
import io.kvasir.model.table.managed.RestoreSummary;
import io.kvasir.proto.v1.TableReplica;
import io.kvasir.router.access.Resource;
import io.kvasir.router.dynamodb.json.JsonReply;
import io.kvasir.router.dynamodb.operation.TableArn;
import io.kvasir.router.strong.StrongTables;
import java.io.IOException;
import java.time.Instant;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.Set;

/// A writer for the table description in responses.
///
/// @param now determines the day of `NumberOfDecreasesToday`
/// @param region the region that the caller signed for
public record TableDescription(Table table, TableArn arn, Instant now, String region) {
    public TableDescription(Table table, TableArn arn, Instant now) {
        this(table, arn, now, arn.region());
    }

    /// @param member `Table` or `TableDescription`
    public void write(JsonReply reply, String member) throws IOException {
        reply.startObject(member);
        reply.startList("AttributeDefinitions");
        for (KeyAttribute key : keyAttributes()) {
            reply.startObject();
            reply.text("AttributeName", key.name());
            reply.text("AttributeType", key.type().name());
            reply.endObject();
        }
        reply.endList();
        reply.text("TableName", table.name().value());
        keySchema(reply, table.keySchema());
        reply.text("TableStatus", state().name());
        reply.time("CreationDateTime", table.createdAt());
        throughput(reply);
        new IndexDescriptions(table, arn, now).write(reply);
        TableSize size = table.size().orElse(TableSize.NONE);
        reply.whole("TableSizeBytes", size.bytes());
        reply.whole("ItemCount", size.items());
        reply.text("TableArn", arn.of(table.name().value()));
        reply.text("TableId", table.id());
        if (table.stream().isPresent()) {
            stream(reply, table.stream().get());
        }
        if (table.managed().restoreSummary().isPresent()) {
            restoreSummary(reply, table.managed().restoreSummary().get());
        }
        new ReplicaDescriptions(table, arn, region).write(reply);
        TableSettingMember.writeAll(
                table.with(
                        table.settings()
                                .withDeletionProtection(StrongTables.isProtected(table, region))),
                arn,
                reply);
        reply.endObject();
    }

    private void restoreSummary(JsonReply reply, RestoreSummary summary) throws IOException {
        reply.startObject("RestoreSummary");
        if (summary.backupId().isPresent()) {
            reply.text(
                    "SourceBackupArn",
                    arn.ofBackup(summary.sourceTable(), summary.backupId().get()));
        }
        reply.text("SourceTableArn", arn.of(summary.sourceTable()));
        reply.time("RestoreDateTime", summary.time());
        reply.flag("RestoreInProgress", table.state() == Table.State.CREATING);
        reply.endObject();
    }

    /// Writes the members of a backup's `SourceTableDetails` that define the table.
    public void writeSourceDetails(JsonReply reply) throws IOException {
        Capacity capacity = table.settings().capacity();
        keySchema(reply, table.keySchema());
        reply.time("TableCreationDateTime", table.createdAt());
        throughput(reply, capacity, SettingsHistory.NONE, now);
        reply.text(
                "BillingMode",
                capacity instanceof Capacity.OnDemand ? "PAY_PER_REQUEST" : "PROVISIONED");
    }

    /// Writes the members of a backup's `SourceTableFeatureDetails`.
    public void writeSourceFeatures(JsonReply reply) throws IOException {
        new IndexDescriptions(table, arn, now).write(reply);
        if (table.stream().isPresent()) {
            streamSpecification(reply, "StreamDescription", table.stream().get());
        }
        if (table.expiry().isOn()) {
            reply.startObject("TimeToLiveDescription");
            reply.text("TimeToLiveStatus", table.expiry().name());
            reply.text("AttributeName", table.settings().timeToLiveAttribute().orElseThrow());
            reply.endObject();
        }
        TableSettingMember.writeEncryption(table, arn, reply);
    }

    public static void keySchema(JsonReply reply, KeySchema schema) throws IOException {
        reply.startList("KeySchema");
        IndexDescriptions.key(reply, schema.partitionKey(), "HASH");
        if (schema.sortKey().isPresent()) {
            IndexDescriptions.key(reply, schema.sortKey().get(), "RANGE");
        }
        reply.endList();
    }

    /// DynamoDB reports a table as UPDATING while its stream is being enabled or disabled.
    private Table.State state() {
        if (GlobalTables.replicas(table).stream()
                .anyMatch(each ->
                        each.getLocal() && each.getState() == TableReplica.State.DELETING)) {
            return Table.State.DELETING;
        }
        boolean isChanging =
                table.stream().filter(stream -> stream.state().isUnderWay()).isPresent();
        return isChanging && table.state() == Table.State.ACTIVE
                ? Table.State.UPDATING
                : table.state();
    }

    private static void streamSpecification(JsonReply reply, String member, ChangeStream stream)
            throws IOException {
        if (stream.state().isOn()) {
            reply.startObject(member);
            reply.flag("StreamEnabled", true);
            reply.text("StreamViewType", stream.view().name());
            reply.endObject();
        }
    }

    /// A disabled stream still appears as the latest stream.
    private void stream(JsonReply reply, ChangeStream stream) throws IOException {
        streamSpecification(reply, "StreamSpecification", stream);
        reply.text("LatestStreamLabel", Resource.label(stream));
        reply.text("LatestStreamArn", arn.of(table.name().value(), stream));
    }

    /// Returns the distinct key attributes of the table and its indexes.
    private Set<KeyAttribute> keyAttributes() {
        Set<KeyAttribute> keys = new LinkedHashSet<>();
        keys.add(table.keySchema().partitionKey());
        table.keySchema().sortKey().ifPresent(keys::add);
        table.indexes().forEach(index -> keys.addAll(index.typedAttributes()));
        return keys;
    }

    private void throughput(JsonReply reply) throws IOException {
        Capacity capacity = table.settings().capacity();
        throughput(reply, capacity, table.history(), now);
        billingMode(reply, capacity instanceof Capacity.OnDemand);
        // Warm throughput changes at once, so it is never UPDATING.
        Table.State status =
                table.state() == Table.State.UPDATING ? Table.State.ACTIVE : table.state();
        WarmThroughputs.write(
                reply,
                table.history().warm(table.settings().throughput(), capacity),
                status.name());
    }

    /// DynamoDB omits the summary for a table that has never been on demand.
    private void billingMode(JsonReply reply, boolean isOnDemand) throws IOException {
        Optional<Instant> onDemandAt = table.history().onDemandAt();
        if (isOnDemand || onDemandAt.isPresent()) {
            reply.startObject("BillingModeSummary");
            reply.text("BillingMode", isOnDemand ? "PAY_PER_REQUEST" : "PROVISIONED");
            reply.time("LastUpdateToPayPerRequestDateTime", onDemandAt.orElse(table.createdAt()));
            reply.endObject();
        }
    }

    /// Writes the `ProvisionedThroughput` and `OnDemandThroughput` of a table or GSI.
    static void throughput(JsonReply reply, Capacity capacity, SettingsHistory history, Instant now)
            throws IOException {
        reply.startObject("ProvisionedThroughput");
        reply.time("LastIncreaseDateTime", history.increasedAt());
        reply.time("LastDecreaseDateTime", history.decreasedAt());
        reply.whole("NumberOfDecreasesToday", history.decreasesOn(now));
        reply.whole(
                "ReadCapacityUnits",
                capacity instanceof Capacity.Provisioned units ? units.readUnits() : 0);
        reply.whole(
                "WriteCapacityUnits",
                capacity instanceof Capacity.Provisioned units ? units.writeUnits() : 0);
        reply.endObject();
        if (capacity instanceof Capacity.OnDemand limits
                && !limits.equals(Capacity.OnDemand.UNLIMITED)) {
            reply.startObject("OnDemandThroughput");
            if (limits.readUnitsMax() > 0) {
                reply.whole("MaxReadRequestUnits", limits.readUnitsMax());
            }
            if (limits.writeUnitsMax() > 0) {
                reply.whole("MaxWriteRequestUnits", limits.writeUnitsMax());
            }
            reply.endObject();
        }
    }
}
