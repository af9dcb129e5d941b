package io.kvasir.cli.cluster;

import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
import java.io.IOException;

/// The JSON form of API messages, on one line and with all fields.
final class MessageJson {
    private MessageJson() {}

    static String of(Message message) throws IOException {
        return JsonFormat.printer()
                .alwaysPrintFieldsWithNoPresence()
                .omittingInsignificantWhitespace()
                .print(message);
    }
}
