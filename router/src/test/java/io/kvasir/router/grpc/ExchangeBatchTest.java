package io.kvasir.router.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.grpc.KnownLength;
import io.kvasir.proto.internal.v1.RawExchangeRequest;
import io.kvasir.proto.internal.v1.RawExchangeRequests;
import io.kvasir.proto.internal.v1.RawPutItemRequest;
import java.io.ByteArrayInputStream;
import java.util.List;
import org.junit.jupiter.api.Test;

class ExchangeBatchTest {
    private static final class Received extends ByteArrayInputStream implements KnownLength {
        Received(ByteString bytes) {
            super(bytes.toByteArray());
        }
    }

    @Test
    void keepsRequestsIntactWhenItsBufferIsReused() {
        ExchangeBatch first = parse(message(put("a").toByteString(), put("b").toByteString()));
        parse(message(put("c").toByteString(), put("d").toByteString()));

        assertThat(first).isEqualTo(new ExchangeBatch(List.of(put("a"), put("b")), List.of()));
    }

    @Test
    void leavesAllRequestsUnparsedIfOneIsMalformed() {
        ByteString good = put("a").toByteString();
        ByteString bad = good.substring(0, 10);

        assertThat(parse(message(good, bad, good)))
                .isEqualTo(new ExchangeBatch(List.of(), List.of(good, bad, good)));
    }

    @Test
    void rejectsTruncatedMessage() {
        ByteString truncated = message(put("a").toByteString()).substring(0, 100);

        assertThatThrownBy(() -> parse(truncated))
                .hasCauseInstanceOf(InvalidProtocolBufferException.class);
    }

    private static ExchangeBatch parse(ByteString message) {
        return new ExchangeBatch.Parser().parse(new Received(message));
    }

    private static ByteString message(ByteString... requests) {
        return RawExchangeRequests.newBuilder()
                .addAllRequests(List.of(requests))
                .build()
                .toByteString();
    }

    private static RawExchangeRequest put(String letter) {
        ByteString item = ByteString.copyFromUtf8(letter.repeat(2000));
        return RawExchangeRequest.newBuilder()
                .setPutItem(RawPutItemRequest.newBuilder().addItem(item))
                .build();
    }
}
