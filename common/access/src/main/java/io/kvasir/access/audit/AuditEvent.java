package io.kvasir.access.audit;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.util.RawValue;
import com.google.common.hash.Hashing;
import io.kvasir.model.error.ErrorText;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/// One audited request. Unknown values are empty.
///
/// @param partitionKeys only their hashes are written
/// @param request the parameters of an administrative call, as maps, lists and scalars
public record AuditEvent(
        Kind kind,
        String user,
        String accessKeyId,
        String sourceIp,
        String api,
        String action,
        String resource,
        String outcome,
        List<String> partitionKeys,
        Map<String, ?> request) {
    private static final int KEYS_MAX = 100;
    private static final int HASH_DIGITS = 16;

    /// Enough for a table's definition with the largest resource policy.
    private static final int REQUEST_CHARS_MAX = 64 << 10;

    public AuditEvent(
            Kind kind,
            String user,
            String accessKeyId,
            String sourceIp,
            String api,
            String action,
            String resource,
            String outcome,
            List<String> partitionKeys) {
        this(
                kind,
                user,
                accessKeyId,
                sourceIp,
                api,
                action,
                resource,
                outcome,
                partitionKeys,
                Map.of());
    }

    public enum Kind {
        ADMINISTRATION,
        DENIAL,
        WRITE,
        READ;

        String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    String toLine(Instant time) {
        ObjectNode line = JsonNodeFactory.instance.objectNode();
        put(line, "time", time.truncatedTo(ChronoUnit.MILLIS).toString());
        put(line, "audit", kind.label());
        put(line, "user", user);
        put(line, "accessKeyId", accessKeyId);
        put(line, "sourceIp", sourceIp);
        put(line, "api", api);
        put(line, "action", action);
        put(line, "resource", resource);
        put(line, "outcome", outcome);
        partitionKeys.stream()
                .limit(KEYS_MAX)
                .forEach(key -> line.withArrayProperty("keyHashes").add(hash(key)));
        if (!request.isEmpty()) {
            String json = JsonNodeFactory.instance.pojoNode(request).toString();
            if (json.length() <= REQUEST_CHARS_MAX) {
                line.putRawValue("request", new RawValue(json));
            } else {
                line.put("requestExcerpt", ErrorText.message(json));
            }
        }
        return line + "\n";
    }

    private static void put(ObjectNode line, String field, String value) {
        if (!value.isEmpty()) {
            line.put(field, ErrorText.value(value));
        }
    }

    private static String hash(String key) {
        return Hashing.sha256()
                .hashString(key, StandardCharsets.UTF_8)
                .toString()
                .substring(0, HASH_DIGITS);
    }
}
