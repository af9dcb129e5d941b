package io.kvasir.router.dynamodb;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.InvalidProtocolBufferException;
import io.kvasir.jobs.region.GlobalTables;
import io.kvasir.model.Bytes;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.model.table.Table;
import io.kvasir.model.table.TableName;
import io.kvasir.model.table.managed.ManagedState;
import io.kvasir.proto.ClusterCodec;
import io.kvasir.router.access.ReplicaAccess;
import io.kvasir.router.access.RequestGuard;
import io.kvasir.router.dynamodb.error.DynamoDbErrorType;
import io.kvasir.router.dynamodb.error.DynamoDbException;
import io.kvasir.router.dynamodb.json.RequestReader;
import io.kvasir.router.dynamodb.json.Structure;
import io.kvasir.router.dynamodb.operation.ApiOperation;
import io.kvasir.router.dynamodb.operation.CacheAge;
import io.kvasir.router.dynamodb.operation.Call;
import io.kvasir.router.dynamodb.operation.Core;
import io.kvasir.router.dynamodb.operation.Forwarding;
import io.kvasir.router.dynamodb.operation.resource.ResourceArn;
import io.kvasir.router.region.MultiRegion;
import io.kvasir.routing.Guard;
import io.kvasir.routing.limit.Allowance;
import java.util.Base64;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The forwarding of calls about a replica's own settings to the region that they are signed for.
/// Terraform sends the calls for all regions to its one configured endpoint.
///
/// A forwarded request is the operation's name, a newline and its JSON. The other region returns a
/// [ForwardedResponse].
///
/// Only the first region knows the caller, so it authorizes the call, with the tags and policies
/// that it reads from the other region.
///
/// @param local the router's region
record RegionalCalls(Core core, MultiRegion regions, String local) {
    /// Its response is the `kvasir.v1.Table` in Base64.
    private static final String GET_REPLICA = ReplicaAccess.GET_REPLICA;

    /// Authorizes a call for another region, and returns its response. Empty if the call is for
    /// this region, which has to authorize it.
    Optional<byte[]> forward(ApiOperation operation, Structure request, Bytes body, Call call) {
        Forwarding forwarding = operation.forwarding().apply(request);
        if (forwarding == Forwarding.NONE || call.region().get().equals(local)) {
            return Optional.empty();
        }
        Optional<Table> global =
                table(forwarding, request, call)
                        .filter(table ->
                                GlobalTables.route(table, call.region().get()).isPresent());
        if (global.isEmpty()) {
            return Optional.empty();
        }
        Table table = global.get();
        try {
            if (call.guard() instanceof RequestGuard guard) {
                operation.authorize(
                        request,
                        guard.inRegion(
                                call.region().get(),
                                () -> replica(table, operation, request, call, guard)));
            }
            core.requireScope(call, request, call.region().get());
            return Optional.of(
                    send(table, call, operation.name(), new String(body.array(), UTF_8))
                            .contentOrThrow()
                            .getBytes(UTF_8));
        } catch (DynamoDbException e) {
            if (fallsBack(operation, request, e)) {
                return Optional.empty();
            }
            throw e;
        }
    }

    /// Checks the ARNs of a call that is not forwarded.
    void requireLocal(Structure request, Call call) {
        core.requireScope(call, request, local);
    }

    /// Reads the replica that a call is for.
    private Table replica(
            Table table, ApiOperation operation, Structure request, Call call, RequestGuard guard) {
        try {
            ForwardedResponse response = send(table, call, GET_REPLICA, "");
            if (response instanceof ForwardedResponse.NotForwardable) {
                // The other region runs a version without GET_REPLICA.
                return table;
            }
            return parse(response.contentOrThrow());
        } catch (DynamoDbException e) {
            if (!fallsBack(operation, request, e)) {
                // Only a permitted caller may learn of the failure.
                operation.authorize(request, guard.inRegion(call.region().get(), () -> table));
            }
            throw e;
        }
    }

    /// Reads a table's replica from another region; empty if that has none.
    ///
    /// @throws RequestFailedException if the region cannot tell
    static Optional<Table> replica(MultiRegion regions, Table table, String region, String action) {
        try {
            return regions.forward(table, region, encode(GET_REPLICA, action))
                    .map(response -> parse(ForwardedResponse.decode(response).contentOrThrow()));
        } catch (DynamoDbException e) {
            throw new RequestFailedException(
                    ErrorCode.UNAVAILABLE, "region " + region + ": " + e.error().message());
        } catch (RequestFailedException e) {
            if (e.code() != ErrorCode.TABLE_NOT_FOUND) {
                throw e;
            }
            return Optional.empty();
        }
    }

    private static Table parse(String replica) {
        try {
            return ClusterCodec.fromWire(
                    io.kvasir.proto.v1.Table.parseFrom(Base64.getDecoder().decode(replica)));
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException("another region sent a malformed table", e);
        }
    }

    private static boolean fallsBack(
            ApiOperation operation, Structure request, DynamoDbException e) {
        return operation.forwarding().apply(request) == Forwarding.READ_WITH_FALLBACK
                && e.error().type().status() >= 500;
    }

    private ForwardedResponse send(Table table, Call call, String operation, String json) {
        return ForwardedResponse.decode(
                core.run(
                                call,
                                _ ->
                                        regions.forward(
                                                table,
                                                call.region().get(),
                                                encode(operation, json)))
                        .orElseThrow());
    }

    /// Changing a regional setting of a strongly consistent table also needs the permission for
    /// that region.
    void authorizeStrongReplica(
            ApiOperation operation, Structure request, Call call, RequestGuard guard) {
        Forwarding forwarding = operation.forwarding().apply(request);
        if (forwarding != Forwarding.WRITE_ALWAYS_REGIONAL || call.region().get().equals(local)) {
            return;
        }
        String region = call.region().get();
        table(forwarding, request, call)
                .filter(table ->
                        table.managed().strongReplicas().stream()
                                .anyMatch(replica -> replica.region().equals(region)))
                .ifPresent(
                        table -> operation.authorize(request, guard.inRegion(region, () -> table)));
    }

    /// Returns the request's table. A read uses the cached map. A change calls the control plane:
    /// the map may lack a new replica, and the change would then be applied in the wrong region.
    private Optional<Table> table(Forwarding forwarding, Structure request, Call call) {
        try {
            return forwarding.isRead()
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
            TableName table, byte[] message, Function<String, @Nullable ApiOperation> operations) {
        return serve(table, message, operations).encode();
    }

    private ForwardedResponse serve(
            TableName table, byte[] message, Function<String, @Nullable ApiOperation> operations) {
        try {
            String[] parts = decode(message);
            Call call =
                    new Call(
                            "",
                            "",
                            parts[0],
                            new CacheAge(),
                            Guard.NONE,
                            () -> local,
                            () -> false,
                            Allowance.UNLIMITED);
            if (parts[0].equals(GET_REPLICA)) {
                Table replica = core.described(call, table).with(ManagedState.NONE);
                return new ForwardedResponse.Served(
                        Base64.getEncoder()
                                .encodeToString(ClusterCodec.toWire(replica).toByteArray()));
            }
            @Nullable ApiOperation operation = operations.apply(parts[0]);
            if (operation != null && operation.blocks()) {
                Structure request = RequestReader.read(parts[1].getBytes(UTF_8), operation.input());
                operation.constraints().accept(request);
                if (operation.forwarding().apply(request) != Forwarding.NONE
                        && name(request).equals(table)) {
                    byte[] response = operation.handler().handle(request, call).join();
                    return new ForwardedResponse.Served(new String(response, UTF_8));
                }
            }
            return ForwardedResponse.NotForwardable.of(table);
        } catch (DynamoDbException e) {
            return new ForwardedResponse.Failed(e.error().type(), e.error().message());
        }
    }

    private static TableName name(Structure request) {
        return request.has("ResourceArn")
                ? ResourceArn.requireTable(request.text("ResourceArn", ""))
                : Core.name(request.text("TableName", ""));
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
