package io.kvasir.proto;

import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;
import io.kvasir.model.cluster.ClusterId;

/// The header with which a router names its cluster in calls to the control plane. A control plane
/// that has lost its state would otherwise report tables as missing, and allocate keyspaces that
/// are in use.
public final class ClusterHeader {
    public static final Metadata.Key<String> KEY =
            Metadata.Key.of("kvasir-cluster", Metadata.ASCII_STRING_MARSHALLER);

    private ClusterHeader() {}

    /// @param cluster the caller's cluster id; 0 if unknown
    public static Channel attach(Channel channel, long cluster) {
        if (cluster == 0) {
            return channel;
        }
        Metadata headers = new Metadata();
        headers.put(KEY, new ClusterId(cluster).toString());
        return ClientInterceptors.intercept(
                channel, MetadataUtils.newAttachHeadersInterceptor(headers));
    }
}
