package io.kvasir.jobs.backup;

import io.grpc.Deadline;
import io.kvasir.archive.format.Heartbeats;
import io.kvasir.model.cluster.Level;
import io.kvasir.proto.internal.v1.GetTimeRequest;
import io.kvasir.proto.internal.v1.ManagedTablesGrpc;
import io.kvasir.proto.v1.ListMachinesRequest;
import io.kvasir.proto.v1.MachinesGrpc;
import io.kvasir.routing.RoutingCore;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/// The source of a router's heartbeats, and of the shared names that it stores in the archive.
record MarkWriter(String router, RoutingCore core, BackupContext context)
        implements CheckedArchive.Writer {

    @Override
    public Heartbeats.Beat beat() {
        boolean hasLeader =
                core.controlPlane()
                        .call(
                                ManagedTablesGrpc.getGetTimeMethod(),
                                GetTimeRequest.getDefaultInstance(),
                                false,
                                deadline())
                        .handle((_, failure) -> failure == null)
                        .join();
        return new Heartbeats.Beat(router, context.nowMs(), hasLeader);
    }

    @Override
    public Optional<List<String>> sharedNames() {
        return core.controlPlane()
                .call(
                        MachinesGrpc.getListMachinesMethod(),
                        ListMachinesRequest.getDefaultInstance(),
                        false,
                        deadline())
                .<Optional<List<String>>>thenApply(list -> Optional.of(list.getSharedNamesList()))
                .exceptionally(_ -> Optional.empty())
                .join();
    }

    @Override
    public boolean reliesOnHeartbeats() {
        return context.jobs().supports(Level.REVERTED_DISKS);
    }

    private static Deadline deadline() {
        return Deadline.after(2, TimeUnit.SECONDS);
    }
}
