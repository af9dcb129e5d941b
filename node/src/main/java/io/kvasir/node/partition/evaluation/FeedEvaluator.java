package io.kvasir.node.partition.evaluation;

import io.kvasir.model.Bytes;
import io.kvasir.model.Safeguard;
import io.kvasir.model.key.GlobalKey;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.node.partition.FeedSession;
import io.kvasir.node.partition.FeedSessions;
import io.kvasir.node.partition.TableRules;
import io.kvasir.node.partition.command.FeedStep;
import io.kvasir.node.partition.format.ByteReader;
import io.kvasir.node.partition.format.ByteWriter;
import io.kvasir.node.partition.format.Stamp;
import io.kvasir.node.partition.format.StoredItem;
import io.kvasir.node.partition.index.IndexEntry;
import io.kvasir.node.store.Checksum;
import io.kvasir.node.store.Mutation;
import io.kvasir.node.store.Space;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The evaluator of the updates that a table's leaders send to a global secondary index. A step
/// applies unless a later step for the same items already has, so late and duplicate steps are
/// harmless. The last step number is stored beside the entries, keyed by index (4 B), session (8 B)
/// and the first key of the session's range.
public final class FeedEvaluator {
    private static final int BYTES_EXPECTED = 16;

    private FeedEvaluator() {}

    /// @param version the version for the index entries
    /// @param view the store as it will be once all earlier mutations are applied
    static Commands.Result evaluate(
            FeedStep step, long version, Function<Bytes, @Nullable Bytes> view) {
        List<Mutation> mutations = new ArrayList<>();
        Bytes numberKey = numberKey(step.index(), step.session());
        Bytes last = view.apply(numberKey);
        if (last == null) {
            TableRules rules = TableRules.of(step.index(), view);
            if (!rules.sessions().admits(step.session())) {
                return new Commands.Result(new FeedStep.Applied(false), List.of());
            }
            FeedSessions sessions = rules.sessions().with(step.session());
            mutations.add(rules.with(sessions).mutation(step.index()));
            mutations.addAll(ended(step.index(), rules.sessions(), sessions));
        } else if (step.number() <= number(numberKey, last) && !Safeguard.FEED_FENCE.isOff()) {
            return new Commands.Result(new FeedStep.Applied(false), List.of());
        }
        byte[] number =
                new ByteWriter(BYTES_EXPECTED).skip(Checksum.BYTES).varint(step.number()).toArray();
        mutations.add(new Mutation.Put(numberKey, Checksum.seal(numberKey, number)));
        for (IndexEntry entry : step.puts()) {
            Bytes key = Space.ITEM.key(entry.key());
            StoredItem item =
                    new StoredItem(
                            version,
                            entry.sizeBytes(),
                            entry.attributes(),
                            Stamp.LOCAL,
                            entry.ttl());
            mutations.add(new Mutation.Put(key, item.encode(key)));
        }
        step.deletes()
                .forEach(entry ->
                        mutations.add(new Mutation.Delete(Space.ITEM.key(entry), version)));
        return new Commands.Result(new FeedStep.Applied(true), mutations);
    }

    private static long number(Bytes key, Bytes stored) {
        return new ByteReader(Checksum.verified(key, stored)).skip(Checksum.BYTES).varint();
    }

    /// Deletes the step numbers of closed sessions, so a stored number implies an open session.
    public static List<Mutation> ended(KeyspaceId index, FeedSessions before, FeedSessions after) {
        return before.open().stream()
                .filter(session -> !after.open().contains(session))
                .<Mutation>map(session -> new Mutation.Delete(numberKey(index, session)))
                .toList();
    }

    private static Bytes numberKey(KeyspaceId index, FeedSession session) {
        Bytes start = session.source().start();
        return Space.FEED.key(
                Bytes.ofOwned(
                        ByteBuffer.allocate(GlobalKey.KEYSPACE_BYTES + Long.BYTES + start.length())
                                .putInt(index.value())
                                .putLong(session.id())
                                .put(start.array())
                                .array()));
    }

    /// Returns the store key range of an index's step numbers.
    public static KeyRange numbers(KeyspaceId index) {
        return Space.FEED.range(GlobalKey.keyspaceRange(index));
    }
}
