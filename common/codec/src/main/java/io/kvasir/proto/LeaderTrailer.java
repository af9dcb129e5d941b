package io.kvasir.proto;

import io.grpc.Metadata;

/// The trailer that a control plane follower returns with FAILED_PRECONDITION: the leader's
/// `host:port`, or nothing if it is unknown. Such a call had no effect.
public final class LeaderTrailer {
    public static final Metadata.Key<String> KEY =
            Metadata.Key.of("kvasir-leader", Metadata.ASCII_STRING_MARSHALLER);

    /// The voters' addresses, comma-separated. The leader also sends them as a response header.
    public static final Metadata.Key<String> VOTERS =
            Metadata.Key.of("kvasir-voters", Metadata.ASCII_STRING_MARSHALLER);

    /// The id of a control plane that has no vote because a disk went back in time.
    public static final Metadata.Key<String> REVERTED =
            Metadata.Key.of("kvasir-reverted", Metadata.ASCII_STRING_MARSHALLER);

    private LeaderTrailer() {}
}
