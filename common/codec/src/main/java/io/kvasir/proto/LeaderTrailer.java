package io.kvasir.proto;

import io.grpc.Metadata;

/// The trailer that a control plane follower returns with FAILED_PRECONDITION: the leader's
/// `host:port`, or nothing if it is unknown. Such a call had no effect.
public final class LeaderTrailer {
    public static final Metadata.Key<String> KEY =
            Metadata.Key.of("kvasir-leader", Metadata.ASCII_STRING_MARSHALLER);

    private LeaderTrailer() {}
}
