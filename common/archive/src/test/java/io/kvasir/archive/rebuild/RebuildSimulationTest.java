package io.kvasir.archive.rebuild;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.archive.rebuild.RebuildState.Attempt;
import io.kvasir.proto.v1.BackupSetup.Rebuild;
import io.kvasir.proto.v1.BackupSetup.Rebuild.Stage;
import io.kvasir.testkit.Seeds;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Test;

/// Runs the real plan on a model of two clusters, in steps of one second, with two operators.
///
/// For a while, commands are killed or stall, steps fail with an unknown outcome, tables fail, and
/// the old cluster stops and returns. Clients delete tables as soon as they can, and an
/// administrator removes a key. Then the faults end, and the rebuild must complete.
class RebuildSimulationTest {
    private static final int FAULTY_SECONDS = 500;
    private static final int CALM_SECONDS = 300;
    private static final int HEARTBEAT_GAP_SECONDS = 50;
    private static final List<String> TABLES = List.of("a", "b", "c", "d");
    private static final List<Stage> ORDER =
            List.of(Stage.STARTED, Stage.TABLES_TRIED, Stage.CONFIGURED, Stage.COMPLETE);

    private final Set<String> performed = new TreeSet<>();

    @Test
    void doesNoHarmUnderFaultsAndThenCompletes() {
        Seeds.each(1000, seed -> new Clusters(seed.random("rebuild")).run());

        if (System.getProperty(Seeds.SEED_PROPERTY) == null) {
            assertThat(performed).hasSameSizeAs(RebuildStep.class.getPermittedSubclasses());
        }
    }

    private final class Clusters {
        final RandomGenerator random;
        final boolean isCopy;
        final Set<String> restored = new TreeSet<>();
        final Set<String> deleted = new TreeSet<>();
        int now;
        boolean oldRuns;
        int oldRunsSince;
        int lastHeartbeat;
        Optional<Rebuild> stored = Optional.empty();
        int revision;
        long usersVersion;
        boolean isKeyRemoved;

        Clusters(RandomGenerator random) {
            this.random = random;
            isCopy = random.nextInt(4) == 0;
            oldRuns = random.nextBoolean();
        }

        void run() {
            List<Operator> operators = List.of(new Operator(this), new Operator(this));
            for (; now < FAULTY_SECONDS + CALM_SECONDS; now++) {
                if (now == FAULTY_SECONDS || happens(200)) {
                    oldRuns = !oldRuns && now < FAULTY_SECONDS;
                    oldRunsSince = now;
                }
                if (oldRuns && now % HEARTBEAT_GAP_SECONDS == 0) {
                    lastHeartbeat = now;
                }
                serveClients();
                operators.subList(0, now < FAULTY_SECONDS ? 2 : 1).forEach(Operator::act);
            }
            assertThat(stage()).isEqualTo(Stage.COMPLETE);
        }

        boolean happens(int oneIn) {
            return now < FAULTY_SECONDS && random.nextInt(oneIn) == 0;
        }

        Stage stage() {
            return stored.map(Rebuild::getStage).orElse(Stage.STARTED);
        }

        /// The manual allows changes of finished tables, and of users once a command has ended.
        private void serveClients() {
            String table = TABLES.get(random.nextInt(TABLES.size()));
            if (usersVersion > 0
                    && restored.contains(table)
                    && !stored.orElseThrow().getUnfinishedTablesList().contains(table)) {
                deleted.add(table);
            }
            if (ORDER.indexOf(stage()) >= ORDER.indexOf(Stage.CONFIGURED) && !isKeyRemoved) {
                isKeyRemoved = true;
                usersVersion++;
            }
        }

        void store(Rebuild next) {
            assertThat(ORDER.indexOf(next.getStage()))
                    .isGreaterThanOrEqualTo(ORDER.indexOf(stage()));
            if (ORDER.indexOf(next.getStage()) >= ORDER.indexOf(Stage.CONFIGURED)) {
                assertThat(usersVersion).as("the version of the users").isPositive();
            }
            if (next.getStage() == Stage.COMPLETE) {
                assertThat(restored).containsAll(TABLES);
            }
            stored = Optional.of(next);
            revision++;
        }

        RebuildState.Tables restoreTables(Rebuild read) {
            List<String> unfinished = new ArrayList<>();
            for (String table : TABLES) {
                if (RebuildPlan.isDue(read, table)) {
                    assertThat(deleted)
                            .as("tables that clients have deleted")
                            .doesNotContain(table);
                    if (happens(3)) {
                        unfinished.add(table);
                    } else {
                        restored.add(table);
                    }
                }
            }
            return new RebuildState.Tables(unfinished, false);
        }

        void restoreUsers() {
            assertThat(isKeyRemoved).as("a removed key is revived").isFalse();
            assertThat(stage()).as("clients get in").isNotEqualTo(Stage.STARTED);
            usersVersion++;
        }
    }

    private final class Operator {
        private final Clusters clusters;
        private Optional<RebuildPlan> plan = Optional.empty();
        private Optional<RebuildStep> stalled = Optional.empty();
        private Optional<Rebuild> read = Optional.empty();
        private Attempt attempt = Attempt.NONE;
        private int revision;
        private int firstHeartbeat;
        private int beganAt;
        private int actsAt;

        Operator(Clusters clusters) {
            this.clusters = clusters;
        }

        void act() {
            if (clusters.now < actsAt) {
                return;
            }
            if (plan.isEmpty()) {
                begin();
                return;
            }
            boolean hasStalled = stalled.isPresent();
            RebuildStep step = stalled.orElseGet(this::decide);
            stalled = Optional.empty();
            boolean isConditional =
                    step instanceof RebuildStep.Store || step instanceof RebuildStep.RestoreConfig;
            if (isConditional && !hasStalled && clusters.happens(4)) {
                stalled = Optional.of(step);
                actsAt = clusters.now + clusters.random.nextInt(40);
            } else if (!perform(step)
                    || clusters.happens(step instanceof RebuildStep.Watch ? 200 : 5)) {
                plan = Optional.empty();
                actsAt = clusters.now + clusters.random.nextInt(10);
            }
        }

        private void begin() {
            // The first command's option stands, so a later one with the other is rejected.
            boolean isCopy =
                    clusters.isCopy ^ (clusters.stored.isPresent() && clusters.happens(10));
            plan =
                    Optional.of(
                            new RebuildPlan(
                                    Rebuild.newBuilder()
                                            .setSourceCluster(1)
                                            .setIsCopy(isCopy)
                                            .build()));
            attempt = Attempt.NONE;
            read = clusters.stored;
            revision = clusters.revision;
            firstHeartbeat = clusters.lastHeartbeat;
            beganAt = clusters.now;
        }

        private RebuildStep decide() {
            RebuildStep step = plan.orElseThrow().next(observe());
            if (step instanceof RebuildStep.Store && read.isEmpty() && !clusters.isCopy) {
                assertThat(clusters.oldRuns && clusters.oldRunsSince <= beganAt)
                        .as("the old cluster has run throughout")
                        .isFalse();
            }
            return step;
        }

        private RebuildState observe() {
            if (revision != clusters.revision) {
                return new RebuildState.Overtaken();
            }
            boolean hasTables = !clusters.restored.isEmpty();
            return read.isPresent()
                    ? new RebuildState.Begun(read.get(), hasTables, clusters.usersVersion, attempt)
                    : new RebuildState.Fresh(
                            hasTables,
                            clusters.lastHeartbeat != firstHeartbeat,
                            Duration.ofSeconds(clusters.now - beganAt),
                            Duration.ofSeconds(clusters.now - firstHeartbeat));
        }

        /// Returns whether the command continues.
        private boolean perform(RebuildStep step) {
            performed.add(step.getClass().getSimpleName());
            switch (step) {
                case RebuildStep.Watch _ -> {}
                case RebuildStep.Store(Rebuild progress) when revision == clusters.revision -> {
                    clusters.store(progress);
                    read = clusters.stored;
                    revision = clusters.revision;
                    attempt = attempt.stored();
                }
                case RebuildStep.RestoreTables _ ->
                        attempt = attempt.tried(clusters.restoreTables(read.orElseThrow()));
                case RebuildStep.RestoreConfig(long version)
                        when version == clusters.usersVersion -> {
                    clusters.restoreUsers();
                    attempt = attempt.configured();
                }
                default -> {
                    return false;
                }
            }
            return true;
        }
    }
}
