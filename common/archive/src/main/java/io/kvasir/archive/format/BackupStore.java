package io.kvasir.archive.format;

import com.github.luben.zstd.Zstd;
import com.github.luben.zstd.ZstdException;
import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.google.common.hash.Funnels;
import com.google.common.hash.Hasher;
import com.google.common.hash.Hashing;
import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import io.kvasir.archive.store.Archive;
import io.kvasir.archive.store.ObjectStore;
import io.kvasir.files.TimedFiles;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.proto.internal.v1.ArchiveFiles;
import io.kvasir.proto.internal.v1.IdleSpanList;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/// An object store of protobuf messages. An object is `KVAR ‖ format (1 B) ‖ encrypted (1 B) ‖ zstd
/// frame ‖ SHA-256`. The checksum also covers the name, which detects swapped objects. A store with
/// a key reads an unencrypted object only if a [Seal] lists it.
///
/// Methods throw [UncheckedIOException] if the store fails, and [CorruptArchiveException] for a bad
/// object.
public final class BackupStore {
    private static final int MAGIC = 0x4B564152;
    private static final byte FORMAT = 1;
    private static final int HEADER_BYTES = 6;
    private static final int CHECKSUM_BYTES = 32;
    private static final int CONTENT_BYTES_MAX = 256 << 20;
    private static final int ZSTD_LEVEL = 1;
    private static final int DELETIONS_PER_LISTING = 10_000;
    private static final int OBJECT_BYTES = 4 << 20;
    private static final int IDLE_SPANS_CACHED_MAX = 16;

    private final ObjectStore store;
    private final ArchiveKeys keys;
    private final int objectBytes;
    private final Runnable beforeWrite;
    private final ReadAhead readAhead;
    private final PlainObjects plain;
    private final Seal seal = new Seal(this);
    private final Cache<String, IdleSpanList> idleSpans =
            CacheBuilder.newBuilder().maximumSize(IDLE_SPANS_CACHED_MAX).build();

    public BackupStore(ObjectStore store, ArchiveKeys keys) {
        this(store, keys, OBJECT_BYTES);
    }

    /// @param objectBytes the approximate uncompressed size of data objects, which also bounds the
    ///   memory of readers
    public BackupStore(ObjectStore store, ArchiveKeys keys, int objectBytes) {
        this(store, keys, objectBytes, () -> {}, ReadAhead.NONE, PlainObjects.SEALED);
    }

    private BackupStore(
            ObjectStore store,
            ArchiveKeys keys,
            int objectBytes,
            Runnable beforeWrite,
            ReadAhead readAhead,
            PlainObjects plain) {
        this.plain = plain;
        this.readAhead = readAhead;
        this.beforeWrite = beforeWrite;
        this.objectBytes = objectBytes;
        this.store = store;
        this.keys = keys;
    }

    /// Reads the archive's key file, if it has one. A file that hangs fails after a few seconds.
    public static BackupStore of(Archive archive) {
        return new BackupStore(
                archive.store(), archive.keyFile().map(BackupStore::keys).orElse(ArchiveKeys.NONE));
    }

    private static ArchiveKeys keys(Path file) {
        try {
            return TimedFiles.call(file, () -> ArchiveKeys.read(file));
        } catch (IOException e) {
            throw new InvalidArgumentException("cannot read the key file: " + e.getMessage());
        }
    }

    /// @param check runs before each write and deletion, and throws to prevent it
    public BackupStore guardedBy(Runnable check) {
        return new BackupStore(store, keys, objectBytes, check, readAhead, plain);
    }

    public BackupStore withKeys(ArchiveKeys others) {
        return new BackupStore(store, others, objectBytes, beforeWrite, readAhead, plain);
    }

    public BackupStore with(ReadAhead reads) {
        return new BackupStore(store, keys, objectBytes, beforeWrite, reads, plain);
    }

    public BackupStore with(PlainObjects rule) {
        return new BackupStore(store, keys, objectBytes, beforeWrite, readAhead, rule);
    }

    public String location() {
        return store.toString();
    }

    public ReadAhead readAhead() {
        return readAhead;
    }

    /// The objects of [IdleSpans] by name. They never change, and the restore of each table needs
    /// those of all tables.
    Cache<String, IdleSpanList> idleSpans() {
        return idleSpans;
    }

    /// The first key encrypts.
    public List<String> keyIds() {
        return keys.ids();
    }

    /// Returns the id of an object's key; empty if it is missing or not encrypted.
    Optional<String> keyIdOf(String name) {
        int end = HEADER_BYTES + ArchiveKeys.ID_BYTES;
        try (InputStream in = store.open(name)) {
            byte[] start = in.readNBytes(end);
            return start.length == end && start[HEADER_BYTES - 1] == 1
                    ? Optional.of(keyId(start))
                    : Optional.empty();
        } catch (NoSuchFileException e) {
            return Optional.empty();
        } catch (IOException e) {
            throw failed(e);
        }
    }

    public boolean isEncrypted() {
        return !keys.isEmpty();
    }

    /// Like `get`, but rejects an unencrypted object even if it is sealed.
    <T> T getAuthentic(String name, Parser<T> parser) {
        return getAuthentic(name, parser, keys.ids());
    }

    /// Like `getAuthentic`, but accepts only the first key. The others may have been retired
    /// because they had leaked, and routers rewrite such an object after a rotation.
    <T> T getCurrent(String name, Parser<T> parser) {
        return getAuthentic(name, parser, keys.ids().stream().limit(1).toList());
    }

    private <T> T getAuthentic(String name, Parser<T> parser, List<String> keyIds) {
        try {
            byte[] object = store.get(name, CONTENT_BYTES_MAX);
            byte[] frame = frame(name, object);
            if (object[HEADER_BYTES - 1] == 0) {
                throw new CorruptArchiveException(name, "is not encrypted, so it may be forged");
            }
            String key = keyId(object);
            if (!keyIds.contains(key)) {
                throw new CorruptArchiveException(
                        name,
                        "is encrypted with the retired key %s, so it may be forged; only the first key of a file vouches for it"
                                .formatted(key));
            }
            return parse(name, frame, parser);
        } catch (IOException e) {
            throw failed(e);
        }
    }

    private static String keyId(byte[] object) {
        return HexFormat.of().formatHex(object, HEADER_BYTES, HEADER_BYTES + ArchiveKeys.ID_BYTES);
    }

    /// Returns the hash by which a [Seal] lists an object; empty unless that exists, and is an
    /// unencrypted one of this format.
    Optional<ByteString> plainHash(String name) {
        try (InputStream in = store.open(name)) {
            byte[] header = in.readNBytes(HEADER_BYTES);
            if (!Arrays.equals(header, header(false))) {
                return Optional.empty();
            }
            Hasher hasher = hasher(name).putBytes(header);
            in.transferTo(Funnels.asOutputStream(hasher));
            return Optional.of(ByteString.copyFrom(hasher.hash().asBytes()));
        } catch (NoSuchFileException e) {
            return Optional.empty();
        } catch (IOException e) {
            throw failed(e);
        }
    }

    private void requireSealed(String name, byte[] object) {
        // The rule comes first, because it changes only once the seal is complete.
        if (!plain.acceptsUnsealed()
                && !seal.lists(
                        name,
                        ByteString.copyFrom(hasher(name).putBytes(object).hash().asBytes()))) {
            throw new CorruptArchiveException(
                    name,
                    "is neither encrypted nor sealed, so it may be forged; if it is from before the key, see `kvasir backup seal --help`");
        }
    }

    private static byte[] header(boolean isEncrypted) {
        return ByteBuffer.allocate(HEADER_BYTES)
                .putInt(MAGIC)
                .put(FORMAT)
                .put((byte) (isEncrypted ? 1 : 0))
                .array();
    }

    int objectBytes() {
        return objectBytes;
    }

    /// Returns the stored size in bytes.
    int put(String name, MessageLite content) {
        beforeWrite.run();
        byte[] frame = Zstd.compress(content.toByteArray(), ZSTD_LEVEL);
        byte[] body = keys.isEmpty() ? frame : keys.encrypt(name, frame);
        ByteBuffer object = ByteBuffer.allocate(HEADER_BYTES + body.length + CHECKSUM_BYTES);
        object.put(header(isEncrypted())).put(body).put(checksum(name, object.array()));
        checkPlainWrite(name);
        try {
            store.put(name, object.array());
        } catch (IOException e) {
            throw failed(e);
        }
        checkPlainWrite(name);
        return object.capacity();
    }

    private void checkPlainWrite(String name) {
        if (!isEncrypted()) {
            plain.checkWrite(name);
        }
    }

    /// Stores an object whose name is its only information.
    void mark(String name) {
        put(name, ArchiveFiles.getDefaultInstance());
    }

    <T> T get(String name, Parser<T> parser) {
        return fetch(name, parser).get();
    }

    /// Reads an object, and keeps it compressed until the supplier is called.
    <T> Supplier<T> fetch(String name, Parser<T> parser) {
        byte[] frame =
                findFrame(name).orElseThrow(() -> new CorruptArchiveException(name, "is missing"));
        return () -> parse(name, frame, parser);
    }

    <T> Optional<T> find(String name, Parser<T> parser) {
        return findFrame(name).map(frame -> parse(name, frame, parser));
    }

    private Optional<byte[]> findFrame(String name) {
        try {
            byte[] object = store.get(name, CONTENT_BYTES_MAX);
            byte[] frame = frame(name, object);
            if (isEncrypted() && object[HEADER_BYTES - 1] == 0) {
                requireSealed(name, object);
            }
            return Optional.of(frame);
        } catch (NoSuchFileException e) {
            return Optional.empty();
        } catch (IOException e) {
            throw failed(e);
        }
    }

    /// Returns the sorted names below a directory, relative to it.
    List<String> list(String directory) {
        try {
            return store.list(directory).stream()
                    .map(entry -> entry.key().substring(directory.length()))
                    .toList();
        } catch (IOException e) {
            throw failed(e);
        }
    }

    /// Like `list`, for only the first names.
    List<String> listFirst(String directory, int limit) {
        try {
            return store.firstKeys(directory, limit).stream()
                    .map(key -> key.substring(directory.length()))
                    .toList();
        } catch (IOException e) {
            throw failed(e);
        }
    }

    /// Like `list`, for only the first names after a text.
    List<String> listAfter(String directory, String after, int limit) {
        try {
            return store.keysAfter(directory, directory + after, limit).stream()
                    .map(key -> key.substring(directory.length()))
                    .toList();
        } catch (IOException e) {
            throw failed(e);
        }
    }

    List<String> directories(String directory) {
        try {
            return store.directories(directory);
        } catch (IOException e) {
            throw failed(e);
        }
    }

    void delete(String name) {
        beforeWrite.run();
        try {
            store.delete(name);
        } catch (IOException e) {
            throw failed(e);
        }
    }

    private static UncheckedIOException failed(IOException cause) {
        return new UncheckedIOException("archive I/O failed: " + cause, cause);
    }

    void deleteAll(String directory) {
        List<String> names;
        do {
            names = listFirst(directory, DELETIONS_PER_LISTING);
            names.forEach(name -> delete(directory + name));
        } while (names.size() == DELETIONS_PER_LISTING);
        try {
            store.deleteFolders(directory);
        } catch (IOException e) {
            throw failed(e);
        }
    }

    private byte[] frame(String name, byte[] object) {
        int end = object.length - CHECKSUM_BYTES;
        ByteBuffer header = ByteBuffer.wrap(object);
        if (end < HEADER_BYTES
                || header.getInt() != MAGIC
                || !Arrays.equals(
                        checksum(name, object), Arrays.copyOfRange(object, end, object.length))) {
            throw new CorruptArchiveException(name, "is corrupt: its checksum does not match");
        }
        byte format = header.get();
        if (format != FORMAT) {
            throw new CorruptArchiveException(
                    name, "has format " + format + ", which needs a newer release");
        }
        byte[] body = Arrays.copyOfRange(object, HEADER_BYTES, end);
        return header.get() == 0 ? body : keys.decrypt(name, body);
    }

    private static <T> T parse(String name, byte[] frame, Parser<T> parser) {
        try {
            long size = frame.length == 0 ? -1 : Zstd.getFrameContentSize(frame);
            if (size < 0 || size > CONTENT_BYTES_MAX) {
                throw new CorruptArchiveException(
                        name, "is corrupt: it declares " + size + " bytes");
            }
            return parser.parseFrom(Zstd.decompress(frame, (int) size));
        } catch (InvalidProtocolBufferException | ZstdException e) {
            throw new CorruptArchiveException(name, "is corrupt: " + e.getMessage());
        }
    }

    private static byte[] checksum(String name, byte[] object) {
        return hasher(name).putBytes(object, 0, object.length - CHECKSUM_BYTES).hash().asBytes();
    }

    private static Hasher hasher(String name) {
        return Hashing.sha256().newHasher().putString(name, StandardCharsets.UTF_8);
    }

    /// Formats a number so that names sort by it.
    static String hex(long number) {
        return HexFormat.of().toHexDigits(number);
    }
}
