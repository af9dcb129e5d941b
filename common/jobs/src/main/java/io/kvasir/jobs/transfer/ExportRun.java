package io.kvasir.jobs.transfer;

import io.kvasir.archive.format.HashRanges;
import io.kvasir.archive.interchange.ExportLayout;
import io.kvasir.archive.store.Archives;
import io.kvasir.archive.store.ObjectStore;
import io.kvasir.jobs.JobHandler;
import io.kvasir.jobs.JobResult;
import io.kvasir.jobs.Jobs;
import io.kvasir.jobs.Lease;
import io.kvasir.jobs.Parts;
import io.kvasir.proto.internal.v1.ExportPart;
import io.kvasir.proto.internal.v1.ExportState;
import java.io.IOException;
import java.util.List;

/// The job of an export. [RangeExport] jobs write its data files, and it adds the manifests.
record ExportRun(Jobs jobs, Archives archives) implements JobHandler {
    static final int PROGRESS_PER_PART = 1 << 16;

    @Override
    public JobResult run(Lease lease) throws IOException {
        Parts<ExportPart> parts = new Parts<>(jobs, RangeExport.KIND, ExportPart.parser());
        ExportState state = lease.job().state(ExportState.parser());
        JobResult result;
        try {
            result =
                    state.getComplete()
                            ? JobResult.SUCCEEDED
                            : advance(parts, state.toBuilder(), lease);
        } catch (IOException e) {
            result = JobResult.failed(Transfers.permanent(e, lease.job()));
        }
        if (!(result instanceof JobResult.Again)) {
            parts.delete(lease);
        }
        return result;
    }

    private JobResult advance(Parts<ExportPart> parts, ExportState.Builder state, Lease lease)
            throws IOException {
        String id = TransferRecords.publicId(lease.job());
        ObjectStore store = archives.get(state.getRequest().getBucket()).store();
        ExportLayout layout = new ExportLayout(id, state.getRequest());
        if (lease.job().total() == 0) {
            layout.start(store);
        }
        ExportPart.Builder part = ExportPart.newBuilder().setId(id).setExport(state);
        List<ExportPart> initial =
                HashRanges.of(Math.max(1, state.getParts())).stream()
                        .map(range -> part.setRange(range).build())
                        .toList();
        Parts.Status<ExportPart> status = parts.advance(lease, "data", initial);
        if (!status.failure().isEmpty()) {
            return JobResult.failed(status.failure());
        }
        long total = (long) initial.size() * PROGRESS_PER_PART;
        state.setItems(
                        status.sum(each ->
                                each.getFilesList().stream()
                                        .mapToLong(ExportPart.File::getRecords)
                                        .sum()))
                .setItemBytes(status.sum(ExportPart::getItemBytes));
        if (!status.isComplete()) {
            lease.checkpoint(state.build(), status.sum(RangeExport::progress), total);
            return status.again();
        }
        layout.finish(store, state.build(), status.states(), lease.job().created(), jobs.now());
        lease.checkpoint(state.setComplete(true).build(), total, total);
        return JobResult.SUCCEEDED;
    }
}
