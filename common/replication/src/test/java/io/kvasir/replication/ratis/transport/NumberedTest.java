package io.kvasir.replication.ratis.transport;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Random;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.io.grpc.Drainable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class NumberedTest {
    @ParameterizedTest
    @ValueSource(ints = {0, 10, 120, 128, 5_000, 100_000})
    void writesTheAnnouncedBytesOnceHoweverMuchWasRead(int length) throws IOException {
        byte[] data = new byte[length];
        new Random(length).nextBytes(data);
        var entry =
                StateMachineLogEntryProto.newBuilder()
                        .setLogData(ByteString.copyFrom(data))
                        .setCallId(length)
                        .build();
        var message = List.of(new Numbered<>(0, entry), new Numbered<>(Long.MAX_VALUE, entry));
        var marshaller = Numbered.marshaller(StateMachineLogEntryProto.parser());
        for (int read = 0; read < 2; read++) {
            InputStream stream = marshaller.stream(message);
            int announced = stream.available();
            var sent = new ByteArrayOutputStream();

            if (read > 0) {
                sent.write(stream.read());
            }
            assertThat(((Drainable) stream).drainTo(sent)).isEqualTo(announced - read);
            assertThat(((Drainable) stream).drainTo(sent)).isZero();

            assertThat(sent.size()).isEqualTo(announced);
            assertThat(marshaller.parse(new ByteArrayInputStream(sent.toByteArray())))
                    .isEqualTo(message);
        }
    }
}
