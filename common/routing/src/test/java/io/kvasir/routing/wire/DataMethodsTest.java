package io.kvasir.routing.wire;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.InvalidProtocolBufferException;
import io.grpc.MethodDescriptor;
import io.kvasir.proto.internal.v1.RawExchangeRequest;
import io.kvasir.proto.internal.v1.RawGetItemRequest;
import io.kvasir.proto.internal.v1.RawPutItemRequest;
import io.kvasir.proto.internal.v1.RawReplyInfo;
import io.kvasir.proto.v1.AttributeValue;
import io.kvasir.proto.v1.Consistency;
import io.kvasir.proto.v1.DataGrpc;
import io.kvasir.proto.v1.ExchangeRequest;
import io.kvasir.proto.v1.GetItemRequest;
import io.kvasir.proto.v1.Item;
import io.kvasir.proto.v1.PutItemRequest;
import io.kvasir.proto.v1.ReplyInfo;
import io.kvasir.proto.v1.ReturnValues;
import java.util.List;
import org.junit.jupiter.api.Test;

class DataMethodsTest {
    @Test
    void declaresEveryUnaryMethodOfTheService() {
        assertThat(DataMethods.ALL)
                .<MethodDescriptor<?, ?>>map(DataMethod::descriptor)
                .containsExactlyInAnyOrderElementsOf(
                        DataGrpc.getServiceDescriptor().getMethods().stream()
                                .filter(method ->
                                        method.getType() == MethodDescriptor.MethodType.UNARY)
                                .toList());
    }

    /// A router may replace the response of a read with a throttle, but never that of a write.
    @Test
    void onlyMethodsThatCannotWriteAreReads() {
        assertThat(
                        DataMethods.ALL.stream()
                                .filter(method -> !method.isWrite())
                                .map(DataMethod::name))
                .containsExactlyInAnyOrder(
                        "GetItem", "Query", "Scan", "SearchVectors", "BatchGetItem", "TransactGet");
    }

    @Test
    void everyRequestOfAnExchangeReachesItsMethod() {
        for (FieldDescriptor field :
                ExchangeRequest.getDescriptor().getOneofs().getFirst().getFields()) {
            ExchangeRequest.Builder request = ExchangeRequest.newBuilder();
            request.setField(field, request.newBuilderForField(field).build());

            assertThat(DataMethods.of(raw(request.build().toByteString())).name() + "Request")
                    .isEqualTo(field.getMessageType().getName());
        }
        assertThat(DataMethods.of(RawExchangeRequest.getDefaultInstance())).isNull();
    }

    @Test
    void rawRequestsHaveAllPublicFields() {
        assertThat(fields(RawExchangeRequest.getDescriptor()))
                .isEqualTo(fields(ExchangeRequest.getDescriptor()));
        assertThat(fields(RawGetItemRequest.getDescriptor()))
                .isEqualTo(fields(GetItemRequest.getDescriptor()));
        assertThat(fields(RawPutItemRequest.getDescriptor()))
                .isEqualTo(fields(PutItemRequest.getDescriptor()));
    }

    @Test
    void rawReplyInfoOmitsOnlyTheMap() {
        assertThat(fields(ReplyInfo.getDescriptor()))
                .filteredOn(field -> !field.endsWith("capacity_units_by_table"))
                .isEqualTo(fields(RawReplyInfo.getDescriptor()));
    }

    @Test
    void decodesRawRequestsLikePublicOnes() throws InvalidProtocolBufferException {
        ExchangeRequest.Builder put = ExchangeRequest.newBuilder();
        put.getPutItemBuilder()
                .setTable("Things")
                .setItem(item("a"))
                .setConditionExpression("#a = :a")
                .putExpressionAttributeNames("#a", "a")
                .putAllExpressionAttributeValues(item(":a").getAttributesMap())
                .setReturnValues(ReturnValues.ALL_OLD)
                .setReturnItemOnConditionFailure(true)
                .setClientRequestToken("t");
        ExchangeRequest.Builder more = ExchangeRequest.newBuilder();
        more.getPutItemBuilder().setItem(item("b")).setExactCapacityUnits(true);
        ByteString first = put.build().toByteString();
        for (ByteString bytes : List.of(first, first.concat(more.build().toByteString()))) {
            assertThat(DataRequests.of(raw(bytes).getPutItem()))
                    .isEqualTo(DataRequests.of(ExchangeRequest.parseFrom(bytes).getPutItem()));
        }

        ExchangeRequest.Builder get = ExchangeRequest.newBuilder();
        get.getGetItemBuilder()
                .setTable("Things")
                .setKey(item("a"))
                .setProjectionExpression("#a")
                .putExpressionAttributeNames("#a", "a")
                .getOptionsBuilder()
                .setConsistency(Consistency.STRONG);
        assertThat(DataRequests.of(raw(get.build().toByteString()).getGetItem()))
                .isEqualTo(DataRequests.of(get.getGetItem()));
    }

    private static Item item(String name) {
        return Item.newBuilder()
                .putAttributes(name, AttributeValue.newBuilder().setN("1").build())
                .build();
    }

    private static List<String> fields(Descriptors.Descriptor message) {
        return message.getFields().stream()
                .map(field -> field.getNumber() + " " + field.getName())
                .toList();
    }

    private static RawExchangeRequest raw(ByteString bytes) {
        try {
            return RawExchangeRequest.parseFrom(bytes);
        } catch (InvalidProtocolBufferException e) {
            throw new AssertionError(e);
        }
    }
}
