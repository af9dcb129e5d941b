package io.kvasir.chaos.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.chaos.simulation.cluster.ClusterScenario;
import io.kvasir.chaos.simulation.cluster.SimulatedNodes;
import io.kvasir.chaos.simulation.cluster.SimulatedScrubs;
import io.kvasir.chaos.simulation.feature.Feature;
import io.kvasir.chaos.simulation.feature.FeatureRun;
import io.kvasir.chaos.simulation.transaction.BackupRun;
import io.kvasir.chaos.simulation.transaction.TransactionRun;
import io.kvasir.model.Bytes;
import io.kvasir.model.cluster.Level;
import io.kvasir.model.key.GlobalKey;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.node.replica.Replica;
import io.kvasir.node.store.Checksum;
import io.kvasir.node.store.Mutation;
import io.kvasir.node.store.Space;
import io.kvasir.proto.v1.Scrub;
import io.kvasir.proto.v1.Scrub.Result;
import io.kvasir.testkit.Seed;
import io.kvasir.testkit.Seeds;
import io.kvasir.testkit.simulation.ClusterOptions;
import io.kvasir.testkit.simulation.Simulation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class ScrubSimulationTest {
    /// Enough for several slices.
    private static final int ITEMS = 40;

    private final Simulation simulation = new Simulation(new Seed(1));
    private final SimulatedNodes nodes = new SimulatedNodes(simulation, ClusterOptions.DEFAULT);

    @Test
    @Tag("long")
    void raisesNoAlarmWhilePartitionsSplitAndMergeUnderFaults() {
        requireNoAlarm(
                2,
                List.of(seed ->
                        FeatureRun.of(seed, Feature.STREAM, Feature.TTL, Feature.LOCAL_INDEX)));
    }

    @Test
    @Tag("soak")
    @Timeout(value = 30, unit = TimeUnit.MINUTES)
    void raisesNoAlarmInAnyWorld() {
        requireNoAlarm(100, List.of(FeatureRun::of));
        requireNoAlarm(20, List.of(PartitionRun::new, TransactionRun::of, BackupRun::new));
    }

    private static void requireNoAlarm(int seeds, List<Function<Seed, ClusterScenario>> worlds) {
        for (Function<Seed, ClusterScenario> world : worlds) {
            List<Scrub> all = new ArrayList<>();
            Seeds.each(
                    seeds,
                    seed -> {
                        ClusterScenario scenario = world.apply(seed);
                        SimulatedScrubs scrubs = SimulatedScrubs.during(scenario);
                        var failures = scenario.run().failures();
                        assertThat(scrubs.finished())
                                .as(scenario.getClass().getSimpleName())
                                .noneMatch(each -> each.getSuspectsCount() > 0);
                        assertThat(failures).isEmpty();
                        all.addAll(scrubs.finished());
                    });
            assertThat(all).anyMatch(each -> each.getResult() == Result.CONSISTENT);
        }
    }

    @Test
    void rebuildsLeaderThatDiffersInItsLastItem() {
        SimulatedScrubs scrubs = filled(Duration.ZERO);
        String leader = nodes.leader().orElseThrow();
        replica(leader).store().write(List.of(item(ITEMS - 1, 1)));

        Scrub scrub = scrubs.scrub();

        assertThat(scrub.getResult()).isEqualTo(Result.REBUILDING);
        assertThat(scrub.getSuspectsList()).singleElement().asString().startsWith(leader + ".");
        assertThat(quarantined()).containsExactly(leader);
        simulation.runFor(Duration.ofSeconds(1));
        nodes.crash(leader);
        nodes.restart(leader);
        assertThat(quarantined()).as("after a restart").containsExactly(leader);
        nodes.crash(leader);
        nodes.restartWiped(leader);
        nodes.settle();
        assertThat(scrubs.scrub().getResult()).isEqualTo(Result.CONSISTENT);
        assertThat(quarantined()).isEmpty();
    }

    @Test
    void quarantinesReplicaWithWrongChecksum() {
        SimulatedScrubs scrubs = filled(Duration.ZERO);
        corrupt("b");

        assertThat(scrubs.scrub().getResult()).isEqualTo(Result.REBUILDING);
        assertThat(quarantined()).containsExactly("b");
    }

    @Test
    void keepsAllReplicasIfAllDiffer() {
        SimulatedScrubs scrubs = filled(Duration.ZERO);
        replica("a").store().write(List.of(item(0, 1)));
        replica("b").store().write(List.of(new Mutation.Delete(item(0, 0).key())));

        Scrub scrub = scrubs.scrub();

        assertThat(scrub.getResult()).isEqualTo(Result.NO_MAJORITY);
        assertThat(scrub.getSuspectsList()).hasSize(3);
        assertThat(quarantined()).isEmpty();
    }

    @Test
    void keepsCorruptReplicaUntilMajorityAgrees() {
        SimulatedScrubs scrubs = filled(Duration.ZERO);
        List<String> followers = followers();
        corrupt(followers.getFirst());
        nodes.crash(followers.getLast());

        assertThat(scrubs.scrub().getResult()).isEqualTo(Result.NO_MAJORITY);
        assertThat(quarantined()).isEmpty();

        nodes.settle();
        assertThat(scrubs.scrub().getResult()).isEqualTo(Result.REBUILDING);
        assertThat(quarantined()).containsExactly(followers.getFirst());
    }

    @Test
    void missingReplicaIsNoSuspect() {
        SimulatedScrubs scrubs = filled(Duration.ZERO);
        nodes.crash(followers().getFirst());

        assertThat(scrubs.scrub().getResult()).isEqualTo(Result.INCOMPLETE);
    }

    @Test
    void scrubsOncePerPeriodHoweverOftenNodesRestart() {
        SimulatedScrubs scrubs = filled(Duration.ofSeconds(20));
        simulation.runUntil(() -> !scrubs.finished().isEmpty(), SimulatedNodes.SOON);
        long end = simulation.nanoTime() + Duration.ofSeconds(45).toNanos();
        while (simulation.nanoTime() < end) {
            nodes.names.forEach(nodes::crash);
            nodes.settle();
            simulation.runFor(Duration.ofSeconds(3));
        }

        assertThat(scrubs.finished()).hasSize(3);
    }

    @Test
    void proposesNothingBelowTheMinimumLevel() {
        SimulatedScrubs scrubs = filled(Duration.ofMillis(1));
        nodes.setLevel(new Level(Level.MINIMUM.value() - 1));
        simulation.runFor(Duration.ofSeconds(1));
        long index = replica("a").state().applied().index();
        simulation.runFor(Duration.ofSeconds(3));

        assertThat(replica("a").state().applied().index()).isEqualTo(index);
        nodes.setLevel(Level.MINIMUM);
        simulation.runFor(Duration.ofSeconds(3));
        assertThat(replica("a").state().applied().index()).isGreaterThan(index);
        assertThat(scrubs.finished()).isNotEmpty();
    }

    private SimulatedScrubs filled(Duration period) {
        nodes.settle();
        simulation.runFor(Duration.ofSeconds(1));
        List<Mutation> items =
                IntStream.range(0, ITEMS).<Mutation>mapToObj(i -> item(i, 0)).toList();
        var written = nodes.leaders().getFirst().proposer().submit((_, _, _) -> items);
        assertThat(simulation.await(written, SimulatedNodes.SOON)).isTrue();
        nodes.settle();
        return new SimulatedScrubs(nodes, period);
    }

    /// Items sort by their numbers.
    private static Mutation.Put item(int number, int content) {
        Bytes sortKey = Bytes.ofOwned(new byte[] {(byte) number});
        Bytes key =
                Space.ITEM.key(GlobalKey.of(new KeyspaceId(0x80000001), Bytes.utf8("k"), sortKey));
        byte[] value = new byte[100];
        value[99] = (byte) content;
        return new Mutation.Put(key, Checksum.seal(key, value));
    }

    private void corrupt(String node) {
        replica(node)
                .store()
                .write(List.of(new Mutation.Put(item(0, 0).key(), item(1, 0).value())));
    }

    private Replica replica(String node) {
        return nodes.replica(node).orElseThrow();
    }

    private List<String> followers() {
        String leader = nodes.leader().orElseThrow();
        return nodes.names.stream().filter(name -> !name.equals(leader)).toList();
    }

    private List<String> quarantined() {
        return nodes.names.stream()
                .filter(name -> nodes.replica(name).flatMap(Replica::quarantine).isPresent())
                .toList();
    }
}
