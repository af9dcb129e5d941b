package io.kvasir.replication.progress;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.model.cluster.DiskPressure;
import io.kvasir.replication.SnapshotProgress;
import io.kvasir.replication.progress.Progress.Observation;
import io.kvasir.replication.progress.Progress.State;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/// Properties of [Progress] and [LogHolds] in a model of two voters and a third replica. One step
/// is one second.
final class ProgressTest {
    private static final int STALL = 90;
    private static final int RETAINED = 10_000;
    private static final int ENTRY_BYTES = 4096;

    private static final class Voter {
        final LogHolds holds = new LogHolds();
        long first;
    }

    private static final class Group {
        final SplittableRandom random;
        final int writes;
        Voter leader = new Voter();
        Voter other = new Voter();
        long now;
        long commit = 100_000;
        Progress progress = Progress.INITIAL;
        boolean affordable = true;
        boolean needed;

        /// The steps until the leader has an appender for the follower again.
        int detached;

        long match = -1;
        int entriesPerStep;
        int copySteps;
        boolean copyStalls;
        int copyFailsAt = Integer.MAX_VALUE;
        int copies;
        SnapshotProgress snapshot;
        DiskPressure disk = DiskPressure.NONE;
        long freeBytes;

        Group(long seed) {
            random = new SplittableRandom(seed);
            now = random.nextLong();
            writes = random.nextInt(200, 900);
            entriesPerStep = writes + random.nextInt(100, 5000);
            copySteps = random.nextInt(100, 5000);
            purge();
        }

        void run(int steps) {
            for (int i = 0; i < steps; i++) {
                step();
            }
        }

        void step() {
            now++;
            commit += needed ? 0 : writes;
            copy();
            if (detached > 0) {
                detached--;
            } else {
                lead();
            }
            other.holds.follow(leader.holds.oldest(now));
            purge();
        }

        private void copy() {
            if (snapshot == null || copyStalls) {
                return;
            }
            if (!snapshot.hasBegun()) {
                // A transfer that begins unseen relies on the normal retention.
                if (detached == 0) {
                    snapshot = new SnapshotProgress(commit, 1);
                    copies++;
                }
            } else if (snapshot.bytes() >= copyFailsAt) {
                snapshot = SnapshotProgress.WAITING;
            } else if (snapshot.bytes() < copySteps) {
                snapshot = new SnapshotProgress(snapshot.index(), snapshot.bytes() + 1);
            } else {
                match = snapshot.index();
                snapshot = null;
            }
        }

        private void lead() {
            Observation seen =
                    new Observation(
                            leader.first,
                            commit,
                            match,
                            match >= leader.first,
                            true,
                            needed,
                            bytes -> (commit - match) * ENTRY_BYTES > bytes,
                            new FollowerReport(disk, freeBytes, snapshot));
            progress = progress.next(seen, now, STALL);
            leader.holds.update("follower", progress);
            if (progress.notifies(seen) && snapshot == null) {
                snapshot = SnapshotProgress.WAITING;
            }
            if (progress.sendsEntries()) {
                if (!seen.logReaches() || snapshot != null) {
                    throw new AssertionError("sends entries that cannot be accepted: " + seen);
                }
                long sent = Math.min(entriesPerStep, commit - match);
                match += sent;
                freeBytes -= sent * ENTRY_BYTES;
            }
        }

        private void purge() {
            for (Voter voter : List.of(leader, other)) {
                Hold hold = voter.holds.oldestFrom(voter.first, now);
                long last = LogHolds.purgeable(hold, commit - RETAINED, 0, affordable);
                voter.first = Math.max(voter.first, last + 1);
            }
        }

        /// The appender ends, as after an aborted membership change or an election.
        void interrupt(boolean elects) {
            if (elects) {
                Voter former = leader;
                leader = other;
                other = former;
            }
            progress = leader.holds.resumed("follower");
            detached = random.nextInt(STALL / 2);
        }

        long longestLog() {
            return commit + 1 - Math.min(leader.first, other.first);
        }
    }

    private static void eachSeed(Consumer<Group> test) {
        for (long seed = 0; seed < 100; seed++) {
            try {
                test.accept(new Group(seed));
            } catch (AssertionError e) {
                throw new AssertionError("failed with seed " + seed, e);
            }
        }
    }

    @Test
    void oneCopyOfAnyLengthSufficesThroughElectionsAndAborts() {
        eachSeed(group -> {
            for (int i = 0; i < 1000 && group.progress.state() != State.REPLICATE; i++) {
                group.interrupt(group.random.nextBoolean());
                group.run(group.random.nextInt(STALL, 1000));
            }
            group.run(STALL);

            assertThat(group.match).isEqualTo(group.commit);
            assertThat(group.copies).isEqualTo(1);
            assertThat(group.longestLog()).isEqualTo(RETAINED);
        });
    }

    @Test
    void copySurvivesABriefLackOfSpaceAndABurstOfWrites() {
        eachSeed(group -> {
            group.run(group.copySteps);
            group.disk = DiskPressure.LOW;
            group.run(10);
            group.disk = DiskPressure.NONE;
            group.step();
            group.commit += 1_000_000;
            group.run(100_000);

            assertThat(group.match).isEqualTo(group.commit);
            assertThat(group.copies).isEqualTo(1);
        });
    }

    @Test
    void stalledCopyLosesItsHoldAlsoIfItIsAddedAgain() {
        eachSeed(group -> {
            group.run(group.random.nextInt(60, group.copySteps));
            assertThat(group.longestLog()).isGreaterThan(RETAINED);
            group.copyStalls = true;
            group.interrupt(false);
            group.run(STALL);

            assertThat(group.longestLog()).isEqualTo(RETAINED);
        });
    }

    @Test
    void failingCopiesHoldOnlyWhatTheCurrentOneNeeds() {
        eachSeed(group -> {
            group.copyFailsAt = group.random.nextInt(1, 100);
            group.run(group.random.nextInt(1000, 2000));

            assertThat(group.longestLog())
                    .isLessThanOrEqualTo(RETAINED + (long) group.copyFailsAt * group.writes);
        });
    }

    @Test
    void followerThatFallsFurtherBehindLosesItsHold() {
        eachSeed(group -> {
            group.entriesPerStep = group.random.nextInt(group.writes);
            group.run(group.copySteps + STALL + 3);

            assertThat(group.longestLog()).isEqualTo(RETAINED);
        });
    }

    @Test
    void noFollowerHoldsLogThatIsUnaffordable() {
        eachSeed(group -> {
            for (int i = 0; i < 50; i++) {
                group.affordable = group.random.nextBoolean();
                group.copyStalls = group.random.nextInt(4) == 0;
                group.disk = group.random.nextBoolean() ? DiskPressure.LOW : DiskPressure.NONE;
                group.interrupt(group.random.nextBoolean());
                group.run(group.random.nextInt(1, 200));

                assertThat(group.affordable || group.longestLog() == RETAINED).isTrue();
            }
        });
    }

    @Test
    void lowDiskGetsEntriesOnlyIfTheQuorumNeedsThemAndTheyFit() {
        eachSeed(group -> {
            long before = group.commit;
            group.match = before;
            group.disk = DiskPressure.LOW;
            group.freeBytes = 200 << 20;
            group.run(group.random.nextInt(2, RETAINED / group.writes));
            assertThat(group.progress.state()).isEqualTo(State.PAUSED);

            long lacking = (group.commit - before) * ENTRY_BYTES;
            group.needed = true;
            group.freeBytes = group.random.nextLong(lacking);
            group.run(100);
            assertThat(group.match).isEqualTo(before);

            group.freeBytes = 2 * lacking;
            group.run(100);
            assertThat(group.match).isEqualTo(group.commit);
        });
    }
}
