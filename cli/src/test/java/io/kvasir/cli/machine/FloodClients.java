package io.kvasir.cli.machine;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.Message;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.TlsChannelCredentials;
import io.grpc.netty.NettyChannelBuilder;
import io.kvasir.machine.MachineSettings;
import io.kvasir.machine.MachineSettings.Port;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import software.amazon.awssdk.http.ContentStreamProvider;
import software.amazon.awssdk.http.SdkHttpMethod;
import software.amazon.awssdk.http.SdkHttpRequest;
import software.amazon.awssdk.http.auth.aws.signer.AwsV4HttpSigner;
import software.amazon.awssdk.identity.spi.AwsCredentialsIdentity;

/// Clients of both APIs that neither retry nor parse, and can leave responses unread. Closing them
/// drops their connections.
final class FloodClients implements AutoCloseable {
    private static final int WINDOW_BYTES = 64 * 1024;
    private static final int CHANNELS = 4;

    /// @param head the start of the body, or the gRPC status
    record Response(long bytes, String head) {}

    private final SSLContext tls;
    private final int httpPort;
    private final Map.Entry<String, String> key;
    private final List<ManagedChannel> channels = new ArrayList<>();
    private final Queue<Socket> sockets = new ConcurrentLinkedQueue<>();
    private volatile boolean isClosed;

    FloodClients(LoopbackMachine machine) throws IOException, GeneralSecurityException {
        MachineSettings settings = MachineSettings.stored(machine.directory());
        tls = machine.tls();
        httpPort = settings.port(Port.DYNAMODB);
        key = machine.directory().userKey("admin").orElseThrow();
        var trust =
                TlsChannelCredentials.newBuilder()
                        .trustManager(machine.directory().authorities().toFile())
                        .build();
        for (int i = 0; i < CHANNELS; i++) {
            channels.add(
                    NettyChannelBuilder.forAddress("127.0.0.1", settings.port(Port.GRPC), trust)
                            .flowControlWindow(WINDOW_BYTES)
                            .maxInboundMessageSize(Integer.MAX_VALUE)
                            .disableRetry()
                            .build());
        }
    }

    boolean isClosed() {
        return isClosed;
    }

    /// Returns a signed HTTP request.
    ///
    /// @param json with single quotes for double ones, and backticks for single ones
    byte[] signed(String operation, String json) {
        String body = json.replace('\'', '"').replace('`', '\'');
        String service =
                operation.matches("GetRecords|GetShardIterator|DescribeStream")
                        ? "DynamoDBStreams"
                        : "DynamoDB";
        SdkHttpRequest plain =
                SdkHttpRequest.builder()
                        .method(SdkHttpMethod.POST)
                        .protocol("https")
                        .host("127.0.0.1")
                        .port(httpPort)
                        .encodedPath("/")
                        .putHeader("Content-Type", "application/x-amz-json-1.0")
                        .putHeader("Content-Length", Integer.toString(body.length()))
                        .putHeader("X-Amz-Target", service + "_20120810." + operation)
                        .build();
        StringBuilder request = new StringBuilder("POST / HTTP/1.1\r\n");
        AwsV4HttpSigner.create()
                .sign(signing ->
                        signing.identity(
                                        AwsCredentialsIdentity.create(key.getKey(), key.getValue()))
                                .request(plain)
                                .payload(ContentStreamProvider.fromUtf8String(body))
                                .putProperty(AwsV4HttpSigner.SERVICE_SIGNING_NAME, "dynamodb")
                                .putProperty(AwsV4HttpSigner.REGION_NAME, "us-east-1"))
                .request()
                .forEachHeader(
                        (name, values) -> request.append(name + ": " + values.getFirst() + "\r\n"));
        return (request + "\r\n" + body).getBytes(UTF_8);
    }

    Connection connect() throws IOException {
        Socket socket = new Socket();
        sockets.add(socket);
        socket.setReceiveBufferSize(WINDOW_BYTES);
        socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), httpPort));
        var secure =
                (SSLSocket)
                        tls.getSocketFactory().createSocket(socket, "127.0.0.1", httpPort, true);
        secure.startHandshake();
        return new Connection(secure, new BufferedInputStream(secure.getInputStream()));
    }

    /// A connection to the DynamoDB endpoint.
    record Connection(Socket socket, InputStream in) {
        void send(byte[] request) throws IOException {
            socket.getOutputStream().write(request);
        }

        Response call(byte[] request) throws IOException {
            send(request);
            long length = 0;
            for (String line = line(); !line.isEmpty(); line = line()) {
                if (line.toLowerCase(Locale.ROOT).startsWith("content-length:")) {
                    length = Long.parseLong(line.substring(line.indexOf(':') + 1).strip());
                }
            }
            byte[] head = in.readNBytes((int) Math.min(length, 4096));
            in.skipNBytes(length - head.length);
            return new Response(length, new String(head, UTF_8));
        }

        private String line() throws IOException {
            StringBuilder line = new StringBuilder();
            for (int next = in.read(); next != '\n'; next = in.read()) {
                if (next < 0) {
                    throw new IOException("the connection has ended");
                }
                line.append((char) next);
            }
            return line.toString().strip();
        }
    }

    /// Starts a gRPC call. A streaming one is cancelled after a megabyte.
    ///
    /// @param client selects the connection
    <Q> CompletableFuture<Response> call(
            MethodDescriptor<Q, ?> method, Message request, int client, boolean reads) {
        @SuppressWarnings("unchecked")
        Q typed = (Q) request;
        ClientCall<Q, Integer> call =
                channels.get(client % CHANNELS)
                        .newCall(
                                method.toBuilder(method.getRequestMarshaller(), new Sizes())
                                        .build(),
                                CallOptions.DEFAULT);
        Metadata headers = new Metadata();
        headers.put(
                Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER),
                "Basic "
                        + Base64.getEncoder()
                                .encodeToString(
                                        (key.getKey() + ":" + key.getValue()).getBytes(UTF_8)));
        CompletableFuture<Response> response = new CompletableFuture<>();
        call.start(
                new ClientCall.Listener<>() {
                    private long bytes;

                    @Override
                    public void onMessage(Integer size) {
                        bytes += size;
                        if (bytes > 1 << 20 && !method.getType().serverSendsOneMessage()) {
                            call.cancel("enough", null);
                        }
                    }

                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        response.complete(new Response(bytes, status.toString()));
                    }
                },
                headers);
        if (reads) {
            call.request(Integer.MAX_VALUE);
        }
        call.sendMessage(typed);
        call.halfClose();
        return response;
    }

    private static final class Sizes implements MethodDescriptor.Marshaller<Integer> {
        @Override
        public InputStream stream(Integer size) {
            throw new UnsupportedOperationException();
        }

        @Override
        public Integer parse(InputStream message) {
            try {
                return message.available();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    @Override
    public void close() throws IOException {
        isClosed = true;
        channels.forEach(ManagedChannel::shutdownNow);
        for (Socket socket : sockets) {
            socket.close();
        }
    }
}
