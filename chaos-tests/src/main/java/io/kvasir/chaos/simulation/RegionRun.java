package io.kvasir.chaos.simulation;

import com.google.protobuf.ByteString;
import io.kvasir.jobs.Job;
import io.kvasir.jobs.Jobs;
import io.kvasir.jobs.MemoryJobStore;
import io.kvasir.jobs.region.Coordinator;
import io.kvasir.jobs.region.Link;
import io.kvasir.jobs.region.LocalPeer;
import io.kvasir.jobs.region.Membership;
import io.kvasir.jobs.region.Peer;
import io.kvasir.jobs.region.Region;
import io.kvasir.jobs.region.ReplicaCheck;
import io.kvasir.model.Bytes;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.model.table.Capacity;
import io.kvasir.model.table.Table;
import io.kvasir.model.table.TableSettings;
import io.kvasir.node.partition.format.HybridTime;
import io.kvasir.node.store.Mutation;
import io.kvasir.node.store.Space;
import io.kvasir.proto.internal.v1.LinkState;
import io.kvasir.proto.internal.v1.PeerCuts;
import io.kvasir.proto.internal.v1.PeerGossipRequest;
import io.kvasir.proto.internal.v1.PeerJoinRequest;
import io.kvasir.proto.internal.v1.PeerPage;
import io.kvasir.proto.internal.v1.PeerReadRequest;
import io.kvasir.proto.internal.v1.PeerReport;
import io.kvasir.proto.internal.v1.PeerRoute;
import io.kvasir.proto.v1.CheckReplicasResponse;
import io.kvasir.proto.v1.TableReplica;
import io.kvasir.testkit.Seed;
import io.kvasir.testkit.checker.ExpiryTimes;
import io.kvasir.testkit.checker.Verdict;
import io.kvasir.testkit.simulation.Simulation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/// A simulation of a multi-active table in three regions, on the real links, coordinators and
/// storage nodes. Calls and batches are lost, late and duplicated. Regions have skewed clocks, stay
/// away beyond the log's retention, join, leave and are removed by force. Deterministic for a given
/// seed.
///
/// The routers' logic blocks, so other work runs nested within its calls.
public final class RegionRun {
    private static final int ROUNDS = 250;
    private static final int QUIET_ROUNDS_MAX = 1_000;
    private static final Duration ROUND = Duration.ofMillis(250);
    private static final Duration SETTLE_PERIOD = Duration.ofSeconds(1);
    private static final int NESTING_MAX = 2;
    private static final int LAST_WRITES = 20;

    final RegionHistory history;
    final boolean keepsTombstones;

    private final Simulation simulation;
    private final RandomGenerator random;
    private final List<Site> sites = new ArrayList<>();
    private final Set<Set<String>> cutLinks = new HashSet<>();
    private final List<Runnable> lateCalls = new ArrayList<>();

    /// The ids of the tables whose removal was requested.
    private final Set<String> removed = new HashSet<>();

    /// The region in which the operator works. It always has a complete replica.
    private Site home;

    private boolean faulty = true;
    private boolean stallsBatches;
    private int nesting;
    private int ids;

    /// A region and the memory of its routers.
    private record Site(
            SimulatedRegion cluster,
            Region region,
            Map<String, Link> links,
            Set<PeerRoute> coordinators) {}

    public RegionRun(Seed seed) {
        this(seed, true);
    }

    /// @param keepsTombstones if false, they are removed before they are settled, which the checker
    ///   must detect
    RegionRun(Seed seed, boolean keepsTombstones) {
        this.keepsTombstones = keepsTombstones;
        simulation = new Simulation(seed);
        random = seed.random("regions");
        history = new RegionHistory(seed.random("clients"));
        for (String name : List.of("a", "b", "c")) {
            SimulatedRegion cluster = new SimulatedRegion(name, simulation, this);
            Region region =
                    new Region(
                            name,
                            cluster,
                            new SimulatedBulkStorage(cluster, this),
                            new Jobs(new MemoryJobStore(), cluster::now),
                            to -> new Wire(name, to),
                            SETTLE_PERIOD);
            sites.add(new Site(cluster, region, new HashMap<>(), new LinkedHashSet<>()));
        }
        home = sites.getFirst();
    }

    /// Runs the simulation. Call only once.
    public Verdict play() {
        home.cluster.create(Table.State.ACTIVE, TableSettings.DEFAULT);
        for (int i = 0; i < ROUNDS; i++) {
            attempt(this::disturb);
            round();
        }
        faulty = false;
        cutLinks.clear();
        awaitRest();
        lateCalls.forEach(this::attempt);
        awaitRest();
        return history.check(members());
    }

    /// Drops one region's items after the run, and returns the differences that the online check
    /// finds.
    List<String> differencesAfterLoss() {
        for (int number = 0; number < RegionHistory.KEYS; number++) {
            Bytes key = RegionHistory.key(home.cluster.table().orElseThrow(), number);
            home.cluster.result(
                    home.cluster
                            .holder(key)
                            .proposer()
                            .submit((_, _, _) ->
                                    List.of(new Mutation.Delete(Space.ITEM.key(key)))));
        }
        attempt(this::compare);
        return history.violations;
    }

    /// A hash of all events in order: equal where two runs were the same.
    public long traceHash() {
        return simulation.traceHash();
    }

    /// Fatal errors of nodes; each is a bug.
    public List<String> faults() {
        return sites.stream().flatMap(site -> site.cluster.faults().stream()).toList();
    }

    private void round() {
        for (Site site : sites) {
            site.cluster.maintain();
            if (!faultOneIn(2)) {
                work(site);
            }
        }
        if (!faultOneIn(2)) {
            history.resolve();
        }
        simulation.runFor(ROUND);
    }

    private void write(Site site) {
        site.cluster
                .table()
                .filter(each -> faulty && each.state() == Table.State.ACTIVE)
                .ifPresent(each -> attempt(() -> history.write(site.cluster, each)));
    }

    private void work(Site site) {
        write(site);
        site.cluster.table().flatMap(Coordinator::replica).ifPresent(site.coordinators::add);
        for (PeerRoute replica : List.copyOf(site.coordinators)) {
            attempt(() -> {
                if (!new Coordinator(site.region, replica).step()) {
                    site.coordinators.remove(replica);
                }
            });
        }
        for (Job job : site.region.jobs().list(Link.JOB, "")) {
            Link link =
                    site.links.computeIfAbsent(
                            job.id(), _ -> new Link(site.region, job.state(LinkState.parser())));
            if (random.nextInt(3) == 0) {
                attempt(link::cut);
            }
            link.cursors().forEach(cursor -> attempt(() -> link.advance(cursor)));
            if (!faultOneIn(2)) {
                site.region.jobs().update(Link.JOB, job.id(), _ -> link.state());
            }
        }
    }

    private void disturb() {
        Site site = any(sites);
        switch (random.nextInt(16)) {
            case 0, 1 -> site.cluster.disturb();
            case 2 -> site.links.clear();
            case 3, 4 -> {
                if (!lateCalls.isEmpty()) {
                    lateCalls.remove(random.nextInt(lateCalls.size())).run();
                }
            }
            case 5 -> cutOrHeal(site);
            case 6 ->
                    site.cluster
                            .table()
                            .ifPresent(table ->
                                    site.cluster.store(
                                            table.with(
                                                    table.settings()
                                                            .withCapacity(
                                                                    new Capacity.Provisioned(
                                                                            nextId(), 1)))));
            case 7 -> compare();
            default -> operate(site);
        }
    }

    private void cutOrHeal(Site site) {
        if (random.nextInt(4) != 0) {
            return;
        }
        if (!cutLinks.isEmpty()) {
            cutLinks.clear();
            return;
        }
        sites.stream()
                .filter(other -> !other.equals(site) && random.nextInt(4) != 0)
                .forEach(other -> cutLinks.add(Set.of(site.cluster.name, other.cluster.name)));
    }

    /// Adds or removes the replica in a region, or moves the operator there.
    private void operate(Site site) {
        if (site.equals(home)) {
            return;
        }
        Optional<Table> table = site.cluster.table();
        if (!isListed(site)) {
            if (table.isEmpty()) {
                membership(home).add(SimulatedRegion.TABLE, site.cluster.name);
            } else if (site.cluster.replicas().isEmpty()) {
                site.cluster.delete(table.get());
            }
        } else if (random.nextInt(40) == 0) {
            boolean force = random.nextBoolean();
            table.map(Table::id).ifPresent(removed::add);
            // A replica that only the removed region knows of can stay with that region.
            sites.stream()
                    .filter(other -> force && (other.equals(site) || !isListed(other)))
                    .forEach(other -> other.cluster.table().ifPresent(history::giveUp));
            if (force) {
                lose(site);
            }
            membership(home).remove(SimulatedRegion.TABLE, site.cluster.name, force);
        } else if (table.filter(
                        each -> each.state() == Table.State.ACTIVE && !removed.contains(each.id()))
                .isPresent()) {
            home = site;
        }
    }

    /// Cuts a region off while its last writes are on their way into one other region.
    private void lose(Site site) {
        for (int i = 0; i < LAST_WRITES; i++) {
            write(site);
        }
        stallsBatches = true;
        for (Job job : home.region.jobs().list(Link.JOB, "")) {
            Link link = new Link(home.region, job.state(LinkState.parser()));
            link.cursors().forEach(cursor -> attempt(() -> link.advance(cursor)));
        }
        stallsBatches = false;
        sites.stream()
                .filter(other -> !other.equals(site))
                .forEach(other -> cutLinks.add(Set.of(site.cluster.name, other.cluster.name)));
    }

    private Membership membership(Site site) {
        return new Membership(site.region, () -> "member" + nextId());
    }

    private boolean isListed(Site site) {
        return site.equals(home)
                || home.cluster.replicas().stream()
                        .anyMatch(replica -> replica.getRegion().equals(site.cluster.name));
    }

    private List<SimulatedRegion> members() {
        return sites.stream().filter(this::isListed).map(Site::cluster).toList();
    }

    private void compare() {
        ByteString position = ByteString.EMPTY;
        do {
            CheckReplicasResponse page =
                    new ReplicaCheck(home.region, SimulatedRegion.TABLE).page(position);
            page.getDifferencesList()
                    .forEach(difference ->
                            history.violations.add(
                                    "the online check reported the versions "
                                            + difference.getVersionsList()));
            position = page.getNext();
        } while (!position.isEmpty());
    }

    /// Runs until all items have expired that ever will, all writes are settled, and all tombstones
    /// are gone.
    private void awaitRest() {
        simulation.runFor(ExpiryTimes.DELETED_WITHIN.plusSeconds(RegionHistory.LIFE_SECONDS_MAX));
        long version = HybridTime.ofMillis(home.cluster.now().plusSeconds(3).toEpochMilli());
        for (int i = 0;
                history.violations.isEmpty()
                        && !members().stream().allMatch(member -> isAtRest(member, version));
                i++) {
            if (i == QUIET_ROUNDS_MAX) {
                throw new AssertionError(
                        "the regions did not come to rest: "
                                + members().stream().map(SimulatedRegion::replicas).toList());
            }
            round();
            simulation.runFor(SETTLE_PERIOD);
        }
    }

    private boolean isAtRest(SimulatedRegion member, long version) {
        if (!member.isSwept() || HybridTime.ofMillis(member.now().toEpochMilli()) < version) {
            return false;
        }
        Table table = member.table().orElseThrow();
        return member.replicas().size() == home.cluster.replicas().size()
                && member.replicas().stream()
                        .allMatch(replica -> replica.getState() == TableReplica.State.ACTIVE)
                && table.settings().equals(home.cluster.table().orElseThrow().settings())
                && (!table.managed().isReplicated()
                        || table.managed().replication().orElseThrow().settled() > version);
    }

    /// Sometimes lets other work overtake the caller.
    void interleave() {
        if (nesting < NESTING_MAX && faultOneIn(200)) {
            nesting++;
            round();
            nesting--;
        }
    }

    /// Makes a call whose request or response can be lost, and which can take effect much later, or
    /// twice.
    private <T> T unreliably(Supplier<T> call) {
        interleave();
        if (faultOneIn(30)) {
            lateCalls.add(() -> {
                var _ = call.get();
            });
            if (random.nextBoolean()) {
                throw failure("the request is late");
            }
        }
        T result = call.get();
        interleave();
        if (faultOneIn(30)) {
            throw failure("the response is lost");
        }
        return result;
    }

    /// Applies a batch of replicated writes unreliably.
    <T> T deliver(Supplier<T> batch) {
        if (stallsBatches) {
            lateCalls.add(() -> {
                var _ = batch.get();
            });
            throw failure("the batch is late");
        }
        return unreliably(batch);
    }

    private void attempt(Runnable work) {
        try {
            work.run();
        } catch (RequestFailedException | InvalidArgumentException e) {
            simulation.trace(String.valueOf(e.getMessage()));
        }
    }

    static RequestFailedException failure(String reason) {
        return new RequestFailedException(ErrorCode.OUTCOME_UNKNOWN, reason);
    }

    boolean faultOneIn(int odds) {
        return faulty && random.nextInt(odds) == 0;
    }

    int nextId() {
        return ++ids;
    }

    private <T> T any(List<T> all) {
        return all.get(random.nextInt(all.size()));
    }

    /// The network from one region to another.
    private final class Wire implements Peer {
        private final String from;
        private final String to;

        Wire(String from, String to) {
            this.from = from;
            this.to = to;
        }

        private <T> T send(Function<Peer, T> call) {
            if (cutLinks.contains(Set.copyOf(List.of(from, to)))) {
                throw failure("the link is cut");
            }
            Site site =
                    sites.stream()
                            .filter(each -> each.cluster.name.equals(to))
                            .findFirst()
                            .orElseThrow();
            return unreliably(() -> call.apply(new LocalPeer(site.region)));
        }

        @Override
        public PeerReport join(PeerJoinRequest request) {
            return send(peer -> peer.join(request));
        }

        @Override
        public PeerReport gossip(PeerGossipRequest request) {
            return send(peer -> peer.gossip(request));
        }

        @Override
        public PeerCuts cut(PeerReadRequest request) {
            return send(peer -> peer.cut(request));
        }

        @Override
        public PeerPage scan(PeerReadRequest request) {
            return send(peer -> peer.scan(request));
        }

        @Override
        public PeerPage readLog(PeerReadRequest request) {
            return send(peer -> peer.readLog(request));
        }
    }
}
