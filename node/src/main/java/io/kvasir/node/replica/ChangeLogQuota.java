package io.kvasir.node.replica;

import io.kvasir.model.cluster.NodeId;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.model.partition.PartitionId;
import io.kvasir.node.partition.bulk.LogTrims;
import io.kvasir.node.partition.format.HybridTime;
import io.kvasir.node.proposer.SystemCommand;
import io.kvasir.node.replica.ChangeLogSizes.Log;
import io.kvasir.node.store.CorruptionException;
import io.kvasir.node.store.StoreClosedException;
import io.kvasir.replication.Leadership;
import java.time.Instant;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongUnaryOperator;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The limit on the disk space of a node's streams and change logs. Above it, the largest of them
/// lose their oldest changes before their retention ends. Every replica checks its own disk, and
/// the partition's leader trims. Blocks on disk I/O.
///
/// After a split, both halves hold all earlier changes of the table that it cut, until each has
/// deleted the other's. A merge copies changes too. Such *mixed* records must not cost anyone
/// changes that fit before:
///
/// - They are not counted while the disk accepts writes, because the copies will soon be gone.
/// - On a full disk, compactions may fail to remove the copies. Mixed records then count once for
///   each table, never once for each replica.
/// - Copies overstate the space that discarding would free, and so raise the default limit. On a
///   full disk, the mixed logs are held to the limit without them. Other logs never pay for copies.
///   If that shortens no log, the mixed ones all shrink in proportion to the excess.
public final class ChangeLogQuota {
    private static final Logger LOG = LoggerFactory.getLogger(ChangeLogQuota.class);

    /// Trimming frees this much more than it must, so that it is not needed again at once.
    private static final double TRIMMED_TO = 0.9;

    /// By default, changes may use three quarters of the space that other data leaves.
    private static final double AVAILABLE_SHARE = 0.75;

    /// On a disk that other data fills, discarding smaller logs than this would not help.
    private static final double DISK_SHARE_MIN = 0.1;

    private final Collection<Replica> replicas;
    private final Map<Replica, ChangeLogSizes> measured = new LinkedHashMap<>();
    private final LongUnaryOperator bytesMax;
    private final BooleanSupplier isDiskFull;
    private final Leaders leaders;
    private final LongAdder trims = new LongAdder();
    private volatile long bytes;

    /// The client of leaders on other nodes.
    @FunctionalInterface
    public interface Leaders {
        /// Asks for [ChangeLogQuota#trim] without blocking. A failure is ignored.
        void trim(NodeId leader, PartitionId partition, KeyspaceId table, long version);
    }

    /// @param replicas a live view of the node's replicas
    /// @param bytesMax returns the limit, given the space that all change records take
    /// @param isDiskFull whether the node rejects writes for lack of space
    public ChangeLogQuota(
            Collection<Replica> replicas,
            LongUnaryOperator bytesMax,
            BooleanSupplier isDiskFull,
            Leaders leaders) {
        this.isDiskFull = isDiskFull;
        this.replicas = replicas;
        this.bytesMax = bytesMax;
        this.leaders = leaders;
    }

    /// The limit of a node without the setting.
    ///
    /// @param diskBytes 0 if unknown
    /// @param changeBytes the space that change records take, including obsolete ones
    public static long defaultLimit(long diskBytes, long freeBytes, long changeBytes) {
        double available = AVAILABLE_SHARE * (freeBytes + changeBytes);
        return diskBytes == 0
                ? Long.MAX_VALUE
                : (long) Math.max(DISK_SHARE_MIN * diskBytes, available);
    }

    /// The size of the retained changes at the last sweep.
    public long bytes() {
        return bytes;
    }

    /// The number of times that this node has asked to discard changes.
    public long trims() {
        return trims.sum();
    }

    public void sweep() {
        try {
            measured.keySet().retainAll(new HashSet<>(replicas));
            replicas.forEach(replica -> measure(replica, ChangeLogSizes::update));
            boolean isFull = isDiskFull.getAsBoolean();
            bytes = sum(ChangeLogSizes::bytes);
            if (isFull || bytes > bytesMax.applyAsLong(sum(ChangeLogSizes::storedBytes))) {
                // Measure again first, so that no changes are discarded because of an outdated
                // size.
                replicas.forEach(replica -> measure(replica, ChangeLogSizes::refresh));
                enforce(isFull);
            }
        } catch (StoreClosedException e) {
            LOG.debug("a replica was removed while change logs were measured");
        }
    }

    /// A log, and the part of its mixed records that counts toward the limit, from 0 to 1.
    private record Counted(Log log, double mixedShare) {
        long bytes() {
            return log.bytes() + (long) (mixedShare * log.mixedBytes());
        }

        long bytesFrom(long version) {
            long all = log.bytesFrom(version);
            return version >= log.firstOwn()
                    ? all
                    : log.bytes() + (long) (mixedShare * (all - log.bytes()));
        }
    }

    private void enforce(boolean isFull) {
        List<Log> logs =
                measured.values().stream().flatMap(sizes -> sizes.logs().stream()).toList();
        Map<KeyspaceId, List<Log>> byTable =
                logs.stream().collect(Collectors.groupingBy(Log::table));
        List<Counted> counted =
                logs.stream()
                        .map(log ->
                                new Counted(
                                        log,
                                        isFull && log.mixedBytes() > 0
                                                ? mixedShare(
                                                        byTable.getOrDefault(
                                                                log.table(), List.of()))
                                                : 0))
                        .toList();
        List<Long> sizes = counted.stream().map(Counted::bytes).toList();
        bytes = sizes.stream().mapToLong(Long::longValue).sum();
        long stored = sum(ChangeLogSizes::storedBytes);
        long copies = logs.stream().mapToLong(log -> log.bytes() + log.mixedBytes()).sum() - bytes;
        long allowed = allowed(sizes, stored);
        long allowedIfMixed = isFull ? allowed(sizes, stored - copies) : allowed;
        boolean hasShortened = false;
        for (Counted each : counted) {
            long most = each.log.mixedBytes() > 0 ? allowedIfMixed : allowed;
            if (each.bytes() > most) {
                shorten(each, most);
                hasShortened = true;
            }
        }
        if (isFull && !hasShortened) {
            shortenMixed(logs, bytesMax.applyAsLong(stored - copies));
        }
    }

    /// Frees a full disk whose mixed logs are, or are counted as, smaller than their fair share,
    /// while their copies keep the other logs within the limit.
    private void shortenMixed(List<Log> logs, long limit) {
        for (Log log : logs) {
            if (bytes > limit && log.mixedBytes() > 0) {
                Counted whole = new Counted(log, 1);
                shorten(whole, (long) (TRIMMED_TO * limit / bytes * whole.bytes()));
            }
        }
    }

    /// The share of a table's mixed records that cannot be copies of each other, or of a clean
    /// sibling on this node. A sibling borders a mixed log that has no mixed neighbour.
    private static double mixedShare(List<Log> ofTable) {
        List<Log> mixed = ofTable.stream().filter(log -> log.mixedBytes() > 0).toList();
        List<Log> unpaired = mixed.stream().filter(log -> !borders(log, mixed)).toList();
        long clean =
                ofTable.stream()
                        .filter(log -> log.mixedBytes() == 0 && borders(log, unpaired))
                        .mapToLong(Log::bytes)
                        .sum();
        LongSummaryStatistics sizes = mixed.stream().mapToLong(Log::mixedBytes).summaryStatistics();
        return (double) Math.max(0, sizes.getMax() - clean) / sizes.getSum();
    }

    private static boolean borders(Log log, List<Log> others) {
        KeyRange own = log.replica().state().range();
        return others.stream()
                .map(other -> other.replica().state().range())
                .anyMatch(other ->
                        own.start().equals(other.end()) || other.start().equals(own.end()));
    }

    /// The size to which each log must shrink, if all change records take `storedBytes`.
    private long allowed(List<Long> sizes, long storedBytes) {
        long limit = bytesMax.applyAsLong(storedBytes);
        return bytes > limit ? largestAllowed(sizes, (long) (TRIMMED_TO * limit)) : Long.MAX_VALUE;
    }

    private long sum(ToLongFunction<ChangeLogSizes> size) {
        return measured.values().stream().mapToLong(size).sum();
    }

    private void measure(Replica replica, Consumer<ChangeLogSizes> how) {
        try {
            how.accept(measured.computeIfAbsent(replica, _ -> new ChangeLogSizes(replica)));
        } catch (CorruptionException e) {
            replica.quarantine(e);
        }
    }

    /// The size to which larger logs must shrink, so that all fit in `total` (max-min fairness).
    static long largestAllowed(List<Long> sizes, long total) {
        long left = total;
        int sharing = sizes.size();
        for (long size : sizes.stream().sorted().toList()) {
            if (size > left / sharing) {
                return left / sharing;
            }
            left -= size;
            sharing--;
        }
        return Long.MAX_VALUE;
    }

    private void shorten(Counted counted, long allowedBytes) {
        Log log = counted.log;
        Replica replica = log.replica();
        long tooEarly = log.first();
        long version = replica.state().hybridTime();
        while (version - tooEarly > 1) {
            long middle = tooEarly + (version - tooEarly) / 2;
            if (counted.bytesFrom(middle) > allowedBytes) {
                tooEarly = middle;
            } else {
                version = middle;
            }
        }
        LOG.warn(
                "partition {}: the changes of keyspace {} take {} bytes, and change-logs-max leaves"
                        + " them {}; those before {} are discarded",
                replica.partition(),
                log.table(),
                counted.bytes(),
                allowedBytes,
                Instant.ofEpochMilli(HybridTime.millis(version)));
        trims.increment();
        Leadership leadership = replica.leadership();
        if (leadership.ready()) {
            var _ = trim(replica, log.table(), version);
        } else if (leadership.leader().isPresent()) {
            leaders.trim(
                    leadership.leader().get().node(), replica.partition(), log.table(), version);
        }
    }

    /// Discards a table's changes below a version, on all replicas.
    ///
    /// @return completes with whether that took effect
    public static CompletableFuture<Boolean> trim(Replica leader, KeyspaceId table, long version) {
        return leader.proposer()
                .submit(
                        SystemCommand.exclusive(
                                (state, _, _) -> LogTrims.discard(state, table, version)));
    }
}
