package io.kvasir.control.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.control.health.SlowNodes.Cause;
import io.kvasir.model.cluster.Node;
import io.kvasir.model.cluster.NodeId;
import io.kvasir.model.cluster.StorageId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class SlowNodesTest {
    private static final long SLOW = 100_000;
    private static final Duration SILENCE_MAX = Duration.ofSeconds(5);

    private final List<Machine> machines = new ArrayList<>();
    private Observed observed = Observed.since(0);
    private long nowNanos = Duration.ofHours(1).toNanos();
    private boolean avoidsSlow = true;

    private static final class Machine {
        final NodeId id;
        final Map<NodeId, Long> sees = new HashMap<>();
        long sync = 1_000;
        long pause;
        long request = 2_000;
        Duration uptime = Duration.ofHours(1);
        boolean copying;
        boolean stopping;
        boolean silent;
        boolean avoided;

        Machine(int number) {
            id = new NodeId("n" + number);
        }

        NodeReport report(long atNanos) {
            Node node = new Node(id, new StorageId("s"), "a:1", "a:2", "");
            return NodeReport.of(node, atNanos, List.of(), NodeCapacity.UNKNOWN)
                    .withDelays(
                            new NodeDelays(
                                    sync, pause, request, sees, uptime, copying, stopping,
                                    avoided));
        }
    }

    private Machine firstOf(int count) {
        IntStream.range(0, count).mapToObj(Machine::new).forEach(machines::add);
        return machines.getFirst();
    }

    /// The avoided nodes after that many seconds.
    private List<String> after(int seconds) {
        for (int i = 0; i < seconds; i++) {
            nowNanos += 1_000_000_000;
            for (Machine each : machines) {
                each.uptime = each.uptime.plusSeconds(1);
                observed = each.silent ? observed : observed.with(each.report(nowNanos));
            }
            observed = observed.judged(nowNanos, SILENCE_MAX, avoidsSlow, List.of());
            machines.forEach(each -> each.avoided = observed.avoided().contains(each.id));
        }
        return observed.avoided().stream().map(NodeId::value).toList();
    }

    private Cause cause(Machine machine) {
        return observed.slowNodes().slow().get(machine.id).cause();
    }

    @Test
    void avoidsASlowDiskWithinSecondsAndForLongerAfterARelapse() {
        Machine first = firstOf(3);
        for (int probation : new int[] {30, 60, 120, 240, 240}) {
            first.sync = SLOW;
            assertThat(after(3)).isEmpty();
            assertThat(after(1)).containsExactly("n0");
            assertThat(cause(first)).isEqualTo(Cause.SYNCS);
            first.sync = 1_000;
            assertThat(after(probation - 1)).containsExactly("n0");
            assertThat(after(1)).isEmpty();
        }
        after(600);
        first.sync = SLOW;
        after(4);
        first.sync = 1_000;
        assertThat(after(30)).as("relapses are forgotten").isEmpty();
    }

    @Test
    void countsALongPauseOnceButRepeatedPausesEachTime() {
        Machine first = firstOf(3);
        first.pause = SLOW;
        after(1);
        first.silent = true;
        assertThat(after(4)).isEmpty();
        first.silent = false;
        assertThat(after(3)).containsExactly("n0");
        assertThat(cause(first)).isEqualTo(Cause.PAUSES);
    }

    @Test
    void believesPeersOnlyIfMostAgree() {
        Machine first = firstOf(3);
        machines.forEach(each -> machines.forEach(peer -> each.sees.put(peer.id, 100L)));
        machines.forEach(each -> each.sees.remove(each.id));
        machines.get(1).sees.replaceAll((_, _) -> SLOW);
        assertThat(after(20)).isEmpty();
        machines.get(2).sees.put(first.id, SLOW);
        assertThat(after(4)).containsExactly("n0");
        assertThat(cause(first)).isEqualTo(Cause.RESPONSES);
    }

    @Test
    void avoidsNothingIfMostAreSlowOrTheDelayIsSmall() {
        Machine first = firstOf(4);
        first.sync = 20_000;
        assertThat(after(20)).isEmpty();
        first.sync = SLOW;
        machines.get(1).sync = SLOW;
        assertThat(after(20)).isEmpty();
    }

    @Test
    void excusesANodeThatStartsOrCopies() {
        Machine first = firstOf(3);
        first.uptime = Duration.ZERO;
        first.pause = SLOW;
        first.sync = SLOW;
        assertThat(after(14)).isEmpty();
        first.pause = 0;
        first.copying = true;
        assertThat(after(60)).isEmpty();
        first.copying = false;
        assertThat(after(4)).containsExactly("n0");
        first.copying = true;
        assertThat(after(60)).as("a copy does not end the verdict").containsExactly("n0");
    }

    @Test
    void avoidsOnlyAMinorityAndPrefersTheNodeThatIsSlowNow() {
        Machine first = firstOf(3);
        first.sync = SLOW;
        after(4);
        machines.get(1).pause = SLOW;
        assertThat(after(10)).containsExactly("n0");
        first.sync = 1_000;
        assertThat(after(1)).containsExactly("n1");
        machines.get(2).silent = true;
        assertThat(after(6)).isEmpty();
    }

    @Test
    void aNewLeaderKeepsTheVerdict() {
        firstOf(3).sync = SLOW;
        after(4);
        observed = Observed.since(nowNanos);
        assertThat(after(1)).containsExactly("n0");
    }

    @Test
    void onlyReportsWithoutAutomaticBalance() {
        avoidsSlow = false;
        Machine first = firstOf(3);
        first.sync = SLOW;
        assertThat(after(4)).isEmpty();
        assertThat(cause(first)).isEqualTo(Cause.SYNCS);
    }

    @Test
    void avoidsAStoppingNodeUntilItIsBack() {
        Machine first = firstOf(3);
        first.stopping = true;
        assertThat(observed.with(first.report(nowNanos)).avoided()).containsExactly(first.id);
        after(1);
        first.silent = true;
        assertThat(after(60)).containsExactly("n0");
        first.silent = false;
        first.stopping = false;
        assertThat(after(1)).isEmpty();
    }

    @Test
    void findsTheNodeWhoseRequestsAreSlow() {
        Machine first = firstOf(3);
        first.request = 30_000;
        assertThat(after(1)).isEmpty();
        assertThat(observed.slowNodes().strained()).containsExactly(first.id);
        first.request = 2_000;
        machines.getLast().uptime = Duration.ZERO;
        after(1);
        assertThat(observed.slowNodes().strained()).containsExactly(machines.getLast().id);
    }
}
