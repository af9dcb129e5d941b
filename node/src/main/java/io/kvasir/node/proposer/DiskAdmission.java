package io.kvasir.node.proposer;

import io.kvasir.model.cluster.DiskPressure;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.key.GlobalKey;
import io.kvasir.model.table.SystemTableNames;
import io.kvasir.node.assignment.ReplicaPlanner;
import io.kvasir.node.partition.command.FeedStep;
import io.kvasir.node.partition.command.LeaderCommand;
import io.kvasir.node.partition.command.LoadCommand;
import io.kvasir.node.partition.command.TransactionStep;
import io.kvasir.node.partition.command.WriteCommand;
import io.kvasir.node.partition.command.WriteOutcome;
import io.kvasir.node.proposer.Submission.Operation;
import io.kvasir.replication.LocalDisk;
import io.kvasir.replication.ReplicaStatus;
import io.kvasir.replication.ReplicatedLog;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;

/// Admission control by disk space. A command needs space on the leader and on a responsive
/// majority, and commands that free space or continue earlier work need less than others.
///
/// @param self the id of this node
/// @param tables returns the name of a keyspace's table; empty if it is not known yet
public record DiskAdmission(String self, LocalDisk disk, IntFunction<String> tables) {
    public static final DiskAdmission NONE = new DiskAdmission("", LocalDisk.AMPLE, _ -> "");

    private static final long SILENT_NANOS_MAX = TimeUnit.SECONDS.toNanos(2);

    /// Completes the rejected operations with an error, and returns the others.
    List<Operation> admitted(List<Operation> operations, ReplicatedLog log) {
        DiskPressure own = disk.pressure();
        if (!own.isAtLeast(DiskPressure.FULL) && !log.hasFullFollower()) {
            return operations;
        }
        ReplicaStatus status = log.status();
        if (status.role() != ReplicaStatus.Role.LEADER) {
            return operations;
        }
        return operations.stream().filter(each -> isAdmitted(each, own, status)).toList();
    }

    private boolean isAdmitted(Operation operation, DiskPressure own, ReplicaStatus status) {
        DiskPressure limit = limit(operation.command);
        List<String> full = new ArrayList<>(own.isAtLeast(limit) ? List.of(self) : List.of());
        int withSpace = 1 - full.size();
        for (var follower : status.followers().entrySet()) {
            DiskPressure its = follower.getValue().disk();
            if (its.isAtLeast(limit)
                    || (its == DiskPressure.LOW
                            && !ReplicaPlanner.isCaughtUp(follower.getKey(), status))) {
                full.add(follower.getKey().node().value());
            } else if (follower.getValue().silentNanos() < SILENT_NANOS_MAX) {
                withSpace++;
            }
        }
        boolean isMajority = 2 * withSpace > status.members().size();
        if (!operation.command.startsWork()
                || full.isEmpty()
                || (isMajority && !own.isAtLeast(limit))) {
            return true;
        }
        // Routers retry while leadership moves to a node with space, or the table's name arrives.
        boolean isBrief =
                isMajority
                        || (operation.command instanceof WriteCommand write
                                && table(write).isEmpty());
        operation.respond(
                WriteOutcome.Failed.of(
                        isBrief ? ErrorCode.REJECTED : ErrorCode.LIMIT_EXCEEDED,
                        "the disk of node %s is nearly full, so the write was rejected; %s, enlarge the disk or add nodes, and writes resume by themselves"
                                .formatted(
                                        String.join(" and of node ", full),
                                        limit == DiskPressure.EXHAUSTED
                                                ? "remove other files from it"
                                                : "delete items or tables")));
        return false;
    }

    /// The pressure at which a command is rejected.
    private DiskPressure limit(LeaderCommand command) {
        return switch (command) {
            case WriteCommand write ->
                    write.change() instanceof WriteCommand.Change.Delete
                                    || SystemTableNames.contains(table(write))
                            ? DiskPressure.EXHAUSTED
                            : DiskPressure.FULL;
            case LoadCommand _ -> DiskPressure.FULL;
            // Puts into an index are accepted for longer than writes to tables. An index receives
            // changes in order, so rejecting them would also hold up the deletes that free space.
            case FeedStep step -> step.puts().isEmpty() ? DiskPressure.EXHAUSTED : DiskPressure.LOW;
            // A begin step does not say whether its transaction adds or deletes items, so it is
            // accepted for longer than a put. But it stores a record even if the transaction is
            // rejected, so it stops earlier than a delete.
            case TransactionStep.Begin _ -> DiskPressure.LOW;
            case TransactionStep step ->
                    step.actions().stream()
                            .filter(action -> !action.checkOnly())
                            .map(action -> limit(action.command()))
                            .min(Comparator.naturalOrder())
                            .orElse(DiskPressure.EXHAUSTED);
        };
    }

    private String table(WriteCommand write) {
        return tables.apply(GlobalKey.keyspaceOf(write.key()).value());
    }
}
