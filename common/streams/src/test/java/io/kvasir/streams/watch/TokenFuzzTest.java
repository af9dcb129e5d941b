package io.kvasir.streams.watch;

import com.code_intelligence.jazzer.junit.FuzzTest;
import com.google.protobuf.ByteString;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.partition.Epoch;
import io.kvasir.model.partition.PartitionId;
import io.kvasir.partiql.SelectCursor;
import io.kvasir.routing.session.SessionToken;
import java.util.Base64;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.provider.MethodSource;

/// A search for watch positions, session tokens and PartiQL page tokens that cause anything worse
/// than a validation error.
@Tag("fuzz")
class TokenFuzzTest {
    static Stream<byte[]> seeds() {
        return Stream.of(
                SessionToken.of(new PartitionId(1), Epoch.FIRST, 7).toBytes().toByteArray());
    }

    @MethodSource("seeds")
    @FuzzTest(maxDuration = "2m")
    void throwsOnlyValidationErrors(byte[] input) {
        ByteString bytes = ByteString.copyFrom(input);
        String encoded = Base64.getEncoder().encodeToString(input);
        attempt(() -> WatchPosition.parse(bytes).toBytes());
        attempt(() -> SessionToken.parse(bytes).toBytes());
        attempt(() -> SelectCursor.ofToken(encoded, 0));
        // A valid head, so that the input is read as a key.
        attempt(() -> SelectCursor.ofToken(SelectCursor.START.token(0) + encoded, 0).token(0));
    }

    private static void attempt(Supplier<?> parser) {
        try {
            var _ = parser.get();
        } catch (InvalidArgumentException rejected) {
            // The only permitted failure.
        }
    }
}
