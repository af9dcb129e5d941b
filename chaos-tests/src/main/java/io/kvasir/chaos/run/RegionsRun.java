package io.kvasir.chaos.run;

import io.kvasir.chaos.cluster.ClusterWatch;
import io.kvasir.chaos.cluster.DisposableCluster;
import io.kvasir.chaos.cluster.DisposableRegions;
import io.kvasir.chaos.fault.FaultDriver;
import io.kvasir.chaos.fault.FaultKind;
import io.kvasir.chaos.fault.FaultRecord;
import io.kvasir.chaos.fault.LinkFaults;
import io.kvasir.chaos.fault.OverloadFault;
import io.kvasir.chaos.judge.Checkers;
import io.kvasir.chaos.judge.LastWriterWins;
import io.kvasir.chaos.judge.Verdicts;
import io.kvasir.chaos.membership.MembershipFaults;
import io.kvasir.chaos.report.ReportFiles;
import io.kvasir.chaos.report.RunSummary;
import io.kvasir.chaos.tls.Connections;
import io.kvasir.chaos.workload.Recorder;
import io.kvasir.chaos.workload.RegionWorkload;
import io.kvasir.chaos.workload.WorkloadPlan;
import io.kvasir.launcher.LocalLayout;
import io.kvasir.routing.RoutingConfig;
import io.kvasir.routing.RoutingCore;
import io.kvasir.routing.events.RoutingEvents;
import io.kvasir.runtime.lifecycle.Closing;
import io.kvasir.testkit.checker.Verdict;
import io.kvasir.testkit.history.History;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.concurrent.Callable;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;

/// A run with one cluster in each region and a multi-active table. The regions take turns at the
/// usual faults, while their links are cut and delayed, and other tables change their replicas.
final class RegionsRun {
    private final VerifyOptions options;
    private final Consumer<String> log;
    private final Recorder recorder = new Recorder();
    private final List<Region> regions = new ArrayList<>();
    private final List<Future<?>> schedules = new ArrayList<>();
    private Optional<MachineLinks> machineLinks = Optional.empty();

    private record Region(
            String name,
            DisposableCluster cluster,
            RoutingCore core,
            ClusterWatch watch,
            FaultDriver driver) {}

    RegionsRun(VerifyOptions options, Consumer<String> log) {
        this.options = options;
        this.log = log;
    }

    Verdicts run() throws Exception {
        WorkloadPlan plan = options.plan();
        try (DisposableRegions own = new DisposableRegions();
                Closing parts = new Closing()) {
            Map<String, Connections> connections = new LinkedHashMap<>();
            SequencedMap<String, List<String>> endpoints = new LinkedHashMap<>();
            for (String name : Topology.REGIONS.subList(0, options.topology().clusters())) {
                // Few processes, but two routers in one region, which take over each other's links.
                LocalLayout layout =
                        LocalLayout.of(1, options.nodes(), endpoints.isEmpty() ? 2 : 1);
                DisposableCluster cluster =
                        options.createCluster(options.work().resolve(name), layout);
                own.add(name, cluster);
                endpoints.put(name, cluster.endpoints());
                connections.put(name, parts.add(new Connections()));
            }
            if (options.topology().machines()) {
                machineLinks = Optional.of(new MachineLinks(own, connections));
                machineLinks.get().start();
            } else {
                own.start();
            }
            try (RegionWorkload workload =
                    new RegionWorkload(plan, endpoints, connections, recorder)) {
                connections.forEach((name, each) -> watch(name, own.cluster(name), each));
                return judged(own, workload);
            } finally {
                schedules.forEach(schedule -> schedule.cancel(true));
                for (Region region : regions) {
                    region.watch().close();
                    region.core().close();
                }
            }
        }
    }

    private void watch(String name, DisposableCluster cluster, Connections connections) {
        RoutingCore core =
                RoutingCore.start(
                        RoutingConfig.of(cluster.controlPlaneAddresses()),
                        RoutingEvents.NONE,
                        connections);
        ClusterWatch watch = new ClusterWatch(core);
        List<FaultKind> kinds =
                options.faults().stream().filter(kind -> !spansRegions(kind)).toList();
        FaultDriver driver =
                new FaultDriver(
                        cluster,
                        watch,
                        kinds,
                        options.seed().fork(name),
                        new OverloadFault(cluster.endpoints(), connections, watch, recorder),
                        Optional.empty(),
                        line -> log.accept(name + " " + line));
        regions.add(new Region(name, cluster, core, watch, driver));
        VerifyRun.requireHealthy(watch);
    }

    private Verdicts judged(DisposableRegions own, RegionWorkload workload) throws Exception {
        regions.getFirst()
                .driver()
                .notRun()
                .forEach((kind, reason) -> log.accept(kind + " not run: " + reason));
        long start = System.nanoTime();
        log.accept("the workload begins, seed " + options.seed());
        workload.start();
        log.accept("all replicas are active");
        long until = System.nanoTime() + options.durationNanos();
        LinkFaults links =
                new LinkFaults(
                        own.links(),
                        options.topology().delay(),
                        options.seed().random("links"),
                        log);
        MembershipFaults membership =
                new MembershipFaults(
                        workload.clients(),
                        links,
                        recorder,
                        options.seed().fork("membership"),
                        log);
        Future<List<FaultRecord>> linkFaults =
                schedule(
                        "link-faults",
                        () -> links.run(spanning(kind -> !kind.changesMembership()), until));
        Future<MembershipFaults.Outcome> changes =
                schedule(
                        "membership-faults",
                        () -> membership.run(spanning(FaultKind::changesMembership), until));
        injectFaultsWithinRegions(until);
        List<FaultRecord> faults = new ArrayList<>(linkFaults.get());
        log.accept("workload finished; waiting for the regions to converge");
        workload.stop();
        long end = System.nanoTime();
        List<Optional<String>> lacks = regions.stream().map(RegionsRun::healed).toList();
        // The last membership faults need all servers, and may still cut links.
        MembershipFaults.Outcome changed = changes.get();
        faults.addAll(changed.faults());
        History history = History.of(recorder.operations());
        SequencedMap<String, Verdict> verdicts =
                LastWriterWins.check(history, workload.readAtRest());
        verdicts.putAll(changed.verdicts());
        machineLinks.ifPresent(linked -> verdicts.put("region-links", linked.check()));
        verdicts.putAll(ofServers(workload, lacks));
        Verdicts judgement = new Verdicts(verdicts);
        ReportFiles.write(
                options.report(), summary(start, end, judgement, faults), history, recorder);
        return judgement;
    }

    /// @param lacks what each region lacks after healing
    private Map<String, Verdict> ofServers(RegionWorkload workload, List<Optional<String>> lacks) {
        Map<String, Verdict> verdicts = new LinkedHashMap<>();
        for (int i = 0; i < regions.size(); i++) {
            Region region = regions.get(i);
            Checkers.servers(
                            recorder,
                            workload.probes(i),
                            region.cluster().logs().complaints(),
                            region.driver().records(),
                            lacks.get(i))
                    .forEach((checker, verdict) ->
                            verdicts.put(region.name() + "/" + checker, verdict));
        }
        return verdicts;
    }

    /// Whether a fault involves several regions, and this run has enough of them.
    private boolean spansRegions(FaultKind kind) {
        return kind.needs() == FaultKind.Needs.REGIONS
                || (kind.needs() == FaultKind.Needs.THREE_REGIONS
                        && options.topology().clusters() > 2);
    }

    private List<FaultKind> spanning(Predicate<FaultKind> selected) {
        return options.faults().stream().filter(this::spansRegions).filter(selected).toList();
    }

    private <T> Future<T> schedule(String name, Callable<T> faults) {
        FutureTask<T> task = new FutureTask<>(faults);
        schedules.add(task);
        Thread.ofVirtual().name(name).start(task);
        return task;
    }

    private void injectFaultsWithinRegions(long until) throws InterruptedException {
        int turn = 0;
        while (regions.get(turn).driver().runOne(until)) {
            regions.forEach(region -> region.driver().revive());
            turn = (turn + 1) % regions.size();
        }
        TimeUnit.NANOSECONDS.sleep(until - System.nanoTime());
    }

    /// A region is never idle, because its links keep saving their positions.
    private static Optional<String> healed(Region region) {
        return region.driver()
                .startAll()
                .or(() ->
                        region.driver()
                                .awaitWhole(
                                        VerifyRun.WHOLE_MILLIS_MAX,
                                        FaultDriver.ENTRIES_BEHIND_MAX));
    }

    private RunSummary summary(
            long start, long end, Verdicts judgement, List<FaultRecord> spanning) {
        List<FaultRecord> faults = new ArrayList<>(spanning);
        SequencedMap<String, String> logs = new LinkedHashMap<>();
        for (Region region : regions) {
            region.driver().records().forEach(fault -> faults.add(fault.in(region.name())));
            region.cluster()
                    .logTails()
                    .forEach((server, tail) -> logs.put(region.name() + " " + server, tail));
        }
        faults.sort(Comparator.comparingLong(FaultRecord::injectedNanos));
        Region first = regions.getFirst();
        return new RunSummary(
                VerifyRun.VERSION,
                options.seed(),
                options.replay(Optional.empty()),
                first.cluster().backend().name(),
                options.features(),
                start,
                end,
                judgement,
                recorder.events(),
                faults,
                first.driver().notRun(),
                first.watch().looks(),
                logs);
    }
}
