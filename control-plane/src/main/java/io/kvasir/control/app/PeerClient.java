package io.kvasir.control.app;

import com.google.common.collect.ImmutableSet;
import com.google.protobuf.ByteString;
import io.grpc.ChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.kvasir.control.app.ControlPlaneConfig.Peer;
import io.kvasir.control.console.ApiResponse;
import io.kvasir.control.console.TableFilter;
import io.kvasir.control.log.StateSource;
import io.kvasir.model.Bytes;
import io.kvasir.proto.internal.v1.ControlPeersGrpc;
import io.kvasir.proto.internal.v1.IdentifyRequest;
import io.kvasir.proto.internal.v1.IdentifyResponse;
import io.kvasir.proto.internal.v1.PullStateChunk;
import io.kvasir.proto.internal.v1.PullStateRequest;
import io.kvasir.proto.internal.v1.ShowConsoleRequest;
import io.kvasir.proto.internal.v1.ShowConsoleResponse;
import io.kvasir.proto.tls.Dialer;
import io.kvasir.replication.LogPosition;
import io.kvasir.replication.Member;
import java.io.IOException;
import java.util.Iterator;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A gRPC client for the other control planes.
final class PeerClient implements StateSource, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(PeerClient.class);
    private static final long IDENTIFY_MILLIS_MAX = 1_000;
    private static final long PULL_MILLIS_MAX = 60_000;
    private static final long CONSOLE_MILLIS_MAX = 10_000;
    private static final int DOCUMENT_BYTES_MAX = 16 << 20;

    /// The snapshot size limit. 1,000,000 partitions take about 150 MB.
    private static final int COPY_BYTES_MAX = 1 << 29;

    /// Detects a machine that lost power and never closed its connections.
    private static final long KEEPALIVE_SECONDS = 10;

    private final Map<Peer, ManagedChannel> channels = new ConcurrentHashMap<>();
    private final PeerDirectory directory;
    private final ChannelCredentials credentials;

    PeerClient(PeerDirectory directory, ChannelCredentials credentials) {
        this.directory = directory;
        this.credentials = credentials;
    }

    PeerDirectory directory() {
        return directory;
    }

    private ControlPeersGrpc.ControlPeersBlockingStub stub(Peer peer, long millisMax) {
        if (peer.grpcAddress().isEmpty()) {
            throw Status.UNAVAILABLE.withDescription("its address is unknown").asRuntimeException();
        }
        ManagedChannel channel = channels.computeIfAbsent(peer, this::connect);
        channel.resetConnectBackoff();
        return ControlPeersGrpc.newBlockingStub(channel)
                .withDeadlineAfter(millisMax, TimeUnit.MILLISECONDS);
    }

    private ManagedChannel connect(Peer peer) {
        return Dialer.channel(peer.grpcAddress(), credentials, NettyChannelBuilder::forTarget)
                .keepAliveTime(KEEPALIVE_SECONDS, TimeUnit.SECONDS)
                .keepAliveTimeout(KEEPALIVE_SECONDS, TimeUnit.SECONDS)
                .build();
    }

    /// Announces this control plane, and learns the voters' addresses. Empty if the peer does not
    /// respond, or another one has its address.
    Optional<IdentifyResponse> identify(Peer peer) {
        IdentifyRequest request =
                IdentifyRequest.newBuilder().setCaller(directory.self().toString()).build();
        try {
            IdentifyResponse response = stub(peer, IDENTIFY_MILLIS_MAX).identify(request);
            if (response.getId().equals(peer.id())) {
                if (directory.voters().isEmpty() || directory.voters().contains(peer)) {
                    response.getVotersList().forEach(directory::learn);
                }
                return Optional.of(response);
            }
        } catch (StatusRuntimeException silent) {
            // The caller polls again.
        }
        if (directory.forget(peer)) {
            Optional.ofNullable(channels.remove(peer)).ifPresent(ManagedChannel::shutdown);
        }
        return Optional.empty();
    }

    /// Fetches a console document from the leader.
    ApiResponse showConsole(
            String leader, String document, Map<String, String> query, TableFilter filter) {
        try {
            ShowConsoleResponse shown =
                    stub(directory.voter(leader), CONSOLE_MILLIS_MAX)
                            .withMaxInboundMessageSize(DOCUMENT_BYTES_MAX)
                            .showConsole(
                                    ShowConsoleRequest.newBuilder()
                                            .setDocument(document)
                                            .putAllQuery(query)
                                            .setRestricted(filter.isRestricted())
                                            .addAllTables(filter.tables().orElse(ImmutableSet.of()))
                                            .build());
            if (filter.isRestricted() && !shown.getRestricted()) {
                return ApiResponse.failed(
                        501,
                        leader + " is the leader, and cannot hide tables until it is upgraded");
            }
            return new ApiResponse(shown.getStatus(), Bytes.ofOwned(shown.getJson().toByteArray()));
        } catch (StatusRuntimeException failed) {
            LOG.info(
                    "The leader {} did not send a console document: {}",
                    leader,
                    failed.getStatus());
            return ApiResponse.failed(503, leader + " is the leader but did not respond");
        }
    }

    @Override
    public Copy pull(Member source, LogPosition atLeast) throws IOException {
        try {
            Iterator<PullStateChunk> chunks =
                    stub(directory.of(source), PULL_MILLIS_MAX)
                            .pullState(
                                    PullStateRequest.newBuilder()
                                            .setAppliedIndexMin(atLeast.index())
                                            .build());
            return join(chunks, source);
        } catch (StatusRuntimeException failed) {
            throw new IOException(
                    "cannot fetch a snapshot from " + source.replica() + ": " + failed.getStatus(),
                    failed);
        }
    }

    private static Copy join(Iterator<PullStateChunk> chunks, Member source) throws IOException {
        ByteString.Output joined = ByteString.newOutput();
        ByteString membership = ByteString.EMPTY;
        while (chunks.hasNext()) {
            PullStateChunk chunk = chunks.next();
            chunk.getBytes().writeTo(joined);
            membership = membership.isEmpty() ? chunk.getMembership() : membership;
            if (joined.size() > COPY_BYTES_MAX) {
                throw new IOException(
                        "the snapshot from "
                                + source.replica()
                                + " is above the limit of "
                                + COPY_BYTES_MAX
                                + " bytes");
            }
        }
        return new Copy(
                Bytes.ofOwned(joined.toByteString().toByteArray()),
                Bytes.ofOwned(membership.toByteArray()));
    }

    @Override
    public void close() {
        channels.values().forEach(ManagedChannel::shutdownNow);
    }
}
