package io.kvasir.chaos.workload;

import io.kvasir.chaos.workload.StreamClient.Received;
import java.math.BigInteger;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// A checker of at-least-once delivery. Apart from redeliveries, a consumer must receive the
/// changes of each item exactly as the stream has them.
final class Deliveries {
    static final Duration TIMEOUT = Duration.ofMinutes(2);

    private final String checker;
    private final Recorder recorder;
    private final Map<String, List<Received>> received = new LinkedHashMap<>();

    Deliveries(String checker, Recorder recorder) {
        this.checker = checker;
        this.recorder = recorder;
        recorder.compared(checker, 0, List.of());
    }

    synchronized void add(String item, BigInteger sequence) {
        List<Received> ofItem = received.computeIfAbsent(item, _ -> new ArrayList<>());
        if (ofItem.isEmpty() || ofItem.getLast().sequence().compareTo(sequence) < 0) {
            ofItem.add(new Received(sequence, 0));
        }
    }

    void violated(String reason) {
        recorder.compared(checker, 0, List.of(reason));
    }

    /// Repeats a step until the whole stream has arrived or the time is up, and compares.
    void finish(Map<String, List<Received>> stream, Duration timeout, ClientStep step)
            throws InterruptedException {
        Map<String, List<Received>> expected = new LinkedHashMap<>(stream);
        expected.replaceAll((_, changes) ->
                changes.stream().map(each -> new Received(each.sequence(), 0)).toList());
        long end = Recorder.now() + timeout.toNanos();
        while (!differences(expected).isEmpty() && Recorder.now() - end < 0) {
            step.run();
        }
        recorder.compared(
                checker,
                stream.values().stream().mapToLong(List::size).sum(),
                differences(expected));
    }

    private synchronized List<String> differences(Map<String, List<Received>> expected) {
        return StreamClient.differences("the consumer", received, expected);
    }
}
