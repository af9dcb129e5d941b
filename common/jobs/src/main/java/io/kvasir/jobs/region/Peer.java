package io.kvasir.jobs.region;

import io.kvasir.proto.internal.v1.PeerCuts;
import io.kvasir.proto.internal.v1.PeerGossipRequest;
import io.kvasir.proto.internal.v1.PeerJoinRequest;
import io.kvasir.proto.internal.v1.PeerPage;
import io.kvasir.proto.internal.v1.PeerReadRequest;
import io.kvasir.proto.internal.v1.PeerReport;
import io.kvasir.proto.internal.v1.PeerWatchRequest;
import io.kvasir.proto.internal.v1.PeerWatchResponse;

/// Another region, as the `RegionLink` service describes it. Calls block for a bounded time and
/// throw `RequestFailedException`; TABLE_NOT_FOUND means that the region no longer has the replica.
public interface Peer {
    PeerReport join(PeerJoinRequest request);

    PeerReport gossip(PeerGossipRequest request);

    PeerCuts cut(PeerReadRequest request);

    PeerPage scan(PeerReadRequest request);

    PeerPage readLog(PeerReadRequest request);

    PeerWatchResponse watchLogs(PeerWatchRequest request);
}
