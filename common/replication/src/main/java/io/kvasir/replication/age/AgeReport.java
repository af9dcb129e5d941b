package io.kvasir.replication.age;

import io.kvasir.model.partition.ReplicaId;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The message of an [AgeLedger]. It is text, because it travels in gRPC headers.
///
/// @param isReverted the sender knows that its disk went back
/// @param latest the sender's highest age toward a member of its groups
/// @param pairs one for each server that may receive the report
record AgeReport(ReplicaId from, boolean isReverted, long latest, List<Pair> pairs) {
    /// @param age the sender's age toward `peer`
    /// @param seen the highest age that `peer` has announced to the sender
    record Pair(ReplicaId peer, long age, long seen) {}

    Optional<Pair> about(ReplicaId peer) {
        return pairs.stream().filter(each -> each.peer().equals(peer)).findAny();
    }

    private String line() {
        return Stream.concat(
                        Stream.of(from + "/" + isReverted + "/" + latest),
                        pairs.stream()
                                .map(each -> each.peer() + "/" + each.age() + "/" + each.seen()))
                .collect(Collectors.joining(" "));
    }

    /// @param reports the sender's own, and then those of its previous storage id
    static String text(Stream<AgeReport> reports) {
        return reports.map(AgeReport::line).collect(Collectors.joining(";"));
    }

    /// @return empty if the text is malformed
    static List<AgeReport> parse(String text) {
        try {
            return Stream.of(text.split(";", -1)).map(AgeReport::parseLine).toList();
        } catch (IllegalArgumentException | IndexOutOfBoundsException _) {
            return List.of();
        }
    }

    private static AgeReport parseLine(String line) {
        List<String[]> words =
                Stream.of(line.split(" ", -1)).map(each -> each.split("/", -1)).toList();
        String[] head = words.getFirst();
        return new AgeReport(
                ReplicaId.parse(head[0]),
                Boolean.parseBoolean(head[1]),
                Long.parseLong(head[2]),
                words.stream().skip(1).map(AgeReport::pair).toList());
    }

    private static Pair pair(String[] fields) {
        return new Pair(
                ReplicaId.parse(fields[0]), Long.parseLong(fields[1]), Long.parseLong(fields[2]));
    }
}
