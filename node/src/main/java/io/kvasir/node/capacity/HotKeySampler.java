package io.kvasir.node.capacity;

import io.kvasir.proto.internal.v1.KeyspaceHotKeys;
import io.kvasir.proto.v1.ContributorInsights;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// The key samples of one table or global index on this node. A sample exists only while the mode
/// of Contributor Insights asks for it.
final class HotKeySampler {
    final DirtyFlag dirty;
    private final int keyspace;
    private volatile @Nullable KeySample accessed;
    private volatile @Nullable KeySample throttled;

    HotKeySampler(int keyspace, DirtyFlag dirty) {
        this.dirty = dirty;
        this.keyspace = keyspace;
    }

    @Nullable KeySample accessed() {
        return accessed;
    }

    @Nullable KeySample throttled() {
        return throttled;
    }

    synchronized void setMode(ContributorInsights mode) {
        boolean all = mode == ContributorInsights.INSIGHTS_ACCESSED_AND_THROTTLED_KEYS;
        accessed = all ? orNew(accessed) : null;
        throttled =
                all || mode == ContributorInsights.INSIGHTS_THROTTLED_KEYS
                        ? orNew(throttled)
                        : null;
    }

    private KeySample orNew(@Nullable KeySample sample) {
        return sample == null ? new KeySample(keyspace) : sample;
    }

    /// Returns the keys since the last call; empty if no request was sampled.
    synchronized Optional<KeyspaceHotKeys> drain() {
        dirty.clear();
        if (throttled == null) {
            return Optional.empty();
        }
        var keys =
                KeyspaceHotKeys.newBuilder().setKeyspace(keyspace).setThrottled(throttled.drain());
        if (accessed != null) {
            keys.setAccessed(accessed.drain());
        }
        return keys.getAccessed().getRequests() + keys.getThrottled().getRequests() == 0
                ? Optional.empty()
                : Optional.of(keys.build());
    }
}
