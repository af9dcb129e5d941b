package io.kvasir.router.strong;

import io.kvasir.model.error.ErrorText;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.table.Table;
import io.kvasir.model.table.TableName;
import io.kvasir.model.table.managed.StrongReplica;
import io.kvasir.model.table.managed.StrongReplica.Role;
import io.kvasir.proto.v1.DescribeZonesRequest;
import io.kvasir.proto.v1.MaintenanceGrpc;
import io.kvasir.proto.v1.TableReplica;
import io.kvasir.routing.Caller;
import io.kvasir.routing.DataPlane;
import io.kvasir.routing.ManagedTables;
import io.kvasir.routing.RoutingCore;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/// The facade of strongly consistent global tables. A stretched cluster places a replica of every
/// partition in each region, so a table becomes global by recording its regions.
///
/// Methods block, and throw `RequestFailedException` or `InvalidArgumentException`.
public final class StrongTables {
    private static final int REGIONS = 3;

    private final RoutingCore core;
    private final ManagedTables managed;

    public StrongTables(RoutingCore core) {
        this.core = core;
        this.managed = new ManagedTables(core);
    }

    /// Makes a table global. The request names two of the cluster's three regions, and the third
    /// becomes the table's home.
    public Table add(TableName name, List<String> replicas, List<String> witnesses, Caller caller) {
        List<String> regions = regions(caller);
        List<String> added = Stream.concat(replicas.stream(), witnesses.stream()).toList();
        if (added.size() != REGIONS - 1
                || Set.copyOf(added).size() != added.size()
                || !regions.containsAll(added)) {
            throw new InvalidArgumentException(
                    "A strongly consistent table needs two more regions out of "
                            + regions
                            + ", of which one may be a witness; the request names "
                            + ErrorText.value(added.toString()));
        }
        Table table = DataPlane.await(core.tables().describe(name, caller));
        List<StrongReplica> wanted =
                regions.stream()
                        .sorted()
                        .map(region -> new StrongReplica(region, role(region, replicas, witnesses)))
                        .toList();
        if (StrongReplica.withoutStatus(table.managed().strongReplicas()).equals(wanted)) {
            // A retry after a lost response.
            return table;
        }
        if (!table.managed().strongReplicas().isEmpty()) {
            throw new InvalidArgumentException(
                    "Table " + name + " is already strongly consistent in " + regions);
        }
        return managed.setStrongReplicas(table, wanted, caller);
    }

    private List<String> regions(Caller caller) {
        List<String> regions =
                DataPlane.await(
                                core.controlPlane()
                                        .call(
                                                MaintenanceGrpc.getDescribeZonesMethod(),
                                                DescribeZonesRequest.getDefaultInstance(),
                                                false,
                                                caller.deadline()))
                        .getRegionsList();
        if (regions.size() != REGIONS) {
            throw new InvalidArgumentException(
                    "Strongly consistent tables require a cluster that is stretched over three regions; set `regions` on the control planes");
        }
        return regions;
    }

    private static Role role(String region, List<String> replicas, List<String> witnesses) {
        if (replicas.contains(region)) {
            return Role.REPLICA;
        }
        return witnesses.contains(region) ? Role.WITNESS : Role.HOME;
    }

    /// Makes it an ordinary table again. Its items and recovery stay.
    public Table remove(TableName name, List<String> regions, Caller caller) {
        Table table = DataPlane.await(core.tables().describe(name, caller));
        List<StrongReplica> all = table.managed().strongReplicas();
        List<StrongReplica> removed =
                all.stream().filter(each -> regions.contains(each.region())).toList();
        if (regions.size() != REGIONS - 1 || removed.size() != regions.size()) {
            throw new InvalidArgumentException(
                    "A strongly consistent table cannot continue in two regions; remove two out of "
                            + all.stream().map(StrongReplica::region).toList()
                            + " in one request");
        }
        for (StrongReplica replica : removed) {
            if (isProtected(table, replica.region())) {
                throw new InvalidArgumentException(
                        "The replica in "
                                + replica.region()
                                + " is protected against deletion. Disable deletion protection first.");
            }
        }
        return managed.setStrongReplicas(table, List.of(), caller);
    }

    /// The table's regions as `ListReplicas` reports them; empty unless it is strongly consistent.
    public static List<TableReplica> replicas(Table table, String local) {
        return table.managed().strongReplicas().stream()
                .map(each -> describe(each).setLocal(each.region().equals(local)).build())
                .toList();
    }

    private static TableReplica.Builder describe(StrongReplica replica) {
        int missingPercent = replica.status().missingPercent();
        TableReplica.Builder described =
                TableReplica.newBuilder()
                        .setRegion(replica.region())
                        .setError(replica.status().error());
        return missingPercent == 0
                ? described.setState(TableReplica.State.ACTIVE)
                : described
                        .setState(TableReplica.State.CREATING)
                        .setScanPercent(100 - missingPercent);
    }

    /// The replica that a caller in a region addresses: that region's, or else the home.
    public static Optional<StrongReplica> addressed(Table table, String region) {
        List<StrongReplica> all = table.managed().strongReplicas();
        return Stream.concat(
                        all.stream().filter(each -> each.region().equals(region)),
                        all.stream().filter(each -> each.role() == Role.HOME))
                .findFirst();
    }

    /// The addressed replica, unless it is the home, whose settings are those of the table.
    public static Optional<StrongReplica> awayFromHome(Table table, String region) {
        return addressed(table, region).filter(each -> each.role() != Role.HOME);
    }

    /// Whether a caller in the region sees deletion protection on any table.
    public static boolean isProtected(Table table, String region) {
        return awayFromHome(table, region)
                .map(StrongReplica::deletionProtection)
                .orElse(table.settings().deletionProtection());
    }

    public Table protect(Table table, StrongReplica replica, boolean enabled, Caller caller) {
        var changed =
                new StrongReplica(replica.region(), replica.role(), replica.recovery(), enabled);
        return managed.setStrongReplicas(
                table,
                table.managed().strongReplicas().stream()
                        .map(each -> each.equals(replica) ? changed : each)
                        .toList(),
                caller);
    }

    /// Whether a caller in the region sees recovery on any table. Recovery that no region
    /// requested, as after a gRPC call, counts as the home's.
    public static boolean hasRecovery(Table table, String region) {
        boolean isClaimed =
                table.managed().strongReplicas().stream().anyMatch(StrongReplica::recovery);
        return table.managed().recovery().isPresent()
                && addressed(table, region)
                        .map(each -> isClaimed ? each.recovery() : each.role() == Role.HOME)
                        .orElse(true);
    }

    /// Records whether a region wants recovery. Terraform switches it off in each new replica,
    /// which must not stop the one archive of all regions.
    ///
    /// @return whether any region wants it now
    public boolean requestRecovery(Table table, String region, boolean enabled, Caller caller) {
        StrongReplica own = addressed(table, region).orElseThrow();
        List<StrongReplica> wanted =
                table.managed().strongReplicas().stream()
                        .map(each ->
                                new StrongReplica(
                                        each.region(),
                                        each.role(),
                                        each.equals(own)
                                                ? enabled
                                                : hasRecovery(table, each.region()),
                                        each.deletionProtection()))
                        .toList();
        managed.setStrongReplicas(table, wanted, caller);
        return wanted.stream().anyMatch(StrongReplica::recovery);
    }
}
