package io.kvasir.client;

import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.RequestFailure;
import io.kvasir.proto.v1.AddReplicaRequest;
import io.kvasir.proto.v1.CheckReplicasRequest;
import io.kvasir.proto.v1.CheckReplicasResponse;
import io.kvasir.proto.v1.ListReplicasRequest;
import io.kvasir.proto.v1.RegionsGrpc;
import io.kvasir.proto.v1.RemoveReplicaRequest;
import io.kvasir.proto.v1.ReplicasResponse;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;

/// The replicas of one global table, in the types of the gRPC protocol. A change returns once it is
/// accepted; [#list()] reports its progress. All methods throw [KvasirException] on failure.
///
/// ```java
/// client.replicas("Orders").add("eu-west-1");
/// ```
public final class TableReplicas {
    private static final int DIFFERENCES_MAX = 100;

    private final BlockingCalls calls;
    private final String table;

    TableReplicas(BlockingCalls calls, String table) {
        this.calls = calls;
        this.table = table;
    }

    /// Adds a multi-active replica in another region's cluster. It is `CREATING` until it has all
    /// items.
    public ReplicasResponse add(String region) {
        return add(List.of(region), false);
    }

    /// Makes the table strongly consistent, on a cluster that is stretched over these regions.
    public ReplicasResponse addStrong(List<String> regions) {
        return add(regions, true);
    }

    private ReplicasResponse add(List<String> regions, boolean strong) {
        return calls.call(
                RegionsGrpc.getAddReplicaMethod(),
                AddReplicaRequest.newBuilder()
                        .setTable(table)
                        .addAllRegions(regions)
                        .setStrong(strong)
                        .build());
    }

    /// Deletes the table in a region, once the other regions have all its writes.
    ///
    /// @param regions exactly one, unless the table is strongly consistent
    public ReplicasResponse remove(String... regions) {
        return remove(List.of(regions), false);
    }

    private ReplicasResponse remove(List<String> regions, boolean force) {
        return calls.call(
                RegionsGrpc.getRemoveReplicaMethod(),
                RemoveReplicaRequest.newBuilder()
                        .setTable(table)
                        .addAllRegions(regions)
                        .setForce(force)
                        .build());
    }

    /// Removes a region without contacting it. Its writes that reached no other region are lost.
    public ReplicasResponse removeLost(String region) {
        return remove(List.of(region), true);
    }

    /// Lists the replicas with their lag and conflicts; none if the table is not global.
    public ReplicasResponse list() {
        return calls.call(
                RegionsGrpc.getListReplicasMethod(),
                ListReplicasRequest.newBuilder().setTable(table).build());
    }

    /// Compares all items between the regions, while the table may be in use. Returns the total
    /// counts and the first 100 differences.
    public CheckReplicasResponse check() {
        return check(total -> {});
    }

    /// Like [#check()], and passes the totals so far to `progress` after each page.
    public CheckReplicasResponse check(Consumer<CheckReplicasResponse> progress) {
        CheckReplicasResponse total = CheckReplicasResponse.getDefaultInstance();
        do {
            CheckReplicasRequest request =
                    CheckReplicasRequest.newBuilder()
                            .setTable(table)
                            .setPosition(total.getNext())
                            .build();
            total = sum(total, calls.call(RegionsGrpc.getCheckReplicasMethod(), request));
            progress.accept(total);
        } while (!total.getNext().isEmpty());
        return total;
    }

    private CheckReplicasResponse sum(CheckReplicasResponse total, CheckReplicasResponse page) {
        if (total.getRegionsCount() > 0 && !total.getRegionsList().equals(page.getRegionsList())) {
            throw KvasirException.of(
                    RequestFailure.of(
                            ErrorCode.PRECONDITION_FAILED,
                            "the replicas of " + table + " changed during the check"));
        }
        return page.toBuilder()
                .setEqual(total.getEqual() + page.getEqual())
                .setInFlight(total.getInFlight() + page.getInFlight())
                .setDifferent(total.getDifferent() + page.getDifferent())
                .clearDifferences()
                .addAllDifferences(
                        Stream.concat(
                                        total.getDifferencesList().stream(),
                                        page.getDifferencesList().stream())
                                .limit(DIFFERENCES_MAX)
                                .toList())
                .build();
    }
}
