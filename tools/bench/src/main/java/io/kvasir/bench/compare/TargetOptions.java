package io.kvasir.bench.compare;

import io.kvasir.bench.servers.Site;
import io.kvasir.bench.servers.Target;
import io.kvasir.bench.servers.Targets;
import io.kvasir.bench.servers.Variant;
import io.kvasir.model.error.InvalidArgumentException;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import picocli.CommandLine.Option;

/// The options that define the Kvasir clusters of a comparison.
public final class TargetOptions {
    static final String NAMES =
            "kvasir-direct, kvasir-router, kvasir-router-no-tokens,"
                    + " kvasir-dynamodb (AWS SDK), kvasir-dynamodb-http (plain"
                    + " HTTP/1.1), kvasir-dynamodb-http2, etcd, cassandra, postgresql, mongodb,"
                    + " grpc-echo. Append @NAME to a Kvasir target to select a variant.";

    @Option(
            names = "--variant",
            paramLabel = "NAME=CHANGES",
            description =
                    "An additional Kvasir cluster with other JVM options or node"
                            + " settings (\"zgc=-XX:+UseZGC item-cache=0\"), with TLS on all"
                            + " ports (\"secure=tls\"), with TLS and a user (\"signed=users\"), on"
                            + " machines (\"start=machines\"), or from another"
                            + " distribution (\"old=build=DIR\"); may be repeated.")
    private Map<String, String> variants = Map.of();

    @Option(
            names = "--machines",
            description =
                    "Make each Kvasir cluster three machines of `kvasir start`, with TLS, signed"
                            + " requests and production settings. Clients call all three, and"
                            + " PostgreSQL gets TLS too.")
    private boolean machines;

    @Option(
            names = "--partitions",
            split = ",",
            paramLabel = "N",
            defaultValue = "1",
            description =
                    "Number of partitions to split Kvasir's items into before measuring"
                            + " (default: 1). An ascending list splits the same cluster further"
                            + " for each value; other stores are measured once.")
    private List<Integer> partitions = List.of();

    /// @throws InvalidArgumentException unless they are positive and ascending
    List<Integer> partitions() {
        if (partitions.isEmpty() || partitions.getFirst() < 1) {
            throw new InvalidArgumentException(
                    "partitions is "
                            + (partitions.isEmpty() ? "empty" : partitions.getFirst())
                            + "; there must be at least 1");
        }
        GrowthCommand.requireGrowth("partitions", 0, partitions);
        return partitions;
    }

    /// @param common the changes that every variant gets
    List<Target> targets(List<String> names, Site site, UnaryOperator<Variant> common) {
        try {
            Stream<Variant> named =
                    variants.entrySet().stream()
                            .map(variant -> Variant.of(variant.getKey(), variant.getValue()));
            List<Variant> all =
                    Stream.concat(Stream.of(Variant.PLAIN), named)
                            .map(variant -> machines ? variant.onMachines() : variant)
                            .map(common)
                            .toList();
            return new Targets(site, all).of(names);
        } catch (IllegalArgumentException e) {
            throw new InvalidArgumentException(String.valueOf(e.getMessage()));
        }
    }
}
