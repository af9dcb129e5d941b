package io.kvasir.control.app;

import io.kvasir.control.placement.plan.ElasticLimits;
import io.kvasir.runtime.diagnostics.InspectionService;
import java.util.TreeSet;

/// The settings that should be equal on all control planes, or an election changes the cluster's
/// behaviour.
final class ComparedControlPlaneSettings {
    private ComparedControlPlaneSettings() {}

    static void report(InspectionService own, ControlPlaneConfig config) {
        ElasticLimits elastic = config.elastic();
        own.share("automatic-balance", elastic.automaticBalance())
                .share("automatic-merge", elastic.merge().automatic())
                .share("automatic-split", elastic.automaticSplit())
                .share("console-data", config.consoleData())
                .share("console-table-changes", config.consoleTableChanges())
                .share("enforce-capacity", config.enforceCapacity())
                .share("leader-zone", config.zones().leaderZone())
                .share("merge-after", elastic.merge().after())
                .share("merge-size", elastic.merge().bytesMax())
                .share("moves-max", elastic.movesMax())
                .share("node-dead-after", config.nodeDeadAfter())
                .share("regions", new TreeSet<>(config.zones().regions()))
                .share("repair-after", elastic.repairAfter())
                .share("replication-factor", config.replicationFactor())
                .share("split-read-units", elastic.splitReadUnits())
                .share("split-settle", elastic.splitSettle())
                .share("split-size", elastic.splitBytes())
                .share("split-write-units", elastic.splitWriteUnits())
                .share("users", config.hasUsers());
    }
}
