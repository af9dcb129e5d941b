package io.kvasir.engines.trigger;

import io.kvasir.client.TakenChange;
import java.util.List;

/// The encoding of one shard's changes as events.
public interface EventFormat {
    byte[] event(List<TakenChange> changes);

    /// The id of a change in its events, which is the same in every delivery.
    String id(TakenChange change);

    /// Whether the target wants a change. Others are skipped.
    boolean includes(TakenChange change);
}
