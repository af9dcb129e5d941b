package io.kvasir.sdk;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.PrototypeMarshaller;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import io.kvasir.launcher.RunningCluster;
import io.kvasir.model.error.ErrorText;
import io.kvasir.proto.Errors;
import io.kvasir.proto.v1.DataGrpc;
import io.kvasir.proto.v1.ErrorDetail;
import io.kvasir.proto.v1.TablesGrpc;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;

/// Tests that no gRPC error echoes a long value, by putting one into each string field in turn.
@ExtendWith(Cluster.class)
class LongValuesIT {
    private static final String LONG = "w".repeat(65_536);
    private static final int DEPTH_MAX = 3;

    @Test
    void boundsTheErrorsOfAllUnaryMethods(RunningCluster cluster, DynamoDbClient client) {
        String table = TestTables.textAndNumber(client);
        ManagedChannel channel =
                ManagedChannelBuilder.forTarget(cluster.endpoint()).usePlaintext().build();
        List<String> messages = new ArrayList<>();
        try {
            Stream.of(DataGrpc.getServiceDescriptor(), TablesGrpc.getServiceDescriptor())
                    .flatMap(service -> service.getMethods().stream())
                    .filter(method -> method.getType() == MethodDescriptor.MethodType.UNARY)
                    .forEach(method -> messages.addAll(errors(channel, method, table)));
        } finally {
            channel.shutdownNow();
        }

        assertThat(messages)
                .hasSizeGreaterThan(100)
                .noneMatch(message -> message.startsWith("internal error"));
        assertThat(messages)
                .map(String::length)
                .allMatch(length -> length <= ErrorText.MESSAGE_CHARS_MAX);
    }

    private static <Q> List<String> errors(
            ManagedChannel channel, MethodDescriptor<Q, ?> method, String table) {
        var marshaller = (PrototypeMarshaller<Q>) method.getRequestMarshaller();
        List<String> messages = new ArrayList<>();
        for (Message request : variants((Message) marshaller.getMessagePrototype(), table, 0)) {
            try {
                ClientCalls.blockingUnaryCall(
                        channel,
                        method,
                        CallOptions.DEFAULT.withDeadlineAfter(1, TimeUnit.MINUTES),
                        marshaller.getMessageClass().cast(request));
            } catch (StatusRuntimeException e) {
                ErrorDetail detail = e.getTrailers().get(Errors.DETAIL);
                assertThat(detail)
                        .as("%s: %s", method.getFullMethodName(), e.getStatus())
                        .isNotNull();
                messages.add(detail.getMessage());
                detail.getReasonsList().forEach(reason -> messages.add(reason.getMessage()));
            }
        }
        return messages;
    }

    /// Returns one message for each string field, with a long value there and an existing table.
    private static List<Message> variants(Message empty, String table, int depth) {
        List<Message> variants = new ArrayList<>();
        for (FieldDescriptor field : empty.getDescriptorForType().getFields()) {
            List<?> values = List.of();
            if (field.getType() == FieldDescriptor.Type.STRING) {
                values = List.of(LONG);
            } else if (field.getType() == FieldDescriptor.Type.MESSAGE && depth < DEPTH_MAX) {
                values =
                        variants(
                                empty.newBuilderForType().newBuilderForField(field).build(),
                                table,
                                depth + 1);
            }
            for (Object value : values) {
                Message.Builder variant = empty.newBuilderForType();
                FieldDescriptor name = empty.getDescriptorForType().findFieldByName("table");
                if (name != null && name.getType() == FieldDescriptor.Type.STRING) {
                    variant.setField(name, table);
                }
                variants.add(
                        (field.isRepeated()
                                        ? variant.addRepeatedField(field, value)
                                        : variant.setField(field, value))
                                .build());
            }
        }
        return variants;
    }
}
