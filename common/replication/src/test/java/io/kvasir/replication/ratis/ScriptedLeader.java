package io.kvasir.replication.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.replication.GroupId;
import io.kvasir.replication.LogPosition;
import io.kvasir.replication.Member;
import io.kvasir.replication.ratis.convert.RatisNames;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotResult;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.io.grpc.CallOptions;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor;
import org.apache.ratis.thirdparty.io.grpc.StatusException;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyChannelBuilder;
import org.apache.ratis.thirdparty.io.grpc.stub.ClientCalls;
import org.apache.ratis.util.ProtoUtils;

/// A leader whose messages a test writes itself, and sends to a real replica over the network.
record ScriptedLeader(GroupId group, Member self, long term) {
    /// Equal for equal indexes, as a real leader's repeated entries are.
    LogEntryProto write(long index) {
        var body =
                StateMachineLogEntryProto.newBuilder()
                        .setClientId(ClientId.valueOf(new UUID(term, term)).toByteString())
                        .setLogData(ByteString.copyFromUtf8("w" + index));
        return LogEntryProto.newBuilder()
                .setTerm(term)
                .setIndex(index)
                .setStateMachineLogEntry(body)
                .build();
    }

    /// @param old empty unless the configuration is joint
    LogEntryProto configuration(long index, List<Member> members, List<Member> old) {
        var body =
                RaftConfigurationProto.newBuilder()
                        .addAllPeers(ProtoUtils.toRaftPeerProtos(RatisNames.peers(members)))
                        .addAllOldPeers(ProtoUtils.toRaftPeerProtos(RatisNames.peers(old)));
        return LogEntryProto.newBuilder()
                .setTerm(term)
                .setIndex(index)
                .setConfigurationEntry(body)
                .build();
    }

    /// Sends entries that must be accepted, and commits none of them.
    void append(TestCluster.Node to, LogPosition previous, LogEntryProto... entries) {
        var request =
                AppendEntriesRequestProto.newBuilder()
                        .setServerRequest(header(to))
                        .setLeaderTerm(term)
                        .setLeaderCommit(-1)
                        .addAllEntries(List.of(entries));
        if (previous.term() > 0) {
            request.setPreviousLog(TermIndex.valueOf(previous.term(), previous.index()).toProto());
        }
        assertThat(
                        call(
                                        to,
                                        RaftServerProtocolServiceGrpc.getAppendEntriesMethod(),
                                        request.build())
                                .getResult())
                .isEqualTo(AppendEntriesReplyProto.AppendResult.SUCCESS);
    }

    /// @param first the first index of this leader's log; 0 asks for no snapshot
    InstallSnapshotResult notify(TestCluster.Node to, long first, LogEntryProto configuration) {
        var request =
                InstallSnapshotRequestProto.newBuilder()
                        .setServerRequest(header(to))
                        .setLeaderTerm(term)
                        .setLastRaftConfigurationLogEntryProto(
                                configuration.toBuilder().clearTerm());
        request.getNotificationBuilder()
                .setFirstAvailableTermIndex(TermIndex.valueOf(term, first).toProto());
        return call(to, RaftServerProtocolServiceGrpc.getInstallSnapshotMethod(), request.build())
                .getResult();
    }

    private RaftRpcRequestProto.Builder header(TestCluster.Node to) {
        return RaftRpcRequestProto.newBuilder()
                .setRequestorId(RatisNames.peer(self.replica()).toByteString())
                .setReplyId(RatisNames.peer(to.id).toByteString())
                .setRaftGroupId(ProtoUtils.toRaftGroupIdProtoBuilder(RatisNames.group(group)));
    }

    private static <Q, A> A call(TestCluster.Node to, MethodDescriptor<Q, A> method, Q request) {
        ManagedChannel channel =
                NettyChannelBuilder.forAddress("127.0.0.1", to.port).usePlaintext().build();
        try {
            CallOptions options =
                    CallOptions.DEFAULT.withDeadlineAfter(
                            TestCluster.LONG.toSeconds(), TimeUnit.SECONDS);
            var call = ClientCalls.blockingBidiStreamingCall(channel, method, options);
            call.write(request);
            return call.read();
        } catch (InterruptedException | StatusException e) {
            throw new AssertionError(e);
        } finally {
            channel.shutdownNow();
        }
    }
}
