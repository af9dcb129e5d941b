package io.kvasir.chaos.simulation;

import io.kvasir.jobs.Job;
import io.kvasir.jobs.Jobs;
import io.kvasir.jobs.MemoryJobStore;
import io.kvasir.jobs.region.Coordinator;
import io.kvasir.jobs.region.IdleLinks;
import io.kvasir.jobs.region.Link;
import io.kvasir.jobs.region.LocalPeer;
import io.kvasir.jobs.region.Membership;
import io.kvasir.jobs.region.Peer;
import io.kvasir.jobs.region.Region;
import io.kvasir.proto.internal.v1.LinkState;
import io.kvasir.proto.internal.v1.PeerCuts;
import io.kvasir.proto.internal.v1.PeerGossipRequest;
import io.kvasir.proto.internal.v1.PeerJoinRequest;
import io.kvasir.proto.internal.v1.PeerPage;
import io.kvasir.proto.internal.v1.PeerReadRequest;
import io.kvasir.proto.internal.v1.PeerReport;
import io.kvasir.proto.internal.v1.PeerRoute;
import io.kvasir.proto.internal.v1.PeerWatchRequest;
import io.kvasir.proto.internal.v1.PeerWatchResponse;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;

/// The routers of a simulated region, which run the real coordinators and links.
final class SimulatedRouters {
    private static final Duration SETTLE_PERIOD = Duration.ofSeconds(1);

    final Region region;

    private final SimulatedRegion cluster;
    private final SimulatedRegions world;
    private final Map<String, Link> links = new HashMap<>();
    private final Set<PeerRoute> coordinators = new LinkedHashSet<>();

    SimulatedRouters(SimulatedRegion cluster, SimulatedRegions world) {
        this.cluster = cluster;
        this.world = world;
        this.region =
                new Region(
                        cluster.name,
                        cluster,
                        new RegionStorage(cluster, world),
                        new Jobs(new MemoryJobStore(), cluster::now),
                        Wire::new,
                        SETTLE_PERIOD);
    }

    Membership membership() {
        return new Membership(region, () -> "member" + world.nextId());
    }

    /// Runs one step of each job.
    void work() {
        cluster.table().flatMap(Coordinator::replica).ifPresent(coordinators::add);
        for (PeerRoute replica : List.copyOf(coordinators)) {
            world.attempt(() -> {
                if (!new Coordinator(region, replica).step()) {
                    coordinators.remove(replica);
                }
            });
        }
        for (Job job : region.jobs().list(Link.JOB, "")) {
            Link link = links.computeIfAbsent(job.id(), _ -> link(job));
            if (world.random.nextInt(3) == 0) {
                world.attempt(link::cut);
            }
            advance(link);
            if (world.random.nextInt(6) == 0) {
                skipIfIdle(job, link);
            }
            if (!world.faultOneIn(2)) {
                region.jobs().update(Link.JOB, job.id(), _ -> link.state());
            }
        }
    }

    /// Replicates a page of each link, as a router does that has lost its lease.
    void workWithoutLease() {
        region.jobs().list(Link.JOB, "").forEach(job -> advance(link(job)));
    }

    /// Loses the progress since the last checkpoints.
    void restart() {
        links.clear();
    }

    private Link link(Job job) {
        return new Link(region, job.state(LinkState.parser()));
    }

    private void skipIfIdle(Job job, Link link) {
        IdleLinks idle =
                new IdleLinks(region, job.state(LinkState.parser()).getRoute().getRegion());
        IdleLinks.Watch watch = idle.offer(link);
        if (world.faultOneIn(2)) {
            world.write(world.any(world.all));
        }
        idle.cut();
        watch.advanceLink();
    }

    private void advance(Link link) {
        int pages = world.faultOneIn(4) ? 3 : 1;
        link.cursors().forEach(cursor -> world.attempt(() -> link.advance(cursor, pages)));
    }

    /// The network to another region.
    private final class Wire implements Peer {
        private final SimulatedRegion to;

        Wire(String name) {
            this.to = world.named(name);
        }

        private <T> T send(Function<Peer, T> call) {
            return world.send(cluster, to, () -> call.apply(new LocalPeer(to.routers.region)));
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

        @Override
        public PeerWatchResponse watchLogs(PeerWatchRequest request) {
            return send(peer -> peer.watchLogs(request));
        }
    }
}
