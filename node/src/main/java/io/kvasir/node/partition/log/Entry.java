package io.kvasir.node.partition.log;

import static io.kvasir.node.partition.format.ByteWriter.varintBytes;

import io.kvasir.model.Bytes;
import io.kvasir.model.partition.Epoch;
import io.kvasir.node.partition.format.ByteReader;
import io.kvasir.node.partition.format.ByteWriter;
import io.kvasir.node.store.Mutation;
import java.util.ArrayList;
import java.util.List;

/// A Raft log entry: the mutations of a batch of operations, and the state they were evaluated on.
///
/// @param term the Raft term in which the leader evaluated the entry
/// @param number the entry's number, from 1, unique within a term
/// @param after the number of the entry of the same term that it was evaluated after; 0 for the
///   state at the start of the term
/// @param epoch the partition's epoch at evaluation
/// @param hybridTime the highest version that the entry assigns
public record Entry(
        long term,
        long number,
        long after,
        Epoch epoch,
        long hybridTime,
        List<Mutation> mutations) {
    private static final int FORMAT = 1;
    private static final int PUT = 1;
    private static final int DELETE = 2;
    private static final int DELETE_RANGE = 3;
    private static final int DATED_DELETE = 4;

    /// A put of a change record, without the bytes that it shares with the preceding item.
    private static final int CHANGE = 5;

    /// The varints between the format and the number of mutations.
    private static final int HEADER_FIELDS = 5;

    /// Upper bound on the encoded size of an entry without its mutations.
    static final int HEADER_BYTES_MAX = 1 + (HEADER_FIELDS + 1) * ByteWriter.VARINT_BYTES_MAX;

    public Entry {
        mutations = List.copyOf(mutations);
    }

    /// Returns the encoded size of the mutations.
    static long encodedBytes(List<Mutation> mutations) {
        NewImageDeduplicator item = new NewImageDeduplicator();
        long bytes = 0;
        for (Mutation mutation : mutations) {
            bytes +=
                    1
                            + switch (mutation) {
                                case Mutation.Put put ->
                                        withLength(put.key().length())
                                                + withLength(
                                                        put.value().length()
                                                                - item.sharedBytes(put));
                                case Mutation.Delete(Bytes key, long version) ->
                                        withLength(key.length()) + (version == 0 ? 0 : Long.BYTES);
                                case Mutation.DeleteRange(Bytes start, Bytes end) ->
                                        withLength(start.length()) + withLength(end.length());
                            };
            item.advance(mutation);
        }
        return bytes;
    }

    private static int withLength(int bytes) {
        return varintBytes(bytes) + bytes;
    }

    private int headerBytes() {
        return 1
                + varintBytes(term)
                + varintBytes(number)
                + varintBytes(after)
                + varintBytes(epoch.value())
                + varintBytes(hybridTime)
                + varintBytes(mutations.size());
    }

    public byte[] encode() {
        // With the exact size, the writer need not copy its array.
        int bytes = headerBytes() + Math.toIntExact(encodedBytes(mutations));
        NewImageDeduplicator item = new NewImageDeduplicator();
        ByteWriter writer = new ByteWriter(bytes).octet(FORMAT);
        writer.varint(term).varint(number).varint(after).varint(epoch.value()).varint(hybridTime);
        writer.varint(mutations.size());
        for (Mutation mutation : mutations) {
            switch (mutation) {
                case Mutation.Put put -> write(writer, put, item.sharedBytes(put));
                case Mutation.Delete(Bytes key, long version) when version != 0 ->
                        writer.octet(DATED_DELETE).bytes(key).fixed64(version);
                case Mutation.Delete(Bytes key, _) -> writer.octet(DELETE).bytes(key);
                case Mutation.DeleteRange(Bytes start, Bytes end) ->
                        writer.octet(DELETE_RANGE).bytes(start).bytes(end);
            }
            item.advance(mutation);
        }
        return writer.toArray();
    }

    /// @param shared the number of trailing bytes shared with the preceding item
    private static void write(ByteWriter writer, Mutation.Put put, int shared) {
        if (shared == 0) {
            writer.octet(PUT).bytes(put.key()).bytes(put.value());
        } else {
            writer.octet(CHANGE).bytes(put.key()).start(put.value(), shared);
        }
    }

    /// @throws IllegalStateException if this version cannot decode the entry; continuing would let
    ///   replicas diverge
    public static Entry decode(Bytes bytes) {
        ByteReader reader = afterFormat(bytes);
        long term = reader.varint();
        long number = reader.varint();
        long after = reader.varint();
        Epoch epoch = new Epoch(reader.varint());
        long hybridTime = reader.varint();
        int count = reader.varint32();
        List<Mutation> mutations = new ArrayList<>(Math.min(count, bytes.length()));
        NewImageDeduplicator item = new NewImageDeduplicator();
        for (int i = 0; i < count; i++) {
            Mutation mutation = mutation(reader, item);
            mutations.add(mutation);
            item.advance(mutation);
        }
        return new Entry(term, number, after, epoch, hybridTime, mutations);
    }

    /// The store keys that an encoded entry puts or deletes, without its range deletions. Unlike
    /// [#decode], this copies no value.
    public static List<Bytes> keys(Bytes bytes) {
        ByteReader reader = afterFormat(bytes);
        for (int i = 0; i < HEADER_FIELDS; i++) {
            var _ = reader.varint();
        }
        List<Bytes> keys = new ArrayList<>();
        for (int left = reader.varint32(); left > 0; left--) {
            int kind = reader.octet();
            Bytes key = reader.bytes();
            reader.skip(
                    switch (kind) {
                        case PUT, CHANGE, DELETE_RANGE -> reader.varint32();
                        case DELETE -> 0;
                        case DATED_DELETE -> Long.BYTES;
                        default -> throw unknownMutation(kind);
                    });
            if (kind != DELETE_RANGE) {
                keys.add(key);
            }
        }
        return keys;
    }

    private static ByteReader afterFormat(Bytes bytes) {
        ByteReader reader = new ByteReader(bytes);
        int format = reader.octet();
        if (format != FORMAT) {
            throw new IllegalStateException("unknown log entry format " + format);
        }
        return reader;
    }

    private static IllegalStateException unknownMutation(int kind) {
        return new IllegalStateException("unknown mutation type " + kind);
    }

    private static Mutation mutation(ByteReader reader, NewImageDeduplicator item) {
        int kind = reader.octet();
        return switch (kind) {
            case PUT -> new Mutation.Put(reader.bytes(), reader.bytes());
            case CHANGE -> new Mutation.Put(reader.bytes(), item.completed(reader.bytes()));
            case DELETE -> new Mutation.Delete(reader.bytes());
            case DATED_DELETE -> new Mutation.Delete(reader.bytes(), reader.fixed64());
            case DELETE_RANGE -> new Mutation.DeleteRange(reader.bytes(), reader.bytes());
            default -> throw unknownMutation(kind);
        };
    }
}
