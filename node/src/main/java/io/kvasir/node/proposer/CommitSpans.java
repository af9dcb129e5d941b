package io.kvasir.node.proposer;

import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.partition.PartitionId;
import io.kvasir.replication.AppendResult;
import io.kvasir.replication.Outcome;
import io.kvasir.replication.ReplicatedLog;
import io.kvasir.runtime.trace.Trace;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The spans of a log entry in the traces of its sampled requests. Each lasts from the proposal
/// until a quorum has synced the entry and the leader has applied it.
final class CommitSpans {
    private CommitSpans() {}

    /// Appends an entry to the log.
    static CompletableFuture<AppendResult> append(
            ReplicatedLog log, PartitionId partition, EntryChain.InFlight entry, byte[] bytes) {
        if (!isSampled(entry)) {
            return log.append(bytes);
        }
        List<Trace> spans =
                entry.operations().stream()
                        .flatMap(each -> Stream.ofNullable(each.operation().trace))
                        .distinct()
                        .map(request ->
                                request.child("raft.commit")
                                        .with("kvasir.partition", partition.value())
                                        .with("kvasir.raft.term", entry.entry().term())
                                        .with("kvasir.entry.operations", entry.operations().size())
                                        .with("kvasir.entry.bytes", bytes.length))
                        .toList();
        return log.append(bytes)
                .whenComplete((result, _) -> spans.forEach(span -> end(span, result)));
    }

    private static boolean isSampled(EntryChain.InFlight entry) {
        for (EntryChain.Evaluated each : entry.operations()) {
            if (each.operation().trace != null) {
                return true;
            }
        }
        return false;
    }

    private static void end(Trace span, @Nullable AppendResult result) {
        if (result instanceof AppendResult.Committed(var position, var outcome)) {
            span.with("kvasir.raft.index", position.index())
                    .end(outcome instanceof Outcome.Applied ? null : ErrorCode.REJECTED.name());
        } else {
            span.end(
                    (result instanceof AppendResult.Rejected
                                    ? ErrorCode.REJECTED
                                    : ErrorCode.OUTCOME_UNKNOWN)
                            .name());
        }
    }
}
