package io.kvasir.node.token;

import io.kvasir.model.Bytes;
import io.kvasir.node.partition.maintenance.Maintenance;
import io.kvasir.node.partition.transaction.TransactionId;
import io.kvasir.node.partition.transaction.TransactionRecord;
import io.kvasir.node.store.StoreReader;
import io.kvasir.node.store.StoreReader.Lookup;
import io.kvasir.node.store.StoreReader.Tier;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;

/// A bounded set of the keys of a leader's unfinished transaction records. It may have obsolete
/// keys, because a scan races with writes, so the store has the last word. Thread-safe.
final class UnfinishedRecords {
    static final int KEYS_MAX = 10_000;
    static final int REPORTED_MAX = 1000;

    /// Transactions take milliseconds, and recovery acts on locks after half this time.
    private static final long ABANDONED_AFTER_MS = 6_000;

    private final SequencedMap<Bytes, Long> changedAtMs = new LinkedHashMap<>();
    private boolean overflowed;

    synchronized void add(Bytes key, TransactionRecord record) {
        if (changedAtMs.size() < KEYS_MAX || changedAtMs.containsKey(key)) {
            changedAtMs.put(key, record.changedAtMs());
        } else {
            overflowed = true;
        }
    }

    synchronized void remove(Bytes key) {
        changedAtMs.remove(key);
    }

    /// Whether a scan must look for the keys that did not fit, now that they may. Resets that
    /// state.
    synchronized boolean takeOverflow() {
        boolean isDue = overflowed && changedAtMs.size() <= KEYS_MAX / 2;
        overflowed &= !isDue;
        return isDue;
    }

    /// The abandoned transactions. If there are too many, they take turns. Blocks on disk I/O.
    List<TransactionId> abandoned(StoreReader store, long nowMs) {
        List<TransactionId> abandoned = new ArrayList<>();
        for (Map.Entry<Bytes, Long> old : nextOld(nowMs)) {
            TransactionRecord record =
                    store.get(old.getKey(), Tier.DISK) instanceof Lookup.Found(Bytes value)
                            ? Maintenance.unfinished(old.getKey(), value)
                            : null;
            if (record == null) {
                removeUnchanged(old);
            } else if (record.ageMs(nowMs) >= ABANDONED_AFTER_MS) {
                abandoned.add(record.transaction());
            }
        }
        return abandoned;
    }

    private synchronized List<Map.Entry<Bytes, Long>> nextOld(long nowMs) {
        List<Map.Entry<Bytes, Long>> old =
                changedAtMs.entrySet().stream()
                        .filter(each -> Math.abs(nowMs - each.getValue()) >= ABANDONED_AFTER_MS)
                        .limit(REPORTED_MAX)
                        .map(each -> Map.entry(each.getKey(), each.getValue()))
                        .toList();
        old.forEach(each -> changedAtMs.putLast(each.getKey(), each.getValue()));
        return old;
    }

    private synchronized void removeUnchanged(Map.Entry<Bytes, Long> old) {
        changedAtMs.remove(old.getKey(), old.getValue());
    }
}
