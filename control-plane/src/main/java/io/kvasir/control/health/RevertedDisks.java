package io.kvasir.control.health;

import io.kvasir.proto.HealthReports;
import io.kvasir.proto.v1.HealthProblem;
import java.util.ArrayList;
import java.util.List;

/// The health problems of disks that went back in time, from the servers' self-checks.
final class RevertedDisks {
    private RevertedDisks() {}

    static List<HealthProblem> problems(List<CheckedServer> servers) {
        List<HealthProblem> problems = new ArrayList<>();
        List<CheckedServer> reverted =
                servers.stream().filter(each -> each.check().getReverted()).toList();
        if (!reverted.isEmpty()) {
            problems.add(
                    HealthReports.degraded(
                            "disk-reverted",
                            CheckedServer.named(reverted)
                                    + " with a disk that went back in time, and without a vote until the others have replaced its replicas",
                            "delete nothing, and start all servers; if partitions stay without a leader, preview a recovery with `kvasir partition recover --all`"));
        }
        List<CheckedServer> forked =
                servers.stream().filter(each -> each.check().getForksCount() > 0).toList();
        if (!forked.isEmpty()) {
            problems.add(
                    HealthReports.degraded(
                            "history-forked",
                            CheckedServer.named(forked)
                                    + " with acknowledged writes that the cluster lacks, because a disk went back in time; see "
                                    + forked.getFirst().check().getForks(0),
                            "take the data out as in docs/DISASTER-RECOVERY.md#two-histories, and then delete that directory"));
        }
        return problems;
    }
}
