package io.kvasir.replication.ratis.transport;

import io.kvasir.model.cluster.DiskPressure;
import io.kvasir.replication.LocalDisk;
import io.kvasir.replication.SnapshotProgress;
import io.kvasir.replication.progress.FollowerReport;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotResult;
import org.apache.ratis.proto.RaftProtos.RaftRpcReplyProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.thirdparty.com.google.protobuf.Message;
import org.apache.ratis.thirdparty.com.google.protobuf.MessageLite;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.util.ProtoUtils;
import org.jspecify.annotations.Nullable;

/// A call that adds a [FollowerReport] to the responses to appends, heartbeats and snapshot
/// notifications.
public final class ReportingCall<Q, A> extends SimpleForwardingServerCall<Q, A> {
    private final LocalDisk disk;
    private final Function<RaftGroupId, @Nullable SnapshotProgress> snapshots;

    public ReportingCall(
            ServerCall<Q, A> call,
            LocalDisk disk,
            Function<RaftGroupId, @Nullable SnapshotProgress> snapshots) {
        super(call);
        this.disk = disk;
        this.snapshots = snapshots;
    }

    @Override
    @SuppressWarnings("unchecked") // `marked` keeps the type
    public void sendMessage(A message) {
        DiskPressure pressure = disk.pressure();
        FollowerReport ofDisk =
                pressure.isAtLeast(DiskPressure.FULL)
                        ? new FollowerReport(pressure, disk.freeBytes(), null)
                        : FollowerReport.NONE;
        super.sendMessage((A) marked(message, ofDisk));
    }

    private Object marked(Object message, FollowerReport ofDisk) {
        return switch (message) {
            case AppendEntriesReplyProto reply ->
                    reply.getResult() == AppendEntriesReplyProto.AppendResult.INCONSISTENCY
                            ? withSnapshot(reply, reply.getServerReply(), ofDisk)
                            : ExtensionFields.with(reply, ofDisk);
            case InstallSnapshotReplyProto reply ->
                    reply.getResult() == InstallSnapshotResult.IN_PROGRESS
                            ? withSnapshot(reply, reply.getServerReply(), ofDisk)
                            : ExtensionFields.with(reply, ofDisk);
            case Numbered<?> one ->
                    new Numbered<>(one.number(), (MessageLite) marked(one.message(), ofDisk));
            case List<?> all -> {
                List<Object> marked = new ArrayList<>(all);
                marked.replaceAll(each -> marked(each, ofDisk));
                yield marked;
            }
            default -> message;
        };
    }

    private Message withSnapshot(Message reply, RaftRpcReplyProto header, FollowerReport ofDisk) {
        SnapshotProgress snapshot =
                header.hasRaftGroupId()
                        ? snapshots.apply(ProtoUtils.toRaftGroupId(header.getRaftGroupId()))
                        : null;
        return ExtensionFields.with(
                reply, new FollowerReport(ofDisk.disk(), ofDisk.freeBytes(), snapshot));
    }
}
