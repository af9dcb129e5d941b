package io.kvasir.router.dynamodb;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.kvasir.model.Bytes;
import io.kvasir.model.table.Table;
import io.kvasir.model.table.TableName;
import io.kvasir.router.dynamodb.error.DynamoDbErrorType;
import io.kvasir.router.dynamodb.error.DynamoDbException;
import io.kvasir.router.dynamodb.json.RequestReader;
import io.kvasir.router.dynamodb.json.Structure;
import io.kvasir.router.dynamodb.operation.BlockingOperation;
import io.kvasir.router.dynamodb.operation.CacheAge;
import io.kvasir.router.dynamodb.operation.Call;
import io.kvasir.router.dynamodb.operation.Core;
import io.kvasir.router.dynamodb.operation.Operation;
import io.kvasir.router.dynamodb.operation.table.ReplicaUpdates;
import io.kvasir.router.dynamodb.operation.table.ResourceArn;
import io.kvasir.router.region.MultiRegion;
import io.kvasir.routing.Guard;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The forwarding of calls about a replica's own settings to the region that they are signed for.
/// Terraform sends the calls for all regions to its one configured endpoint.
///
/// A forwarded request is the operation's name, a newline and its JSON. A response is a newline and
/// the JSON, or an error type, a newline and the message.
///
/// @param local the router's region
record RegionalCalls(Core core, MultiRegion regions, String local) {
    private static final Set<String> READS =
            Set.of("DescribeTable", "DescribeContinuousBackups", "ListTagsOfResource");
    private static final Set<String> WRITES =
            Set.of("UpdateContinuousBackups", "TagResource", "UntagResource");

    /// Returns the other region's response, or empty if the call is for this one.
    Optional<byte[]> forward(Structure request, Bytes body, Call call) {
        if (!isRegional(call.operation(), request) || call.region().get().equals(local)) {
            return Optional.empty();
        }
        Optional<Table> global =
                table(request, call).filter(table -> table.managed().isReplicated());
        if (global.isEmpty()) {
            return Optional.empty();
        }
        byte[] message = encode(call.operation(), new String(body.array(), UTF_8));
        try {
            return core.run(call, _ -> regions.forward(global.get(), call.region().get(), message))
                    .map(RegionalCalls::response);
        } catch (DynamoDbException e) {
            // An application that has failed over may still sign for the region that is down.
            if (call.operation().equals("DescribeTable") && e.error().type().status() >= 500) {
                return Optional.empty();
            }
            throw e;
        }
    }

    /// A change must not reach the wrong region just because the map lacks a new replica.
    private Optional<Table> table(Structure request, Call call) {
        try {
            return READS.contains(call.operation())
                    ? core.tables().cached(name(request))
                    : Optional.of(core.described(call, name(request)));
        } catch (DynamoDbException e) {
            if (e.error().type() != DynamoDbErrorType.RESOURCE_NOT_FOUND) {
                throw e;
            }
            return Optional.empty();
        }
    }

    /// @param table the only table that the other region is authorized for
    byte[] receive(
            TableName table, byte[] message, Function<String, @Nullable Operation> operations) {
        try {
            String[] parts = decode(message);
            if (operations.apply(parts[0]) instanceof BlockingOperation operation) {
                Structure request = RequestReader.read(parts[1].getBytes(UTF_8), operation.input());
                operation.checkConstraints(request);
                if (isRegional(operation.name(), request) && name(request).equals(table)) {
                    Call call =
                            new Call(
                                    "",
                                    "",
                                    operation.name(),
                                    new CacheAge(),
                                    Guard.NONE,
                                    () -> local);
                    return encode("", new String(operation.execute(request, call), UTF_8));
                }
            }
            throw DynamoDbException.validation(
                    "Only calls about the regional settings of table "
                            + table
                            + " can be forwarded");
        } catch (DynamoDbException e) {
            return encode(e.error().type().name(), e.error().message());
        }
    }

    private static boolean isRegional(String operation, Structure request) {
        return READS.contains(operation)
                || WRITES.contains(operation)
                || (operation.equals("UpdateTable")
                        && request.has("DeletionProtectionEnabled")
                        && !ReplicaUpdates.isAnyIn(request));
    }

    private static TableName name(Structure request) {
        return request.has("ResourceArn")
                ? ResourceArn.requireTable(request.text("ResourceArn", ""))
                : Core.name(request.text("TableName", ""));
    }

    private static byte[] response(byte[] message) {
        String[] parts = decode(message);
        if (!parts[0].isEmpty()) {
            throw DynamoDbException.of(
                    Stream.of(DynamoDbErrorType.values())
                            .filter(type -> type.name().equals(parts[0]))
                            .findFirst()
                            .orElse(DynamoDbErrorType.INTERNAL_SERVER_ERROR),
                    parts[1]);
        }
        return parts[1].getBytes(UTF_8);
    }

    private static byte[] encode(String head, String rest) {
        return (head + "\n" + rest).getBytes(UTF_8);
    }

    private static String[] decode(byte[] message) {
        String[] parts = new String(message, UTF_8).split("\n", 2);
        if (parts.length != 2) {
            throw DynamoDbException.serialization("The forwarded message is malformed");
        }
        return parts;
    }
}
