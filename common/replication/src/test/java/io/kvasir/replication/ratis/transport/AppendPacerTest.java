package io.kvasir.replication.ratis.transport;

import static io.kvasir.replication.ratis.transport.AppendPacer.INTERVAL_NANOS;
import static io.kvasir.replication.ratis.transport.AppendPacer.LATE_NANOS_MIN;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.Test;

final class AppendPacerTest {
    private final Queue<Runnable> timers = new ArrayDeque<>();
    private long nowNanos;
    private final AppendPacer pacer = new AppendPacer(this::after, () -> nowNanos);

    private final class Group implements AppendPacer.Sender {
        private final List<Long> sentAt = new ArrayList<>();
        private final long committed;

        Group(long committed) {
            this.committed = committed;
        }

        @Override
        public long commitIndex() {
            return committed;
        }

        @Override
        public void sendNow() {
            sentAt.add(nowNanos);
        }
    }

    @Test
    void doesNotHoldRareEntries() {
        assertThat(pacer.hold(new Group(0), 1)).isFalse();
        nowNanos += INTERVAL_NANOS;

        assertThat(pacer.hold(new Group(1), 2)).isFalse();
        assertThat(timers).isEmpty();
    }

    @Test
    void sendsCommittedEntriesOfAllGroupsOncePerInterval() {
        Group one = new Group(9);
        Group other = new Group(9);
        holdAndRunTimers(one, other, one);

        assertThat(one.sentAt).containsExactly(INTERVAL_NANOS);
        assertThat(other.sentAt).containsExactly(INTERVAL_NANOS);
        assertThat(pacer.hold(one, 10)).isTrue();
    }

    @Test
    void sendsEarlyIfACommitIsLate() {
        Group late = new Group(8);
        holdAndRunTimers(new Group(9), late);

        assertThat(late.sentAt).containsExactly(2 * LATE_NANOS_MIN);
    }

    @Test
    void holdsNoLongerThanTheIntervalForADistantServer() {
        pacer.acknowledged(3 * INTERVAL_NANOS);
        Group late = new Group(8);
        holdAndRunTimers(late);

        assertThat(late.sentAt).containsExactly(INTERVAL_NANOS);
    }

    private void holdAndRunTimers(Group... groups) {
        assertThat(pacer.hold(groups[0], 8)).isFalse();
        assertThat(groups).allMatch(group -> pacer.hold(group, 9));
        while (!timers.isEmpty()) {
            timers.remove().run();
        }
    }

    private void after(long nanos, Runnable task) {
        timers.add(() -> {
            nowNanos += nanos;
            task.run();
        });
    }
}
