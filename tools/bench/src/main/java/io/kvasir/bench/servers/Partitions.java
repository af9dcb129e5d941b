package io.kvasir.bench.servers;

import io.kvasir.client.KvasirClient;
import io.kvasir.client.KvasirException;
import io.kvasir.model.Bytes;
import io.kvasir.model.key.GlobalKey;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.proto.ClusterCodec;
import io.kvasir.proto.v1.DescribeClusterResponse;
import io.kvasir.proto.v1.PartitionStatus;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.ToIntFunction;

/// The partitions that hold one table.
public final class Partitions {
    private static final long POLL_MILLIS = 200;
    private static final Duration TIMEOUT = Duration.ofMinutes(10);

    /// The number of distinct values of the first four bytes of a hash.
    private static final long HASHES = 1L << Integer.SIZE;

    private final KvasirClient client;
    private final String table;

    private Partitions(KvasirClient client, String table) {
        this.client = client;
        this.table = table;
    }

    /// Halves the widest hash ranges until there are enough, so that every run has the same
    /// partitions. Returns when all have leaders.
    public static void split(KvasirServers servers, String table, int wanted)
            throws InterruptedException {
        try (KvasirClient client = servers.clientFor(servers.routers()).build()) {
            new Partitions(client, table).split(wanted);
        }
    }

    /// Splits all tables in the same way.
    ///
    /// @param wanted the number of partitions for a table's name
    static void splitAll(KvasirServers servers, ToIntFunction<String> wanted)
            throws InterruptedException {
        try (KvasirClient client = servers.clientFor(servers.routers()).build()) {
            for (var table : client.describeCluster().getTablesList()) {
                int count = wanted.applyAsInt(table.getName());
                if (count > 1) {
                    new Partitions(client, table.getName()).split(count);
                }
            }
        }
    }

    private void split(int wanted) throws InterruptedException {
        List<Slice> now = of(client.describeCluster());
        while (now.size() < wanted) {
            now.stream()
                    .sorted(Comparator.comparingLong(Slice::width).reversed())
                    .limit(wanted - now.size())
                    .forEach(each ->
                            client.admin().split(each.partition(), Optional.of(each.middle())));
            now = awaitSplit(now.size());
        }
    }

    /// The part of the table's hashes that one partition holds.
    private record Slice(long partition, long width, Bytes middle) {
        static Slice of(PartitionStatus status, KeyRange table) {
            KeyRange range = ClusterCodec.fromWire(status.getPartition().getRange());
            Bytes end = range.end();
            long from = table.contains(range.start()) ? hashOf(range.start()) : 0;
            long to = end != null && table.contains(end) ? hashOf(end) : HASHES;
            byte[] middle =
                    ByteBuffer.allocate(GlobalKey.HASH_BYTES)
                            .putInt((int) ((from + to) / 2))
                            .array();
            return new Slice(
                    status.getPartition().getId(),
                    to - from,
                    table.start().concat(Bytes.ofOwned(middle)));
        }

        private static long hashOf(Bytes bound) {
            byte[] padded = Arrays.copyOf(bound.array(), GlobalKey.KEYSPACE_BYTES + Integer.BYTES);
            return Integer.toUnsignedLong(ByteBuffer.wrap(padded).getInt(GlobalKey.KEYSPACE_BYTES));
        }
    }

    private List<Slice> of(DescribeClusterResponse cluster) {
        KeyRange keys =
                cluster.getTablesList().stream()
                        .filter(each -> each.getName().equals(table))
                        .map(each -> GlobalKey.keyspaceRange(new KeyspaceId(each.getKeyspace())))
                        .findFirst()
                        .orElseThrow();
        return cluster.getPartitionsList().stream()
                .filter(each ->
                        ClusterCodec.fromWire(each.getPartition().getRange()).overlaps(keys))
                .map(each -> Slice.of(each, keys))
                .toList();
    }

    /// Waits until there are more partitions than before, no change is in progress, and all have
    /// leaders. A split that was just requested may not be visible yet.
    private List<Slice> awaitSplit(int before) throws InterruptedException {
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        while (true) {
            try {
                boolean isBusy =
                        client.admin().operations().stream().anyMatch(each -> !each.getEnded());
                DescribeClusterResponse now = client.describeCluster();
                if (!isBusy
                        && of(now).size() > before
                        && now.getPartitionsList().stream()
                                .noneMatch(each -> each.getPartition().getLeader().isEmpty())) {
                    return of(now);
                }
            } catch (KvasirException e) {
                // Retried until the deadline.
                if (System.nanoTime() > deadline) {
                    throw e;
                }
            }
            if (System.nanoTime() > deadline) {
                throw new IllegalStateException(
                        "%d partitions were not split within %s".formatted(before, TIMEOUT));
            }
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
        }
    }
}
