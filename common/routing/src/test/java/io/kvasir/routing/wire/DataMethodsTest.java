package io.kvasir.routing.wire;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Descriptors.FieldDescriptor;
import io.grpc.MethodDescriptor;
import io.kvasir.proto.v1.DataGrpc;
import io.kvasir.proto.v1.ExchangeRequest;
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

            assertThat(DataMethods.of(request.build()).name() + "Request")
                    .isEqualTo(field.getMessageType().getName());
        }
        assertThat(DataMethods.of(ExchangeRequest.getDefaultInstance())).isNull();
    }
}
