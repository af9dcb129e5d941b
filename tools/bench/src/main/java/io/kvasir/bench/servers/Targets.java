package io.kvasir.bench.servers;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.function.Function;

/// The registry of targets by name. Kvasir's targets are different APIs of one cluster; the suffix
/// `@NAME` selects the cluster of that variant.
public final class Targets {
    private final SequencedMap<String, Function<KvasirServers, Target>> kvasirTargets =
            new LinkedHashMap<>();
    private final SequencedMap<String, OtherStore> others = new LinkedHashMap<>();
    private final Map<String, KvasirServers> clusters = new HashMap<>();

    private interface OtherStore {
        /// @param tls whether Kvasir has TLS in this run
        Target create(boolean tls);
    }

    public Targets(Site site, List<Variant> variants) {
        this(site, cluster(site, Variant.PLAIN));
        variants.forEach(variant -> clusters.put(variant.name(), cluster(site, variant)));
    }

    /// @param kvasir the cluster shared by Kvasir's targets
    public Targets(Site site, KvasirServers kvasir) {
        clusters.put("", kvasir);
        kvasirTargets.put("kvasir-direct", servers -> KvasirTarget.direct(servers, site.tokens()));
        kvasirTargets.put("kvasir-router", servers -> KvasirTarget.router(servers, site.tokens()));
        kvasirTargets.put("kvasir-router-no-tokens", KvasirTarget::routerWithoutTokens);
        kvasirTargets.put("kvasir-dynamodb", DynamoDbTarget::sdk);
        kvasirTargets.put("kvasir-dynamodb-http", DynamoDbTarget::http);
        kvasirTargets.put("kvasir-dynamodb-http2", DynamoDbTarget::http2);
        others.put("etcd", _ -> new EtcdTarget(site));
        others.put("cassandra", _ -> new CassandraTarget(site));
        others.put("postgresql", tls -> new PostgresTarget(site, tls));
        others.put("mongodb", _ -> new MongoDbTarget(site));
        others.put("grpc-echo", _ -> new EchoTarget(site));
    }

    private static KvasirServers cluster(Site site, Variant variant) {
        Path directory = site.directory().resolve(variant.of("kvasir"));
        return new KvasirServers(directory, site.ports(), variant);
    }

    /// @throws IllegalArgumentException if a name is unknown; the message lists the valid names
    public List<Target> of(List<String> names) {
        List<KvasirServers> used =
                names.stream()
                        .filter(name -> !others.containsKey(name))
                        .flatMap(name -> kvasir(name).cluster().stream())
                        .toList();
        // A run that compares Kvasir with and without TLS leaves the other stores as they are.
        boolean tls =
                used.isEmpty()
                        ? Objects.requireNonNull(clusters.get("")).variant().tls()
                        : used.stream().allMatch(servers -> servers.variant().tls());
        List<Target> chosen = new ArrayList<>();
        for (String name : names) {
            OtherStore other = others.get(name);
            chosen.add(other == null ? kvasir(name) : other.create(tls));
        }
        return chosen;
    }

    private Target kvasir(String name) {
        int at = name.indexOf('@');
        var factory = kvasirTargets.get(at < 0 ? name : name.substring(0, at));
        if (factory == null) {
            throw new IllegalArgumentException(
                    "unknown target '"
                            + name
                            + "'; valid targets: "
                            + String.join(", ", kvasirTargets.keySet())
                            + ", "
                            + String.join(", ", others.keySet()));
        }
        KvasirServers servers = clusters.get(at < 0 ? "" : name.substring(at + 1));
        if (servers == null) {
            throw new IllegalArgumentException(
                    "target " + name + " names an unknown variant; define it with --variant");
        }
        return factory.apply(servers);
    }
}
