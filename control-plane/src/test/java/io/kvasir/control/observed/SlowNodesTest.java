package io.kvasir.control.observed;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.control.observed.SlowNodes.Cause;
import io.kvasir.model.cluster.Node;
import io.kvasir.model.cluster.NodeId;
import io.kvasir.model.cluster.StorageId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.ToDoubleBiFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SlowNodesTest {
    private static final long SLOW = 100_000;
    private static final Duration SILENCE_MAX = Duration.ofSeconds(5);

    private final List<Machine> machines = new ArrayList<>();
    private Observed observed = Observed.since(0);
    private long nowNanos = Duration.ofHours(1).toNanos();
    private boolean avoidsSlow = true;
    private final Random random = new Random(1);

    private static final class Machine {
        final NodeId id;
        final Map<NodeId, Long> sees = new HashMap<>();
        final Map<NodeId, NodeDelays.Pings> pings = new HashMap<>();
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
                                    sync, pause, request, sees, pings, uptime, copying, stopping,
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

    /// Each machine pings up to four successors, and loses the given share of the pings.
    private void lose(ToDoubleBiFunction<Integer, Integer> share) {
        int peers = Math.min(4, machines.size() - 1);
        int sent = 800 / peers;
        for (int from = 0; from < machines.size(); from++) {
            for (int step = 1; step <= peers; step++) {
                int to = (from + step) % machines.size();
                double rate = share.applyAsDouble(Math.min(from, to), Math.max(from, to));
                long lost = random.doubles(sent).filter(each -> each < rate).count();
                machines.get(from).pings.put(machines.get(to).id, new NodeDelays.Pings(sent, lost));
            }
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 5, 12})
    void avoidsLossyNodesAndNotTheirPeers(int nodes) {
        Machine first = firstOf(nodes);
        int lossy = nodes == 3 ? 1 : 2;
        lose((lower, _) -> lower < lossy ? 0.03 : 0);
        assertThat(after(4)).isEqualTo(List.of("n0", "n1").subList(0, lossy));
        assertThat(observed.slowNodes().slow().get(first.id).describe())
                .matches("packet loss delays .% of its pings .0% between other nodes.");
        lose((lower, _) -> lower < lossy ? 0.08 : 0.02);
        assertThat(after(60)).as("despite noise on the other paths").contains("n0");
        lose((_, _) -> 0);
        assertThat(after(30)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 6, 9})
    void blamesNoNodeForLossEverywhereOrBetweenRegionsOrOnOnePath(int nodes) {
        firstOf(nodes);
        for (double rate : new double[] {0.001, 0.03, 0.1}) {
            for (int i = 0; i < 20; i++) {
                lose((_, _) -> rate);
                assertThat(after(5)).as("everywhere").isEmpty();
                lose((one, other) -> one % 3 == other % 3 ? 0 : rate);
                assertThat(after(5)).as("between interleaved regions").isEmpty();
                lose((one, other) -> 3 * one / nodes == 3 * other / nodes ? 0 : rate);
                assertThat(after(5)).as("between regions").isEmpty();
                lose((_, higher) -> higher == 1 ? rate : 0);
                assertThat(after(5)).as("on one path").isEmpty();
            }
        }
    }

    @Test
    void aHungDiskHasNoExcuseAndCountsAsDeadAfterAMinuteUnlessMostHang() {
        Machine first = firstOf(3);
        machines.forEach(each -> each.sync = 61_000_000);
        assertThat(after(10)).isEmpty();
        assertThat(observed.health(first.id, nowNanos, SILENCE_MAX)).isEqualTo(NodeHealth.ALIVE);

        machines.forEach(each -> each.sync = 1_000);
        machines.getLast().pause = SLOW;
        assertThat(after(4)).containsExactly("n2");
        first.copying = true;
        first.sync = 6_000_000;
        assertThat(after(4)).containsExactly("n0");
        assertThat(observed.health(first.id, nowNanos, SILENCE_MAX)).isEqualTo(NodeHealth.ALIVE);

        first.sync = 61_000_000;
        after(1);
        assertThat(observed.health(first.id, nowNanos, SILENCE_MAX)).isEqualTo(NodeHealth.DEAD);
        assertThat(observed.silentNanos(first.id, nowNanos)).isEqualTo(61_000_000_000L);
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
