package io.kvasir.machine.takeover;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.machine.takeover.SimulatedCluster.Host;
import io.kvasir.testkit.Seeds;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Test;

/// Runs the real plan and steps on a [SimulatedCluster], with an operator on every survivor.
///
/// For a while, commands are killed, steps are lost, survivors crash, the archive fails, and lost
/// machines return. The operators repeat their commands, and confirm only a preview that gives up
/// no survivor. Then the faults end, and the cluster must serve.
class TakeOverSimulationTest {
    private static final int FAULTY_SECONDS = 250;
    private static final int CALM_SECONDS = 450;

    /// An operator ends a command that waits for this long, and repeats it.
    private static final int TIME_LIMIT_SECONDS = 150;

    private final Set<String> performed = new TreeSet<>();

    @Test
    void doesNoHarmUnderFaultsAndThenRecovers() {
        Seeds.each(300, seed -> run(seed.random("take-over")));

        if (System.getProperty(Seeds.SEED_PROPERTY) == null) {
            assertThat(performed).hasSameSizeAs(Step.class.getPermittedSubclasses());
        }
    }

    private void run(RandomGenerator random) {
        SimulatedCluster cluster = new SimulatedCluster(random);
        List<Operator> operators =
                cluster.hosts.stream().map(each -> new Operator(cluster, each, random)).toList();
        while (cluster.now < FAULTY_SECONDS + CALM_SECONDS) {
            cluster.tick();
            if (cluster.now < FAULTY_SECONDS) {
                injectFault(cluster, operators.get(random.nextInt(operators.size())), random);
            }
            operators.forEach(Operator::act);
        }
        if (cluster.hosts.stream().anyMatch(each -> each.isCutOff)) {
            assertThat(cluster.changes).isZero();
        } else {
            cluster.assertServes();
        }
    }

    private static void injectFault(
            SimulatedCluster cluster, Operator victim, RandomGenerator random) {
        int choice = random.nextInt(600);
        if (choice < 12) {
            victim.end();
        } else if (choice < 24 && cluster.runs(victim.host)) {
            cluster.crash(victim.host, random.nextInt(1, 25));
        } else if (choice == 24) {
            cluster.bringBack(victim.host);
        }
    }

    private final class Operator {
        private final SimulatedCluster cluster;
        private final Host host;
        private final RandomGenerator random;
        private Optional<TakeOverSteps> command = Optional.empty();
        private int beginsAt;
        private int runsSince;
        private boolean hasStored;

        Operator(SimulatedCluster cluster, Host host, RandomGenerator random) {
            this.cluster = cluster;
            this.host = host;
            this.random = random;
            beginsAt = random.nextInt(10);
        }

        void end() {
            command = Optional.empty();
            host.isRequestValid = false;
            beginsAt = cluster.now + random.nextInt(1, 30);
        }

        void act() {
            if (host.isLost || cluster.now < beginsAt) {
                return;
            }
            if (command.isEmpty()) {
                begin();
            } else if (cluster.now > beginsAt + TIME_LIMIT_SECONDS) {
                end();
            } else {
                Observation seen = observe();
                Step step = command.get().next(seen);
                host.isRequestValid = step instanceof Step.Restart;
                perform(step, seen);
            }
        }

        private void begin() {
            TakeOverPlan plan =
                    TakeOverPlan.of(cluster.findings(host), host.file, false, List.of());
            if (!plan.isNeeded()) {
                host.file = Optional.empty();
                end();
            } else if (plan.lost().stream().allMatch(id -> cluster.host(id).orElseThrow().isLost)) {
                Set<Consent> consents = EnumSet.noneOf(Consent.class);
                consents.addAll(plan.objections().keySet());
                if (random.nextBoolean()) {
                    consents.add(Consent.EMPTY_PARTITIONS);
                }
                command = Optional.of(new TakeOverSteps(plan, consents));
                runsSince = -1;
                hasStored = false;
            } else {
                end();
            }
        }

        private boolean fails() {
            return cluster.now < FAULTY_SECONDS && random.nextInt(5) == 0;
        }

        private Observation observe() {
            boolean runs = cluster.runs(host);
            if (runs && runsSince < 0) {
                runsSince = cluster.now;
            }
            return new Observation(
                    cluster.rollCall(host),
                    runs,
                    Duration.ofSeconds(runsSince < 0 ? 0 : cluster.now - runsSince),
                    host.file.filter(_ -> hasStored),
                    fails() ? new ArchiveState.Unreadable("a timeout") : cluster.archive(),
                    Optional.empty());
        }

        private void perform(Step step, Observation seen) {
            performed.add(step.getClass().getSimpleName());
            TakeOverSteps steps = command.orElseThrow();
            switch (step) {
                case Step.Wait _, Step.Start _, Step.Restart _ -> {}
                case Step.Store(var lost, var followed) -> {
                    host.file =
                            Optional.of(
                                    new TakeOverRequest(
                                            host.list.getRecovery(),
                                            lost,
                                            steps.plan().requiredUsers(),
                                            followed,
                                            Optional.empty()));
                    hasStored = true;
                }
                case Step.Inspect _ -> {
                    Observation inspected = seen.with(cluster.inspect(host));
                    Step next = steps.next(inspected);
                    if (!fails()) {
                        perform(next, inspected);
                    }
                }
                case Step.RecoverControlPlane _ -> cluster.recoverControlPlane();
                case Step.RestoreUsers _ -> cluster.restoreUsers();
                case Step.Replace(var partitions) ->
                        partitions.stream()
                                .takeWhile(_ -> !fails())
                                .forEach(each ->
                                        cluster.replace(
                                                each,
                                                steps.consents()
                                                        .contains(Consent.EMPTY_PARTITIONS)));
                case Step.Finish(var removed) -> {
                    cluster.finish(removed);
                    host.file = host.file.filter(_ -> fails());
                    end();
                }
                case Step.Cancel _, Step.Stop _ -> end();
            }
        }
    }
}
