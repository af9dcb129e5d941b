package io.kvasir.runtime.port;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.security.SecureRandom;
import java.util.List;
import org.junit.jupiter.api.Test;

class CallBackPortsTest {
    private static final String HOST = "127.0.0.1";

    private final List<Integer> ports = List.of(new LoopbackPorts(new SecureRandom()).next());

    @Test
    void reachesOnlyTheProcessWithTheIncarnation() throws IOException {
        ByteString incarnation = CallBackPorts.newIncarnation();
        try (var _ = CallBackPorts.open(HOST, ports, incarnation)) {
            assertThat(CallBackPorts.unreachable(HOST, ports, incarnation)).isEmpty();
            assertThat(CallBackPorts.unreachable(HOST, ports, CallBackPorts.newIncarnation()))
                    .isEqualTo(ports);
        }
    }

    /// A proxy in front of a stopped machine accepts connections, and closes them without a byte.
    @Test
    void aPortThatReturnsNothingProvesNothing() throws IOException {
        try (var _ = CallBackPorts.open(HOST, ports, ByteString.EMPTY)) {
            assertThat(CallBackPorts.unreachable(HOST, ports, ByteString.EMPTY)).isEqualTo(ports);
        }
    }
}
