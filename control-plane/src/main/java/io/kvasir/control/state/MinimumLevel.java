package io.kvasir.control.state;

import io.kvasir.model.cluster.Level;
import io.kvasir.model.error.ErrorCode;

/// The commands that the leader evaluates while the cluster is below [Level#MINIMUM].
///
/// The [Evaluator] writes only the formats of that level and above, which a server of an older
/// release would misread. So tables and settings cannot change until all servers have reported a
/// newer build, and the level has risen. But a server that is lost for good never reports. Servers
/// can therefore still be added, drained and removed, and their partitions repaired or recovered.
public final class MinimumLevel {
    private MinimumLevel() {}

    public static boolean allows(ClusterState state, Command command) {
        return state.level().has(Level.MINIMUM) || concernsServers(command);
    }

    public static Evaluation rejection(ClusterState state) {
        return Evaluator.rejected(ErrorCode.UNAVAILABLE, state.level().belowMinimum());
    }

    private static boolean concernsServers(Command command) {
        return switch (command) {
            case Command.RaiseLevel _,
                    Command.RegisterNode _,
                    Command.MarkNode _,
                    Command.RemoveNode _,
                    Command.ReplaceRegistry _,
                    Command.RaiseReplicationFactor _,
                    Command.ChangeReplicas _,
                    Command.PreferLeader _,
                    Command.ReplacePartition _ ->
                    true;
            // A repair waits for what the earlier release has begun.
            case Command.ConfirmFormed _,
                    Command.DateRange _,
                    Command.FinishSplit _,
                    Command.FinishMerge _,
                    Command.AbandonMerge _,
                    Command.ConfirmEpoch _ ->
                    true;
            // An empty control plane reaches the minimum by itself, before it is recovered.
            case Command.CreatePartitions _,
                    Command.BeginRecovery _,
                    Command.AddRecovered _,
                    Command.FinishRecovery _ ->
                    false;
            case Command.CreateTable _,
                    Command.UpdateTable _,
                    Command.DeleteTable _,
                    Command.ChangeManaged _,
                    Command.SettleRules _,
                    Command.SettleStreams _,
                    Command.RepairRules _,
                    Command.ForgetStreams _,
                    Command.FinishDrop _,
                    Command.ForgetIndex _,
                    Command.SplitPartition _,
                    Command.MergePartitions _,
                    Command.SetLeaderZone _,
                    Command.SetMaintenance _,
                    Command.ChangeConfig _,
                    Command.RestoreConfig _,
                    Command.MarkState _ ->
                    false;
        };
    }
}
