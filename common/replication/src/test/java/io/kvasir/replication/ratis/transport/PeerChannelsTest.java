package io.kvasir.replication.ratis.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.io.grpc.CallOptions;
import org.apache.ratis.thirdparty.io.grpc.ClientCall;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.Server;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyServerBuilder;
import org.apache.ratis.thirdparty.io.netty.channel.EventLoop;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/// The flow control between Raft ports, as seen by a peer that reads and writes HTTP/2 frames.
final class PeerChannelsTest {
    private static final byte[] PREFACE =
            "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(StandardCharsets.US_ASCII);
    private static final int DATA = 0;
    private static final int SETTINGS = 4;
    private static final int WINDOW_UPDATE = 8;
    private static final int FIRST_STREAM = 3;
    private static final InetAddress LOOPBACK = InetAddress.ofLiteral("127.0.0.1");

    @Test
    void serverAdmitsMegabytesInFlight() throws IOException {
        try (PeerChannels channels = TestChannels.plain()) {
            NettyServerBuilder ofRatis =
                    NettyServerBuilder.forAddress(new InetSocketAddress(LOOPBACK, 0))
                            .flowControlWindow(
                                    GrpcConfigKeys.FLOW_CONTROL_WINDOW_DEFAULT.getSizeInt());
            Server server = channels.serve(ofRatis).build().start();
            try (Socket peer = new Socket(LOOPBACK, server.getPort())) {
                peer.getOutputStream().write(PREFACE);
                DataInputStream frames = new DataInputStream(peer.getInputStream());
                Frame frame = Frame.read(frames);
                while (frame.type() != WINDOW_UPDATE) {
                    frames.skipNBytes(frame.length());
                    frame = Frame.read(frames);
                }
                assertThat(frames.readInt()).isGreaterThan(3 << 20);
            } finally {
                server.shutdownNow();
            }
        }
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void smallRequestOvertakesTheBacklogOfAnotherGroup() throws IOException {
        try (PeerChannels channels = TestChannels.plain();
                ServerSocket port = new ServerSocket(0, 1, LOOPBACK)) {
            port.setReceiveBufferSize(64 << 10);
            EventLoop thread = channels.thread();
            ManagedChannel channel = channels.open("127.0.0.1:" + port.getLocalPort(), thread);
            send(channel, 8 << 20);
            try (Socket peer = port.accept()) {
                openWindows(new DataOutputStream(peer.getOutputStream()));
                DataInputStream frames = new DataInputStream(peer.getInputStream());
                await().until(() -> frames.available() > 16 << 10);
                send(channel, 10);
                // The network thread has queued the request once it runs a later task.
                var _ = thread.submit(() -> {}).syncUninterruptibly();

                frames.skipNBytes(PREFACE.length);
                long before = 0;
                Frame frame = Frame.read(frames);
                while (frame.type() != DATA || frame.stream() == FIRST_STREAM) {
                    frames.skipNBytes(frame.length());
                    before += frame.length();
                    frame = Frame.read(frames);
                }
                assertThat(before).isLessThan(1 << 20);
            } finally {
                channel.shutdownNow();
            }
        }
    }

    private record Frame(int length, int type, int stream) {
        static Frame read(DataInputStream frames) throws IOException {
            int lengthAndType = frames.readInt();
            frames.skipNBytes(1);
            return new Frame(lengthAndType >>> 8, lengthAndType & 0xFF, frames.readInt());
        }

        void write(DataOutputStream frames) throws IOException {
            frames.writeInt(length << 8 | type);
            frames.writeByte(0);
            frames.writeInt(stream);
        }
    }

    private static void openWindows(DataOutputStream frames) throws IOException {
        int initialWindowSize = 4;
        new Frame(6, SETTINGS, 0).write(frames);
        frames.writeShort(initialWindowSize);
        frames.writeInt(32 << 20);
        new Frame(4, WINDOW_UPDATE, 0).write(frames);
        frames.writeInt(32 << 20);
    }

    private static void send(ManagedChannel channel, int bytes) {
        var call =
                channel.newCall(
                        RaftServerProtocolServiceGrpc.getAppendEntriesMethod(),
                        CallOptions.DEFAULT);
        call.start(new ClientCall.Listener<>() {}, new Metadata());
        var request = AppendEntriesRequestProto.newBuilder();
        request.getServerRequestBuilder().setRequestorId(ByteString.copyFrom(new byte[bytes]));
        call.sendMessage(request.build());
    }
}
