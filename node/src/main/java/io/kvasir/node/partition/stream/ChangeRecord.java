package io.kvasir.node.partition.stream;

import io.kvasir.model.Bytes;
import io.kvasir.model.key.GlobalKey;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.node.partition.format.ByteReader;
import io.kvasir.node.partition.format.ByteWriter;
import io.kvasir.node.store.Checksum;
import io.kvasir.node.store.CorruptionException;
import io.kvasir.node.store.Mutation;
import io.kvasir.node.store.Space;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/// A record of one item change, consumed by global secondary indexes (GSIs), the table's stream,
/// backups and global tables. It commits in the same log entry as the change. Keys sort in change
/// order: keyspace (4 B), version (8 B), rest of the item's global key.
///
/// @param version hybrid time of the change; an item written by a transaction may have an earlier
///   version
/// @param indexChanges one element for each index that the change affects
/// @param streamed the stream's part of the record; empty if no stream was enabled
/// @param logged the change log's part of the record; empty if the table had no log rule
public record ChangeRecord(
        Bytes globalKey,
        long version,
        List<IndexChange> indexChanges,
        Optional<StreamedChange> streamed,
        Optional<LoggedChange> logged) {
    /// The format without stream data.
    private static final int FIRST_FORMAT = 1;

    private static final int STREAM_FORMAT = 2;

    /// The format with a logged change, which shares its new image with the optional stream data.
    private static final int LOG_FORMAT = 3;

    private static final int NOT_STREAMED = 0;
    private static final int STREAMED = 1;
    private static final int STREAMED_WITH_NEW_IMAGE = 2;
    private static final int POSITION_AT = 1 + GlobalKey.KEYSPACE_BYTES;
    private static final int REST_AT = POSITION_AT + Long.BYTES;
    private static final int BYTES_EXPECTED = 128;

    /// @param formerEntry global key of the item's former index entry; empty if it had none or
    ///   keeps it
    public record IndexChange(KeyspaceId index, Bytes formerEntry) {}

    public ChangeRecord {
        indexChanges = List.copyOf(indexChanges);
    }

    /// Creates a record for a table without a log rule.
    public ChangeRecord(
            Bytes globalKey,
            long version,
            List<IndexChange> indexChanges,
            Optional<StreamedChange> streamed) {
        this(globalKey, version, indexChanges, streamed, Optional.empty());
    }

    /// Creates a record for a table without a stream or a log rule.
    public ChangeRecord(Bytes globalKey, long version, List<IndexChange> indexChanges) {
        this(globalKey, version, indexChanges, Optional.empty());
    }

    private Bytes key() {
        byte[] global = globalKey.array();
        int rest = global.length - GlobalKey.KEYSPACE_BYTES;
        return Space.CHANGE.key(
                Bytes.ofOwned(
                        ByteBuffer.allocate(global.length + Long.BYTES)
                                .put(global, 0, GlobalKey.KEYSPACE_BYTES)
                                .putLong(version)
                                .put(global, GlobalKey.KEYSPACE_BYTES, rest)
                                .array()));
    }

    /// Returns the mutation that stores this record.
    public Mutation.Put mutation() {
        Bytes key = key();
        int expected =
                BYTES_EXPECTED
                        + streamed.map(StreamedChange::bytes).orElse(0)
                        + logged.map(LoggedChange::bytes).orElse(0);
        ByteWriter value = new ByteWriter(expected).skip(Checksum.BYTES);
        if (logged.isPresent() || streamed.isPresent()) {
            value.octet(logged.isPresent() ? LOG_FORMAT : STREAM_FORMAT)
                    .varint(indexChanges.size());
        } else {
            value.octet(FIRST_FORMAT);
        }
        for (IndexChange each : indexChanges) {
            value.varint(Integer.toUnsignedLong(each.index.value())).bytes(each.formerEntry);
        }
        if (logged.isPresent()) {
            value.octet(
                    streamed.map(change ->
                                    change.newImage().isPresent()
                                            ? STREAMED_WITH_NEW_IMAGE
                                            : STREAMED)
                            .orElse(NOT_STREAMED));
            streamed.ifPresent(change -> change.withNewImage(Optional.empty()).write(value));
            logged.get().write(value);
        } else {
            streamed.ifPresent(change -> change.write(value));
        }
        return new Mutation.Put(key, Checksum.seal(key, value.toArray()));
    }

    /// @throws CorruptionException if the value is corrupt
    public static ChangeRecord decode(Bytes key, Bytes value) {
        ByteReader reader = new ByteReader(Checksum.verified(key, value)).skip(Checksum.BYTES);
        int format = reader.octet();
        if (format < FIRST_FORMAT || format > LOG_FORMAT) {
            throw new CorruptionException(
                    "the change record under "
                            + GlobalKey.shown(key)
                            + " has the unknown format "
                            + format);
        }
        int count = format == FIRST_FORMAT ? Integer.MAX_VALUE : reader.varint32();
        List<IndexChange> indexChanges = new ArrayList<>();
        while (!reader.isAtEnd() && indexChanges.size() < count) {
            indexChanges.add(
                    new IndexChange(new KeyspaceId((int) reader.varint()), reader.bytes()));
        }
        if (format == LOG_FORMAT) {
            return decodeLogged(key, indexChanges, reader);
        }
        return new ChangeRecord(
                globalKey(key),
                version(key),
                indexChanges,
                format == FIRST_FORMAT
                        ? Optional.empty()
                        : Optional.of(StreamedChange.read(reader)));
    }

    private static ChangeRecord decodeLogged(
            Bytes key, List<IndexChange> indexChanges, ByteReader reader) {
        int stream = reader.octet();
        Optional<StreamedChange> streamed =
                stream == NOT_STREAMED
                        ? Optional.empty()
                        : Optional.of(StreamedChange.read(reader));
        LoggedChange logged = LoggedChange.read(reader);
        if (stream == STREAMED_WITH_NEW_IMAGE) {
            streamed = streamed.map(change -> change.withNewImage(logged.state().attributes()));
        }
        return new ChangeRecord(
                globalKey(key), version(key), indexChanges, streamed, Optional.of(logged));
    }

    /// Extracts the change's version from a store key.
    public static long version(Bytes storeKey) {
        return ByteBuffer.wrap(storeKey.array()).getLong(POSITION_AT);
    }

    /// Extracts the item's global key from a store key.
    public static Bytes globalKey(Bytes storeKey) {
        byte[] key = storeKey.array();
        return Bytes.ofOwned(
                ByteBuffer.allocate(key.length - 1 - Long.BYTES)
                        .put(key, 1, GlobalKey.KEYSPACE_BYTES)
                        .put(key, REST_AT, key.length - REST_AT)
                        .array());
    }

    /// Extracts the record's position in its table's change log from a store key.
    public static Bytes position(Bytes storeKey) {
        byte[] key = storeKey.array();
        return Bytes.ofOwned(Arrays.copyOfRange(key, POSITION_AT, key.length));
    }

    /// Returns the change log position of a version's first record.
    public static Bytes position(long version) {
        return position(version, Bytes.EMPTY);
    }

    /// Returns the change log position of a version and an item.
    ///
    /// @param globalKey empty for the position of the version's first record
    public static Bytes position(long version, Bytes globalKey) {
        int rest = Math.max(0, globalKey.length() - GlobalKey.KEYSPACE_BYTES);
        return Bytes.ofOwned(
                ByteBuffer.allocate(Long.BYTES + rest)
                        .putLong(version)
                        .put(globalKey.array(), globalKey.length() - rest, rest)
                        .array());
    }

    /// Returns the store key range of a table's change records.
    public static KeyRange ofTable(KeyspaceId keyspace) {
        return Space.CHANGE.range(GlobalKey.keyspaceRange(keyspace));
    }

    /// Returns the store key range of a table's change records from a position onward.
    public static KeyRange ofTable(KeyspaceId keyspace, Bytes from) {
        KeyRange all = ofTable(keyspace);
        return new KeyRange(all.start().concat(from), all.end());
    }

    /// Whether the store key is that of a change record for an item in the range.
    public static boolean isOf(KeyRange range, Bytes storeKey) {
        return Space.CHANGE.holds(storeKey) && range.contains(globalKey(storeKey));
    }
}
