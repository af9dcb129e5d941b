package io.kvasir.routing.control;

import io.grpc.MethodDescriptor;
import java.util.Set;

/// The read-only methods of the administrative services: `Tables`, `Cluster`, `Maintenance`,
/// `Configuration`, `Backups` and `Regions`. Any other method counts as a write, so it is never
/// repeated after an attempt that may have had an effect.
public final class AdminMethods {
    /// Names instead of descriptors, which would load all their message classes in every client.
    static final Set<String> READS =
            Set.of(
                    "kvasir.v1.Tables/DescribeTable",
                    "kvasir.v1.Tables/ListTables",
                    "kvasir.v1.Tables/ListHotKeys",
                    "kvasir.v1.Cluster/DescribeCluster",
                    "kvasir.v1.Cluster/ListOperations",
                    "kvasir.v1.Load/DescribeLoad",
                    "kvasir.v1.Machines/ListMachines",
                    "kvasir.v1.Maintenance/CheckHealth",
                    "kvasir.v1.Maintenance/GetDiagnostics",
                    "kvasir.v1.Maintenance/DescribeZones",
                    "kvasir.v1.Configuration/GetUsers",
                    "kvasir.v1.Configuration/ListSettings",
                    "kvasir.v1.BackupAdmin/DescribeBackupSetup",
                    "kvasir.v1.BackupAdmin/DescribeSeal",
                    "kvasir.v1.Backups/DescribeBackup",
                    "kvasir.v1.Backups/ListBackups",
                    "kvasir.v1.Backups/DescribeRecovery",
                    "kvasir.v1.Backups/ListRecoverableTables",
                    "kvasir.v1.Backups/DescribeRestore",
                    "kvasir.v1.Backups/DescribeSchedule",
                    "kvasir.v1.LinkedRegions/ListRegions",
                    "kvasir.v1.Regions/ListReplicas",
                    "kvasir.v1.Regions/CheckReplicas");

    private AdminMethods() {}

    public static boolean isWrite(MethodDescriptor<?, ?> method) {
        return !READS.contains(method.getFullMethodName());
    }
}
