package io.kvasir.chaos.run;

import io.kvasir.chaos.cluster.ClusterWatch;
import io.kvasir.chaos.cluster.DisposableCluster;
import io.kvasir.chaos.fault.FaultKind;
import io.kvasir.chaos.fault.FaultRecord;
import io.kvasir.launcher.ServerProcess;
import io.kvasir.proto.v1.HealthReport;
import java.util.List;
import java.util.Optional;

/// The last step of a run, which checks what health says about the routers of the healed cluster.
final class RouterHealthCheck {
    private RouterHealthCheck() {}

    /// No alarm may remain. If the run has killed routers, one more is killed, and must be named.
    ///
    /// @return the problem, if any
    static Optional<String> run(
            DisposableCluster cluster, ClusterWatch watch, List<FaultRecord> faults) {
        ServerProcess victim = cluster.routers().getLast();
        Optional<String> problem =
                watch.awaitHealth(VerifyRun.WHOLE_MILLIS_MAX, RouterHealthCheck::falseAlarm);
        if (problem.isPresent()
                || faults.stream().noneMatch(each -> each.kind() == FaultKind.KILL_ROUTER)) {
            return problem;
        }
        return watch.awaitHealth(VerifyRun.WHOLE_MILLIS_MAX, report -> unlisted(report, victim))
                .or(() -> {
                    victim.kill();
                    return watch.awaitHealth(
                            VerifyRun.WHOLE_MILLIS_MAX, report -> unnoticed(report, victim));
                });
    }

    private static Optional<String> falseAlarm(HealthReport report) {
        return ClusterWatch.reason(report, "router-down")
                .or(() -> ClusterWatch.reason(report, "node-unreachable"))
                .map(reason -> "health still says: " + reason);
    }

    private static Optional<String> unlisted(HealthReport report, ServerProcess router) {
        return report.getServersList().stream().anyMatch(each -> each.getId().equals(router.name()))
                ? Optional.empty()
                : Optional.of("health does not list " + router.name());
    }

    private static Optional<String> unnoticed(HealthReport report, ServerProcess router) {
        return ClusterWatch.reason(report, "router-down").orElse("").contains(router.name())
                ? Optional.empty()
                : Optional.of("health does not report the crash of " + router.name());
    }
}
