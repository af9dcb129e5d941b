package io.kvasir.router.dynamodb.json;

import com.code_intelligence.jazzer.junit.FuzzTest;
import com.google.protobuf.ByteString;
import io.kvasir.proto.ItemCodec;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.provider.MethodSource;

/// A search for bytes that the item reader and the generated protobuf parser treat differently.
@Tag("fuzz")
class ItemReaderFuzzTest {
    static Stream<byte[]> seeds() {
        Random random = new Random(1);
        return Stream.generate(() -> ItemCodec.toBytes(ItemEncodingTest.item(random)).toByteArray())
                .limit(20);
    }

    @MethodSource("seeds")
    @FuzzTest(maxDuration = "2m")
    void readsLikeGeneratedParser(byte[] input) {
        ItemEncodingTest.assertReadsLikeGenerated(ByteString.copyFrom(input));
    }
}
