package io.kvasir.engines.transfer;

import com.dynatrace.hash4j.hashing.HashStream64;
import com.dynatrace.hash4j.hashing.Hashing;
import io.kvasir.archive.json.JsonItems;
import io.kvasir.formats.source.Warnings;
import io.kvasir.model.item.AttributeValue;
import java.util.List;
import java.util.stream.Collectors;

/// A detector of records that share a key. Keeps a 64-bit hash and a line number for each key in a
/// bounded open-addressing table, and warns once that is full.
final class DuplicateKeys {
    private static final int SLOTS_MIN = 1 << 10;
    private static final int SLOTS_MAX = 1 << 28;

    /// A slot takes 16 bytes, so the table uses at most a quarter of the heap.
    private static final int HEAP_BYTES_PER_SLOT = 64;

    private final Warnings warnings = new Warnings();
    private final int slotsMax;
    private long[] hashes = new long[SLOTS_MIN];

    /// 0 marks a free slot.
    private long[] lines = new long[SLOTS_MIN];

    private int size;

    DuplicateKeys(long heapBytes) {
        this.slotsMax =
                Integer.highestOneBit(
                        Math.clamp(heapBytes / HEAP_BYTES_PER_SLOT, SLOTS_MIN, SLOTS_MAX));
    }

    /// @param line of the record, from 1
    void add(List<AttributeValue> key, long line) {
        HashStream64 stream = Hashing.xxh3_64().hashStream();
        key.forEach(part -> stream.putString(part.typeName()).putString(JsonItems.shown(part)));
        long hash = stream.getAsLong();
        if (isFull() && hashes.length < slotsMax) {
            grow();
        }
        int slot = slotOf(hash);
        long earlier = lines[slot];
        if (earlier != 0) {
            warnings.add(
                    "duplicate keys: only the last record with each key is kept",
                    line,
                    () -> "the key " + shown(key) + " is also on line " + earlier);
        } else if (isFull()) {
            warnings.add(
                    "duplicates among the keys after the first "
                            + size
                            + " are not detected; a larger heap (KVASIR_JAVA_OPTS=-Xmx…) tracks more",
                    line,
                    () -> "the key " + shown(key));
            return;
        } else {
            size++;
        }
        hashes[slot] = hash;
        lines[slot] = Math.max(1, line);
    }

    List<String> warnings() {
        return warnings.messages();
    }

    private boolean isFull() {
        return size >= hashes.length / 4 * 3;
    }

    private int slotOf(long hash) {
        int mask = hashes.length - 1;
        int slot = (int) hash & mask;
        while (lines[slot] != 0 && hashes[slot] != hash) {
            slot = (slot + 1) & mask;
        }
        return slot;
    }

    private void grow() {
        long[] oldHashes = hashes;
        long[] oldLines = lines;
        hashes = new long[oldHashes.length * 2];
        lines = new long[oldLines.length * 2];
        for (int i = 0; i < oldHashes.length; i++) {
            if (oldLines[i] != 0) {
                int slot = slotOf(oldHashes[i]);
                hashes[slot] = oldHashes[i];
                lines[slot] = oldLines[i];
            }
        }
    }

    private static String shown(List<AttributeValue> key) {
        return key.stream()
                .map(part -> Warnings.shown(JsonItems.shown(part)))
                .collect(Collectors.joining(", "));
    }
}
