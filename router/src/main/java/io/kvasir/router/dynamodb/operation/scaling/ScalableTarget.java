package io.kvasir.router.dynamodb.operation.scaling;

import io.kvasir.model.error.ErrorText;
import io.kvasir.model.table.AutoScaling;
import io.kvasir.model.table.Index;
import io.kvasir.model.table.Table;
import io.kvasir.model.table.TableChange;
import io.kvasir.model.table.TableName;
import io.kvasir.model.table.ThroughputChange;
import io.kvasir.model.table.ThroughputSettings;
import io.kvasir.router.dynamodb.error.DynamoDbException;
import io.kvasir.router.dynamodb.json.Structure;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// The reads or the writes of a table or global index.
record ScalableTarget(TableName table, Optional<String> index, boolean isReads) {
    private static final Pattern RESOURCE_ID =
            Pattern.compile("table/([\\w.-]{3,255})(?:/index/([\\w.-]{3,255}))?");

    /// Parses `ResourceId` and `ScalableDimension`.
    static ScalableTarget of(Structure request) {
        String id = request.text("ResourceId", "");
        String dimension = request.text("ScalableDimension", "");
        return ofResource(id).stream()
                .filter(target -> target.dimension().equals(dimension))
                .findFirst()
                .orElseThrow(() ->
                        DynamoDbException.validation(
                                "Unsupported service namespace, resource type or scalable dimension: "
                                        + dimension
                                        + " of "
                                        + ErrorText.value(id)));
    }

    /// Returns both targets of a resource, or none if its ID is malformed.
    static List<ScalableTarget> ofResource(String id) {
        Matcher parts = RESOURCE_ID.matcher(id);
        return parts.matches()
                ? both(new TableName(parts.group(1)), Optional.ofNullable(parts.group(2)))
                : List.of();
    }

    static Stream<ScalableTarget> ofTable(Table table) {
        return Stream.concat(
                        Stream.of(Optional.<String>empty()),
                        table.indexes().stream().map(index -> Optional.of(index.name())))
                .flatMap(index -> both(table.name(), index).stream());
    }

    private static List<ScalableTarget> both(TableName table, Optional<String> index) {
        return List.of(
                new ScalableTarget(table, index, true), new ScalableTarget(table, index, false));
    }

    String resourceId() {
        return "table/" + table + index.map("/index/"::concat).orElse("");
    }

    String dimension() {
        return "dynamodb:" + (index.isPresent() ? "index:" : "table:") + kind() + "CapacityUnits";
    }

    /// The only metric that this target's policy can track.
    String metric() {
        return "DynamoDB" + kind() + "CapacityUtilization";
    }

    private String kind() {
        return isReads ? "Read" : "Write";
    }

    /// Identifies the target in pages and messages.
    String key() {
        return resourceId() + " " + dimension();
    }

    /// Returns the target's setting, or empty if the table has no such global index.
    Optional<AutoScaling> in(Table described) {
        Optional<ThroughputSettings> settings =
                index.isEmpty()
                        ? Optional.of(described.settings().throughput())
                        : index.flatMap(described::index)
                                .filter(Index::isGlobal)
                                .map(Index::throughput);
        return settings.map(each -> isReads ? each.readScaling() : each.writeScaling());
    }

    TableChange change(AutoScaling scaling) {
        ThroughputChange change = ThroughputChange.of(index);
        return TableChange.builder()
                .throughput(
                        isReads
                                ? change.withReadScaling(scaling)
                                : change.withWriteScaling(scaling))
                .build();
    }
}
