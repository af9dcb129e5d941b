package io.kvasir.model.table.managed;

import java.time.Instant;
import java.util.Optional;

/// The source of a restored table.
///
/// @param backupId empty for a point-in-time restore
/// @param time the moment that was restored
public record RestoreSummary(
        String sourceTable, String sourceTableId, Optional<String> backupId, Instant time) {}
