package io.kvasir.router.dynamodb.operation.table;

import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.table.Capacity;
import io.kvasir.model.table.ThroughputChange;
import io.kvasir.model.table.ThroughputSettings;
import io.kvasir.model.table.WarmThroughput;
import io.kvasir.router.dynamodb.error.DynamoDbException;
import io.kvasir.router.dynamodb.json.JsonReply;
import io.kvasir.router.dynamodb.json.Structure;
import java.io.IOException;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// A parser and writer for the `WarmThroughput` of a table or GSI, with DynamoDB's errors.
final class WarmThroughputs {
    static final String MEMBER = "WarmThroughput";

    private static final String BELOW_ON_DEMAND =
            "initial throughput for OnDemand. See: https://docs.aws.amazon.com/amazondynamodb/latest/developerguide/on-demand-capacity-mode.html#on-demand-capacity-mode-initial";
    private static final String BELOW_CURRENT =
            "current WarmThroughput, decreasing WarmThroughput is not supported";

    private WarmThroughputs() {}

    /// Returns the settings of a new table or index.
    ///
    /// @param owner the request, or its definition of an index
    static ThroughputSettings ofNew(Structure owner, Capacity capacity) {
        return ThroughputSettings.DEFAULT.with(
                parse(
                        owner,
                        WarmThroughput.NONE.effective(capacity),
                        kind ->
                                capacity instanceof Capacity.OnDemand
                                        ? BELOW_ON_DEMAND
                                        : kind + "CapacityUnits of ProvisionedThroughput"));
    }

    /// Returns the change of an existing table or index, or empty if the request names none.
    ///
    /// @param owner the request, or its update of an index
    static Optional<ThroughputChange> ofUpdated(Structure owner, WarmThroughput present) {
        WarmThroughput wanted = parse(owner, present, _ -> BELOW_CURRENT);
        return wanted.equals(WarmThroughput.NONE)
                ? Optional.empty()
                : Optional.of(
                        ThroughputChange.of(Optional.ofNullable(owner.text("IndexName")))
                                .withWarm(wanted));
    }

    /// @param floorName describes the floor, given `Read` or `Write`
    private static WarmThroughput parse(
            Structure owner, WarmThroughput floor, UnaryOperator<String> floorName) {
        return new WarmThroughput(
                units(owner, "Read", floor.readUnits(), floorName),
                units(owner, "Write", floor.writeUnits(), floorName));
    }

    private static long units(
            Structure owner, String kind, long floor, UnaryOperator<String> floorName) {
        String member = kind + "UnitsPerSecond";
        @Nullable Structure warm = owner.structure(MEMBER);
        if (warm == null || !warm.has(member)) {
            return 0;
        }
        Throughputs.checkBound(warm, member);
        long units = Throughputs.units(warm, member);
        if (units < floor) {
            String subject = owner.has("IndexName") ? "index " + owner.text("IndexName") : "table";
            throw DynamoDbException.validation(
                    AttributeValue.INVALID
                            + "Requested "
                            + member
                            + " for WarmThroughput for "
                            + subject
                            + " is lower than "
                            + floorName.apply(kind));
        }
        return units;
    }

    static void write(JsonReply reply, WarmThroughput warm, String status) throws IOException {
        reply.startObject(MEMBER);
        reply.whole("ReadUnitsPerSecond", warm.readUnits());
        reply.whole("WriteUnitsPerSecond", warm.writeUnits());
        reply.text("Status", status);
        reply.endObject();
    }
}
