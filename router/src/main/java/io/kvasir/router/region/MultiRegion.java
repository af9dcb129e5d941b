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
import io.kvasir.routing.RoutingCore;
import io.kvasir.runtime.lifecycle.Closing;
import io.micrometer.core.instrument.MeterRegistry;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiFunction;

/// The parts of a router that serve multi-active tables. Without other regions, it runs nothing in
/// the background.
public final class MultiRegion implements AutoCloseable {
    private static final Duration SETTLE_PERIOD = Duration.ofMinutes(10);

    private final Map<String, GrpcPeer> peers = new TreeMap<>();
    private final Closing parts = new Closing();
    private final Region region;
    private final GlobalTables tables;

    /// @param name the local region
    /// @param file the `regions` setting
    public MultiRegion(
            String name,
            Optional<Path> file,
            RoutingCore core,
            Jobs jobs,
            JobRunner runner,
            MeterRegistry registry) {
        region =
                new Region(
                        name,
                        new RoutedReplicaTables(core),
                        core.bulk(),
                        jobs,
                        this::peer,
                        SETTLE_PERIOD);
        tables = new GlobalTables(region, core.tables());
        try {
            for (RegionsFile.Entry entry : file.map(RegionsFile::read).orElse(List.of())) {
                if (!entry.name().equals(name)) {
                    peers.put(entry.name(), parts.add(new GrpcPeer(entry)));
                }
            }
        } catch (RuntimeException e) {
            parts.close();
            throw e;
        }
        if (file.isPresent()) {
            parts.add(new RegionJobs(region, core.cache(), runner, registry));
        }
    }

    /// The other regions of the `regions` setting.
    public Set<String> linked() {
        return Set.copyOf(peers.keySet());
    }

    public GlobalTables tables() {
        return tables;
    }

    /// The service that other regions call.
    ///
    /// @param forwarded handles the requests of [#forward], and must confine them to the given
    ///   table
    public BindableService service(BiFunction<TableName, byte[], byte[]> forwarded) {
        return new RegionLinkService(new LocalPeer(region), forwarded);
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

    private GrpcPeer peer(String name) {
        GrpcPeer peer = peers.get(name);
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
        parts.close();
    }
}
