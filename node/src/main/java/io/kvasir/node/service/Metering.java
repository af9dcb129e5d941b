package io.kvasir.node.service;

import io.kvasir.model.Bytes;
import io.kvasir.model.capacity.CapacityUnits;
import io.kvasir.model.capacity.ReadMode;
import io.kvasir.model.key.KeyRange;
import io.kvasir.node.partition.command.FeedStep;
import io.kvasir.node.partition.command.WriteCommand;
import io.kvasir.node.partition.command.WriteOutcome;
import io.kvasir.node.partition.index.IndexEntry;
import io.kvasir.node.proposer.WriteOutcomes;
import io.kvasir.node.replica.LoadMeter;
import io.kvasir.node.replica.Replica;
import io.kvasir.proto.ReadCallers;
import io.kvasir.proto.internal.v1.ReadRequest;
import io.kvasir.proto.internal.v1.ReadResponse;
import io.kvasir.proto.internal.v1.ReadResponseOrBuilder;
import io.kvasir.proto.v1.Consistency;
import java.util.List;

/// Accounting of the capacity units that requests consume on a replica.
final class Metering {
    private Metering() {}

    static void read(
            Replica replica,
            ReadRequest request,
            List<KeyRange> ranges,
            ReadResponse.Builder response) {
        LoadMeter load = replica.load();
        ReadMode mode =
                request.getConsistency() == Consistency.STRONG
                        ? ReadMode.STRONG
                        : ReadMode.EVENTUAL;
        for (int i = 0; i < ranges.size(); i++) {
            if (isOmitted(request, response, i)) {
                continue;
            }
            double units = units(request, response, i, mode);
            for (int caller = ReadCallers.at(request, i); caller > 0; caller--) {
                load.read(ranges.get(i).start(), units);
            }
        }
    }

    /// The cost of the result at a position.
    static double units(
            ReadRequest request, ReadResponseOrBuilder response, int position, ReadMode mode) {
        return request.hasRange()
                ? CapacityUnits.ofPage(response.getScannedBytes(), mode)
                : CapacityUnits.ofRead(response.getItems(position).getSizeBytes(), mode);
    }

    /// Whether the result at a position was too large for the caller, which will read it again.
    static boolean isOmitted(ReadRequest request, ReadResponseOrBuilder response, int position) {
        return (request.hasRange()
                        ? response.getOmittedBytes()
                        : response.getItems(position).getOmittedBytes())
                > 0;
    }

    static void wrote(Replica replica, List<WriteCommand> commands, WriteOutcomes reply) {
        for (int i = 0; i < reply.outcomes().size(); i++) {
            if (reply.outcomes().get(i) instanceof WriteOutcome.Done done) {
                replica.load()
                        .wrote(
                                commands.get(i).key(),
                                CapacityUnits.ofWrite(
                                        done.oldSizeBytes(), done.newSizeBytes(), false));
            }
        }
    }

    static void fed(Replica replica, FeedStep step) {
        LoadMeter load = replica.load();
        for (IndexEntry entry : step.puts()) {
            load.wrote(entry.key(), CapacityUnits.ofWrite(0, entry.sizeBytes(), false));
        }
        for (Bytes entry : step.deletes()) {
            load.wrote(entry, CapacityUnits.ofWrite(0, 0, false));
        }
    }
}
