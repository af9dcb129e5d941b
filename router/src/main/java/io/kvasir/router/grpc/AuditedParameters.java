package io.kvasir.router.grpc;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.kvasir.proto.v1.AttributeValue;
import io.kvasir.proto.v1.Item;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/// The conversion of a gRPC request for the audit log. It omits bytes and items, which hold keys
/// and values, and the fields that can hold secrets.
final class AuditedParameters {
    /// The fields that can hold secrets. They are listed here because the public protocol cannot
    /// mark them with `debug_redact`, which needs protoc 22.
    private static final Set<String> SECRET =
            Set.of(
                    "kvasir.v1.LinkRegionRequest.token",
                    "kvasir.v1.PutUsersRequest.document",
                    "kvasir.v1.ChangeSettingsRequest.set",
                    "kvasir.v1.CreateJoinTokenRequest.creator",
                    "kvasir.v1.ConfirmArchiveRequest.location",
                    "kvasir.v1.ChangeBackupSetupRequest.setup");

    private AuditedParameters() {}

    static Map<String, Object> of(Message request) {
        Map<String, Object> fields = new LinkedHashMap<>();
        Map<FieldDescriptor, Object> present = request.getAllFields();
        for (FieldDescriptor field : request.getDescriptorForType().getFields()) {
            // A boolean without field presence is absent from the message when it is false. Log it
            // anyway, because false may switch something off.
            boolean isFlag =
                    field.getJavaType() == FieldDescriptor.JavaType.BOOLEAN && !field.hasPresence();
            if ((isFlag || present.containsKey(field)) && !SECRET.contains(field.getFullName())) {
                plain(request.getField(field))
                        .ifPresent(value -> fields.put(field.getName(), value));
            }
        }
        return fields;
    }

    private static Optional<Object> plain(Object value) {
        return switch (value) {
            case ByteString _, Item _, AttributeValue _ -> Optional.empty();
            case Message message -> Optional.of(of(message));
            case List<?> list ->
                    Optional.of(list.stream().flatMap(each -> plain(each).stream()).toList());
            case EnumValueDescriptor constant -> Optional.of(constant.getName());
            default -> Optional.of(value);
        };
    }
}
