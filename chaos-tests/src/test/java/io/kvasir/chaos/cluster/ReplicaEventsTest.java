package io.kvasir.chaos.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.chaos.cluster.SnapshotPull.State;
import java.util.List;
import org.junit.jupiter.api.Test;

class ReplicaEventsTest {
    @Test
    void followsAMachinesPartitionsButNotItsControlPlane() {
        ReplicaEvents events = new ReplicaEvents("machine-1");
        events.take("msg=\"g0: pulling a snapshot from Member[replica=machine-2.ab]\"", 0);
        events.take("msg=\"g7: pulling a snapshot from Member[replica=machine-2.cd]\"", 1);

        assertThat(events.pulls())
                .containsExactly(
                        new SnapshotPull("machine-1", 7, "machine-2", 1, 1, State.RUNNING, false));
    }

    @Test
    void followsEachPullToItsEnd() {
        ReplicaEvents events = new ReplicaEvents("node-1");
        String pull = "g7: pulling a snapshot from Member[replica=node-2.ab, raftAddress=a:1]";
        List<String> messages =
                List.of(
                        pull,
                        "g7: snapshot pull failed 1 times",
                        pull,
                        "g8: installed a snapshot at 5",
                        pull,
                        "g7: installed a snapshot at 9",
                        "partition p7: replica removed",
                        "partition p3: leadership transfer not done: no",
                        "partition p4: leadership transfer done",
                        "g0: pulling a snapshot from Member[replica=control-plane-1.ab]");
        for (int i = 0; i < messages.size(); i++) {
            events.take("time=1 level=INFO msg=\"" + messages.get(i) + "\"", i);
        }
        assertThat(events.pulls())
                .containsExactly(
                        new SnapshotPull("node-1", 7, "node-2", 0, 1, State.FAILED, false),
                        new SnapshotPull("node-1", 7, "node-2", 2, 4, State.FAILED, false),
                        new SnapshotPull("node-1", 7, "node-2", 4, 5, State.INSTALLED, true));
        assertThat(events.transfers()).containsExactly(4L);
    }
}
