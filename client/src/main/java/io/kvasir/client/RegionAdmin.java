package io.kvasir.client;

import io.kvasir.proto.v1.CreateRegionTokenRequest;
import io.kvasir.proto.v1.LinkRegionRequest;
import io.kvasir.proto.v1.LinkedRegionsGrpc;
import io.kvasir.proto.v1.ListRegionsRequest;
import io.kvasir.proto.v1.RegionList;
import io.kvasir.proto.v1.RevokeRegionTokensRequest;
import io.kvasir.proto.v1.UnlinkRegionRequest;
import io.kvasir.proto.v1.UnlinkRegionResponse;
import java.time.Duration;

/// The links between clusters of `kvasir start` in different regions, which global tables need. All
/// methods throw [KvasirException] on failure, and in a cluster of separate servers. They can be
/// repeated after an unknown outcome.
///
/// ```java
/// europe.admin().regions().link(america.admin().regions().createToken(Duration.ofHours(1)));
/// ```
public final class RegionAdmin {
    private final BlockingCalls calls;

    RegionAdmin(BlockingCalls calls) {
        this.calls = calls;
    }

    /// Lists the linked regions, as one router last saw them.
    public RegionList list() {
        return calls.call(
                LinkedRegionsGrpc.getListRegionsMethod(), ListRegionsRequest.getDefaultInstance());
    }

    /// Creates a token with which one other cluster can link itself to this one.
    ///
    /// @param validity from 1 second to 7 days
    public String createToken(Duration validity) {
        return createToken(validity, "");
    }

    /// Creates a token for one region. Only such a token links a region that was unlinked by force,
    /// or that tables still list, and so gives it those tables again.
    public String createToken(Duration validity, String region) {
        return calls.call(
                        LinkedRegionsGrpc.getCreateRegionTokenMethod(),
                        CreateRegionTokenRequest.newBuilder()
                                .setValidSeconds(validity.toSeconds())
                                .setRegion(region)
                                .build())
                .getToken();
    }

    /// Revokes all unused tokens.
    public RegionList revokeTokens() {
        return calls.call(
                LinkedRegionsGrpc.getRevokeRegionTokensMethod(),
                RevokeRegionTokensRequest.getDefaultInstance());
    }

    /// Links this cluster and the one that made the token, and returns that one's region.
    public String link(String token) {
        return link(token, "");
    }

    /// Links this cluster only if the token is from this region, which may be one that was unlinked
    /// by force, or that tables still list.
    public String link(String token, String region) {
        return calls.call(
                        LinkedRegionsGrpc.getLinkRegionMethod(),
                        LinkRegionRequest.newBuilder().setToken(token).setRegion(region).build())
                .getRegion();
    }

    /// Removes a link on both sides.
    ///
    /// @param force whether to remove it here even if tables use it, or the region is unreachable
    public UnlinkRegionResponse unlink(String region, boolean force) {
        return calls.call(
                LinkedRegionsGrpc.getUnlinkRegionMethod(),
                UnlinkRegionRequest.newBuilder().setRegion(region).setForce(force).build());
    }
}
