package io.kvasir.control.observed;

import io.kvasir.model.cluster.Level;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import org.pcollections.TreePMap;

/// The result of the leader's last poll of the control planes, itself included.
///
/// @param levels the level that each one supports; empty if it is unreachable
/// @param holders those with the setting `hold-level`
/// @param startNanos when the poll began, on the leader's monotonic clock
public record ControlPlanePoll(
        SortedMap<String, Optional<Level>> levels, List<String> holders, long startNanos) {
    static final ControlPlanePoll NONE = new ControlPlanePoll(TreePMap.empty(), List.of(), 0);

    public ControlPlanePoll {
        levels = TreePMap.from(levels);
        holders = List.copyOf(holders);
    }
}
