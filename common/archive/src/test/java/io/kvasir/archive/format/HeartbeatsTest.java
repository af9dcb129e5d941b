package io.kvasir.archive.format;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.archive.format.Heartbeats.Beat;
import io.kvasir.archive.store.MemoryObjectStore;
import io.kvasir.testkit.Seeds;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Test;

class HeartbeatsTest {
    private static final int CHECK_SECONDS = 30;
    private static final int HOUR_SECONDS = 3600;

    private ArchiveMarks marks = empty();

    private static ArchiveMarks empty() {
        return new ArchiveMarks(new BackupStore(new MemoryObjectStore(), ArchiveKeys.NONE), 7);
    }

    /// Returns whether the router wrote.
    private boolean check(String router, long second, boolean hasLeader) {
        Beat beat = new Beat(router, 1000 * second, hasLeader);
        boolean isDue = Heartbeats.isDue(marks.list(), beat);
        if (isDue) {
            new Heartbeats(marks).write(marks.list(), beat);
        }
        return isDue;
    }

    private List<String> writers() {
        return Heartbeats.in(marks.list()).stream().map(Beat::writer).toList();
    }

    @Test
    void anyNumberOfRoutersWritesRarelyAndLeavesNoLongGapWhenSomeStop() {
        Seeds.each(
                10,
                seed -> {
                    RandomGenerator random = seed.random("routers");
                    marks = empty();
                    int[] phases = random.ints(random.nextInt(1, 50), 0, CHECK_SECONDS).toArray();
                    int[] stops = random.ints(phases.length, 0, HOUR_SECONDS).toArray();
                    stops[0] = HOUR_SECONDS;
                    List<Integer> writes = new ArrayList<>();
                    for (int second = 0; second < HOUR_SECONDS; second++) {
                        for (int i = 0; i < phases.length; i++) {
                            if (second % CHECK_SECONDS == phases[i]
                                    && second < stops[i]
                                    && check("router-" + i, second, true)) {
                                writes.add(second);
                            }
                        }
                    }
                    assertThat(writes).hasSizeBetween(HOUR_SECONDS / 50, HOUR_SECONDS / 20);
                    for (int i = 1; i < writes.size(); i++) {
                        assertThat(writes.get(i) - writes.get(i - 1)).isLessThanOrEqualTo(50);
                    }
                    assertThat(writers()).hasSizeBetween(1, 16);
                });
    }

    @Test
    void neitherSideOfAPartitionHidesTheOther() {
        assertThat(check("cut-off", 0, false)).isTrue();
        assertThat(check("serving", 1, true)).isTrue();
        assertThat(check("cut-off", 2, false)).isTrue();

        assertThat(writers()).containsExactly("serving", "cut-off");
    }

    @Test
    void onlyARouterWithALeaderDeletesTheOldHeartbeatsOfOthers() {
        check("successor", 0, true);

        check("outdated", HOUR_SECONDS, false);
        assertThat(writers()).containsExactly("successor", "outdated");

        check("other", HOUR_SECONDS + 1, true);
        assertThat(writers()).containsExactly("outdated", "other");
    }

    @Test
    void aHeartbeatFromTheFutureSilencesNoRouter() {
        check("fast clock", HOUR_SECONDS, true);

        assertThat(writers()).containsExactly("fast_clock");
        assertThat(check("right", 0, true)).isTrue();
    }
}
