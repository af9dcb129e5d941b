package io.kvasir.node.store.rocksdb;

import io.kvasir.model.Bytes;
import io.kvasir.model.cluster.DiskReserve;
import io.kvasir.node.store.StagedSnapshot;
import io.kvasir.node.store.StoreException;
import io.kvasir.runtime.http.DiskSpace;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.rocksdb.EnvOptions;
import org.rocksdb.Options;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileWriter;

/// A `StagedSnapshot` that writes SST files, which `commit` ingests into a new column family.
final class RocksStagedSnapshot implements StagedSnapshot {
    private final Path directory;
    private final Consumer<List<String>> ingest;
    private final Options options;
    private final DiskSpace disk;
    private final RocksPartitionStore replaced;
    private final long replacedBytes;
    private final long fileBytesMax;
    private final EnvOptions environment = new EnvOptions();
    private final List<String> files = new ArrayList<>();
    private @Nullable SstFileWriter writer;
    private long fileBytes;

    /// @param options is closed together with this object
    /// @param ingest durably makes the files the partition's contents
    /// @param replaced the store whose contents the snapshot replaces
    RocksStagedSnapshot(
            Path directory,
            Options options,
            DiskSpace disk,
            RocksPartitionStore replaced,
            Consumer<List<String>> ingest) {
        this.directory = directory;
        this.options = options;
        this.disk = disk;
        this.replaced = replaced;
        this.replacedBytes = replaced.storedBytes();
        this.fileBytesMax = options.targetFileSizeBase();
        this.ingest = ingest;
        try {
            RocksNodeStore.deleteTree(directory);
            Files.createDirectories(directory);
        } catch (IOException e) {
            throw new StoreException("cannot prepare " + directory, e);
        }
    }

    @Override
    public void put(Bytes key, Bytes value) throws IOException {
        if (replaced.current() == null) {
            throw new IOException(
                    "the store of partition " + replaced.partition() + " was dropped");
        }
        try {
            SstFileWriter file = writer == null ? nextFile() : writer;
            file.put(key.array(), value.array());
            fileBytes += key.length() + value.length();
            if (fileBytes >= fileBytesMax) {
                finishFile();
            }
        } catch (RocksDBException e) {
            throw new StoreException("cannot write a snapshot to " + directory, e);
        }
    }

    private SstFileWriter nextFile() throws RocksDBException, IOException {
        requireFreeSpace();
        SstFileWriter next = new SstFileWriter(environment, options);
        String file = directory.resolve(files.size() + ".sst").toString();
        next.open(file);
        files.add(file);
        writer = next;
        fileBytes = 0;
        return next;
    }

    /// Requires space for one more file beside the disk's reserve. A snapshot may use as much of
    /// the reserve as dropping the old store will free, but never its last quarter.
    private void requireFreeSpace() throws IOException {
        long free = disk.freeBytes();
        long reserve = DiskReserve.of(disk.totalBytes()).bytes();
        long needed = fileBytesMax + Math.max(reserve / 4, reserve - replacedBytes);
        if (free < needed) {
            throw new IOException(
                    "a snapshot needs %,d free bytes on the disk of %s, which has %,d"
                            .formatted(needed, directory, free));
        }
    }

    private void finishFile() throws RocksDBException {
        SstFileWriter last = writer;
        if (last != null) {
            last.finish();
            last.close();
            writer = null;
        }
    }

    @Override
    public void commit() {
        try {
            finishFile();
        } catch (RocksDBException e) {
            throw new StoreException("cannot finish the snapshot in " + directory, e);
        }
        if (files.isEmpty()) {
            throw new IllegalStateException("cannot commit an empty snapshot");
        }
        ingest.accept(files);
    }

    @Override
    public void close() {
        if (writer != null) {
            writer.close();
            writer = null;
        }
        options.close();
        environment.close();
        try {
            RocksNodeStore.deleteTree(directory);
        } catch (IOException e) {
            throw new StoreException("cannot remove " + directory, e);
        }
    }
}
