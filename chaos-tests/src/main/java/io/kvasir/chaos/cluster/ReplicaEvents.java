package io.kvasir.chaos.cluster;

import io.kvasir.chaos.cluster.SnapshotPull.State;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// A parser of the snapshot pulls and leadership transfers in one node's log. Unlike metrics, the
/// log names the partition and survives restarts.
final class ReplicaEvents {
    private static final long CONTROL_PLANE_GROUP = 0;
    private static final Pattern EVENT =
            Pattern.compile(
                    "\"(?:g|partition p)(\\d+): (pulling a snapshot|installed a snapshot"
                            + "|snapshot pull failed|replica removed|leadership transfer done)"
                            + "(?:.*?((?:node|machine)-\\d+))?");

    private final String node;
    private final List<SnapshotPull> pulls = new ArrayList<>();
    private final List<Long> transfers = new ArrayList<>();

    ReplicaEvents(String node) {
        this.node = node;
    }

    void take(String line, long nowNanos) {
        Matcher event = EVENT.matcher(line);
        if (!event.find()) {
            return;
        }
        long partition = Long.parseLong(event.group(1));
        switch (event.group(2)) {
            case "pulling a snapshot" -> {
                change(partition, pull -> pull.ended(State.FAILED, nowNanos));
                if (partition != CONTROL_PLANE_GROUP && event.group(3) != null) {
                    pulls.add(
                            new SnapshotPull(
                                    node,
                                    partition,
                                    event.group(3),
                                    nowNanos,
                                    nowNanos,
                                    State.RUNNING,
                                    /* removed= */ false));
                }
            }
            case "installed a snapshot" ->
                    change(partition, pull -> pull.ended(State.INSTALLED, nowNanos));
            case "snapshot pull failed" ->
                    change(partition, pull -> pull.ended(State.FAILED, nowNanos));
            case "replica removed" -> change(partition, SnapshotPull::withReplicaRemoved);
            default -> transfers.add(partition);
        }
    }

    /// Changes the partition's latest pull, if it has one.
    private void change(long partition, UnaryOperator<SnapshotPull> change) {
        for (int i = pulls.size() - 1; i >= 0; i--) {
            if (pulls.get(i).partition() == partition) {
                pulls.set(i, change.apply(pulls.get(i)));
                return;
            }
        }
    }

    List<SnapshotPull> pulls() {
        return pulls;
    }

    List<Long> transfers() {
        return transfers;
    }
}
