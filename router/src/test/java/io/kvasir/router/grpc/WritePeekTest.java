package io.kvasir.router.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.kvasir.proto.v1.DeleteItemRequest;
import io.kvasir.proto.v1.ExchangeRequest;
import io.kvasir.proto.v1.GetItemRequest;
import io.kvasir.proto.v1.PutItemRequest;
import io.kvasir.proto.v1.UpdateItemRequest;
import org.junit.jupiter.api.Test;

class WritePeekTest {
    @Test
    void readsTheTableOfEachKindOfWrite() {
        assertThat(peek(request().setPutItem(PutItemRequest.newBuilder().setTable("a"))))
                .isEqualTo(new WritePeek(7, "PutItem", "a"));
        assertThat(peek(request().setUpdateItem(UpdateItemRequest.newBuilder().setTable("b"))))
                .isEqualTo(new WritePeek(7, "UpdateItem", "b"));
        var delete = request().setDeleteItem(DeleteItemRequest.newBuilder().setTable("c"));
        assertThat(peek(delete.clearTimeoutMs())).isEqualTo(new WritePeek(7, "DeleteItem", "c"));
    }

    @Test
    void leavesEverythingElseToTheParser() {
        assertThat(peek(request().setGetItem(GetItemRequest.newBuilder().setTable("a")))).isNull();
        assertThat(peek(request().setPutItem(PutItemRequest.getDefaultInstance()))).isNull();
        ByteString put =
                request()
                        .setPutItem(PutItemRequest.newBuilder().setTable("a"))
                        .build()
                        .toByteString();
        for (int length = 0; length < put.size(); length++) {
            assertThat(WritePeek.of(put.substring(0, length))).isNull();
        }
    }

    private static ExchangeRequest.Builder request() {
        return ExchangeRequest.newBuilder().setId(7).setTimeoutMs(5000);
    }

    private static WritePeek peek(ExchangeRequest.Builder request) {
        return WritePeek.of(request.build().toByteString());
    }
}
