package io.kvasir.control.log;

import io.kvasir.control.state.ClusterState;
import io.kvasir.control.state.Command;
import io.kvasir.control.state.EntryStamp;
import io.kvasir.control.state.Evaluation;
import io.kvasir.control.state.Evaluator;
import io.kvasir.control.state.MinimumLevel;
import io.kvasir.control.state.Reply;
import io.kvasir.control.state.StateCodec;
import io.kvasir.control.state.StateRecord;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.RequestFailure;
import io.kvasir.replication.AppendResult;
import io.kvasir.replication.Leadership;
import io.kvasir.replication.Outcome;
import io.kvasir.replication.ReadIndexResult;
import io.kvasir.replication.ReplicatedLog;
import io.kvasir.runtime.time.Signal;
import io.kvasir.runtime.time.Timers;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The single writer of the control plane's Raft log, which turns commands into log entries.
///
/// A command such as "create this table" is valid only for the state that it was checked against.
/// The leader evaluates it, and the log carries only the resulting records. Those records must not
/// be applied to any other state, although leaders change and an append can time out and still
/// commit. Each entry therefore carries an [EntryStamp]: the term, and the entry's number within
/// that term. Replicas ignore an entry whose stamp is not the next one.
///
/// Up to 1,024 commands wait in a queue. The writer takes up to 256, evaluates each on the result
/// of those before it, and appends their records as one entry (group commit). A batch that is too
/// large for an entry is halved. Each command ends with one of these results:
///
/// - `Replied`: the command took effect or was rejected, as its reply says.
/// - `NotLeader`: it had no effect, and may be sent again.
/// - `Overloaded`: it had no effect, because the queue was full.
/// - `Unknown`: it may have taken effect, or may yet.
///
/// Invariants:
///
/// - The writer waits for the result of one entry before it evaluates the next batch.
/// - An entry is applied to the state that it was evaluated on, or not at all.
/// - A reply that was evaluated on the state is sent only after its entry is applied. A batch that
///   writes nothing passes a read barrier instead, so a deposed leader cannot reply from stale
///   state.
///
/// Example: in term 5, eight entries have been applied. A command to create a table becomes the
/// entry with stamp (5, 9). The append times out, and the caller gets `Unknown`. The next batch is
/// evaluated on a state without the table, so it is stamped (5, 9) too. If the first entry commits
/// after all, every replica ignores the second, and the second batch's callers get `NotLeader`.
public final class CommandLog implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(CommandLog.class);
    static final int WAITING_MAX = 1024;
    private static final int COMMANDS_PER_ENTRY_MAX = 256;
    private static final Duration IDLE_MAX = Duration.ofHours(1);

    private record Waiting(
            Command command, CompletableFuture<CommandResult> result, Timer.Sample since) {}

    private record Evaluated(Waiting waiting, Evaluation evaluation) {}

    private final ReplicatedLog log;
    private final Supplier<ClusterState> state;
    private final MeterRegistry meters;
    private final BlockingQueue<Waiting> queue = new ArrayBlockingQueue<>(WAITING_MAX);
    private final Timers timers;
    private final Signal submitted;
    private final Runnable stop;
    private volatile boolean closed;

    /// Starts the writer.
    ///
    /// @param state the latest applied state
    public CommandLog(
            ReplicatedLog log, Supplier<ClusterState> state, Timers timers, MeterRegistry meters) {
        this.log = log;
        this.state = state;
        this.timers = timers;
        this.meters = meters;
        meters.gauge("kvasir.control.commands.waiting", queue, BlockingQueue::size);
        submitted = new Signal(timers);
        stop = timers.start("control-commands", this::run);
    }

    /// Submits a command and waits for its outcome.
    public CommandResult await(Command command) throws InterruptedException {
        return timers.await(submit(command));
    }

    /// Submits a command. The future never fails, and completes immediately on a non-leader.
    public CompletableFuture<CommandResult> submit(Command command) {
        CompletableFuture<CommandResult> result = new CompletableFuture<>();
        Waiting waiting = new Waiting(command, result, Timer.start(meters));
        boolean isQueued = queue.offer(waiting);
        // Checked after the offer: the writer's final drain sees all that was queued while the log
        // was open. The thread that takes a command from the queue gives it its result.
        if (closed && (!isQueued || queue.remove(waiting))) {
            result.complete(new CommandResult.NotLeader("closing"));
        } else if (!isQueued) {
            result.complete(
                    new CommandResult.Overloaded(
                            WAITING_MAX + " commands are already queued; retry later"));
        }
        submitted.raise();
        return result;
    }

    private void run() {
        while (!closed) {
            List<Waiting> batch = new ArrayList<>();
            try {
                submitted.await(() -> !queue.isEmpty(), IDLE_MAX);
                if (queue.drainTo(batch, COMMANDS_PER_ENTRY_MAX) > 0) {
                    process(batch);
                }
            } catch (InterruptedException closing) {
                end(batch, new CommandResult.Unknown("closing"));
                break;
            } catch (RuntimeException bug) {
                // Every caller must get a result, even after a bug. Continuing is safe: an entry
                // that was evaluated on a stale state has the wrong stamp, and is ignored.
                LOG.error("Command batch failed: {}", batch, bug);
                end(batch, new CommandResult.Unknown("internal error"));
            }
        }
        List<Waiting> rest = new ArrayList<>();
        queue.drainTo(rest);
        end(rest, new CommandResult.NotLeader("closing"));
    }

    private void process(List<Waiting> batch) throws InterruptedException {
        Leadership leadership = log.leadership();
        if (!leadership.ready()) {
            end(batch, new CommandResult.NotLeader("this control plane is not the leader"));
            return;
        }
        ClusterState base = state.get();
        ClusterState ahead = base;
        List<Evaluated> evaluated = new ArrayList<>();
        List<StateRecord> records = new ArrayList<>();
        for (Waiting waiting : batch) {
            Evaluation evaluation = evaluate(ahead, waiting.command());
            evaluated.add(new Evaluated(waiting, evaluation));
            records.addAll(evaluation.records());
            ahead = evaluation.after(ahead);
        }
        if (records.isEmpty()) {
            confirm(evaluated);
            return;
        }
        EntryStamp stamp = base.lastEntry().next(leadership.term());
        byte[] entry = StateCodec.entry(stamp, records);
        if (entry.length <= log.entryBytesMax()) {
            append(evaluated, entry);
        } else {
            processInHalves(batch, entry.length);
        }
    }

    /// A command whose evaluation throws has no effect and must not fail the rest of the batch.
    private static Evaluation evaluate(ClusterState state, Command command) {
        try {
            return MinimumLevel.allows(state, command)
                    ? Evaluator.evaluate(state, command)
                    : MinimumLevel.rejection(state);
        } catch (RuntimeException bug) {
            LOG.error("{} cannot be evaluated", command, bug);
            RequestFailure failure =
                    RequestFailure.of(ErrorCode.INTERNAL, "internal error: nothing was changed");
            return new Evaluation(List.of(), new Reply.Refused(failure));
        }
    }

    private void processInHalves(List<Waiting> batch, int bytes) throws InterruptedException {
        if (batch.size() > 1) {
            process(batch.subList(0, batch.size() / 2));
            process(batch.subList(batch.size() / 2, batch.size()));
            return;
        }
        RequestFailure failure =
                RequestFailure.of(
                        ErrorCode.LIMIT_EXCEEDED,
                        "the change takes "
                                + bytes
                                + " bytes in the log; the limit is "
                                + log.entryBytesMax());
        end(batch, new CommandResult.Replied(new Reply.Refused(failure)));
    }

    /// Passes a read barrier before replying to a batch that writes nothing, so that a deposed
    /// leader cannot reply from stale state.
    private void confirm(List<Evaluated> evaluated) throws InterruptedException {
        switch (timers.await(log.readBarrier())) {
            case ReadIndexResult.Passed _ -> evaluated.forEach(this::reply);
            case ReadIndexResult.Failed failed ->
                    evaluated.forEach(each ->
                            end(each.waiting(), new CommandResult.NotLeader(failed.reason())));
        }
    }

    private void append(List<Evaluated> evaluated, byte[] entry) throws InterruptedException {
        switch (timers.await(log.append(entry))) {
            case AppendResult.Committed committed -> {
                switch (committed.outcome()) {
                    case Outcome.Applied _ -> evaluated.forEach(this::reply);
                    case Outcome.Ignored ignored ->
                            evaluated.forEach(each -> notDone(each, ignored.reason()));
                }
            }
            case AppendResult.Rejected rejected ->
                    evaluated.forEach(each -> notDone(each, rejected.reason()));
            case AppendResult.Unknown unknown ->
                    evaluated.forEach(each -> unknown(each, unknown.reason()));
        }
    }

    private void reply(Evaluated each) {
        end(each.waiting(), new CommandResult.Replied(each.evaluation().reply()));
    }

    private void notDone(Evaluated each, String reason) {
        end(each.waiting(), new CommandResult.NotLeader(reason));
    }

    private void unknown(Evaluated each, String reason) {
        if (each.evaluation().records().isEmpty()) {
            notDone(each, reason);
        } else {
            end(each.waiting(), new CommandResult.Unknown(reason));
        }
    }

    private void end(List<Waiting> batch, CommandResult result) {
        batch.forEach(waiting -> end(waiting, result));
    }

    private void end(Waiting waiting, CommandResult result) {
        waiting.since()
                .stop(
                        Timer.builder("kvasir.control.command")
                                .description("From a command's arrival to its reply")
                                .tag("command", waiting.command().getClass().getSimpleName())
                                .tag("result", result.getClass().getSimpleName())
                                .publishPercentileHistogram()
                                .register(meters));
        waiting.result().complete(result);
    }

    @Override
    public void close() {
        closed = true;
        stop.run();
    }
}
