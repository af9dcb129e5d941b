package io.kvasir.router.grpc;

import io.grpc.stub.StreamObserver;
import io.kvasir.proto.v1.GroupsGrpc;
import io.kvasir.proto.v1.ListGroupsRequest;
import io.kvasir.proto.v1.ListGroupsResponse;
import io.kvasir.proto.v1.SettleChangesRequest;
import io.kvasir.proto.v1.SettleChangesResponse;
import io.kvasir.proto.v1.TakeChangesRequest;
import io.kvasir.proto.v1.TakeChangesResponse;
import io.kvasir.streams.group.GroupService;

/// The `kvasir.v1.Groups` service, for consumer groups of streams.
public final class GroupsService extends GroupsGrpc.GroupsImplBase {
    private final GroupService groups;
    private final CallDispatcher dispatcher;

    public GroupsService(GroupService groups, CallDispatcher dispatcher) {
        this.groups = groups;
        this.dispatcher = dispatcher;
    }

    @Override
    public void takeChanges(
            TakeChangesRequest request, StreamObserver<TakeChangesResponse> observer) {
        dispatcher.dispatch("TakeChanges", observer, caller -> groups.take(request, caller));
    }

    @Override
    public void settleChanges(
            SettleChangesRequest request, StreamObserver<SettleChangesResponse> observer) {
        dispatcher.dispatch("SettleChanges", observer, caller -> groups.settle(request, caller));
    }

    @Override
    public void listGroups(ListGroupsRequest request, StreamObserver<ListGroupsResponse> observer) {
        dispatcher.dispatch("ListGroups", observer, caller -> groups.list(request, caller));
    }
}
