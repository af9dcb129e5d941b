package io.kvasir.chaos.simulation;

import io.grpc.Deadline;
import io.kvasir.chaos.simulation.cluster.SimulatedBulkStorage;
import io.kvasir.node.partition.command.CommandOutcome;
import io.kvasir.node.partition.command.LoadCommand;
import io.kvasir.node.proposer.Proposer;
import io.kvasir.proto.internal.v1.ItemRecord;
import io.kvasir.proto.internal.v1.LoadOutcome;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;

/// The bulk access to a simulated region.
final class RegionStorage extends SimulatedBulkStorage {
    /// Short, so that most faults reach the jobs.
    private static final Duration TIMEOUT = Duration.ofMillis(200);

    private final SimulatedRegion region;
    private final SimulatedRegions world;

    RegionStorage(SimulatedRegion region, SimulatedRegions world) {
        super(region.controlPlane, TIMEOUT);
        this.region = region;
        this.world = world;
    }

    @Override
    protected boolean faultOneIn(int odds) {
        return world.faultOneIn(odds);
    }

    @Override
    public List<LoadOutcome> replicate(
            long generation, List<ItemRecord> records, Deadline deadline) {
        return world.deliver(
                () -> records.stream().map(record -> load(generation, record)).toList());
    }

    private LoadOutcome load(long generation, ItemRecord record) {
        LoadCommand command = LoadCommand.fromWire(record, OptionalLong.of(generation));
        Proposer proposer = region.holder(command.key()).proposer();
        CommandOutcome outcome =
                region.result(proposer.load(List.of(command), region.deadlineNanos(), null))
                        .getFirst();
        if (!(outcome instanceof LoadCommand.Loaded(LoadOutcome loaded, _))) {
            throw SimulatedRegions.failure(outcome.toString());
        }
        if (loaded == LoadOutcome.LOAD_APPLIED) {
            world.history.applied(record);
        }
        return loaded;
    }
}
