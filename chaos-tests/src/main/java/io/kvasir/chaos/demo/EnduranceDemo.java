package io.kvasir.chaos.demo;

import io.kvasir.chaos.cluster.DisposableCluster;
import io.kvasir.chaos.cluster.MachineCluster;
import io.kvasir.chaos.cluster.PlainProcesses;
import io.kvasir.chaos.tls.Connections;
import io.kvasir.chaos.workload.EnduranceLoad;
import io.kvasir.cli.terminal.Screen;
import io.kvasir.launcher.Build;
import io.kvasir.launcher.ServerProcess;
import io.kvasir.model.error.InvalidArgumentException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/// The endurance demo. Three machines of `kvasir start` serve an [EnduranceLoad] without a restart,
/// and their use of each [Resource] must be level after the first of four periods.
final class EnduranceDemo {
    private static final int MACHINES = 3;
    private static final int PERIODS = 4;
    private static final int SAMPLES_PER_PERIOD = 60;
    private static final int SAMPLES_PER_LINE = 10;

    /// A certificate lives for one period and is renewed after a third of that, but may be late.
    private static final int RENEWALS_MIN = PERIODS;

    private final Screen screen;
    private final DemoReport report;
    private final DisposableCluster cluster;
    private final Duration period;
    private final List<ResourceMeter> meters;

    private EnduranceDemo(Screen screen, DisposableCluster cluster, Duration length) {
        this.screen = screen;
        this.report = new DemoReport(screen);
        this.cluster = cluster;
        this.period = length.dividedBy(PERIODS);
        this.meters = cluster.all().stream().map(ResourceMeter::new).toList();
    }

    /// @param rate requests per second
    static DemoReport run(Screen screen, Path directory, Duration length, int rate)
            throws Exception {
        if (!ResourceMeter.isSupported()) {
            throw new InvalidArgumentException("this demo needs Linux, and a JDK with jcmd");
        }
        try (DisposableCluster cluster =
                        MachineCluster.create(
                                directory.resolve("cluster"),
                                MACHINES,
                                new PlainProcesses(),
                                /* needsDisks= */ false,
                                Build.present());
                Connections connections = new Connections()) {
            EnduranceDemo demo = new EnduranceDemo(screen, cluster, length);
            demo.report.step("start three machines", () -> demo.start(connections));
            try (var load =
                    new EnduranceLoad(
                            cluster.endpoints(), cluster.dynamoDbEndpoints(), connections)) {
                demo.endure(load, rate);
            }
            return demo.report;
        }
    }

    private void start(Connections connections) throws IOException {
        for (ServerProcess machine : cluster.all()) {
            machine.launchWith(machine.launch().withJavaOptions(ResourceMeter.JAVA_OPTIONS));
            // A machine grows until these are full, which must happen during the warm-up.
            machine.change("block-cache", "16MB");
            machine.change("write-buffer", "16MB");
            machine.change("item-cache", "4MB");
        }
        cluster.all().getFirst().change("certificate-lifetime", period.toSeconds() + "s");
        new MachineCluster(cluster).start(connections);
        cluster.all().forEach(machine -> machine.awaitReplicas(Duration.ofMinutes(3)));
    }

    private void endure(EnduranceLoad load, int rate) throws Exception {
        report.step(
                "create tables and set up backups", () -> load.prepare(cluster.archive().path()));
        SteadyWrites requests = new SteadyWrites(rate, load::send);
        try (requests) {
            for (int i = 1; i <= PERIODS; i++) {
                report.step("serve for period " + i + " of " + PERIODS, this::samplePeriod);
                SteadyWrites.Latencies took = requests.take();
                report.figure(
                        "period " + i,
                        "%d requests, p99 %d ms, slowest %d ms"
                                .formatted(took.writes(), took.p99Millis(), took.slowestMillis()));
                for (ResourceMeter meter : meters) {
                    meter.endPeriod();
                }
            }
        }
        report.check("no request has failed", requests::failures);
        report.check("tokens, TTL, the stream and the backups still work", load::check);
        report.check("certificates were renewed", this::missingRenewals);
        report.check(
                "no server has logged an error",
                () -> cluster.logs().complaints().stream().map(Object::toString).toList());
        report.check("memory, threads, open files and disk use are level", this::growth);
    }

    private void samplePeriod() throws IOException, InterruptedException {
        for (int i = 1; i <= SAMPLES_PER_PERIOD; i++) {
            Thread.sleep(period.dividedBy(SAMPLES_PER_PERIOD));
            for (ResourceMeter meter : meters) {
                String use = meter.sample();
                if (i % SAMPLES_PER_LINE == 0) {
                    screen.err().println("    " + meter.name() + ": " + use);
                }
            }
        }
    }

    private List<String> missingRenewals() {
        report.figure("renewals", meters.stream().map(ResourceMeter::renewals).toList());
        return meters.stream()
                .filter(meter -> meter.renewals() < RENEWALS_MIN)
                .map(meter -> meter.name() + " had only " + meter.renewals() + " renewals")
                .toList();
    }

    private List<String> growth() {
        List<String> found = new ArrayList<>();
        for (Resource resource : Resource.values()) {
            for (ResourceMeter meter : meters) {
                List<Double> peaks = meter.peaks(resource);
                report.figure(
                        meter.name() + ", peak " + resource.unit(),
                        peaks.stream()
                                .map(peak -> Long.toString(Math.round(peak)))
                                .collect(Collectors.joining(", ")));
                resource.growth(peaks).ifPresent(text -> found.add(meter.name() + " " + text));
            }
        }
        return found;
    }
}
