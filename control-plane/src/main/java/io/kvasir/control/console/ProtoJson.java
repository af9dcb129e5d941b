package io.kvasir.control.console;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.proto.v1.ResourcePolicy;
import io.kvasir.proto.v1.Tag;
import java.io.UncheckedIOException;
import java.util.List;

/// Protobuf's JSON mapping for the console. It omits resource policies and the tags that users have
/// set, because the permission to view the console does not cover them.
final class ProtoJson {
    private static final JsonFormat.Printer PRINTER =
            JsonFormat.printer()
                    .alwaysPrintFieldsWithNoPresence()
                    .omittingInsignificantWhitespace();

    private ProtoJson() {}

    static String print(Message message) {
        try {
            return PRINTER.print(redacted(message));
        } catch (InvalidProtocolBufferException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Message redacted(Message message) {
        if (message instanceof io.kvasir.proto.v1.Item) {
            return message;
        }
        Message.Builder shown = message.newBuilderForType();
        message.getAllFields()
                .forEach((field, value) -> {
                    for (Object each : value instanceof List<?> list ? list : List.of(value)) {
                        if (each instanceof ResourcePolicy
                                || (each instanceof Tag tag
                                        && !tag.getKey().startsWith("kvasir:"))) {
                            continue;
                        }
                        Object kept = each instanceof Message inner ? redacted(inner) : each;
                        if (field.isRepeated()) {
                            shown.addRepeatedField(field, kept);
                        } else {
                            shown.setField(field, kept);
                        }
                    }
                });
        return shown.build();
    }

    /// @throws InvalidArgumentException if the text is not such a message
    static Message parse(String json, Message prototype) {
        Message.Builder message = prototype.newBuilderForType();
        try {
            JsonFormat.parser().merge(json, message);
        } catch (InvalidProtocolBufferException e) {
            throw new InvalidArgumentException(String.valueOf(e.getMessage()));
        }
        return message.build();
    }
}
