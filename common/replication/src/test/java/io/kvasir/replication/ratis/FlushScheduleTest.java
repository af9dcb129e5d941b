package io.kvasir.replication.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.model.Bytes;
import io.kvasir.model.cluster.NodeId;
import io.kvasir.replication.GroupId;
import io.kvasir.replication.Leadership;
import io.kvasir.replication.LocalDisk;
import io.kvasir.replication.LogPosition;
import io.kvasir.replication.Member;
import io.kvasir.replication.Outcome;
import io.kvasir.replication.ReplicationMetrics;
import io.kvasir.replication.SnapshotMembers;
import io.kvasir.replication.StateMachine;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class FlushScheduleTest {
    private static final RatisConfig.Flush EACH_HUNDRED =
            new RatisConfig.Flush(100, 1 << 20, Duration.ofMinutes(5));

    private final List<Long> flushed = new ArrayList<>();
    private long applied;

    @Test
    void firstFlushUsesShareOfEntryLimit() {
        FlushSchedule schedule = schedule(0.25);

        for (long index = 1; index <= 250; index++) {
            apply(schedule, index, 10);
        }

        assertThat(flushed).containsExactly(25L, 125L, 225L);
    }

    @Test
    void appliesShareToByteAndTimeLimits() {
        FlushSchedule schedule = schedule(0.5);
        apply(schedule, 1, 1 << 19);
        assertThat(flushed).containsExactly(1L);

        FlushSchedule other = schedule(0.5);
        long now = System.nanoTime();
        apply(other, 1, 1);
        assertThat(other.isDue(now + Duration.ofSeconds(140).toNanos())).isFalse();
        assertThat(other.isDue(now + Duration.ofSeconds(160).toNanos())).isTrue();
        other.start();
        apply(other, 2, 1);
        assertThat(other.isDue(now + Duration.ofSeconds(160).toNanos())).isFalse();
        assertThat(other.isDue(now + Duration.ofSeconds(310).toNanos())).isTrue();
    }

    @Test
    void staggersFirstFlushAcrossReplicasAndPartitions() {
        assertApart(IntStream.range(1, 4).mapToDouble(node -> share(7, node)));
        assertApart(IntStream.range(1, 9).mapToDouble(group -> share(group, 1)));
    }

    private static void assertApart(DoubleStream shares) {
        double[] sorted = shares.sorted().toArray();
        assertThat(sorted[0]).isPositive();
        assertThat(sorted[sorted.length - 1]).isLessThanOrEqualTo(1);
        for (int i = 1; i < sorted.length; i++) {
            assertThat(sorted[i] - sorted[i - 1]).isGreaterThan(0.3 / sorted.length);
        }
    }

    private static double share(long group, int node) {
        return FlushSchedule.firstShare(new GroupId(group), new NodeId("node-" + node));
    }

    private FlushSchedule schedule(double share) {
        return new FlushSchedule(
                new GroupId(1),
                new FlushedAtOnce(),
                EACH_HUNDRED,
                share,
                RatisConfig.Retention.DEFAULT,
                LocalDisk.AMPLE,
                flushed::add,
                (message, cause) -> {
                    throw new AssertionError(message, cause);
                },
                ReplicationMetrics.NONE);
    }

    private void apply(FlushSchedule schedule, long index, int bytes) {
        applied = index;
        schedule.applied(index, bytes);
    }

    private final class FlushedAtOnce implements StateMachine {
        @Override
        public LogPosition durablePosition() {
            return LogPosition.NONE;
        }

        @Override
        public CompletableFuture<LogPosition> flush() {
            return CompletableFuture.completedFuture(new LogPosition(1, applied));
        }

        @Override
        public Outcome apply(LogPosition position, Bytes entry) {
            throw new AssertionError();
        }

        @Override
        public void skip(LogPosition position) {
            throw new AssertionError();
        }

        @Override
        public LogPosition install(Member source, LogPosition atLeast, SnapshotMembers members) {
            throw new AssertionError();
        }

        @Override
        public void onLeadership(Leadership leadership) {
            throw new AssertionError();
        }
    }
}
