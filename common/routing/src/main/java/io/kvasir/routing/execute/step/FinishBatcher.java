package io.kvasir.routing.execute.step;

import io.kvasir.model.cluster.Level;
import io.kvasir.model.partition.Partition;
import io.kvasir.model.partition.PartitionId;
import io.kvasir.proto.ItemCodec;
import io.kvasir.proto.internal.v1.TransactionId;
import io.kvasir.routing.execute.Execution;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// A collector of resolved transactions, which finishes those of a partition in one step. Only the
/// expiry of their records waits for that, and recovery finishes any that are lost here.
public final class FinishBatcher {
    /// The records fit one log entry, even with the longest keys.
    private static final int TRANSACTIONS_MAX = 64;

    /// Well below the age at which recovery takes over.
    private static final Duration DELAY = Duration.ofMillis(250);

    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private final Execution execution;
    private final TransactionSteps steps;

    /// A partition is listed while its timer runs.
    private final Map<PartitionId, List<TransactionId>> batches = new LinkedHashMap<>();

    public FinishBatcher(Execution execution, TransactionSteps steps) {
        this.execution = execution;
        this.steps = steps;
    }

    public void add(TransactionId id) {
        Optional<Partition> home = execution.cache().map().at(ItemCodec.fromWire(id.getHome()));
        send(
                home.isPresent() && steps.level().has(Level.BATCHED_FINISH)
                        ? collect(home.get().id(), id)
                        : List.of(id));
    }

    /// Sends all batches now.
    public void flush() {
        List<PartitionId> partitions;
        synchronized (this) {
            partitions = List.copyOf(batches.keySet());
        }
        partitions.forEach(partition -> send(take(partition)));
    }

    /// @return the transactions to finish now
    private synchronized List<TransactionId> collect(PartitionId partition, TransactionId id) {
        if (!batches.containsKey(partition)
                && !execution.after(DELAY.toNanos(), () -> send(take(partition)))) {
            return List.of(id);
        }
        List<TransactionId> batch = batches.computeIfAbsent(partition, absent -> new ArrayList<>());
        batch.add(id);
        if (batch.size() < TRANSACTIONS_MAX) {
            return List.of();
        }
        batches.put(partition, new ArrayList<>());
        return batch;
    }

    private synchronized List<TransactionId> take(PartitionId partition) {
        List<TransactionId> batch = batches.remove(partition);
        return batch == null ? List.of() : batch;
    }

    private void send(List<TransactionId> batch) {
        if (!batch.isEmpty()) {
            var unused = steps.send(new Step.Finish(batch), execution.network().deadline(TIMEOUT));
        }
    }
}
