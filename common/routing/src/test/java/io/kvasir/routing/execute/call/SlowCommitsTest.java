package io.kvasir.routing.execute.call;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.model.partition.PartitionId;
import io.kvasir.proto.internal.v1.WriteRequest;
import io.kvasir.proto.internal.v1.WriteResponse;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class SlowCommitsTest {
    private static final PartitionId PARTITION = new PartitionId(1);

    private long nanos;
    private final SlowCommits slow = new SlowCommits(() -> nanos);

    @Test
    void slowCommitCountsUntilAFastOneAndNotUntilARejection() {
        assertThat(doublingsAfter(600, false, 7)).isEqualTo(1);
        assertThat(doublingsAfter(1, false, 0)).isEqualTo(1);
        assertThat(doublingsAfter(1, false, 8)).isZero();
    }

    @Test
    void waitForALockIsNoSlowCommit() {
        assertThat(doublingsAfter(600, true, 7)).isZero();
        assertThat(doublingsAfter(2_000, true, 8)).isEqualTo(2);
    }

    @Test
    void forgetsAnOldCommit() {
        assertThat(doublingsAfter(600, false, 7)).isEqualTo(1);
        nanos += Duration.ofSeconds(11).toNanos();
        assertThat(slow.doublings(PARTITION, AttemptTimeouts.DEFAULT.write())).isZero();
    }

    private int doublingsAfter(long millis, boolean waits, long appliedIndex) {
        slow.observe(
                PARTITION,
                WriteRequest.newBuilder().setWaits(waits).build(),
                WriteResponse.newBuilder().setAppliedIndex(appliedIndex).build(),
                Duration.ofMillis(millis).toNanos());
        return slow.doublings(PARTITION, AttemptTimeouts.DEFAULT.write());
    }
}
