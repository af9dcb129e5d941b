package io.kvasir.replication.ratis.transport;

import io.kvasir.model.cluster.DiskPressure;
import io.kvasir.replication.LocalDisk;
import java.util.List;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.thirdparty.com.google.protobuf.MessageLite;
import org.apache.ratis.thirdparty.com.google.protobuf.UnknownFieldSet;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;

/// A call that adds a follower's disk pressure to its responses to appends and heartbeats. The
/// field is unknown to Ratis, so older leaders ignore it.
@SuppressWarnings("EnumOrdinal")
public final class DiskSignal<Q, A> extends SimpleForwardingServerCall<Q, A> {
    private static final int FIELD = 70;

    private final LocalDisk disk;

    public DiskSignal(ServerCall<Q, A> call, LocalDisk disk) {
        super(call);
        this.disk = disk;
    }

    public static DiskPressure of(AppendEntriesReplyProto reply) {
        List<Long> sent = reply.getUnknownFields().getField(FIELD).getVarintList();
        return sent.isEmpty()
                ? DiskPressure.NONE
                : DiskPressure.values()[sent.getFirst().intValue()];
    }

    @Override
    @SuppressWarnings("unchecked") // `marked` keeps the type
    public void sendMessage(A message) {
        DiskPressure now = disk.pressure();
        super.sendMessage(now.isAtLeast(DiskPressure.FULL) ? (A) marked(message, now) : message);
    }

    private static Object marked(Object message, DiskPressure now) {
        var field = UnknownFieldSet.Field.newBuilder().addVarint(now.ordinal()).build();
        var fields = UnknownFieldSet.newBuilder().addField(FIELD, field).build();
        return switch (message) {
            case AppendEntriesReplyProto one -> one.toBuilder().setUnknownFields(fields).build();
            case Numbered<?> one ->
                    new Numbered<>(one.number(), (MessageLite) marked(one.message(), now));
            case List<?> all -> all.stream().map(each -> marked(each, now)).toList();
            default -> message;
        };
    }
}
