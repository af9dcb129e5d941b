package io.kvasir.jobs.backup;

import io.kvasir.model.key.GlobalKey;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.proto.v1.Table;
import io.kvasir.proto.v1.TableState;
import java.util.List;

/// A table of this cluster, as backups see it.
///
/// @param rulesVersion partitions with at least these rules log what this state requires
/// @param days the recovery period; 0 if point-in-time recovery is off
/// @param archive the archive of point-in-time recovery; empty if it is off
/// @param holds the ids of the backups for which the log records old images
/// @param fill the id of the job that is filling the table; otherwise empty
/// @param bytes the size of its items, as last reported
public record LiveTable(
        Table definition,
        long rulesVersion,
        int days,
        String archive,
        List<String> holds,
        String fill,
        long bytes) {
    String id() {
        return definition.getId();
    }

    String name() {
        return definition.getName();
    }

    KeyRange range() {
        return GlobalKey.keyspaceRange(new KeyspaceId(definition.getKeyspace()));
    }

    boolean hasRecovery() {
        return days > 0;
    }

    boolean isDeleting() {
        return definition.getState() == TableState.DELETING;
    }

    boolean isServing() {
        return !isDeleting() && definition.getState() != TableState.CREATING;
    }
}
