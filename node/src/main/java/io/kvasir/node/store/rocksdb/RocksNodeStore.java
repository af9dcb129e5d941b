package io.kvasir.node.store.rocksdb;

import io.kvasir.model.cluster.DiskReserve;
import io.kvasir.model.partition.PartitionId;
import io.kvasir.node.store.CorruptionException;
import io.kvasir.node.store.NodeStore;
import io.kvasir.node.store.PartitionStore;
import io.kvasir.node.store.StagedSnapshot;
import io.kvasir.node.store.StoreClosedException;
import io.kvasir.node.store.StoreException;
import io.kvasir.node.store.StoreSalvage;
import io.kvasir.runtime.http.DiskSpace;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.BooleanSupplier;
import java.util.function.DoubleSupplier;
import java.util.function.ToDoubleFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.ExportImportFilesMetaData;
import org.rocksdb.FlushOptions;
import org.rocksdb.ImportColumnFamilyOptions;
import org.rocksdb.IngestExternalFileOptions;
import org.rocksdb.LiveFileMetaData;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.TickerType;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The `NodeStore` on the node's single RocksDB instance. Creating, replacing and dropping
/// partitions are mutually exclusive.
public final class RocksNodeStore implements NodeStore {
    private static final Logger LOG = LoggerFactory.getLogger(RocksNodeStore.class);
    private static final int FLUSH_THREADS = 2;
    private static final long CLOSE_WAIT_NANOS = 10_000_000_000L;
    private static final long CLOSE_PAUSE_NANOS = 1_000_000L;
    private static final long RATE_UPDATE_SECONDS = 1;

    private final Path directory;
    private final DiskSpace disk;
    private final RocksOptions options;
    private final AccessOptions access;
    private final CorruptSstLog corruptSsts;
    private final BackgroundErrors errors;
    private final boolean flushOnClose;
    private volatile DoubleSupplier compactionShare = () -> 1;

    /// The total at the last update of the rate limit.
    private long writtenBytes;

    private final RocksDB database;
    private final ColumnFamilyHandle defaultFamily;
    private final ConcurrentSkipListMap<PartitionId, RocksPartitionStore> stores =
            new ConcurrentSkipListMap<>();
    private final SequencedMap<PartitionId, Generation> prepared = new LinkedHashMap<>();
    private final List<Generation> retired = new ArrayList<>();
    private final ReentrantReadWriteLock lifecycleLock = new ReentrantReadWriteLock();
    private final AtomicLong staged = new AtomicLong();
    volatile boolean reclaiming;
    private boolean closed;
    private final ExecutorService flushes =
            Executors.newFixedThreadPool(
                    FLUSH_THREADS, Thread.ofPlatform().name("store-flush-", 0).factory());
    private final ScheduledExecutorService clock =
            Executors.newSingleThreadScheduledExecutor(
                    Thread.ofPlatform().name("store-clock").factory());

    /// The store's memory limits and shutdown behaviour.
    ///
    /// @param cacheBytes the block cache size; write buffers are charged to it
    /// @param writeBufferBytes the total for all partitions
    /// @param flushOnClose if false, unflushed data is recovered from the Raft log
    public record Config(long cacheBytes, long writeBufferBytes, boolean flushOnClose) {}

    private RocksNodeStore(Path directory, Config config, DiskSpace disk)
            throws RocksDBException, IOException {
        this.directory = directory;
        this.disk = disk;
        Files.createDirectories(directory);
        this.options =
                new RocksOptions(
                        config.cacheBytes(),
                        config.writeBufferBytes(),
                        DiskReserve.of(disk.totalBytes()));
        limitCompactions();
        this.access = new AccessOptions();
        this.corruptSsts = new CorruptSstLog(directory.resolve("damaged-tables"), database());
        this.errors = new BackgroundErrors(corruptSsts);
        this.flushOnClose = config.flushOnClose();
        // A new database would delete the files of one that has lost its `CURRENT`.
        options.database
                .setLogger(errors)
                .setCreateIfMissing(ManifestCheck.tables(database()).isEmpty());
        deleteTree(staging());
        List<ColumnFamilyDescriptor> families = new ArrayList<>();
        try (Options listing = new Options()) {
            for (byte[] name : RocksDB.listColumnFamilies(listing, database().toString())) {
                families.add(new ColumnFamilyDescriptor(name, options.columnFamily));
            }
        }
        if (families.isEmpty()) {
            families.add(
                    new ColumnFamilyDescriptor(
                            RocksDB.DEFAULT_COLUMN_FAMILY, options.columnFamily));
        }
        List<ColumnFamilyHandle> handles = new ArrayList<>();
        ManifestCheck.run(database(), families).forEach(corruptSsts::note);
        this.database = RocksDB.open(options.database, database().toString(), families, handles);
        this.defaultFamily = handles.getFirst();
        adopt(families, handles);
        isolateDamage();
        var _ =
                clock.scheduleWithFixedDelay(
                        this::tick, RATE_UPDATE_SECONDS, RATE_UPDATE_SECONDS, TimeUnit.SECONDS);
    }

    /// @param share supplies the share of their full speed at which compactions may run
    public void paceCompactions(DoubleSupplier share) {
        compactionShare = share;
    }

    /// Limits the size of compactions when the disk is nearly full, because one that filled the
    /// disk would stop the node.
    ///
    /// RocksDB assumes that a compaction's output is as large as its inputs. A limit would
    /// therefore also block the compaction of a large deleted range, which frees space. So it
    /// applies only once the free space is below the reserve, or below half of it while the
    /// [Reclaimer] runs.
    void limitCompactions() {
        long free = disk.freeBytes();
        long reserve = DiskReserve.of(disk.totalBytes()).bytes();
        options.limitCompactions(
                free < (reclaiming ? reserve / 2 : reserve) ? free * 3 / 4 : 1L << 50);
    }

    private void tick() {
        if (errors.hasFailed()) {
            // RocksDB would retry forever, and keep flushes and stalled writes waiting.
            database.cancelAllBackgroundWork(false);
        }
        isolateDamage();
        updateRateLimit();
    }

    private void updateRateLimit() {
        limitCompactions();
        long before = writtenBytes;
        writtenBytes = options.statistics.getTickerCount(TickerType.BYTES_WRITTEN);
        try {
            options.rateLimiter.adapt(
                    database.getAggregatedLongProperty("rocksdb.estimate-pending-compaction-bytes"),
                    database.getAggregatedLongProperty("rocksdb.num-immutable-mem-table")
                            * options.columnFamily.writeBufferSize(),
                    writtenBytes - before,
                    compactionShare.getAsDouble());
        } catch (RocksDBException e) {
            // Keep the current rate limit.
            LOG.warn("cannot read the flush and compaction backlog", e);
        }
    }

    private void isolateDamage() {
        Set<String> unseen = new TreeSet<>(corruptSsts.tables());
        if (unseen.isEmpty()) {
            return;
        }
        for (LiveFileMetaData file : database.getLiveFilesMetaData()) {
            ColumnFamilyName name = ColumnFamilyName.parse(file.columnFamilyName());
            RocksPartitionStore store = name == null ? null : stores.get(name.partition());
            try {
                if (unseen.remove(ManifestCheck.name(file)) && name != null && store != null) {
                    store.isolate(name.generation());
                }
            } catch (RocksDBException | IllegalArgumentException e) {
                LOG.warn("cannot stop the compactions of {}", name, e);
            }
        }
        corruptSsts.forget(unseen);
    }

    @Override
    public boolean isDamaged(PartitionId partition) {
        RocksPartitionStore store = stores.get(partition);
        Generation generation = store == null ? null : store.current();
        return generation != null && generation.damaged;
    }

    /// @param pause is called between records, and returns false to give up
    /// @return empty if the partition has no store
    public Optional<StoreSalvage> salvage(PartitionId partition, BooleanSupplier pause) {
        return Optional.ofNullable(stores.get(partition))
                .map(store -> new RocksSalvage(database, options, store, pause));
    }

    /// @throws StoreException if the directory cannot be opened, for example because another
    ///   process has locked it
    public static RocksNodeStore open(Path directory, Config config) {
        return open(directory, config, new DiskSpace(directory));
    }

    public static RocksNodeStore open(Path directory, Config config, DiskSpace disk) {
        try {
            return new RocksNodeStore(directory, config, disk);
        } catch (RocksDBException | IOException e) {
            throw new StoreException("cannot open the store in " + directory + ": " + e, e);
        }
    }

    private Path database() {
        return directory.resolve("db");
    }

    private Path staging() {
        return directory.resolve("staging");
    }

    /// Keeps each partition's highest generation that has data. It is complete, because its files
    /// were ingested atomically; the others are left over from a crash.
    private void adopt(List<ColumnFamilyDescriptor> families, List<ColumnFamilyHandle> handles)
            throws RocksDBException {
        ConcurrentSkipListMap<PartitionId, Generation> chosen = new ConcurrentSkipListMap<>();
        for (int i = 0; i < families.size(); i++) {
            ColumnFamilyName name = ColumnFamilyName.parse(families.get(i).getName());
            if (name == null) {
                continue;
            }
            Generation found = new Generation(name.generation(), handles.get(i), options);
            Generation other = chosen.get(name.partition());
            Generation kept = other == null ? found : better(found, other);
            if (other != null) {
                drop(kept == found ? other : found);
            }
            chosen.put(name.partition(), kept);
        }
        chosen.forEach(
                (partition, generation) -> stores.put(partition, store(partition, generation)));
    }

    private Generation better(Generation a, Generation b) {
        Generation higher = a.number() > b.number() ? a : b;
        Generation lower = higher == a ? b : a;
        return hasData(higher) ? higher : lower;
    }

    private boolean hasData(Generation generation) {
        return database.getColumnFamilyMetaData(generation.handle()).fileCount() > 0;
    }

    private RocksPartitionStore store(PartitionId partition, Generation generation) {
        return new RocksPartitionStore(
                partition, database, generation, access, flushes, this::stage, corruptSsts, errors);
    }

    @Override
    public List<PartitionId> partitions() {
        return List.copyOf(stores.keySet());
    }

    /// Creates the column families in one call. RocksDB rewrites and rereads the options of all
    /// families on each call, which dominates the cost once there are hundreds.
    @Override
    public synchronized void prepare(Collection<PartitionId> partitions) {
        List<PartitionId> missing =
                partitions.stream()
                        .filter(each -> !stores.containsKey(each) && !prepared.containsKey(each))
                        .toList();
        if (missing.isEmpty()) {
            return;
        }
        List<ColumnFamilyDescriptor> families =
                missing.stream()
                        .map(each ->
                                new ColumnFamilyDescriptor(
                                        new ColumnFamilyName(each, 0).encoded(),
                                        options.columnFamily))
                        .toList();
        try {
            List<ColumnFamilyHandle> handles = database.createColumnFamilies(families);
            for (int i = 0; i < missing.size(); i++) {
                prepared.put(missing.get(i), new Generation(0, handles.get(i), options));
            }
        } catch (RocksDBException e) {
            throw new StoreException("cannot create the stores of partitions " + missing, e);
        }
    }

    @Override
    public synchronized PartitionStore create(PartitionId partition) {
        if (stores.containsKey(partition)) {
            throw new IllegalStateException("partition " + partition + " has a store already");
        }
        Generation ready = prepared.remove(partition);
        RocksPartitionStore store =
                store(partition, ready == null ? newGeneration(partition, 0) : ready);
        stores.put(partition, store);
        return store;
    }

    @Override
    public PartitionStore open(PartitionId partition) {
        PartitionStore store = stores.get(partition);
        if (store == null) {
            throw new IllegalStateException("partition " + partition + " has no store");
        }
        return store;
    }

    @Override
    public synchronized PartitionStore copy(PartitionId from, PartitionId to) {
        RocksPartitionStore source = stores.get(from);
        if (source == null || stores.containsKey(to)) {
            throw new IllegalStateException(
                    from + " must have a store, and " + to + " none, for a copy");
        }
        Generation unused = prepared.remove(to);
        if (unused != null) {
            drop(unused);
        }
        Path directory = staging().resolve(to + ".split");
        // Flush at full speed, because writes to the child's range wait for it.
        options.rateLimiter.liftLimit();
        try {
            Files.createDirectories(staging());
            deleteTree(directory);
            RocksPartitionStore store = store(to, imported(to, source.export(directory)));
            stores.put(to, store);
            return store;
        } catch (IOException e) {
            throw new StoreException("cannot copy " + from + " via " + directory, e);
        } finally {
            options.rateLimiter.restoreLimit();
            removeLinks(directory);
        }
    }

    private Generation imported(PartitionId partition, ExportImportFilesMetaData files) {
        byte[] name = new ColumnFamilyName(partition, 0).encoded();
        try (files;
                ImportColumnFamilyOptions move =
                        new ImportColumnFamilyOptions().setMoveFiles(true)) {
            return new Generation(
                    0,
                    database.createColumnFamilyWithImport(
                            new ColumnFamilyDescriptor(name, options.columnFamily), move, files),
                    options);
        } catch (RocksDBException e) {
            String message = "cannot import the cloned store of " + partition;
            throw CorruptSstLog.isCorruption(e)
                    ? new CorruptionException(message, e)
                    : new StoreException(message, e);
        }
    }

    private static void removeLinks(Path directory) {
        try {
            deleteTree(directory);
        } catch (IOException e) {
            throw new StoreException("cannot remove " + directory, e);
        }
    }

    @Override
    public synchronized void drop(PartitionId partition) {
        RocksPartitionStore store = stores.remove(partition);
        Generation generation = store == null ? null : store.current();
        if (store != null && generation != null) {
            dropFamily(generation);
            retire(store, generation, null);
        }
    }

    /// Tracks a retired generation until its last reader is done, so that the database outlives all
    /// readers.
    private void retire(
            RocksPartitionStore store, Generation old, @Nullable Generation replacement) {
        retired.removeIf(Generation::isReleased);
        retired.add(old);
        store.replace(replacement);
    }

    private Generation newGeneration(PartitionId partition, int number) {
        byte[] name = new ColumnFamilyName(partition, number).encoded();
        try {
            return new Generation(
                    number,
                    database.createColumnFamily(
                            new ColumnFamilyDescriptor(name, options.columnFamily)),
                    options);
        } catch (RocksDBException e) {
            throw new StoreException("cannot create the store of partition " + partition, e);
        }
    }

    private void drop(Generation generation) {
        dropFamily(generation);
        generation.retire();
    }

    private void dropFamily(Generation generation) {
        generation.markDropped();
        try {
            database.dropColumnFamily(generation.handle());
        } catch (RocksDBException e) {
            throw new StoreException("cannot drop a column family", e);
        }
    }

    private StagedSnapshot stage(RocksPartitionStore store) {
        Options tables = new Options(options.database, options.columnFamily);
        // Use a unique directory: a snapshot may still arrive for a replica that was removed and
        // recreated.
        return new RocksStagedSnapshot(
                staging().resolve(store.partition() + "." + staged.incrementAndGet()),
                tables,
                disk,
                store,
                files -> swap(store, files));
    }

    private synchronized void swap(RocksPartitionStore store, List<String> files) {
        Generation old = store.current();
        if (old == null) {
            throw new StoreClosedException(store.partition());
        }
        Generation next = newGeneration(store.partition(), old.number() + 1);
        try (IngestExternalFileOptions move = new IngestExternalFileOptions()) {
            database.ingestExternalFile(next.handle(), files, move.setMoveFiles(true));
        } catch (RocksDBException e) {
            drop(next);
            throw new StoreException(
                    "cannot install the snapshot of partition " + store.partition(), e);
        }
        dropFamily(old);
        retire(store, old, next);
    }

    /// Reads a metric of the open database, or returns NaN once it is closed.
    double whileOpen(ToDoubleFunction<RocksNodeStore> read) {
        lifecycleLock.readLock().lock();
        try {
            return closed ? Double.NaN : read.applyAsDouble(this);
        } finally {
            lifecycleLock.readLock().unlock();
        }
    }

    Collection<RocksPartitionStore> stores() {
        return stores.values();
    }

    RocksDB rocks() {
        return database;
    }

    RocksOptions rocksOptions() {
        return options;
    }

    /// After a failure, the Raft logs have what was not flushed.
    private void flushAll() {
        List<ColumnFamilyHandle> all =
                stores.values().stream()
                        .flatMap(store -> Stream.ofNullable(store.current()))
                        .map(Generation::handle)
                        .toList();
        try (FlushOptions flush = new FlushOptions().setAllowWriteStall(true)) {
            database.flush(flush, all);
        } catch (RocksDBException e) {
            LOG.warn("cannot flush the store before closing it", e);
        }
    }

    @Override
    public void close() {
        options.rateLimiter.liftLimit();
        flushes.close();
        if (flushOnClose && !stores.isEmpty()) {
            flushAll();
        }
        clock.close();
        for (RocksPartitionStore store : stores.values()) {
            @Nullable Generation generation = store.current();
            if (generation != null) {
                retire(store, generation, null);
            }
        }
        stores.clear();
        prepared.sequencedValues().forEach(Generation::retire);
        prepared.clear();
        long deadline = System.nanoTime() + CLOSE_WAIT_NANOS;
        while (!retired.stream().allMatch(Generation::isReleased)) {
            if (System.nanoTime() > deadline) {
                throw new IllegalStateException("cannot close the store: a read is still running");
            }
            LockSupport.parkNanos(CLOSE_PAUSE_NANOS);
        }
        lifecycleLock.writeLock().lock();
        try {
            closed = true;
            defaultFamily.close();
            access.close();
            database.close();
            options.close();
            errors.close();
        } finally {
            lifecycleLock.writeLock().unlock();
        }
    }

    static void deleteTree(Path root) throws IOException {
        if (!Files.exists(root)) {
            return;
        }
        try (Stream<Path> paths = Files.walk(root)) {
            for (Path path : paths.sorted(Comparator.reverseOrder()).toList()) {
                Files.deleteIfExists(path);
            }
        }
    }
}
