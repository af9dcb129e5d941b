package io.kvasir.control.app;

import io.kvasir.control.health.SplitMembership;
import io.kvasir.control.health.SplitMembership.Side;
import io.kvasir.control.observed.RivalLeaders;
import io.kvasir.model.partition.ReplicaId;
import io.kvasir.proto.internal.v1.IdentifyResponse;
import io.kvasir.proto.v1.HealthProblem;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// The check for another leader of the control planes' own group, which [RivalLeaders] explains for
/// partitions. A rival is reported once every poll has found it for ten seconds.
final class RivalControlPlanes {
    private final String self;
    private final Map<String, Long> sinceNanos = new HashMap<>();
    private volatile List<HealthProblem> problems = List.of();

    RivalControlPlanes(String self) {
        this.self = self;
    }

    /// Takes the result of a poll. Only one thread may call it.
    void record(Roster roster, boolean leads, long nowNanos) {
        List<IdentifyResponse> rivals = leads ? roster.rivals() : List.of();
        sinceNanos.keySet().retainAll(rivals.stream().map(IdentifyResponse::getId).toList());
        rivals.forEach(each -> sinceNanos.putIfAbsent(each.getId(), nowNanos));
        Side own = Side.of(self, roster.replicas());
        problems =
                rivals.stream()
                        .filter(each -> isLasting(each, nowNanos))
                        .map(each -> SplitMembership.ofControlPlanes(own, side(each)))
                        .toList();
    }

    List<HealthProblem> problems() {
        return problems;
    }

    private boolean isLasting(IdentifyResponse rival, long nowNanos) {
        return nowNanos - sinceNanos.getOrDefault(rival.getId(), nowNanos)
                >= RivalLeaders.LASTING.toNanos();
    }

    private static Side side(IdentifyResponse rival) {
        return Side.of(
                rival.getId(), rival.getMembersList().stream().map(ReplicaId::parse).toList());
    }
}
