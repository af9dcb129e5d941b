package io.kvasir.client;

import io.kvasir.client.transport.Retries.Kind;
import io.kvasir.proto.v1.GroupsGrpc;
import io.kvasir.proto.v1.ListGroupsRequest;
import java.time.Duration;
import java.util.List;

/// A consumer group and its progress in a table's stream.
///
/// @param lag the age of the oldest retained change that the group has not acknowledged; zero if
///   there is none
/// @param shardsBehind the number of shards with such changes
/// @param batchesLeased the number of batches that members are processing
/// @param hasGap whether changes may have passed their retention period unread
public record GroupDescription(
        String name, Duration lag, int shardsBehind, int batchesLeased, boolean hasGap) {
    static List<GroupDescription> list(BlockingCalls calls, String table) {
        ListGroupsRequest request = ListGroupsRequest.newBuilder().setTable(table).build();
        return calls
                .call(GroupsGrpc.getListGroupsMethod(), request, Kind.READ)
                .getGroupsList()
                .stream()
                .map(group ->
                        new GroupDescription(
                                group.getName(),
                                Duration.ofMillis(group.getLagMs()),
                                group.getShardsBehind(),
                                group.getBatchesLeased(),
                                group.getGap()))
                .toList();
    }
}
