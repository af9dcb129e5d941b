package io.kvasir.chaos.run;

import io.kvasir.chaos.cluster.ClusterWatch;
import io.kvasir.chaos.cluster.DisposableCluster;
import io.kvasir.chaos.cluster.MachineCluster;
import io.kvasir.chaos.cluster.ReplicaSnapshots;
import io.kvasir.chaos.cluster.WaitNotice;
import io.kvasir.chaos.fault.FaultDriver;
import io.kvasir.chaos.fault.FaultKind;
import io.kvasir.chaos.fault.FaultRecord;
import io.kvasir.chaos.fault.OverloadFault;
import io.kvasir.chaos.fault.TlsRollout;
import io.kvasir.chaos.fault.Upgrade;
import io.kvasir.chaos.judge.Checkers;
import io.kvasir.chaos.judge.Failover;
import io.kvasir.chaos.judge.InterimCheckers;
import io.kvasir.chaos.judge.Latency;
import io.kvasir.chaos.judge.ServiceAvailability;
import io.kvasir.chaos.judge.Verdicts;
import io.kvasir.chaos.report.ReportFiles;
import io.kvasir.chaos.report.RunSummary;
import io.kvasir.chaos.tls.Connections;
import io.kvasir.chaos.workload.Recorder;
import io.kvasir.chaos.workload.Workload;
import io.kvasir.chaos.workload.WorkloadPlan;
import io.kvasir.launcher.Build;
import io.kvasir.launcher.LocalLayout;
import io.kvasir.model.cluster.Level;
import io.kvasir.routing.RoutingConfig;
import io.kvasir.routing.RoutingCore;
import io.kvasir.routing.events.RoutingEvents;
import io.kvasir.runtime.diagnostics.ProcessRecord;
import io.kvasir.testkit.history.FinalItem;
import io.kvasir.testkit.history.History;
import io.kvasir.testkit.history.ReplicaChecksum;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.LoggerFactory;

/// One run: a workload under faults, then healing, a final read of all data, and the checks.
public final class VerifyRun {
    static final String VERSION = "Kvasir " + ProcessRecord.VERSION;
    private static final int CONTROL_PLANES = 3;
    private static final int ROUTERS = 2;
    private static final Duration INTERIM_INTERVAL = Duration.ofMinutes(1);

    /// The time allowed from healing the last fault until the cluster is fully healthy.
    static final long WHOLE_MILLIS_MAX = 120_000;

    private final VerifyOptions options;
    private final Consumer<String> log;
    private final Recorder recorder = new Recorder();
    private final Connections connections = new Connections();
    private Optional<AllFeatures> features = Optional.empty();

    /// @param log receives progress messages
    public VerifyRun(VerifyOptions options, Consumer<String> log) {
        this.options = options;
        this.log = log;
    }

    /// Runs to the end and writes the report.
    ///
    /// @return the judgement; everything that the run started has been stopped
    public Verdicts run() throws Exception {
        if (options.existing().isPresent()) {
            ExistingCluster existing = options.existing().get();
            return against(existing.routers(), existing.configure(connections), Optional.empty());
        }
        if (options.topology().clusters() > 1) {
            return new RegionsRun(options, log).run();
        }
        try (DisposableCluster cluster =
                options.createCluster(
                        options.work(), LocalLayout.of(CONTROL_PLANES, options.nodes(), ROUTERS))) {
            if (options.topology().stretched()) {
                cluster.stretch(Topology.REGIONS, options.topology().delay());
            }
            options.topology().zoneDelay().ifPresent(cluster::separate);
            if (options.allFeatures()) {
                features = Optional.of(new AllFeatures(cluster, connections, options.work()));
            }
            if (options.topology().machines()) {
                new MachineCluster(cluster).start(connections);
            }
            try (var _ = new WaitNotice(log, "the servers to start")) {
                cluster.start();
            }
            return against(
                    cluster.endpoints(), cluster.controlPlaneAddresses(), Optional.of(cluster));
        } finally {
            features.ifPresent(AllFeatures::close);
        }
    }

    static void requireHealthy(ClusterWatch watch) {
        Optional<String> lacks = watch.awaitWhole(WHOLE_MILLIS_MAX, 0);
        if (lacks.isPresent()) {
            throw new IllegalStateException(
                    "the cluster is not healthy before the run: " + lacks.get());
        }
    }

    private Verdicts against(
            List<String> endpoints, List<String> mapSources, Optional<DisposableCluster> cluster)
            throws Exception {
        WorkloadPlan plan = options.plan();
        try (connections;
                RoutingCore core =
                        RoutingCore.start(
                                RoutingConfig.of(mapSources), RoutingEvents.NONE, connections);
                ClusterWatch watch = new ClusterWatch(core);
                ReplicaSnapshots snapshots = new ReplicaSnapshots(watch, connections);
                Workload workload =
                        new Workload(
                                plan,
                                endpoints,
                                cluster.map(DisposableCluster::dynamoDbEndpoints).orElse(List.of()),
                                connections,
                                core,
                                recorder)) {
            try (var _ = new WaitNotice(log, "a healthy cluster")) {
                requireHealthy(watch);
            }
            if ((options.upgradeFrom().isPresent() || cluster.isEmpty())
                    && !watch.level().has(Level.MINIMUM)) {
                throw new IllegalStateException(
                        "the cluster is at level %s, and this version needs level %s, that of release %s"
                                .formatted(watch.level(), Level.MINIMUM, Level.MINIMUM_RELEASE));
            }
            try (var _ = new WaitNotice(log, "the tables and " + plan.items() + " items")) {
                workload.prepare();
            }
            features.ifPresent(
                    all -> workload.prepareUsers(all.users(), cluster.orElseThrow().consoles()));
            if (options.topology().machines()) {
                workload.prepareUsers("{\"users\": {}}", cluster.orElseThrow().consoles());
                workload.prepareBackupSetup(
                        cluster.orElseThrow().archive().path(),
                        options.work().resolve("recovery-file"));
            }
            if ((features.isPresent() || options.topology().machines())
                    && options.unsafe().isEmpty()) {
                workload.prepareSchedule();
            }
            features.ifPresent(all ->
                    workload.prepareAllFeatures(
                            all.tenant(), all::scrapeNext, all.host(), all.archive()));
            return new Running(watch, snapshots, workload, cluster).judged();
        }
    }

    /// The state of a run while its cluster is up.
    private final class Running {
        private final ClusterWatch watch;
        private final ReplicaSnapshots snapshots;
        private final Workload workload;
        private final Optional<DisposableCluster> cluster;
        private final Optional<FaultDriver> driver;
        private final Optional<Upgrade> upgrade;
        private final InterimCheckers interim = new InterimCheckers();
        private final long start = System.nanoTime();

        Running(
                ClusterWatch watch,
                ReplicaSnapshots snapshots,
                Workload workload,
                Optional<DisposableCluster> cluster) {
            this.watch = watch;
            this.snapshots = snapshots;
            this.workload = workload;
            this.cluster = cluster;
            this.driver =
                    cluster.map(own ->
                            new FaultDriver(
                                    own,
                                    watch,
                                    options.faults(),
                                    options.seed(),
                                    new OverloadFault(
                                            own.endpoints(), connections, watch, recorder),
                                    Optional.of(workload.probes()),
                                    log));
            this.upgrade =
                    options.upgradeFrom()
                            .map(from ->
                                    new Upgrade(
                                            cluster.orElseThrow(),
                                            watch,
                                            driver.orElseThrow(),
                                            Build.in(from),
                                            options.work().resolveSibling("earlier-clients")));
        }

        Verdicts judged() throws Exception {
            try {
                work();
                return finish();
            } catch (RuntimeException e) {
                LoggerFactory.getLogger(VerifyRun.class).error("The run failed", e);
                writeUnfinished(e.toString());
                throw e;
            }
        }

        private void work() throws Exception {
            driver.ifPresent(faults ->
                    faults.notRun()
                            .forEach((kind, reason) -> log.accept(kind + " not run: " + reason)));
            log.accept("features: " + String.join(", ", options.features()));
            log.accept("the workload begins at " + Instant.now() + ", seed " + options.seed());
            workload.start();
            if (upgrade.isPresent()) {
                upgrade.get().run();
            }
            if (cluster.isPresent() && options.unsafe().isEmpty()) {
                workload.startBackups();
            }
            if (options.tlsRollout()) {
                new TlsRollout(
                                cluster.orElseThrow(),
                                watch,
                                driver.orElseThrow(),
                                connections,
                                options.work().resolveSibling("certificates"))
                        .run();
            }
            long until = System.nanoTime() + options.durationNanos();
            long checked = System.nanoTime();
            while (driver.isPresent() && driver.get().runOne(until)) {
                if (faults().getLast().kind().boundsLatency()) {
                    Latency.measure(recorder.probes(), faults().getLast()).lines().forEach(log);
                } else if (faults().getLast().kind().isTimed()) {
                    log.accept(Failover.describe(recorder.probes(), faults().getLast()));
                }
                if (System.nanoTime() - checked > INTERIM_INTERVAL.toNanos()) {
                    checkSoFar(Optional.empty());
                    checked = System.nanoTime();
                }
            }
            if (options.existing().isPresent()) {
                options.existing().get().awaitStop(until);
            } else {
                TimeUnit.NANOSECONDS.sleep(until - System.nanoTime());
            }
        }

        /// Reports new violations, and saves the history and the cluster's current status for them.
        private void checkSoFar(Optional<String> lacks) throws IOException {
            log.accept(workload.progress());
            History settled = interim.settled(recorder.operations(), System.nanoTime());
            Verdicts found = interim.judge(evidence(settled, lacks, Map.of()));
            if (!found.passes()) {
                writeUnfinished("the run has not finished");
            }
            for (var each : found.verdicts().entrySet()) {
                log.accept(Verdicts.line(each.getKey(), each.getValue()));
                recorder.firstDifference(each.getKey())
                        .ifPresent(time -> log.accept("  first seen at " + time));
                Verdicts.parts(each.getValue()).forEach(part -> log.accept("  " + part));
                Files.writeString(
                        options.report().resolve("status-" + each.getKey() + ".txt"),
                        Instant.now() + "\n" + watch.last().map(Object::toString).orElse(""));
            }
        }

        private void writeUnfinished(String reason) throws IOException {
            ReportFiles.write(
                    options.report(),
                    summary(System.nanoTime(), interim.unfinished(reason)),
                    history(List.of(), List.of()),
                    recorder);
        }

        private Verdicts finish() throws Exception {
            log.accept("workload finished; waiting for the cluster to recover");
            try (var _ = new WaitNotice(log, "the clients to stop")) {
                workload.stop();
            }
            long end = System.nanoTime();
            Optional<String> lacks = healed();
            checkSoFar(lacks);
            Workload.LastReading read;
            try (var _ = new WaitNotice(log, "the final reads")) {
                read = workload.readAll(lacks.isEmpty());
            }
            ReplicaSnapshots.Compared replicas;
            try (var _ = new WaitNotice(log, "the replicas' checksums")) {
                replicas = snapshots.atRest();
            }
            // A TLS rollout has replaced the certificates that the run's clients began with.
            if (upgrade.isPresent() && !options.tlsRollout()) {
                upgrade.get().letEarlierClientsWork(connections);
            }
            if (features.isPresent()) {
                features.get().check(recorder, watch);
            }
            if (lacks.isEmpty()) {
                lacks = cluster.flatMap(own -> RouterHealthCheck.run(own, watch, faults()));
            }
            log.accept("final reads finished; running the checkers");
            Checkers.Evidence evidence = evidence(read, replicas, lacks);
            Verdicts judgement = Checkers.judge(evidence);
            RunSummary summary = summary(end, judgement);
            summary.latencies().forEach(log);
            log.accept(summary.visibility());
            log.accept(
                    "%d of %d faults began before every table had served again"
                            .formatted(
                                    ServiceAvailability.duringRecovery(recorder.probes(), faults()),
                                    faults().size()));
            ReportFiles.write(options.report(), summary, evidence.history(), recorder);
            if (cluster.isEmpty()) {
                workload.removeTables();
            }
            return judgement;
        }

        private Optional<String> healed() throws InterruptedException {
            Optional<String> stopped = driver.flatMap(FaultDriver::startAll);
            if (stopped.isPresent()) {
                return stopped;
            }
            try (var _ = new WaitNotice(log, "the last restore and bulk job")) {
                workload.finishBackups();
            }
            try (var _ = new WaitNotice(log, "a healthy cluster")) {
                return driver.isPresent()
                        ? driver.get().awaitWhole(WHOLE_MILLIS_MAX, 0)
                        : watch.awaitWhole(WHOLE_MILLIS_MAX, 0);
            }
        }

        private Checkers.Evidence evidence(
                Workload.LastReading read,
                ReplicaSnapshots.Compared replicas,
                Optional<String> lacks) {
            SequencedMap<String, String> unread = new LinkedHashMap<>(read.unread());
            if (!replicas.unlevel().isEmpty()) {
                unread.put(
                        "replica-equality",
                        "not all replicas were seen at one index: " + replicas.unlevel());
            }
            return evidence(history(read.items(), replicas.checksums()), lacks, unread);
        }

        private Checkers.Evidence evidence(
                History history, Optional<String> lacks, Map<String, String> unread) {
            return new Checkers.Evidence(
                    history,
                    recorder,
                    cluster.map(own -> own.logs().complaints()).orElse(List.of()),
                    cluster.map(own -> own.logs().pulls()),
                    faults(),
                    lacks,
                    workload.bankTotal(),
                    unread);
        }

        private History history(List<FinalItem> items, List<ReplicaChecksum> checksums) {
            return new History(
                    recorder.operations(),
                    items,
                    watch.observations(),
                    checksums,
                    recorder.transactions());
        }

        private List<FaultRecord> faults() {
            return driver.map(FaultDriver::records).orElse(List.of());
        }

        private RunSummary summary(long end, Verdicts judgement) {
            SequencedMap<FaultKind, String> notRun =
                    driver.map(FaultDriver::notRun).orElse(new LinkedHashMap<>());
            return new RunSummary(
                    VERSION,
                    options.seed(),
                    options.replay(Optional.empty()),
                    cluster.map(own -> own.backend().name()).orElse("a given cluster"),
                    options.features(),
                    start,
                    end,
                    judgement,
                    recorder.events(),
                    faults(),
                    notRun,
                    watch.looks(),
                    cluster.map(DisposableCluster::logTails).orElseGet(LinkedHashMap::new));
        }
    }
}
