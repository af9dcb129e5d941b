package io.kvasir.replication.ratis.transport;

import io.kvasir.model.cluster.DiskPressure;
import io.kvasir.replication.SnapshotProgress;
import io.kvasir.replication.progress.FollowerReport;
import io.kvasir.replication.progress.Hold;
import java.util.Arrays;
import java.util.List;
import java.util.OptionalLong;
import java.util.zip.CRC32C;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.thirdparty.com.google.protobuf.Message;
import org.apache.ratis.thirdparty.com.google.protobuf.UnknownFieldSet;

/// The codec of the fields that Kvasir adds to Ratis's messages. Ratis and older servers ignore
/// those that they do not know.
@SuppressWarnings("EnumOrdinal")
public final class ExtensionFields {
    /// In responses: the pressure, then the free bytes. Servers up to 0.4.0 send only the first.
    private static final int DISK = 70;

    /// In responses: the index, then the bytes received.
    private static final int SNAPSHOT = 71;

    /// In appends: the index, then the remaining nanoseconds.
    private static final int HOLD = 72;

    /// In appends: the checksum of the previous entry.
    private static final int PREVIOUS = 73;

    /// In appends: the last index that the follower has acknowledged to this leader.
    private static final int MATCHED = 74;

    private ExtensionFields() {}

    public static Message with(Message reply, FollowerReport report) {
        if (report.equals(FollowerReport.NONE)) {
            return reply;
        }
        var fields = UnknownFieldSet.newBuilder();
        fields.addField(DISK, field(report.disk().ordinal(), report.freeBytes()));
        if (report.snapshot() instanceof SnapshotProgress(long index, long bytes)) {
            fields.addField(SNAPSHOT, field(index, bytes));
        }
        return reply.toBuilder().setUnknownFields(fields.build()).build();
    }

    public static FollowerReport report(Message reply) {
        List<Long> disk = values(reply, DISK);
        if (disk.isEmpty()) {
            return FollowerReport.NONE;
        }
        List<Long> snapshot = values(reply, SNAPSHOT);
        return new FollowerReport(
                DiskPressure.values()[disk.getFirst().intValue()],
                disk.size() > 1 ? disk.get(1) : 0,
                snapshot.isEmpty() ? null : new SnapshotProgress(snapshot.get(0), snapshot.get(1)));
    }

    public static AppendEntriesRequestProto withHold(
            AppendEntriesRequestProto request, Hold hold, long nowNanos) {
        if (!hold.isActive(nowNanos)) {
            return request;
        }
        var fields = UnknownFieldSet.newBuilder();
        fields.addField(HOLD, field(hold.index(), hold.untilNanos() - nowNanos));
        return request.toBuilder().setUnknownFields(fields.build()).build();
    }

    public static Hold hold(AppendEntriesRequestProto request, long nowNanos) {
        List<Long> hold = values(request, HOLD);
        return hold.isEmpty() ? Hold.NONE : new Hold(hold.get(0), nowNanos + hold.get(1));
    }

    public static AppendEntriesRequestProto withPrevious(
            AppendEntriesRequestProto request, LogEntryProto previous) {
        return adding(request, PREVIOUS, checksum(previous));
    }

    public static AppendEntriesRequestProto withMatched(
            AppendEntriesRequestProto request, long index) {
        return adding(request, MATCHED, index);
    }

    /// @return 0 if the request does not say
    public static long matched(AppendEntriesRequestProto request) {
        List<Long> index = values(request, MATCHED);
        return index.isEmpty() ? 0 : index.getFirst();
    }

    private static AppendEntriesRequestProto adding(
            AppendEntriesRequestProto request, int field, long value) {
        var fields = request.getUnknownFields().toBuilder().addField(field, field(value));
        return request.toBuilder().setUnknownFields(fields.build()).build();
    }

    public static OptionalLong previousChecksum(AppendEntriesRequestProto request) {
        List<Long> checksum = values(request, PREVIOUS);
        return checksum.isEmpty() ? OptionalLong.empty() : OptionalLong.of(checksum.getFirst());
    }

    /// Covers the entry's data, and the process that proposed it.
    public static long checksum(LogEntryProto entry) {
        CRC32C checksum = new CRC32C();
        checksum.update(entry.getStateMachineLogEntry().getClientId().asReadOnlyByteBuffer());
        checksum.update(entry.getStateMachineLogEntry().getLogData().asReadOnlyByteBuffer());
        return checksum.getValue();
    }

    private static UnknownFieldSet.Field field(long... values) {
        var field = UnknownFieldSet.Field.newBuilder();
        Arrays.stream(values).forEach(field::addVarint);
        return field.build();
    }

    private static List<Long> values(Message message, int field) {
        return message.getUnknownFields().getField(field).getVarintList();
    }
}
