package io.kvasir.model.batch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class BatchScopeTest {
    private final List<String> ran = new ArrayList<>();

    @Test
    void runsDeferredWorkWhenTheScopeExits() {
        BatchScope.run(() -> {
            respond("a");
            BatchScope.run(() -> respond("b"));
            respond("c");
        });
        assertThat(ran).containsExactly("a", "b", "c", "after a", "after b", "after c");
    }

    @Test
    void workDeferredByDeferredWorkRunsLast() {
        BatchScope.run(() -> {
            BatchScope.defer(() -> respond("a"));
            BatchScope.defer(() -> respond("b"));
        });
        assertThat(ran).containsExactly("a", "b", "after a", "after b");
    }

    @Test
    void runsWorkImmediatelyOutsideAScope() {
        respond("a");
        respond("b");
        assertThat(ran).containsExactly("a", "after a", "b", "after b");
    }

    @Test
    void runsDeferredWorkEvenIfTheScopeThrows() {
        assertThatThrownBy(() ->
                        BatchScope.run(() -> {
                            respond("a");
                            throw new IllegalStateException("fault");
                        }))
                .hasMessage("fault");
        respond("b");
        assertThat(ran).containsExactly("a", "after a", "b", "after b");
    }

    @Test
    void failingDeferredTaskDoesNotBlockOthers() {
        assertThatThrownBy(() ->
                        BatchScope.run(() -> {
                            BatchScope.defer(() -> {
                                throw new IllegalStateException("fault");
                            });
                            respond("a");
                        }))
                .hasMessage("fault");
        assertThat(ran).containsExactly("a", "after a");
    }

    private void respond(String name) {
        ran.add(name);
        BatchScope.defer(() -> ran.add("after " + name));
    }
}
