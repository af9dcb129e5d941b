package io.kvasir.router.dynamodb.operation.table;

import static io.kvasir.router.dynamodb.shape.Shape.listOf;
import static io.kvasir.router.dynamodb.shape.Shape.oneOf;
import static io.kvasir.router.dynamodb.shape.Shape.structure;
import static io.kvasir.router.dynamodb.shape.Shape.text;
import static io.kvasir.router.dynamodb.shape.Shape.wholeLong;

import io.kvasir.jobs.region.GlobalTables;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.table.Table;
import io.kvasir.model.table.TableName;
import io.kvasir.router.dynamodb.error.DynamoDbException;
import io.kvasir.router.dynamodb.json.Structure;
import io.kvasir.router.dynamodb.operation.Call;
import io.kvasir.router.dynamodb.operation.Core;
import io.kvasir.router.dynamodb.shape.Shape;
import io.kvasir.router.dynamodb.shape.Shapes;
import io.kvasir.router.region.MultiRegion;
import io.kvasir.router.strong.StrongTables;
import io.kvasir.routing.Caller;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/// The parts of UpdateTable and DeleteTable that concern the replicas of global tables. Terraform's
/// provider depends on the wording of several errors.
public final class ReplicaUpdates {
    private static final String REPLICAS = "ReplicaUpdates";
    private static final String WITNESSES = "GlobalTableWitnessUpdates";
    private static final String CONSISTENCY = "MultiRegionConsistency";
    private static final String PROTECTION = "DisassociationProtectionEnabled";
    private static final String REGION = "RegionName";
    private static final List<String> MEMBERS =
            List.of(REPLICAS, WITNESSES, CONSISTENCY, PROTECTION);

    private final Core core;
    private final MultiRegion regions;
    private final StrongTables strong;
    private final String local;

    /// @param local the router's region
    public ReplicaUpdates(Core core, MultiRegion regions, StrongTables strong, String local) {
        this.core = core;
        this.regions = regions;
        this.strong = strong;
        this.local = local;
    }

    static Shape.Structure addedTo(Shape.Structure input) {
        Shape replica =
                structure("ReplicationGroupUpdate")
                        .with("Create", withOverrides(action("CreateReplication")))
                        .with("Update", withOverrides(action("UpdateReplication")))
                        .with("Delete", action("DeleteReplication"))
                        .with(
                                "Disassociate",
                                structure("DisassociateReplicationGroupMemberAction"));
        Shape witness =
                structure("GlobalTableWitnessGroupUpdate")
                        .with("Create", action("CreateGlobalTableWitness"))
                        .with("Delete", action("DeleteGlobalTableWitness"));
        return input.with(REPLICAS, listOf(replica, 1, -1))
                .with(CONSISTENCY, oneOf("EVENTUAL", "STRONG"))
                .with(WITNESSES, listOf(witness, 1, 1))
                .with(PROTECTION, Shape.flag());
    }

    private static Shape.Structure action(String name) {
        return structure(name + "GroupMemberAction").require(REGION, text());
    }

    private static Shape withOverrides(Shape.Structure action) {
        Shape index =
                withThroughput(
                        structure("ReplicaGlobalSecondaryIndex")
                                .require("IndexName", Shapes.INDEX));
        return withThroughput(action)
                .with("KMSMasterKeyId", text())
                .with("GlobalSecondaryIndexes", listOf(index, 1, -1))
                .with("TableClassOverride", Shapes.TABLE_CLASS);
    }

    private static Shape.Structure withThroughput(Shape.Structure shape) {
        return shape.with(
                        "ProvisionedThroughputOverride",
                        structure("ProvisionedThroughputOverride")
                                .with("ReadCapacityUnits", wholeLong(1)))
                .with(
                        "OnDemandThroughputOverride",
                        structure("OnDemandThroughputOverride")
                                .with("MaxReadRequestUnits", wholeLong(Long.MIN_VALUE)));
    }

    static boolean isAnyIn(Structure request) {
        return MEMBERS.stream().anyMatch(request::has);
    }

    /// Applies a request for which [#isAnyIn] holds.
    Table apply(Structure request, Call call) {
        if (request.has(PROTECTION)) {
            throw invalid(PROTECTION + " is not yet supported");
        }
        if (request.structures(REPLICAS).stream().anyMatch(update -> update.has("Disassociate"))) {
            throw invalid("Disassociate of ReplicaUpdates is not yet supported");
        }
        if (request.names().stream()
                .anyMatch(name ->
                        !MEMBERS.contains(name)
                                && !List.of("TableName", "AttributeDefinitions").contains(name))) {
            throw invalid("Replica modification must be the only operation in the request");
        }
        List<String> created = named(request, REPLICAS, "Create");
        List<String> witnesses = named(request, WITNESSES, "Create");
        List<String> deleted =
                Stream.of(REPLICAS, WITNESSES)
                        .flatMap(list -> named(request, list, "Delete").stream())
                        .toList();
        if (!named(request, REPLICAS, "Update").isEmpty()) {
            throw invalid(
                    "There are no actions specified in the Replica Update Action of the request");
        }
        if (created.isEmpty() == deleted.isEmpty() || (created.isEmpty() && !witnesses.isEmpty())) {
            throw invalid("ReplicaUpdates must either create or delete replicas");
        }
        boolean isStrong = request.text(CONSISTENCY, "").equals("STRONG");
        if (!isStrong && !witnesses.isEmpty()) {
            throw invalid(
                    "MultiRegionConsistency must be set as STRONG when GlobalTableWitnessUpdates parameter is present");
        }
        Table table = core.described(call, Core.name(request.text("TableName", "")));
        return core.run(
                call,
                by -> {
                    if (created.isEmpty()) {
                        return remove(table, deleted, by);
                    }
                    return isStrong
                            ? strong.add(table.name(), created, witnesses, by)
                            : add(table, onlyOther(created));
                });
    }

    /// Returns the regions of one kind of action.
    private static List<String> named(Structure request, String list, String kind) {
        List<Structure> actions =
                request.structures(list).stream()
                        .flatMap(update -> Stream.ofNullable(update.structure(kind)))
                        .toList();
        actions.forEach(ReplicaUpdates::requireNoOverrides);
        return actions.stream().map(action -> action.text(REGION, "")).toList();
    }

    private static void requireNoOverrides(Structure action) {
        for (String name : action.names()) {
            if (name.equals("GlobalSecondaryIndexes")) {
                action.structures(name).forEach(ReplicaUpdates::requireNoOverrides);
            } else if (!name.equals(REGION) && !name.equals("IndexName")) {
                throw invalid(name + " of a replica is not yet supported");
            }
        }
    }

    private Table add(Table table, String region) {
        try {
            return regions.tables().addStreamingReplica(table.name(), region);
        } catch (RequestFailedException e) {
            // Terraform would retry a ResourceInUseException for half an hour.
            throw e.code() == ErrorCode.TABLE_ALREADY_EXISTS
                    ? invalid(
                            "Region " + region + " has another table with the name " + table.name())
                    : e;
        }
    }

    private Table remove(Table table, List<String> deleted, Caller caller) {
        if (!table.managed().strongReplicas().isEmpty()) {
            return strong.remove(table.name(), deleted, caller);
        }
        if (deleted.stream()
                .noneMatch(region ->
                        region.equals(local) || GlobalTables.route(table, region).isPresent())) {
            throw DynamoDbException.validation(
                    "Replica specified in the Replica Update or Replica Delete action of the request was not found.");
        }
        return regions.tables().removeReplica(table.name(), onlyOther(deleted), false);
    }

    private String onlyOther(List<String> named) {
        if (named.size() > 1) {
            throw invalid("Eventually consistent replicas are created and deleted one per request");
        }
        if (named.contains(local)) {
            throw DynamoDbException.validation(
                    "Cannot add, delete, or update the local region through ReplicaUpdates. Use CreateTable, DeleteTable, or UpdateTable as required.");
        }
        return named.getFirst();
    }

    /// Sets the deletion protection of a strong table's replica; empty if the request is about the
    /// table itself.
    Optional<Table> protect(Table table, Structure request, Call call) {
        String member = "DeletionProtectionEnabled";
        return StrongTables.awayFromHome(table, call.region().get())
                .filter(_ -> request.has(member))
                .map(replica -> {
                    if (!request.names().equals(Set.of("TableName", member))) {
                        throw invalid(
                                member + " of a replica must be the only change in the request");
                    }
                    return core.run(
                            call, by -> strong.protect(table, replica, request.flag(member), by));
                });
    }

    /// Deletes a table or, if it is a multi-active global table, only its local replica. A request
    /// that is signed for another replica's region is rejected, because its caller means that one.
    Table delete(Table table, Call call) {
        TableName name = table.name();
        if (!table.managed().isReplicated()) {
            return core.awaitTable(call, name, by -> core.tables().delete(name, by));
        }
        String signed = call.region().get();
        if (GlobalTables.route(table, signed).isPresent()) {
            throw DynamoDbException.validation(
                    "The request is signed for the replica in %s, but this endpoint serves %s. Sign it for %s, or delete that replica through ReplicaUpdates."
                            .formatted(signed, local, local));
        }
        return core.run(call, by -> regions.tables().deleteTable(name, by));
    }

    private static DynamoDbException invalid(String message) {
        return DynamoDbException.validation(AttributeValue.INVALID + message);
    }
}
