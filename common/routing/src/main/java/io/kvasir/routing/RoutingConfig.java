package io.kvasir.routing;

import io.grpc.ChannelCredentials;
import io.kvasir.proto.tls.TlsMaterial;
import io.kvasir.routing.execute.call.AttemptTimeouts;
import io.kvasir.routing.retry.Backoff;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/// The configuration of a routing core.
///
/// @param controlPlanes `host:port` of any number of control planes
/// @param mapFile the cache file for the map, which lets a restart serve without a control plane
/// @param zone the caller's zone, whose replicas are preferred; empty for no preference
/// @param backoff the delays between attempts
/// @param timeouts the timeouts of single attempts
/// @param strongIndexReads whether every index read is served as a strong read
/// @param credentials plain text or TLS, for connections to nodes and control planes
@RecordBuilder
public record RoutingConfig(
        List<String> controlPlanes,
        Optional<Path> mapFile,
        String zone,
        Backoff backoff,
        AttemptTimeouts timeouts,
        boolean strongIndexReads,
        ChannelCredentials credentials)
        implements RoutingConfigBuilder.With {
    public static final Backoff BACKOFF_DEFAULT =
            new Backoff(Duration.ofMillis(5), Duration.ofMillis(250));

    public RoutingConfig {
        controlPlanes = List.copyOf(controlPlanes);
    }

    public RoutingConfig(
            List<String> controlPlanes,
            Optional<Path> mapFile,
            String zone,
            Backoff backoff,
            AttemptTimeouts timeouts) {
        this(controlPlanes, mapFile, zone, backoff, timeouts, false, TlsMaterial.PLAIN_TEXT);
    }

    public static RoutingConfig of(List<String> controlPlanes) {
        return new RoutingConfig(
                controlPlanes, Optional.empty(), "", BACKOFF_DEFAULT, AttemptTimeouts.DEFAULT);
    }

    public RoutingConfig withMapFile(Path file) {
        return withMapFile(Optional.of(file));
    }
}
