package io.kvasir.control.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.control.observed.NodeCapacity;
import io.kvasir.control.observed.NodeDelays;
import io.kvasir.control.observed.NodeReport;
import io.kvasir.control.observed.Observed;
import io.kvasir.control.placement.plan.ClusterSnapshot;
import io.kvasir.control.state.ClusterState;
import io.kvasir.control.state.EntryStamp;
import io.kvasir.control.state.StateRecord;
import io.kvasir.model.cluster.Node;
import io.kvasir.model.cluster.NodeId;
import io.kvasir.model.cluster.StorageId;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

class EventLogTest {
    private static final long SECOND = 1_000_000_000;
    private static final Node NODE =
            new Node(new NodeId("n1"), new StorageId("000000000001"), "a:1", "a:2", "");
    private static final ClusterState STATE =
            ClusterState.EMPTY.apply(
                    EntryStamp.NONE.next(1), List.of(new StateRecord.NodePut(NODE)));

    private final EventLog log = new EventLog();
    private Observed observed = Observed.since(0);

    /// A node's uptime is 0 in all heartbeats until it serves.
    @Test
    void reportsEachRestartOnceAndNoneForAPause() {
        heartbeat(1, 0);
        heartbeat(2, 0);
        heartbeat(3, 1);
        look(20);
        heartbeat(21, 19);
        heartbeat(24, 0);
        heartbeat(25, 0);
        look(40);
        heartbeat(41, 0);

        assertThat(
                        Pattern.compile("\"kind\":\"(\\w+)")
                                .matcher(log.json(_ -> true).text())
                                .results()
                                .map(each -> each.group(1))
                                .toList()
                                .reversed())
                .containsExactly("election", "silent", "alive", "restart", "silent", "restart");
    }

    private void heartbeat(long second, long uptime) {
        var delays =
                new NodeDelays(
                        0,
                        0,
                        0,
                        Map.of(),
                        Map.of(),
                        Duration.ofSeconds(uptime),
                        false,
                        false,
                        false);
        observed =
                observed.with(
                        NodeReport.of(NODE, second * SECOND, List.of(), NodeCapacity.UNKNOWN)
                                .withDelays(delays));
        look(second);
    }

    private void look(long second) {
        log.observe(
                new ClusterSnapshot(
                        STATE,
                        observed,
                        second * SECOND,
                        Duration.ofSeconds(5),
                        Instant.ofEpochSecond(second)));
    }
}
