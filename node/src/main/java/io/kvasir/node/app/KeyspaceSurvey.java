package io.kvasir.node.app;

import io.kvasir.model.Bytes;
import io.kvasir.node.partition.PartitionState;
import io.kvasir.node.partition.Transition;
import io.kvasir.node.partition.split.Splits;
import io.kvasir.node.replica.Replica;
import io.kvasir.node.replica.Replicas;
import io.kvasir.node.store.Mutation;
import io.kvasir.node.store.Space;
import io.kvasir.proto.KeyCandidates;
import io.kvasir.proto.internal.v1.StoredKeys;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A background search for the keyspaces that have items on this node, and for their keys. It runs
/// while the control plane rejects the node. Used by the heartbeat's thread.
final class KeyspaceSurvey {
    private static final Logger LOG = LoggerFactory.getLogger(KeyspaceSurvey.class);
    private static final long PAUSE_NANOS_MIN = Duration.ofSeconds(2).toNanos();

    /// The pause after a search, as a multiple of its duration.
    private static final int PAUSE_FACTOR = 10;

    private final Replicas replicas;
    private final AtomicBoolean running = new AtomicBoolean();
    private volatile @Nullable Result last;

    private record Result(Map<Integer, StoredKeys> keyspaces, long dueNanos) {}

    KeyspaceSurvey(Replicas replicas) {
        this.replicas = replicas;
    }

    /// Starts a search if one is due. Empty until the first has ended.
    Optional<Map<Integer, StoredKeys>> latest(LongSupplier nanos) {
        Result known = last;
        if ((known == null || nanos.getAsLong() - known.dueNanos() > 0)
                && running.compareAndSet(false, true)) {
            Thread.ofPlatform().daemon().name("keyspace-survey").start(() -> search(nanos));
        }
        return Optional.ofNullable(known).map(Result::keyspaces);
    }

    void forget() {
        last = null;
    }

    private void search(LongSupplier nanos) {
        long begun = nanos.getAsLong();
        Map<Integer, StoredKeys> found = new TreeMap<>();
        for (Replica replica : replicas.all()) {
            ItemSample sample = new ItemSample();
            try {
                sample(replica, sample);
            } catch (IOException | RuntimeException e) {
                LOG.warn(
                        "partition {} was not fully searched for tables: {}",
                        replica.partition(),
                        e.toString());
            }
            sample.byKeyspace()
                    .forEach(
                            (keyspace, keys) -> found.merge(keyspace, keys, KeyCandidates::common));
        }
        long now = nanos.getAsLong();
        last = new Result(found, now + Math.max(PAUSE_NANOS_MIN, PAUSE_FACTOR * (now - begun)));
        running.set(false);
    }

    /// Samples a replica's store, and also its unapplied log entries. A replica that restarts
    /// without a quorum cannot apply them, so its recent items are only in its log.
    private static void sample(Replica replica, ItemSample sample) throws IOException {
        PartitionState[] state = {replica.state()};
        sample.addStored(replica.store(), state[0].range());
        replica.log()
                .readAfter(
                        state[0].applied().index(),
                        (position, entry) -> {
                            Transition next =
                                    Transition.apply(
                                            state[0],
                                            position,
                                            entry,
                                            range -> Splits.locksWithin(replica.store(), range));
                            for (Mutation mutation : next.mutations()) {
                                if (mutation instanceof Mutation.Put(Bytes key, Bytes value)
                                        && Space.ITEM.holds(key)) {
                                    sample.add(key, value);
                                }
                            }
                            state[0] = next.state();
                        });
        sample.byKeyspace().keySet().removeAll(state[0].droppedKeyspaces());
    }
}
