package io.kvasir.proto;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Drainable;
import io.kvasir.proto.v1.GetItemRequest;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class BufferedMarshallerTest {
    private final BufferedMarshaller<GetItemRequest> marshaller =
            new BufferedMarshaller<>(GetItemRequest.getDefaultInstance());

    @ParameterizedTest
    @ValueSource(ints = {0, 10, 5_000, 100_000})
    void writesTheMessageOnceHoweverMuchWasRead(int length) throws IOException {
        var message = GetItemRequest.newBuilder().setTable("t".repeat(length)).build();
        for (int read = 0; read < 2; read++) {
            InputStream stream = marshaller.stream(message);
            var sent = new ByteArrayOutputStream();

            sent.write(stream.readNBytes(read));
            ((Drainable) stream).drainTo(sent);
            ((Drainable) stream).drainTo(sent);

            assertThat(sent.toByteArray()).isEqualTo(message.toByteArray());
        }
        assertThat(marshaller.parse(marshaller.stream(message))).isSameAs(message);
    }
}
