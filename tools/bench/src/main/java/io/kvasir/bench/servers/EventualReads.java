package io.kvasir.bench.servers;

import io.kvasir.launcher.ServerProcess;
import java.util.Collection;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// The numbers of eventually consistent reads that the machines of a cluster have served.
///
/// @param counts one for each machine; empty if they were not counted
public record EventualReads(List<Long> counts) {
    public static final EventualReads NONE = new EventualReads(List.of());

    public EventualReads {
        counts = List.copyOf(counts);
    }

    /// Reads the machines' metrics, which takes their CPU time: call it outside a measurement.
    static EventualReads servedBy(Collection<ServerProcess> machines) {
        List<String> labels = List.of("operation=\"read_eventual\"", "outcome=\"ok\"");
        return new EventualReads(
                machines.stream()
                        .map(each -> each.count("kvasir_storage_requests_seconds_count", labels))
                        .toList());
    }

    public EventualReads since(EventualReads earlier) {
        return plus(new EventualReads(earlier.counts.stream().map(count -> -count).toList()));
    }

    /// Adds the counts of the same machines.
    public EventualReads plus(EventualReads other) {
        return new EventualReads(
                IntStream.range(0, counts.size())
                        .mapToObj(i -> counts.get(i) + other.counts.get(i))
                        .toList());
    }

    /// The counts, or none if no machine served a read.
    public List<Long> countsIfAny() {
        return total() == 0 ? List.of() : counts;
    }

    /// Each machine's share, such as `50/25/25%`; empty if no machine served a read.
    public String shares() {
        long total = total();
        return total == 0
                ? ""
                : counts.stream()
                        .map(count -> Long.toString(Math.round(100.0 * count / total)))
                        .collect(Collectors.joining("/", "", "%"));
    }

    private long total() {
        return counts.stream().mapToLong(Long::longValue).sum();
    }
}
