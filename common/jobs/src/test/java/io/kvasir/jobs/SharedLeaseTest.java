package io.kvasir.jobs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.Int64Value;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class SharedLeaseTest {
    private static final Set<String> KINDS = Set.of("copy");
    private static final Duration WAIT = Duration.ofSeconds(60);

    private volatile Instant now = Instant.ofEpochSecond(1_000_000);
    private final Jobs jobs = new Jobs(new MemoryJobStore(), () -> now);
    private final SharedLease router = new SharedLease(jobs);
    private final SharedLease other = new SharedLease(jobs);
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();

    private record Idler(Lease lease, CountDownLatch signal, Future<Boolean> result) {}

    @AfterEach
    void stop() {
        threads.shutdownNow();
    }

    @Test
    void idleJobsAreNeitherWrittenNorTakenWhileTheirRouterLives() {
        List<Idler> idlers = List.of(idle("a"), idle("b"));
        List<Job> before = jobs.list("copy", "");
        for (int i = 0; i < 100; i++) {
            now = now.plusSeconds(2);
            router.renew();
            idlers.forEach(idler -> idler.lease.renew());
            router.releaseAbandoned(router.poll(), KINDS);
            other.releaseAbandoned(other.poll(), KINDS);
        }
        assertThat(jobs.list("copy", "")).isEqualTo(before);
        assertThat(jobs.due()).isEmpty();
        assertThat(idlers).allMatch(idler -> idler.signal.getCount() == 1);
        assertThat(SharedLease.confirmed(jobs, before.getFirst())).isEqualTo(now);
    }

    @Test
    void anotherRouterTakesOverAndFencesTheFormerHolder() {
        Idler idler = idle("a");
        now = now.plusSeconds(5);
        router.renew();
        Instant lastSeen = now;
        now = now.plus(Lease.DURATION);
        assertThat(SharedLease.confirmed(jobs, idler.lease.job())).isEqualTo(lastSeen);

        assertThat(other.releaseAbandoned(other.poll(), KINDS)).isTrue();
        assertThat(other.releaseAbandoned(other.poll(), KINDS)).isFalse();

        assertThat(jobs.due()).hasSize(1);
        Job taken = jobs.acquire(jobs.due().getFirst()).orElseThrow().job();
        assertThat(taken.state(Int64Value.parser()).getValue()).isEqualTo(7);
        assertThat(taken.updated()).isEqualTo(lastSeen);
        assertThatThrownBy(() -> idler.lease.checkpoint(Int64Value.of(8)))
                .isInstanceOf(LeaseLostException.class);
        assertLost(idler);
    }

    @Test
    void aJobWhoseReleaseFailedBecomesDueAlthoughItsRouterLives() {
        router.ended(idle("a").lease);
        router.releaseAbandoned(router.poll(), KINDS);
        assertThat(jobs.due()).extracting(Job::id).containsExactly("a");
    }

    @Test
    void aFastClockNeitherTakesOtherKindsNorPostponesJobs() {
        idle("a");
        SharedLease fast =
                new SharedLease(new Jobs(jobs.store(), () -> now.plus(Duration.ofDays(1))));
        var before = jobs.upcoming();
        fast.releaseAbandoned(fast.poll(), Set.of());
        assertThat(jobs.upcoming()).isEqualTo(before);

        fast.releaseAbandoned(fast.poll(), KINDS);
        now = now.plus(Lease.DURATION);
        assertThat(jobs.due()).extracting(Job::id).contains("a");
    }

    @Test
    void updateAndDeletionStopAnIdleHandler() {
        List<Idler> idlers = List.of(idle("a"), idle("b"));
        jobs.update("copy", "a", _ -> Int64Value.of(1));
        jobs.delete("copy", "b");
        idlers.forEach(this::assertLost);
    }

    @Test
    void aWokenJobHasItsOwnLeaseAgainAndWakesThoseThatDependOnIt() throws Exception {
        Idler link = idle("a");
        Idler coordinator = idle("b", link.lease.job().key());
        link.signal.countDown();
        assertThat(link.result.get()).isFalse();
        link.lease.renew();

        assertThat(link.lease.job().isDueAt(now.plus(Lease.DURATION))).isTrue();
        awaitEnd(coordinator);
        assertThat(coordinator.result.get()).isFalse();
    }

    private Idler idle(String id, Job.Key... others) {
        jobs.create("copy", id, Int64Value.of(0));
        Lease lease = jobs.acquire(jobs.get("copy", id).orElseThrow()).orElseThrow();
        var until = new SharedLease.Until(new CountDownLatch(1), () -> false, List.of(others));
        Future<Boolean> result =
                threads.submit(
                        () -> router.idle(lease, Int64Value.of(7), SharedLease.IDLE_MAX, until));
        await().atMost(WAIT).until(() -> lease.job().isIdle());
        return new Idler(lease, until.signal(), result);
    }

    private void awaitEnd(Idler idler) {
        await().atMost(WAIT)
                .until(() -> {
                    router.poll();
                    return idler.result.isDone();
                });
    }

    private void assertLost(Idler idler) {
        awaitEnd(idler);
        assertThat(idler.result.exceptionNow()).isInstanceOf(LeaseLostException.class);
    }
}
