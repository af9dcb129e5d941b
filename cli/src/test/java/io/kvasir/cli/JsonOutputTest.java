package io.kvasir.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.io.Resources;
import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import io.grpc.InsecureServerCredentials;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServiceDescriptor;
import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import io.kvasir.cli.terminal.Screen;
import io.kvasir.proto.v1.BackupsGrpc;
import io.kvasir.proto.v1.ChangesGrpc;
import io.kvasir.proto.v1.ClusterGrpc;
import io.kvasir.proto.v1.DataGrpc;
import io.kvasir.proto.v1.GroupsGrpc;
import io.kvasir.proto.v1.MaintenanceGrpc;
import io.kvasir.proto.v1.RegionsGrpc;
import io.kvasir.proto.v1.TablesGrpc;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests of the released JSON output, byte for byte, against a router with scripted responses.
///
/// In `json-output.txt`, `= METHOD RESPONSE` sets a method's response in protobuf's text format,
/// and `$ ARGUMENTS` runs a command, whose output follows. Indented lines continue an entry.
class JsonOutputTest {
    private static final List<ServiceDescriptor> SERVICES =
            List.of(
                    BackupsGrpc.getServiceDescriptor(),
                    ChangesGrpc.getServiceDescriptor(),
                    ClusterGrpc.getServiceDescriptor(),
                    DataGrpc.getServiceDescriptor(),
                    GroupsGrpc.getServiceDescriptor(),
                    MaintenanceGrpc.getServiceDescriptor(),
                    RegionsGrpc.getServiceDescriptor(),
                    TablesGrpc.getServiceDescriptor());

    private final Map<String, String> responses = new ConcurrentHashMap<>();

    @Test
    void commandsPrintTheTranscript() throws IOException {
        String expected =
                Resources.toString(JsonOutputTest.class.getResource("json-output.txt"), UTF_8);
        StringBuilder actual = new StringBuilder();
        Server router = router().start();
        try {
            for (String entry : expected.split("(?<=\n)(?! )", -1)) {
                if (entry.startsWith("= ")) {
                    String[] words = entry.split("\\s", 3);
                    responses.put(words[1], words[2]);
                    actual.append(entry);
                } else if (entry.startsWith("$ ")) {
                    String line = entry.substring(2).strip() + " -e 127.0.0.1:" + router.getPort();
                    actual.append(entry).append(output(line.split(" ", -1)));
                } else if (entry.isBlank()) {
                    actual.append(entry);
                }
            }
        } finally {
            router.shutdownNow();
        }

        assertThat(actual.toString()).isEqualTo(expected);
    }

    @Test
    void reportsAnEmptyArchive(@TempDir Path archive) {
        assertThat(output("backup", "verify", archive.toString(), "--json"))
                .isEqualTo(
                        """
                        {"intact":false,"backups":0,"tables":0,"objects":0,"bytes":0,"problems":[],"gaps":[]}
                        """);
    }

    /// Returns the standard output, or the error if there is none.
    private static String output(String... arguments) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        Kvasir.run(
                Screen.plain(new PrintStream(out, true, UTF_8), new PrintStream(err, true, UTF_8)),
                arguments);
        return (out.size() > 0 ? out : err).toString(UTF_8);
    }

    private Server router() {
        NettyServerBuilder server =
                NettyServerBuilder.forAddress(
                        new InetSocketAddress("localhost", 0), InsecureServerCredentials.create());
        for (ServiceDescriptor service : SERVICES) {
            var methods = ServerServiceDefinition.builder(service.getName());
            service.getMethods().stream()
                    .filter(method -> method.getType().clientSendsOneMessage())
                    .forEach(method -> script(methods, method));
            server.addService(methods.build());
        }
        return server.build();
    }

    private <Q, R> void script(
            ServerServiceDefinition.Builder methods, MethodDescriptor<Q, R> method) {
        methods.addMethod(
                method, ServerCalls.asyncServerStreamingCall((_, out) -> respond(method, out)));
    }

    private <R> void respond(MethodDescriptor<?, R> method, StreamObserver<R> out) {
        String text = responses.get(method.getBareMethodName());
        if (text == null) {
            out.onError(Status.UNIMPLEMENTED.asException());
            return;
        }
        var response = ((Message) method.parseResponse(InputStream.nullInputStream())).toBuilder();
        try {
            TextFormat.merge(text, response);
        } catch (TextFormat.ParseException e) {
            out.onError(Status.INVALID_ARGUMENT.withDescription(e.getMessage()).asException());
            return;
        }
        if (!method.getType().serverSendsOneMessage()) {
            // A watch first reports only where it starts.
            out.onNext(method.parseResponse(InputStream.nullInputStream()));
        }
        out.onNext(method.parseResponse(response.build().toByteString().newInput()));
        out.onCompleted();
    }
}
