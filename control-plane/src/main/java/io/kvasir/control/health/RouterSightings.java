package io.kvasir.control.health;

import io.kvasir.proto.HealthReports;
import io.kvasir.proto.internal.v1.RouterSighting;
import io.kvasir.proto.internal.v1.SelfCheck;
import io.kvasir.proto.v1.HealthProblem;
import io.kvasir.proto.v1.ServerInfo;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// A control plane's record of its last contact with each router, which is called a *sighting*. The
/// leader combines the sightings of all control planes. One control plane alone could be wrong:
/// after a restart it does not know of a router that has crashed, and while it is cut off it takes
/// running routers for crashed.
public final class RouterSightings {
    /// A router that has not reported for this long counts as down.
    public static final Duration SILENCE_MAX = Duration.ofSeconds(10);

    /// How long a silent router is remembered. It must be forgotten eventually, because a pod that
    /// was killed never returns.
    static final Duration RETENTION = Duration.ofHours(1);

    static final int ROUTERS_MAX = 1_000;

    private record Key(String id, String address) {
        /// Whether both keys may belong to the same router. Many routers can have the default id
        /// `router`, so with that id the host must match too.
        boolean mayBe(Key other) {
            return id.equals(other.id) && (!id.equals("router") || host().equals(other.host()));
        }

        private String host() {
            return address.substring(0, address.lastIndexOf(':') + 1);
        }
    }

    private record Contact(long atNanos, boolean expected) {}

    /// Oldest first.
    private final SequencedMap<Key, Contact> contacts = new LinkedHashMap<>();

    /// @param expected whether silence from now on means that the router is down
    public synchronized void record(ServerInfo router, boolean expected, long nowNanos) {
        Key key = new Key(router.getId(), router.getGrpcAddress());
        if (!contacts.containsKey(key)) {
            // A new router may be a known one that has restarted at another address, so stop
            // expecting that one. If it is in fact another router with the same id, its next report
            // makes it expected again.
            contacts.entrySet().stream()
                    .filter(each -> each.getKey().mayBe(key) && each.getValue().expected)
                    .map(Map.Entry::getKey)
                    .findFirst()
                    .ifPresent(former -> contacts.putLast(former, new Contact(nowNanos, false)));
        }
        contacts.putLast(key, new Contact(nowNanos, expected));
        if (contacts.size() > ROUTERS_MAX) {
            contacts.pollFirstEntry();
        }
    }

    public synchronized List<RouterSighting> list(long nowNanos) {
        contacts.values().removeIf(each -> nowNanos - each.atNanos > RETENTION.toNanos());
        return contacts.entrySet().stream()
                .map(each ->
                        RouterSighting.newBuilder()
                                .setId(each.getKey().id)
                                .setAddress(each.getKey().address)
                                .setAgeMs(
                                        Duration.ofNanos(nowNanos - each.getValue().atNanos)
                                                .toMillis())
                                .setExpected(each.getValue().expected)
                                .build())
                .toList();
    }

    /// The routers that have not stopped cleanly, by name.
    ///
    /// @param sightings those of all control planes
    static Map<String, RouterSighting> expected(Stream<RouterSighting> sightings) {
        Map<String, RouterSighting> latest =
                sightings.collect(
                        Collectors.toMap(
                                each -> CheckedServer.routerName(each.getId(), each.getAddress()),
                                each -> each,
                                (one, other) -> rank(one) <= rank(other) ? one : other,
                                TreeMap::new));
        latest.values().removeIf(each -> !each.getExpected());
        return latest;
    }

    /// Returns the routers that are missing from a list of servers, although a control plane in
    /// that list has seen them and they have not stopped cleanly.
    public static List<CheckedServer> missingFrom(List<CheckedServer> servers) {
        Map<String, RouterSighting> missing =
                expected(servers.stream().flatMap(each -> each.check().getRoutersList().stream()));
        servers.stream()
                .filter(CheckedServer::isRouter)
                .map(CheckedServer::server)
                .forEach(each ->
                        missing.remove(
                                CheckedServer.routerName(each.getId(), each.getGrpcAddress())));
        return missing.values().stream()
                .map(each ->
                        ServerInfo.newBuilder()
                                .setRole("router")
                                .setId(each.getId())
                                .setGrpcAddress(each.getAddress())
                                .setAlive(each.getAgeMs() < SILENCE_MAX.toMillis())
                                .build())
                .map(router -> new CheckedServer(router, SelfCheck.getDefaultInstance()))
                .toList();
    }

    static Optional<HealthProblem> problem(Stream<RouterSighting> sightings) {
        Map<String, RouterSighting> latest = expected(sightings);
        latest.values().removeIf(each -> each.getAgeMs() < SILENCE_MAX.toMillis());
        return latest.isEmpty()
                ? Optional.empty()
                : Optional.of(
                        Warning.ROUTER_DOWN.problem(
                                HealthReports.named("router", latest.keySet())
                                        + " crashed, or cut off from the control planes"));
    }

    /// Ranks the sightings of one router; the lowest counts. That is the most recent one, except
    /// that a clean stop wins over a report that seems up to [#SILENCE_MAX] newer, because the
    /// control planes measured the ages at slightly different times.
    private static long rank(RouterSighting sighting) {
        return sighting.getAgeMs() + (sighting.getExpected() ? SILENCE_MAX.toMillis() : 0);
    }
}
