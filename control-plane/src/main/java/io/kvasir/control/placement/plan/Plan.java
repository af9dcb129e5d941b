package io.kvasir.control.placement.plan;

import java.util.ArrayList;
import java.util.List;

/// The result of a planning round: actions to take and rejected candidates.
///
/// @param examined nodes and replicas considered as candidates, a measure of the plan's cost
/// @param underReplicated partitions with too few caught-up replicas
/// @param splitThresholdBytes the size at which partitions split; `Long.MAX_VALUE` for never
public record Plan(
        List<PlannedCommand> actions,
        List<Rejection> rejections,
        long examined,
        int underReplicated,
        long splitThresholdBytes) {
    public static final Plan EMPTY = new Plan(List.of(), List.of(), 0, 0, Long.MAX_VALUE);

    public Plan {
        actions = List.copyOf(actions);
        rejections = List.copyOf(rejections);
    }

    /// A bounded plan builder. Actions that do not fit are left to a later plan.
    public static final class Draft {
        private static final int REJECTIONS_MAX = 1_000;

        private final int actionsMax;
        private final List<PlannedCommand> actions = new ArrayList<>();
        private final List<Rejection> rejections = new ArrayList<>();
        private long examined;
        private int underReplicated;
        private long splitThresholdBytes = Long.MAX_VALUE;

        public Draft(int actionsMax) {
            this.actionsMax = actionsMax;
        }

        public boolean isFull() {
            return actions.size() >= actionsMax;
        }

        /// How many more actions fit.
        public int left() {
            return Math.max(0, actionsMax - actions.size());
        }

        public boolean hasActions() {
            return !actions.isEmpty();
        }

        public void add(PlannedCommand action) {
            actions.add(action);
        }

        public void reject(Object subject, Object candidate, String reason) {
            if (rejections.size() < REJECTIONS_MAX) {
                rejections.add(new Rejection(subject.toString(), candidate.toString(), reason));
            }
        }

        public void examined(long candidates) {
            examined += candidates;
        }

        public void underReplicated(int partitions) {
            underReplicated = partitions;
        }

        public void splitThresholdBytes(long bytes) {
            splitThresholdBytes = bytes;
        }

        public Plan finish() {
            return new Plan(actions, rejections, examined, underReplicated, splitThresholdBytes);
        }
    }
}
