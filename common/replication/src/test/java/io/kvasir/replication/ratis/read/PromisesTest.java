package io.kvasir.replication.ratis.read;

import static org.assertj.core.api.Assertions.assertThat;

import org.apache.ratis.protocol.RaftGroupId;
import org.junit.jupiter.api.Test;

final class PromisesTest {
    private static final RaftGroupId GROUP = RaftGroupId.randomId();

    private long now = -5;
    private final Promises promises = new Promises(false, () -> now);

    @Test
    void outlastsALeaseOnAClockThatIsATenthSlower() {
        assertThat(promises.holds(GROUP)).isFalse();
        assertThat(promises.grant(GROUP, 3, 1, () -> 3)).isEqualTo(3);
        assertThat(promises.holds(RaftGroupId.randomId())).isFalse();

        now += (long) (ReadLease.NANOS / 0.9);
        promises.removeExpired();
        assertThat(promises.holds(GROUP)).isTrue();
        now += ReadLease.NANOS / 10;
        assertThat(promises.holds(GROUP)).isFalse();
    }

    @Test
    void promisesNothingToAFormerLeader() {
        assertThat(promises.grant(GROUP, 3, 1, () -> 4)).isEqualTo(4);
        assertThat(promises.holds(GROUP)).isFalse();
    }

    @Test
    void lateMessagesEndNoLaterPromise() {
        promises.grant(GROUP, 5, 2, () -> 3);
        promises.grant(GROUP, 3, 9, () -> 3);
        promises.release(GROUP, 3, 9);
        promises.release(GROUP, 5, 1);
        assertThat(promises.holds(GROUP)).isTrue();

        promises.release(GROUP, 5, 2);
        assertThat(promises.holds(GROUP)).isFalse();
    }

    @Test
    void doesNotWaitForTheLeasesOfTheNewLeader() {
        Promises renewed = new Promises(false, () -> now += Promises.NANOS / 20);
        renewed.grant(GROUP, 3, 1, () -> 3);
        long begun = now;
        now += 100 * Promises.NANOS;
        // It stands for a promise that is renewed again and again.
        renewed.grant(GROUP, 4, 1, () -> 4);
        now = begun;

        renewed.await(GROUP);

        assertThat(now - begun).isBetween(Promises.NANOS, 2 * Promises.NANOS);
    }

    @Test
    void aRestartedServerAssumesThatItHasJustPromised() {
        Promises restarted = new Promises(true, () -> now);
        restarted.release(GROUP, 5, 2);
        now += Promises.NANOS - 1;
        assertThat(restarted.holds(GROUP)).isTrue();
        now++;
        assertThat(restarted.holds(GROUP)).isFalse();
    }
}
