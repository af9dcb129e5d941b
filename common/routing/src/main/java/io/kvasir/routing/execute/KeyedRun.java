package io.kvasir.routing.execute;

import io.grpc.Deadline;
import io.kvasir.model.Bytes;
import io.kvasir.model.batch.BatchScope;
import io.kvasir.model.error.RequestFailure;
import io.kvasir.model.partition.Partition;
import io.kvasir.routing.execute.call.Attempt;
import io.kvasir.routing.map.ClusterMap;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;

/// A run of operations on keys. Operations are grouped by partition, each group retries
/// independently, and a group is regrouped if its partition has split. Each operation has its own
/// outcome, and the run ends when all have one.
///
/// @param <P> an operation
/// @param <R> a partition's response
public abstract class KeyedRun<P extends KeyedRun.Pending, R> {
    /// An operation in flight, owned by one group at a time.
    public interface Pending {
        Bytes key();

        /// The approximate wire size of the operation and its response.
        long wireBytes();
    }

    private static final class Group<P> {
        final Partition partition;
        final List<P> operations = new ArrayList<>();
        long bytes;

        Group(Partition partition) {
            this.partition = partition;
        }
    }

    /// The operations of a group to retry, and the reason.
    ///
    /// @param atOnce the reason is gone, so no pause is needed
    public record Retry<P>(List<P> operations, RequestFailure reason, boolean atOnce) {
        public Retry(List<P> operations, RequestFailure reason) {
            this(operations, reason, false);
        }
    }

    private final Execution execution;
    private final Deadline deadline;
    private final AtomicInteger open = new AtomicInteger();

    protected KeyedRun(Execution execution, Deadline deadline) {
        this.execution = execution;
        this.deadline = deadline;
    }

    protected abstract CompletableFuture<Attempt<R>> attempt(
            Partition partition, List<P> operations, Deadline deadline, int failures);

    /// Completes the operations that the response decides, and returns the others, if any.
    protected abstract Optional<Retry<P>> settle(Partition partition, R reply, List<P> operations);

    /// Whether the operation may be resent after its whole group failed.
    protected abstract boolean mayRetry(P operation, RequestFailure failure);

    protected abstract void fail(P operation, RequestFailure failure);

    /// Called once all operations have ended.
    protected abstract void finish();

    /// The size above which a partition's group is split into several requests.
    protected long groupBytesMax() {
        return Execution.GROUP_BYTES_MAX;
    }

    /// Whether two operations on one partition can be sent in one request.
    protected boolean canShareRequest(P one, P other) {
        return true;
    }

    protected final void start(List<P> operations) {
        open.set(operations.size());
        if (operations.isEmpty()) {
            finish();
        } else {
            new GroupLoop(operations).attempt();
        }
    }

    /// Counts one operation as ended.
    protected final void ended() {
        if (open.decrementAndGet() == 0) {
            finish();
        }
    }

    private List<Group<P>> groups(ClusterMap map, List<P> operations) {
        // Partitions are compared by identity, not by id. A node's correction can replace part of a
        // partition in the map, and the remaining pieces then have the same id.
        IdentityHashMap<Partition, Group<P>> open = new IdentityHashMap<>(4);
        List<Group<P>> groups = new ArrayList<>();
        for (P operation : operations) {
            Partition partition = map.at(operation.key()).orElseThrow();
            Group<P> group = open.get(partition);
            if (group == null
                    || group.bytes + operation.wireBytes() > groupBytesMax()
                    || !canShareRequest(group.operations.getFirst(), operation)) {
                group = new Group<>(partition);
                groups.add(group);
                open.put(partition, group);
            }
            group.bytes += operation.wireBytes();
            group.operations.add(operation);
        }
        return groups;
    }

    /// The retry loop of the operations that share a request.
    private final class GroupLoop extends RetryLoop {
        /// Those that have not ended.
        private List<P> operations;

        GroupLoop(List<P> operations) {
            super(KeyedRun.this.execution, KeyedRun.this.deadline);
            this.operations = operations;
        }

        GroupLoop(GroupLoop parent, List<P> operations) {
            super(parent);
            this.operations = operations;
        }

        @Override
        protected void send(ClusterMap map) {
            if (operations.size() == 1) {
                sendTo(map.at(operations.getFirst().key()).orElseThrow());
                return;
            }
            List<Group<P>> groups = groups(map, operations);
            if (groups.size() == 1) {
                sendTo(groups.getFirst().partition);
                return;
            }
            BatchScope.run(() -> {
                for (Group<P> group : groups) {
                    new GroupLoop(this, group.operations).sendTo(group.partition);
                }
            });
        }

        private void sendTo(Partition partition) {
            onResponse(
                    KeyedRun.this.attempt(partition, operations, deadline, failures()),
                    response -> {
                        Optional<Retry<P>> retry = settle(partition, response, operations);
                        if (retry.isPresent()) {
                            operations = retry.get().operations();
                            retryOrFail(
                                    new Attempt.Failed<>(
                                            retry.get().reason(), retry.get().atOnce()));
                        }
                    });
        }

        /// Fails the operations that must not be resent, and keeps the others.
        @Override
        protected boolean mayRetry(RequestFailure failure) {
            List<P> kept = new ArrayList<>(operations.size());
            for (P operation : operations) {
                if (KeyedRun.this.mayRetry(operation, failure)) {
                    kept.add(operation);
                } else {
                    KeyedRun.this.fail(operation, failure);
                }
            }
            operations = kept;
            return !kept.isEmpty();
        }

        @Override
        protected void fail(RequestFailure failure) {
            operations.forEach(operation -> KeyedRun.this.fail(operation, failure));
        }
    }
}
