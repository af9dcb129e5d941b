package io.kvasir.chaos.workload;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.chaos.workload.StreamClient.Received;
import java.math.BigInteger;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DeliveriesTest {
    @ParameterizedTest
    @CsvSource({
        "each once, a1 b2 a3 a4, true",
        "a redelivery, a1 a3 b2 a1 a3 a4, true",
        "a lost change, a1 b2 a4, false",
        "a lost last change, a1 b2 a3, false",
        "a lost item, a1 a3 a4, false",
        "a change that overtook another, a1 b2 a4 a3 a4, false",
        "a change that is not in the stream, a1 b2 a3 a4 c5, false"
    })
    void acceptsOnlyEveryChangeInOrder(String name, String delivered, boolean holds)
            throws InterruptedException {
        Recorder recorder = new Recorder();
        Deliveries deliveries = new Deliveries("triggers", recorder);
        Stream.of(delivered.split(" "))
                .forEach(each ->
                        deliveries.add(each.substring(0, 1), new BigInteger(each.substring(1))));

        deliveries.finish(Map.of("a", changes(1, 3, 4), "b", changes(2)), Duration.ZERO, () -> {});

        assertThat(recorder.compared().get("triggers").wrong().isEmpty()).as(name).isEqualTo(holds);
    }

    private static List<Received> changes(Integer... sequences) {
        return Stream.of(sequences).map(each -> new Received(BigInteger.valueOf(each), 7)).toList();
    }
}
