package io.kvasir.jobs.region;

import static io.kvasir.model.table.SharedSettingNames.INDEX;

import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.model.table.Index;
import io.kvasir.proto.internal.v1.SettingRejection;
import io.kvasir.proto.v1.UpdateTableRequest;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The part of a replica's control loop that applies the [GlobalTableSettings] to its table, and
/// records those that the control plane rejects.
final class SettingsReconciler {
    private static final Logger LOG = LoggerFactory.getLogger(SettingsReconciler.class);

    private final Region region;

    SettingsReconciler(Region region) {
        this.region = region;
    }

    /// Applies the first update that the control plane accepts; it builds one index at a time, for
    /// example. After a failure or a concurrent change of the table, the next step tries again.
    void step(LocalReplica replica) {
        try {
            apply(replica);
        } catch (RequestFailedException e) {
            LOG.debug(
                    "Cannot apply the shared settings of table {} yet: {}",
                    replica.table().name(),
                    e.getMessage());
        }
    }

    /// Whether the table has all shared settings, and reports none as rejected.
    static boolean isDone(LocalReplica replica) {
        return SettingConflicts.resolved(replica).equals(replica)
                && GlobalTableSettings.steps(replica).isEmpty()
                && RejectedSettings.of(replica, replica.self()).isEmpty();
    }

    private void apply(LocalReplica stored) {
        LocalReplica replica =
                SettingConflicts.resolved(GlobalTableSettings.observed(stored, region.nowMs()));
        List<SettingRejection> rejections = new ArrayList<>();
        for (GlobalTableSettings.Step step : GlobalTableSettings.steps(replica)) {
            try {
                var _ = region.store(step.replica(), step.update());
                return;
            } catch (RequestFailedException e) {
                if (e.code() != ErrorCode.INVALID_ARGUMENT
                        && e.code() != ErrorCode.LIMIT_EXCEEDED) {
                    throw e;
                }
                if (!awaitsIndex(replica, step)) {
                    rejections.add(
                            RejectedSettings.rejection(
                                    replica, step.name(), e.failure().message()));
                }
            }
        }
        LocalReplica reported = RejectedSettings.with(replica, rejections, region.nowMs());
        if (!reported.equals(stored)) {
            var _ = region.store(reported, UpdateTableRequest.getDefaultInstance());
            rejections.forEach(each ->
                    LOG.warn(
                            "Table {} cannot apply the shared setting {}: {}",
                            replica.table().name(),
                            each.getName(),
                            each.getReason()));
        }
    }

    /// Whether the step may succeed once an index is built or deleted.
    private static boolean awaitsIndex(LocalReplica replica, GlobalTableSettings.Step step) {
        return step.name().startsWith(INDEX)
                && replica.table().indexes().stream()
                        .anyMatch(index -> index.state() != Index.State.ACTIVE);
    }
}
