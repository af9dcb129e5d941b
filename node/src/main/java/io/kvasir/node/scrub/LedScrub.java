package io.kvasir.node.scrub;

import com.google.protobuf.InvalidProtocolBufferException;
import io.kvasir.model.Bytes;
import io.kvasir.model.partition.ReplicaId;
import io.kvasir.node.assignment.ReplicaPlanner;
import io.kvasir.node.partition.PartitionState;
import io.kvasir.node.partition.format.ByteReader;
import io.kvasir.node.replica.Replica;
import io.kvasir.node.store.Checksum;
import io.kvasir.node.store.Mutation;
import io.kvasir.proto.internal.v1.ScrubOrder;
import io.kvasir.proto.internal.v1.ScrubRecord;
import io.kvasir.proto.internal.v1.ScrubReport;
import io.kvasir.proto.internal.v1.ScrubReport.State;
import io.kvasir.proto.v1.Scrub;
import io.kvasir.proto.v1.Scrub.Result;
import io.kvasir.replication.Member;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A leader's decisions on its partition's scrub: when it starts, and the verdict on each slice.
record LedScrub(Replica leader, ScrubRecord record, ScrubOrder order, long nowMs) {
    private static final Logger LOG = LoggerFactory.getLogger(LedScrub.class);
    private static final long RETRY_MS = 3_600_000;
    private static final long REPORT_WAIT_MS_MAX = 600_000;
    private static final double GOLDEN_RATIO = 0.6180339887498949;

    /// Each partition has its own moment in the period, so that scrubs are spread evenly.
    ///
    /// @param sinceMs replaces the last scrub's time if there was none
    boolean isDue(ReplicaId self, long sinceMs, long periodMs) {
        Scrub last = record.getLast();
        long lastMs = record.hasLast() ? last.getFinishedMs() : sinceMs;
        long phaseMs = (long) (leader.partition().value() * GOLDEN_RATIO % 1 * periodMs);
        boolean retries =
                record.hasLast()
                        && last.getResult() != Result.CONSISTENT
                        && nowMs - lastMs >= RETRY_MS;
        boolean scheduled =
                periodMs > 0
                        && (retries
                                || (nowMs + phaseMs) / periodMs != (lastMs + phaseMs) / periodMs);
        return isRequested()
                || (scheduled
                        && leader.status().members().stream()
                                .allMatch(each -> follows(each, self)));
    }

    private boolean isRequested() {
        return order.getFirstSliceMin() > record.getFirstSlice();
    }

    private boolean follows(Member member, ReplicaId self) {
        return member.replica().equals(self)
                || ReplicaPlanner.isCaughtUp(member.replica(), leader.status());
    }

    /// A scheduled scrub resumes at the slice where the last one failed.
    void start(long sliceBytes) {
        ScrubRecord.Builder next = record.toBuilder().setRunning(true).setBytes(sliceBytes);
        propose(isRequested() ? next.clearFrom().setFirstSlice(record.getSlice() + 1) : next);
    }

    /// Judges the running slice, unless a member may still report on it.
    void advance(ReplicaId self) {
        List<Member> members = leader.status().members();
        List<ScrubReport> read = new ArrayList<>();
        for (Member member : members) {
            ScrubReport report =
                    order.getReportsList().stream()
                            .filter(each -> each.getReplica().equals(member.replica().toString()))
                            .filter(each -> each.getRecord().getSlice() == record.getSlice())
                            .findAny()
                            .orElse(null);
            if (report == null
                    ? follows(member, self) && nowMs - record.getStartedMs() < REPORT_WAIT_MS_MAX
                    : report.getState() == State.READING) {
                return;
            } else if (report != null && report.getState() != State.SKIPPED) {
                read.add(report);
            }
        }
        propose(judged(read, members.size()));
    }

    private ScrubRecord.Builder judged(List<ScrubReport> read, int members) {
        Map<Long, List<ScrubReport>> byDigest =
                read.stream()
                        .filter(each -> each.getState() == State.INTACT)
                        .collect(Collectors.groupingBy(ScrubReport::getDigest));
        if (byDigest.size() > 1) {
            LOG.error("partition {}: a scrub found that its replicas differ", leader.partition());
        }
        List<ScrubReport> agreed =
                byDigest.values().stream()
                        .filter(equal -> 2 * equal.size() > members || byDigest.size() == 1)
                        .findAny()
                        .orElse(List.of());
        ScrubRecord.Builder next = record.toBuilder().setRunning(false);
        Scrub.Builder last = Scrub.newBuilder().setFinishedMs(nowMs);
        read.stream()
                .filter(each -> !agreed.contains(each))
                .forEach(each -> last.addSuspects(each.getReplica()));
        if (agreed.size() == members) {
            return next.setFrom(agreed.getFirst().getNext()).getFrom().isEmpty()
                    ? next.setLast(last.setResult(Result.CONSISTENT))
                    : next.setRunning(true);
        } else if (last.getSuspectsCount() == 0) {
            // Some replicas did not report. That must not replace an earlier NO_MAJORITY, whose
            // alarm stays until a scrub has a real verdict.
            return record.getLast().getResult() == Result.NO_MAJORITY
                    ? next.setLast(record.getLast().toBuilder().setFinishedMs(nowMs))
                    : next.setLast(last.setResult(Result.INCOMPLETE));
        }
        return 2 * agreed.size() > members
                ? next.setDigest(agreed.getFirst().getDigest())
                        .setLast(last.setResult(Result.REBUILDING))
                : next.setLast(last.setResult(Result.NO_MAJORITY));
    }

    /// Has no effect if the record has changed meanwhile.
    private void propose(ScrubRecord.Builder next) {
        if (next.getRunning()) {
            next.setSlice(record.getSlice() + 1).setStartedMs(nowMs);
        }
        Bytes key = PartitionState.SCRUB;
        Bytes value =
                Bytes.ofOwned(new byte[Checksum.BYTES])
                        .concat(Bytes.ofOwned(next.build().toByteArray()));
        List<Mutation> put = List.of(new Mutation.Put(key, Checksum.seal(key, value.array())));
        var _ =
                leader.proposer()
                        .submit((_, _, view) ->
                                decode(view.apply(key)).equals(record) ? put : List.of());
    }

    static ScrubRecord decode(@Nullable Bytes stored) {
        if (stored == null) {
            return ScrubRecord.getDefaultInstance();
        }
        ByteReader reader = new ByteReader(Checksum.verified(PartitionState.SCRUB, stored));
        try {
            return ScrubRecord.parseFrom(reader.skip(Checksum.BYTES).rest().array());
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException("unknown scrub record format", e);
        }
    }
}
