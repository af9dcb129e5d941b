package io.kvasir.proto;

import io.grpc.MethodDescriptor;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServiceDescriptor;
import io.kvasir.proto.internal.v1.PipelineRequests;
import io.kvasir.proto.internal.v1.PipelineResponses;
import io.kvasir.proto.internal.v1.StorageGrpc;
import java.util.List;

/// Methods and services with other marshallers than the generated ones.
public final class Marshalling {
    /// `Storage.Pipeline`. Both ends must use it, or an in-process call copies its messages.
    public static final MethodDescriptor<PipelineRequests, PipelineResponses> PIPELINE =
            StorageGrpc.getPipelineMethod().toBuilder(
                            new BufferedMarshaller<>(PipelineRequests.getDefaultInstance()),
                            new BufferedMarshaller<>(PipelineResponses.getDefaultInstance()))
                    .build();

    private Marshalling() {}

    /// Defines a service with these methods in place of the generated ones.
    public static ServerServiceDefinition service(
            ServiceDescriptor service, List<ServerMethodDefinition<?, ?>> methods) {
        ServiceDescriptor.Builder descriptor =
                ServiceDescriptor.newBuilder(service.getName())
                        .setSchemaDescriptor(service.getSchemaDescriptor());
        methods.forEach(method -> descriptor.addMethod(method.getMethodDescriptor()));
        ServerServiceDefinition.Builder definition =
                ServerServiceDefinition.builder(descriptor.build());
        methods.forEach(definition::addMethod);
        return definition.build();
    }
}
