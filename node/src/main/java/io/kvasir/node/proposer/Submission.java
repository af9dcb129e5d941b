package io.kvasir.node.proposer;

import io.kvasir.model.Bytes;
import io.kvasir.model.key.GlobalKey;
import io.kvasir.node.partition.command.CommandOutcome;
import io.kvasir.node.partition.command.FeedStep;
import io.kvasir.node.partition.command.LeaderCommand;
import io.kvasir.node.partition.evaluation.Commands;
import io.kvasir.node.partition.evaluation.LockQueue;
import io.kvasir.node.queue.FairQueue;
import io.kvasir.runtime.trace.Trace;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntToLongFunction;
import org.jspecify.annotations.Nullable;

/// The pending operations of one request. Its reply completes once every operation has an outcome.
final class Submission {
    /// The outcomes in request order, and the highest log index among their entries (0 if none was
    /// applied).
    record Reply(List<CommandOutcome> outcomes, long appliedIndex, long replicationNanos) {}

    private final CompletableFuture<Reply> reply = new CompletableFuture<>();

    /// An element is null until its operation has completed.
    private final CommandOutcome[] outcomes;

    private final List<Operation> operations;
    private final @Nullable Trace trace = Trace.current();
    private final @Nullable LockWait lockWait;
    private int waiting;
    private long appliedIndex;
    private long replicationNanos;

    /// One operation of a submission.
    static final class Operation {
        final LeaderCommand command;
        final long deadlineNanos;

        /// The lane in the proposer's queue.
        final int keyspace;

        /// Null unless the request is sampled.
        final @Nullable Trace trace;

        private final Submission submission;
        private final int slot;
        int attempts;

        /// Whether it was taken for evaluation before. Only the first time may it wait for the disk
        /// in the [PrefetchQueue].
        boolean hasHadTurn;

        /// Whether later operations on its items must wait for it.
        boolean isPrefetching;

        private Operation(LeaderCommand command, long deadlineNanos, Submission owner, int slot) {
            this.command = command;
            this.deadlineNanos = deadlineNanos;
            this.submission = owner;
            this.slot = slot;
            this.trace = owner.trace;
            this.keyspace = keyspace(command);
        }

        /// Steps that complete a transaction share the protected lane, because they release locks.
        /// They may overtake the steps that began it, as they can on the network. A command on
        /// several tables waits in the lane of its first key.
        private static int keyspace(LeaderCommand command) {
            if (command instanceof FeedStep step) {
                return step.index().value();
            }
            List<Bytes> keys = command.startsWork() ? command.keys() : List.of();
            return keys.isEmpty() ? FairQueue.PROTECTED : keyspace(keys.getFirst());
        }

        private static int keyspace(Bytes key) {
            return key.length() < GlobalKey.KEYSPACE_BYTES ? FairQueue.PROTECTED : key.intAt(0);
        }

        /// @return whether the operation now waits for a lock, so that its evaluation is void
        boolean waitsIn(LockQueue<Operation> queue, Commands.Result evaluation, long nowNanos) {
            LockWait wait = submission.lockWait;
            return wait != null
                    && wait.untilNanos() - nowNanos > 0
                    && queue.offer(this, command, evaluation, wait.untilNanos());
        }

        /// Records how long its entry took. The response that follows publishes it.
        void replicated(long nanos) {
            submission.replicationNanos = nanos;
        }

        void respond(CommandOutcome outcome, long appliedIndex) {
            submission.respond(slot, outcome, appliedIndex);
        }

        void respond(CommandOutcome outcome) {
            respond(outcome, 0);
        }
    }

    Submission(
            List<? extends LeaderCommand> commands,
            IntToLongFunction deadlineNanos,
            @Nullable LockWait lockWait) {
        this.lockWait = lockWait;
        outcomes = new CommandOutcome[commands.size()];
        waiting = commands.size();
        operations = new ArrayList<>(commands.size());
        for (int slot = 0; slot < commands.size(); slot++) {
            operations.add(
                    new Operation(commands.get(slot), deadlineNanos.applyAsLong(slot), this, slot));
        }
        if (commands.isEmpty()) {
            reply.complete(new Reply(List.of(), 0, 0));
        }
    }

    CompletableFuture<Reply> reply() {
        return reply;
    }

    List<Operation> operations() {
        return operations;
    }

    private void respond(int slot, CommandOutcome outcome, long index) {
        synchronized (this) {
            if (outcomes[slot] != null) {
                throw new IllegalStateException("operation " + slot + " was completed twice");
            }
            outcomes[slot] = outcome;
            appliedIndex = Math.max(appliedIndex, index);
            waiting--;
            if (waiting > 0) {
                return;
            }
        }
        reply.complete(new Reply(Arrays.asList(outcomes), appliedIndex, replicationNanos));
    }
}
