package io.kvasir.jobs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.Int64Value;
import io.kvasir.proto.v1.HealthProblem;
import io.kvasir.proto.v1.HealthReport.Verdict;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class JobsTest {
    private static final Duration WAIT = Duration.ofSeconds(60);

    private volatile Instant now = Instant.ofEpochSecond(1_000_000);
    private final MemoryJobStore store = new MemoryJobStore();
    private final Jobs jobs = new Jobs(store, () -> now);

    @BeforeEach
    void create() {
        assertThat(jobs.create("copy", "a", Int64Value.of(0))).isTrue();
    }

    @Test
    void resumesFromTheCheckpointAndFencesTheFormerHolder() {
        Lease first = acquire();
        first.checkpoint(Int64Value.of(7));
        assertThat(jobs.create("copy", "a", Int64Value.of(0))).isFalse();
        assertThat(jobs.acquire(job())).isEmpty();

        now = now.plus(Lease.DURATION);
        Job due = job();
        Lease second = acquire();

        assertThat(jobs.acquire(due)).isEmpty();
        assertThatThrownBy(first::caller).isInstanceOf(LeaseLostException.class);
        assertThatThrownBy(() -> first.checkpoint(Int64Value.of(8)))
                .isInstanceOf(LeaseLostException.class);
        first.run(_ -> JobResult.DELETED);
        second.run(_ -> JobResult.SUCCEEDED);
        assertThat(state()).isEqualTo(7);
        assertThat(job().status()).isEqualTo(Job.Status.SUCCEEDED);
    }

    @Test
    void jobThatKeepsFailingIsAHealthProblemUntilItMakesProgress() {
        for (int i = 0; i < FailingJobs.ATTEMPTS_MIN; i++) {
            assertThat(FailingJobs.problem(List.of(job()), Set.of("copy"))).isEmpty();
            acquire()
                    .run(_ -> {
                        throw new IOException("access denied");
                    });
            now = now.plusSeconds(40);
        }

        // It has no handler for the job, which fails on other routers.
        try (JobRunner runner = new JobRunner(jobs)) {
            runner.register("other", 1, _ -> JobResult.DELETED);
            runner.start();
            await().atMost(WAIT).until(() -> !runner.upcoming().isEmpty());
            HealthProblem vital =
                    FailingJobs.problem(runner.upcoming(), Set.of("copy")).orElseThrow();
            assertThat(vital.getReason()).isEqualTo("job copy a keeps failing: access denied");
            assertThat(vital.getVerdict()).isEqualTo(Verdict.DEGRADED);
            assertThat(
                            FailingJobs.problem(runner.upcoming(), Set.of())
                                    .map(HealthProblem::getVerdict))
                    .contains(Verdict.HEALTHY);

            acquire().checkpoint(Int64Value.of(1), 1, 2);
            await().atMost(WAIT)
                    .until(() -> FailingJobs.problem(runner.upcoming(), Set.of()).isEmpty());
        }
    }

    @Test
    void updateOverridesTheResultOfARunningHandler() {
        Lease lease = acquire();
        jobs.update("copy", "a", _ -> Int64Value.of(5));

        assertThat(jobs.due()).isEmpty();
        assertThatThrownBy(() -> lease.checkpoint(Int64Value.of(1)))
                .isInstanceOf(LeaseLostException.class);
        lease.run(_ -> JobResult.DELETED);
        assertThat(jobs.due()).hasSize(1);
        assertThat(state()).isEqualTo(5);
    }

    @Test
    void holderCannotChangeAJobThatWasCreatedAgain() {
        Lease lease = acquire();
        jobs.delete("copy", "a");
        jobs.create("copy", "a", Int64Value.of(2));

        lease.run(_ -> JobResult.failed("late"));

        assertThat(jobs.due()).hasSize(1);
    }

    @Test
    void keepsTheLeaseAfterAWriteWhoseResponseWasLost() {
        Lease lease = acquire();
        store.put(Job.revised(job().stored().toBuilder()), job().stored().getRevision());

        lease.checkpoint(Int64Value.of(3));

        assertThat(state()).isEqualTo(3);
    }

    @Test
    void backsOffAfterFailuresAndEstimatesTheTimeLeft() {
        for (long delayMillis : new long[] {500, 1000, 2000}) {
            acquire()
                    .run(_ -> {
                        throw new IOException("disk full");
                    });
            assertThat(job().error()).isEqualTo("disk full");
            now = now.plusMillis(delayMillis - 1);
            assertThat(jobs.due()).isEmpty();
            now = now.plusMillis(1);
        }
        Lease lease = acquire();
        now = now.plusSeconds(5);
        lease.checkpoint(Int64Value.of(1), 25, 100);

        assertThat(job().error()).isEmpty();
        assertThat(job().timeLeft()).contains(Duration.ofSeconds(15));
    }

    @Test
    void resumesStrandedJobsButNeitherIdleOnesNorResults() {
        jobs.create("copy", "idle", Int64Value.of(0));
        jobs.acquire(jobs.get("copy", "idle").orElseThrow())
                .orElseThrow()
                .suspend(Int64Value.of(0), "shared", SharedLease.IDLE_MAX);
        now = now.plus(Duration.ofDays(1));
        Lease stranded = acquire();
        jobs.create("result", "b", Int64Value.of(0));
        now = now.minus(Duration.ofDays(1));

        jobs.resumeAllStranded(now, job -> job.kind().equals("result"));

        assertThat(jobs.due()).map(Job::id).containsExactly("a");
        assertThatThrownBy(() -> stranded.checkpoint(Int64Value.of(1)))
                .isInstanceOf(LeaseLostException.class);
    }

    @Test
    void runnerLimitsConcurrencyAndReleasesLeasesWhenClosed() {
        jobs.create("copy", "b", Int64Value.of(0));
        jobs.create("copy", "c", Int64Value.of(0));
        AtomicInteger started = new AtomicInteger();
        try (JobRunner runner = new JobRunner(jobs)) {
            runner.register(
                    "copy",
                    2,
                    _ -> {
                        started.incrementAndGet();
                        new CountDownLatch(1).await();
                        return JobResult.SUCCEEDED;
                    });
            runner.start();
            await().atMost(WAIT).until(() -> started.get() >= 2);
            assertThat(jobs.due()).hasSize(1);
        }
        try (JobRunner runner = new JobRunner(jobs)) {
            runner.register("copy", 1, _ -> JobResult.DELETED);
            runner.start();
            await().atMost(WAIT).until(() -> jobs.list("copy", "").isEmpty());
        }
    }

    private Job job() {
        return jobs.get("copy", "a").orElseThrow();
    }

    private long state() {
        return job().state(Int64Value.parser()).getValue();
    }

    private Lease acquire() {
        return jobs.acquire(job()).orElseThrow();
    }
}
