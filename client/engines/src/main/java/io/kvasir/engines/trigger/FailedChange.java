package io.kvasir.engines.trigger;

import io.kvasir.model.item.Item;
import java.time.Instant;

/// The list entry of a dead-lettered change.
///
/// @param id the sequence number, plus a suffix that makes it unique across shards
/// @param kind INSERT, MODIFY or REMOVE
public record FailedChange(String id, String kind, Item key, String reason, Instant failedAt) {}
