package io.kvasir.migrate;

import static java.lang.Boolean.TRUE;

import io.kvasir.cli.terminal.Figures;
import io.kvasir.cli.terminal.Progress;
import io.kvasir.client.TableIndex;
import io.kvasir.model.Plural;
import io.kvasir.model.key.KeySchema.KeyAttribute;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.model.PolicyNotFoundException;
import software.amazon.awssdk.services.dynamodb.model.TableClass;

/// The report of `migrate plan`: what a migration creates, what it reads, and what it leaves out.
record MigrationPlan(SourceTable source, DynamoDbClient client, MigrateOptions options) {
    private static final Duration RETRY_MAX = Duration.ofSeconds(3);

    /// As measured in docs/MIGRATION.md.
    private static final long ITEMS_PER_SECOND = 4000;

    String render(String destination, List<String> problems) {
        var table = source.description();
        var schema = source.schema();
        Retry retry = new Retry(RETRY_MAX, options);
        // Each segment rounds up its pages, of which the first is small.
        long scanUnits =
                (long) DynamoDbTable.units(table.tableSizeBytes()) + options.segments * 3L / 2;
        long itemUnits = (long) DynamoDbTable.units(source.itemBytes());
        long verifyUnits = scanUnits + table.itemCount() * itemUnits;
        return """
        about %s, %s
          source: %s
          the Kvasir table %s
          key: %s
          indexes: %s
          stream: %s
          TTL: %s
          copy: %,d read units, about %s at %,d per second; then %,d per changed key
          verify: %,d read units, about %s
          not carried over: %s
          never carried over: auto scaling, Lambda triggers, IAM policies, alarms, backups
          problems: %s\
        """
                .formatted(
                        Plural.grouped(table.itemCount(), "item"),
                        Figures.bytes(table.tableSizeBytes()),
                        table.tableArn(),
                        destination,
                        keys(List.of(schema.partitionKey()), schema.sortKey().stream().toList()),
                        list(source.indexes().stream().map(MigrationPlan::index).toList()),
                        source.streamView()
                                .map(Enum::name)
                                .orElse("none; `run` needs --enable-stream"),
                        retry.call(() -> source.ttlAttribute(client)).orElse("none"),
                        scanUnits,
                        time(scanUnits),
                        options.readUnits(source),
                        itemUnits,
                        verifyUnits,
                        time(verifyUnits),
                        list(leftOut(retry)),
                        problems.isEmpty() ? "none" : "\n    " + String.join("\n    ", problems));
    }

    /// With small items or a fast pace, the command itself is the limit.
    private String time(long units) {
        long paced = Math.ceilDiv(units, options.readUnits(source));
        long seconds = Math.max(paced, source.description().itemCount() / ITEMS_PER_SECOND);
        return Progress.clock(Duration.ofSeconds(seconds));
    }

    private List<String> leftOut(Retry retry) {
        List<String> used = new ArrayList<>();
        for (var setting : settings().entrySet()) {
            try {
                if (retry.call(setting.getValue())) {
                    used.add(setting.getKey());
                }
            } catch (PolicyNotFoundException expected) {
                // The table has no resource policy.
            } catch (SdkException e) {
                used.add(setting.getKey() + " (could not be checked)");
            }
        }
        return used;
    }

    /// The settings that a migration leaves out, each with a check of whether the table uses it.
    private Map<String, Supplier<Boolean>> settings() {
        var table = source.description();
        var tier = table.tableClassSummary();
        String arn = table.tableArn();
        Map<String, Supplier<Boolean>> used = new LinkedHashMap<>();
        used.put("provisioned capacity", () -> source.provisionedReadUnits() > 0);
        used.put("on-demand maximums", () -> table.onDemandThroughput() != null);
        used.put("deletion protection", () -> TRUE.equals(table.deletionProtectionEnabled()));
        used.put("encryption with a KMS key", () -> table.sseDescription() != null);
        used.put("replicas in other regions", () -> !table.replicas().isEmpty());
        used.put("table class", () -> tier != null && tier.tableClass() != TableClass.STANDARD);
        used.put(
                "tags", () -> !client.listTagsOfResource(r -> r.resourceArn(arn)).tags().isEmpty());
        used.put(
                "resource policy", () -> client.getResourcePolicy(r -> r.resourceArn(arn)) != null);
        used.put("point-in-time recovery", this::hasRecovery);
        used.put("Kinesis destinations", this::hasKinesis);
        return used;
    }

    private boolean hasRecovery() {
        var backups = client.describeContinuousBackups(of -> of.tableName(source.name()));
        var recovery = backups.continuousBackupsDescription().pointInTimeRecoveryDescription();
        return recovery != null && "ENABLED".equals(recovery.pointInTimeRecoveryStatusAsString());
    }

    private boolean hasKinesis() {
        var kinesis = client.describeKinesisStreamingDestination(of -> of.tableName(source.name()));
        return !kinesis.kinesisDataStreamDestinations().isEmpty();
    }

    private static String list(List<String> entries) {
        return entries.isEmpty() ? "none" : String.join("; ", entries);
    }

    private static String index(TableIndex index) {
        if (index.vector().isPresent()) {
            return "vector " + index.name() + " (" + index.vector().get().attribute() + ")";
        }
        String scope = index.scope() == TableIndex.Scope.LOCAL ? "local " : "global ";
        return scope + index.name() + " (" + keys(index.partitionKey(), index.sortKey()) + ")";
    }

    private static String keys(List<KeyAttribute> partition, List<KeyAttribute> sort) {
        List<String> keys = new ArrayList<>();
        partition.forEach(key -> keys.add("partition " + key.name() + ":" + key.type()));
        sort.forEach(key -> keys.add("sort " + key.name() + ":" + key.type()));
        return String.join(", ", keys);
    }
}
