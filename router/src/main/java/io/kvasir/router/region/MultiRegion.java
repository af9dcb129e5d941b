package io.kvasir.router.region;

import com.google.protobuf.ByteString;
import io.grpc.BindableService;
import io.kvasir.jobs.JobRunner;
import io.kvasir.jobs.Jobs;
import io.kvasir.jobs.region.GlobalTables;
import io.kvasir.jobs.region.LocalPeer;
import io.kvasir.jobs.region.Region;
import io.kvasir.jobs.region.RegionJobs;
import io.kvasir.jobs.region.RoutedReplicaTables;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.ErrorText;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.model.table.Table;
import io.kvasir.model.table.TableName;
import io.kvasir.proto.internal.v1.PeerForwardRequest;
import io.kvasir.proto.internal.v1.RegionCard;
import io.kvasir.proto.internal.v1.StoredLinks.Link;
import io.kvasir.routing.RoutingCore;
import io.kvasir.runtime.lifecycle.Closing;
import io.micrometer.core.instrument.MeterRegistry;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.BiFunction;
import java.util.function.Supplier;

/// The parts of a router that serve multi-active tables. Without other regions, it runs nothing in
/// the background.
public final class MultiRegion implements AutoCloseable {
    private static final Duration SETTLE_PERIOD = Duration.ofMinutes(10);

    private final Map<String, GrpcPeer> peers = new ConcurrentSkipListMap<>();
    private final Set<String> configured;
    private final Supplier<RegionJobs> newJobs;
    private final Runnable registered;
    private final Closing parts = new Closing();
    private final Region region;
    private final GlobalTables tables;

    /// The target for which each linked region's peer was created. A peer is replaced when its
    /// target changes.
    private final Map<String, Target> targets = new HashMap<>();

    private boolean runsJobs;
    private boolean isClosed;
    private volatile boolean followsLinks;

    private record Target(List<RegionCard.Router> routers, LinkCredentials credentials) {}

    /// @param name the local region
    /// @param file the `regions` setting
    /// @param registered runs after kinds of jobs were registered with the runner
    public MultiRegion(
            String name,
            Optional<Path> file,
            RoutingCore core,
            Jobs jobs,
            JobRunner runner,
            MeterRegistry registry,
            Runnable registered) {
        region =
                new Region(
                        name,
                        new RoutedReplicaTables(core),
                        core.bulk(),
                        jobs,
                        this::peer,
                        SETTLE_PERIOD);
        tables = new GlobalTables(region, core.tables());
        newJobs = () -> new RegionJobs(region, core.cache(), runner, registry);
        this.registered = registered;
        parts.add(() -> peers.values().forEach(GrpcPeer::close));
        try {
            for (RegionsFile.Entry entry : file.map(RegionsFile::read).orElse(List.of())) {
                if (!entry.name().equals(name)) {
                    peers.put(entry.name(), new GrpcPeer(entry));
                }
            }
        } catch (RuntimeException e) {
            parts.close();
            throw e;
        }
        configured = Set.copyOf(peers.keySet());
        if (file.isPresent()) {
            parts.add(newJobs.get());
        }
    }

    /// Makes the links of `kvasir start` the other regions. Does not block.
    synchronized void follow(LinkBook book) {
        followsLinks = true;
        if (isClosed) {
            return;
        }
        for (String name : List.copyOf(targets.keySet())) {
            if (book.link(name).filter(link -> !LinkBook.isPending(link)).isEmpty()) {
                targets.remove(name);
                Optional.ofNullable(peers.remove(name)).ifPresent(GrpcPeer::close);
            }
        }
        for (Link link : book.links()) {
            String name = LinkBook.region(link);
            var credentials = new LinkCredentials(region.name(), link.getSecret());
            Target target = new Target(link.getPeer().getRoutersList(), credentials);
            if (!LinkBook.isPending(link) && !target.equals(targets.get(name))) {
                Optional.ofNullable(peers.put(name, new GrpcPeer(link.getPeer(), credentials)))
                        .ifPresent(GrpcPeer::retire);
                targets.put(name, target);
            }
        }
        // Run the jobs even if no link is left, because replicas may still have to be removed after
        // the last region is unlinked.
        if (!runsJobs && !book.equals(LinkBook.EMPTY)) {
            runsJobs = true;
            parts.add(newJobs.get());
            registered.run();
        }
    }

    /// A live view of the other regions.
    public Set<String> linked() {
        return Collections.unmodifiableSet(peers.keySet());
    }

    /// The other regions of the `regions` setting.
    public Set<String> configured() {
        return configured;
    }

    public GlobalTables tables() {
        return tables;
    }

    /// The service that other regions call.
    ///
    /// @param forwarded handles the requests of [#forward], and must confine them to the given
    ///   table
    public BindableService service(BiFunction<TableName, byte[], byte[]> forwarded) {
        return RegionLinkService.of(new LocalPeer(region), forwarded);
    }

    /// Sends a request to a table's replica and waits for the response; empty unless `target` is
    /// another region with a replica.
    public Optional<byte[]> forward(Table table, String target, byte[] request) {
        return GlobalTables.route(table, target)
                .map(route ->
                        peer(target)
                                .forward(
                                        PeerForwardRequest.newBuilder()
                                                .setRoute(route)
                                                .setRequest(ByteString.copyFrom(request))
                                                .build())
                                .getResponse()
                                .toByteArray());
    }

    GrpcPeer peer(String name) {
        GrpcPeer peer = peers.get(name);
        if (peer == null && followsLinks) {
            throw new RequestFailedException(
                    ErrorCode.INVALID_ARGUMENT,
                    "%s is not linked to region '%s'; run `kvasir region token` in one of them, and `kvasir region link` in the other"
                            .formatted(region.name(), ErrorText.value(name)));
        }
        if (peer == null) {
            throw new RequestFailedException(
                    ErrorCode.INVALID_ARGUMENT,
                    "region '"
                            + ErrorText.value(name)
                            + "' is not configured; the routers' `regions` setting names "
                            + (peers.isEmpty()
                                    ? "no other region"
                                    : String.join(", ", peers.keySet())));
        }
        return peer;
    }

    @Override
    public void close() {
        synchronized (this) {
            isClosed = true;
        }
        parts.close();
    }
}
