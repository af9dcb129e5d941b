package io.kvasir.jobs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.Int32Value;
import java.io.IOException;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import org.junit.jupiter.api.Test;

class PartsTest {
    private static final List<Int32Value> TWO = List.of(Int32Value.of(0), Int32Value.of(1));

    private final Jobs jobs = new Jobs(new MemoryJobStore(), InstantSource.fixed(Instant.EPOCH));
    private final Parts<Int32Value> parts = new Parts<>(jobs, "sum-part", Int32Value.parser());
    private final Lease parent = parent();

    private Lease parent() {
        jobs.create("sum", "a", Int32Value.of(0));
        return jobs.acquire(jobs.due().getFirst()).orElseThrow();
    }

    private void runNext(JobHandler handler) {
        jobs.acquire(jobs.due().getFirst()).orElseThrow().run(handler);
    }

    @Test
    void completesWithTheStatesOfAllParts() {
        parts.advance(parent, "r", TWO);
        runNext(lease -> {
            lease.checkpoint(Int32Value.of(10));
            return JobResult.SUCCEEDED;
        });
        assertThat(parts.advance(parent, "r", TWO).isComplete()).isFalse();
        runNext(_ -> JobResult.SUCCEEDED);

        Parts.Status<Int32Value> status = parts.advance(parent, "r", TWO);
        assertThat(status.isComplete()).isTrue();
        assertThat(status.sum(Int32Value::getValue)).isEqualTo(11);
        assertThat(parts.advance(parent, "next", TWO).isComplete()).isFalse();
        assertThat(jobs.list("sum-part", "")).hasSize(2);
    }

    @Test
    void parentShowsTheErrorsOfItsParts() {
        parts.advance(parent, "r", TWO);
        runNext(_ -> {
            throw new IOException("the store is down");
        });
        assertThatThrownBy(parts.advance(parent, "r", TWO)::again)
                .hasMessageContaining("the store is down");
        runNext(_ -> JobResult.failed("corrupt"));
        assertThat(parts.advance(parent, "r", TWO).failure()).isEqualTo("corrupt");
    }

    @Test
    void partsDoNotOutliveTheirParent() {
        parts.advance(parent, "r", TWO);
        Parts.deleteOrphans(jobs, List.of("sum", "sum-part"));
        assertThat(jobs.list("sum-part", "")).hasSize(2);

        parent.run(_ -> JobResult.SUCCEEDED);
        Parts.deleteOrphans(jobs, List.of("sum", "sum-part"));
        assertThat(jobs.list("sum-part", "")).isEmpty();
        assertThat(jobs.get("sum", "a")).isPresent();
    }
}
