package io.kvasir.jobs.backup;

import io.grpc.Deadline;
import io.kvasir.proto.internal.v1.ItemRecord;
import java.util.List;
import java.util.function.Supplier;
import java.util.function.ToIntBiFunction;

/// The writer of a restore's or an import's batches, which yields to clients (decision 23).
///
/// A batch has megabytes. Sent at once, it keeps the nodes busy, which is the fastest way on an
/// idle cluster. But a client's write would then wait for several full log entries. Each response
/// therefore says whether the nodes have clients. While they do, this writer sends one small step
/// at a time, and the nodes pace it by delaying their responses. The first step is always small.
///
/// A step takes one commit, so the nodes also say by which factor it may grow if their replicas are
/// far apart. Steps never overlap, so the last record of a key wins.
///
/// Each step has its own deadline, so a batch completes however much it is slowed down.
public final class PacedFill {
    static final int STEP_BYTES_MAX = 64 << 10;
    static final int STEP_RECORDS_MAX = 128;

    private final ToIntBiFunction<List<ItemRecord>, Deadline> fill;
    private final Supplier<Deadline> deadlines;

    /// The size of the next step, in small steps; 0 for no limit.
    private int scale = 1;

    /// @param fill [BulkStorage#fill]
    /// @param deadlines supplies the deadline of each step
    public PacedFill(
            ToIntBiFunction<List<ItemRecord>, Deadline> fill, Supplier<Deadline> deadlines) {
        this.fill = fill;
        this.deadlines = deadlines;
    }

    /// Writes the records in their order. After a failure, some may have been written.
    public void write(List<ItemRecord> batch) {
        for (int done = 0; done < batch.size(); ) {
            List<ItemRecord> rest = batch.subList(done, batch.size());
            int step = scale > 0 ? smallStep(rest) : rest.size();
            scale = fill.applyAsInt(rest.subList(0, step), deadlines.get());
            done += step;
        }
    }

    /// Returns the number of leading records that fit a step, which is at least one.
    private int smallStep(List<ItemRecord> records) {
        int countMax = Math.min(records.size(), scale * STEP_RECORDS_MAX);
        long bytes = 0;
        for (int i = 0; i < countMax; i++) {
            bytes += records.get(i).getSerializedSize();
            if (i > 0 && bytes > (long) scale * STEP_BYTES_MAX) {
                return i;
            }
        }
        return countMax;
    }
}
