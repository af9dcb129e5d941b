package io.kvasir.control.console;

import io.kvasir.control.observed.NodeHealth;
import io.kvasir.control.placement.plan.ClusterSnapshot;
import io.kvasir.control.reconcile.LiveCluster;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A background task on the leader that records events, the nodes' figures, and one heat map column
/// per period. A new leader starts with an empty history.
public final class HistoryRecorder implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(HistoryRecorder.class);

    /// The interval between checks for a due column or a leadership change.
    private static final Duration LOOK = Duration.ofMillis(500);

    private final LiveCluster cluster;
    private final Duration period;
    private final HeatHistory history = new HeatHistory();
    private final Thread thread = Thread.ofVirtual().name("control-history").unstarted(this::run);
    private volatile EventLog events = new EventLog();
    private volatile NodeHistory nodes = new NodeHistory();
    private boolean recorded;
    private long recordedNanos;

    private HistoryRecorder(LiveCluster cluster, Duration period) {
        this.cluster = cluster;
        this.period = period;
    }

    public static HistoryRecorder start(LiveCluster cluster, Duration period) {
        HistoryRecorder recorder = new HistoryRecorder(cluster, period);
        recorder.thread.start();
        return recorder;
    }

    HeatHistory history() {
        return history;
    }

    EventLog events() {
        return events;
    }

    NodeHistory nodes() {
        return nodes;
    }

    private void run() {
        try {
            while (!Thread.currentThread().isInterrupted()) {
                recordOrReport();
                Thread.sleep(LOOK);
            }
        } catch (InterruptedException closing) {
            LOG.debug("Recording stopped");
        }
    }

    private void recordOrReport() {
        if (!cluster.isLeading()) {
            history.clear();
            events = new EventLog();
            nodes = new NodeHistory();
            recorded = false;
            return;
        }
        try {
            ClusterSnapshot snapshot = cluster.snapshot();
            events.observe(snapshot);
            nodes.observe(snapshot);
            long now = snapshot.nowNanos();
            // Before all nodes have reported to a new leader, their load would be recorded as none.
            if ((recorded && now - recordedNanos < period.toNanos())
                    || snapshot.state().nodes().keySet().stream()
                            .anyMatch(node -> snapshot.health(node) == NodeHealth.UNKNOWN)) {
                return;
            }
            HeatColumn column = HeatColumn.of(snapshot);
            if (!column.rows().isEmpty()) {
                history.addBusy(cluster.consumed().busy(now));
                history.add(column);
                recorded = true;
                recordedNanos = now;
            }
        } catch (RuntimeException bug) {
            LOG.error("Failed to record the console's history; retrying", bug);
        }
    }

    @Override
    public void close() {
        thread.interrupt();
    }
}
