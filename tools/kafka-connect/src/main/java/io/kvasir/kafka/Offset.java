package io.kvasir.kafka;

import io.kvasir.client.Cursor;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.connect.errors.ConnectException;

/// A table's progress, which Connect stores as the source offset.
///
/// @param tableId distinguishes the table from a later one of the same name
/// @param position where the stream resumes; during the snapshot, the position from before it
/// @param time about when the changes after `position` begin; only the connector of 0.6.0 reads it
/// @param inSnapshot whether the scan has pages left
/// @param cursor the scan's next page; empty for its first
record Offset(
        String tableId,
        String position,
        Instant time,
        boolean inSnapshot,
        Optional<Cursor> cursor) {

    /// The key of the offset. Connect compares it as serialized, so a second entry would need a
    /// fixed order.
    static Map<String, String> partition(String topic) {
        return Map.of("topic", topic);
    }

    /// The offset after a page of the scan.
    Offset scannedTo(Optional<Cursor> next) {
        return new Offset(tableId, position, time, next.isPresent(), next);
    }

    /// The offset after a page of changes.
    Offset followedTo(String next, Instant nextTime) {
        return new Offset(tableId, next, nextTime, false, Optional.empty());
    }

    Map<String, Object> toMap() {
        Map<String, Object> stored = new LinkedHashMap<>();
        stored.put("table_id", tableId);
        stored.put("position", position);
        stored.put("ts_ms", time.toEpochMilli());
        stored.put("snapshot", inSnapshot);
        cursor.ifPresent(next -> stored.put("cursor", next.text()));
        return stored;
    }

    /// @throws ConnectException if the offset was edited into another shape
    static Offset parse(Map<String, ?> stored) {
        if (stored.get("table_id") instanceof String tableId
                && stored.get("position") instanceof String position
                && stored.get("ts_ms") instanceof Long millis
                && stored.get("snapshot") instanceof Boolean inSnapshot) {
            Optional<Cursor> cursor =
                    Optional.ofNullable(stored.get("cursor"))
                            .map(Object::toString)
                            .map(Cursor::new);
            return new Offset(tableId, position, Instant.ofEpochMilli(millis), inSnapshot, cursor);
        }
        throw new ConnectException(
                "the stored offset " + stored + " needs table_id, position, ts_ms and snapshot");
    }
}
