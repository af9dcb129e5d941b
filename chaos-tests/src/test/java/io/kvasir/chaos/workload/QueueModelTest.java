package io.kvasir.chaos.workload;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class QueueModelTest {
    private final QueueModel model = new QueueModel();

    QueueModelTest() {
        model.acknowledge(1, false, 10);
        model.acknowledge(2, true, 10);
        model.acknowledge(3, true, 10);
    }

    @Test
    void findsHiddenAndDeletedItems() {
        assertThat(model.differences(List.of(2L), false, false, 20)).isEmpty();
        assertThat(model.differences(List.of(3L), false, false, 20)).containsExactly("omits 2");
        assertThat(model.differences(List.of(2L), true, false, 20)).containsExactly("omits 3");
        assertThat(model.differences(List.of(), false, true, 20)).hasSize(2);
        assertThat(model.differences(List.of(1L), false, false, 20))
                .containsExactly("has the deleted 1");
    }

    @Test
    void toleratesConcurrentAndUnknownWrites() {
        assertThat(model.differences(List.of(1L), false, true, 5)).isEmpty();
        model.begin(2);
        assertThat(model.differences(List.of(3L), false, true, 20)).isEmpty();
        model.markUnknown(2);
        model.acknowledge(2, true, 15);
        assertThat(model.differences(List.of(3L), false, true, 20)).isEmpty();
    }
}
