package io.kvasir.jobs.backup;

import com.google.protobuf.ByteString;
import io.kvasir.archive.format.CorruptArchiveException;
import io.kvasir.archive.format.Cursor;
import io.kvasir.archive.format.HashRanges;
import io.kvasir.jobs.JobHandler;
import io.kvasir.jobs.JobResult;
import io.kvasir.jobs.Lease;
import io.kvasir.jobs.Parts;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.model.key.GlobalKey;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.proto.ItemCodec;
import io.kvasir.proto.internal.v1.ArchiveRecord;
import io.kvasir.proto.internal.v1.ItemRecord;
import io.kvasir.proto.internal.v1.RestorePart;
import io.kvasir.proto.internal.v1.RestorePoint;
import io.kvasir.proto.v1.CopyProgress;
import java.util.ArrayList;
import java.util.List;

/// The job that restores one hash range. It writes each key once, with its final value, so
/// repeating a batch is harmless. Nodes reject the writes of a stale worker once the fill has
/// ended.
public record RangeRestore(BackupContext context) implements JobHandler {
    public static final String KIND = "restore-part";
    private static final int BATCH_BYTES = 4 << 20;
    private static final int BATCH_ITEMS = 10_000;

    public Parts<RestorePart> parts() {
        return new Parts<>(context.jobs(), KIND, RestorePart.parser());
    }

    /// Starts or polls the jobs that fill a keyspace.
    public Parts.Status<RestorePart> advance(
            Lease parent, RestorePoint point, int keyspace, int count) {
        RestorePart.Builder part = RestorePart.newBuilder().setPoint(point).setKeyspace(keyspace);
        return parts().advance(
                        parent,
                        "fill",
                        HashRanges.of(count).stream()
                                .map(range -> part.setRange(range).build())
                                .toList());
    }

    @Override
    public JobResult run(Lease lease) {
        RestorePart.Builder part = lease.job().state(RestorePart.parser()).toBuilder();
        PacedFill fill = new PacedFill(context.storage()::fill, () -> lease.caller().deadline());
        try (Cursor<ArchiveRecord> items =
                new RestorePoints(context)
                        .items(
                                part.getPoint(),
                                HashRanges.selection(part.getRange(), part.getAfter()))) {
            while (items.hasNext()) {
                fill.write(batch(items, part));
                part.getProgressBuilder()
                        .setFraction(HashRanges.fraction(part.getRange(), part.getAfter()));
                lease.checkpoint(part.build(), part.getProgress().getBytes(), 0);
            }
        } catch (CorruptArchiveException e) {
            return JobResult.failed(String.valueOf(e.getMessage()));
        } catch (RequestFailedException e) {
            if (e.code() != ErrorCode.PRECONDITION_FAILED
                    && e.code() != ErrorCode.INVALID_RESTORE_TIME) {
                throw e;
            }
            return JobResult.failed(e.failure().message());
        }
        part.getProgressBuilder().setFraction(1);
        lease.checkpoint(part.build());
        return JobResult.SUCCEEDED;
    }

    private static List<ItemRecord> batch(Cursor<ArchiveRecord> items, RestorePart.Builder part) {
        ByteString keyspace =
                ItemCodec.toWire(
                        GlobalKey.keyspaceRange(new KeyspaceId(part.getKeyspace())).start());
        CopyProgress.Builder progress = part.getProgressBuilder();
        List<ItemRecord> batch = new ArrayList<>();
        long bytesMax = progress.getBytes() + BATCH_BYTES;
        while (batch.size() < BATCH_ITEMS && progress.getBytes() < bytesMax && items.hasNext()) {
            ArchiveRecord item = items.next();
            batch.add(
                    ItemRecord.newBuilder()
                            .setKey(keyspace.concat(item.getKey()))
                            .setItem(item.getItem())
                            .build());
            CopyEstimates.count(progress, item);
            part.setAfter(item.getKey());
        }
        return batch;
    }
}
