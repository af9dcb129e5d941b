package io.kvasir.node.replica;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.kvasir.archive.json.JsonFormat;
import io.kvasir.archive.json.JsonItems;
import io.kvasir.files.DurableFiles;
import io.kvasir.files.OwnerOnly;
import io.kvasir.model.key.GlobalKey;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.node.partition.format.StoredItem;
import io.kvasir.node.store.PartitionStore;
import io.kvasir.node.store.Space;
import io.kvasir.node.store.StoreReader.Direction;
import io.kvasir.node.store.StoreReader.Tier;
import io.kvasir.proto.ItemCodec;
import io.kvasir.replication.GroupId;
import io.kvasir.replication.LogSalvage;
import io.kvasir.runtime.file.DirectoryContent;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import java.util.zip.GZIPOutputStream;
import org.jspecify.annotations.Nullable;

/// The directory in which a node saves the items of its forked replicas, as files that `kvasir
/// import` reads. Only the operator can tell which of two histories is right for an item, so only
/// the operator deletes them.
///
/// @param spareBytes the bytes that the disk can take before it counts as full
public record ForkedItems(Path directory, LongSupplier spareBytes) {
    private static final String UNFINISHED = "unfinished";

    /// The directories that the operator has yet to look at.
    public List<String> list() {
        if (!Files.isDirectory(directory)) {
            return List.of();
        }
        try (Stream<Path> saved = Files.list(directory)) {
            return saved.filter(each -> !each.endsWith(UNFINISHED))
                    .map(Path::toString)
                    .sorted()
                    .toList();
        } catch (IOException e) {
            return List.of(directory.toString());
        }
    }

    /// Applies the whole log to the store, since any entry may have been acknowledged, and durably
    /// writes one file for each keyspace. The replica must have stopped for good. Idempotent.
    ///
    /// @param pause paces the work, and returns false if it must end
    void save(PartitionStore store, LogSalvage log, BooleanSupplier pause) throws IOException {
        if (spareBytes.getAsLong() < store.storedBytes()) {
            throw new IOException(
                    "saving its items needs about %d bytes of free space"
                            .formatted(store.storedBytes()));
        }
        LogReplay replay = new LogReplay(store);
        var _ =
                log.read(
                        new GroupId(store.partition().value()),
                        replay.state().applied().index(),
                        replay);
        Path target =
                directory.resolve(
                        "partition-%d-version-%d"
                                .formatted(store.partition().value(), replay.state().hybridTime()));
        Path unfinished = directory.resolve(UNFINISHED);
        DirectoryContent.delete(unfinished);
        var _ = OwnerOnly.directory(directory);
        Files.createDirectories(unfinished);
        try {
            // A split's new half may have no replica here, so this is not limited to the range.
            for (KeyRange rest = Space.ITEM.all(); rest != null; ) {
                rest = saveFirstKeyspace(store, rest, unfinished, pause);
            }
            DurableFiles.syncDirectory(unfinished);
            DirectoryContent.delete(target);
            DurableFiles.rename(unfinished, target);
            DurableFiles.syncDirectory(directory.resolve(".."));
        } finally {
            DirectoryContent.delete(unfinished);
        }
    }

    /// @return the store keys after that keyspace; null if there are none
    private @Nullable KeyRange saveFirstKeyspace(
            PartitionStore store, KeyRange keys, Path into, BooleanSupplier pause)
            throws IOException {
        KeyspaceId[] first = new KeyspaceId[1];
        store.scan(
                keys,
                Direction.FORWARD,
                Tier.BULK,
                (key, _) -> {
                    first[0] = GlobalKey.keyspaceOf(Space.inner(key));
                    return false;
                });
        if (first[0] == null) {
            return null;
        }
        KeyRange items = Space.ITEM.range(GlobalKey.keyspaceRange(first[0]));
        Path file =
                into.resolve(
                        "keyspace-" + Integer.toUnsignedString(first[0].value()) + ".jsonl.gz");
        try (FileChannel channel =
                        FileChannel.open(
                                file, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
                var out = new GZIPOutputStream(Channels.newOutputStream(channel), 1 << 16)) {
            store.scan(
                    items,
                    Direction.FORWARD,
                    Tier.BULK,
                    (key, value) -> write(StoredItem.decode(key, value), out, pause));
            out.finish();
            channel.force(true);
        }
        return Objects.equals(items.end(), keys.end())
                ? null
                : new KeyRange(Objects.requireNonNull(items.end()), keys.end());
    }

    private boolean write(StoredItem stored, OutputStream out, BooleanSupplier pause) {
        try {
            if (!pause.getAsBoolean() || spareBytes.getAsLong() <= 0) {
                throw new IOException("the disk is short of space, or the node is stopping");
            }
            String item =
                    JsonItems.write(
                            ItemCodec.fromBytes(ItemCodec.toWire(stored.attributes())),
                            JsonFormat.DYNAMODB);
            out.write(("{\"Item\":" + item + "}\n").getBytes(UTF_8));
            return true;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
