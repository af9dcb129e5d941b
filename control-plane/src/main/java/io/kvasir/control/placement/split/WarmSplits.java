package io.kvasir.control.placement.split;

import io.kvasir.control.placement.plan.ClusterSnapshot;
import io.kvasir.control.placement.plan.ElasticLimits;
import io.kvasir.control.state.ClusterState;
import io.kvasir.control.state.PartitionEntry;
import io.kvasir.control.state.TableTrait;
import io.kvasir.model.Bytes;
import io.kvasir.model.key.GlobalKey;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.model.partition.PartitionId;
import io.kvasir.model.table.Index;
import io.kvasir.model.table.Table;
import io.kvasir.model.table.WarmThroughput;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;

/// The partition boundaries that warm throughput requires. A table or global index whose warm
/// throughput exceeds the split thresholds is pre-split into equal ranges of hashes. It gets at
/// most one partition per node, because further ones would only make writes more expensive.
///
/// A table that a restore or import is filling is pre-split too, into one partition per node, as
/// soon as it holds [#FILLED_BYTES_MIN].
final class WarmSplits {
    private static final long FILLED_BYTES_MIN = 16 << 20;

    private final ClusterSnapshot snapshot;
    private final ClusterState state;
    private final ElasticLimits limits;
    private final Map<PartitionId, Split> missing = new HashMap<>();
    private final Set<Bytes> kept = new HashSet<>();

    record Split(Bytes at, String reason) {}

    WarmSplits(ClusterSnapshot snapshot, ElasticLimits limits) {
        this.snapshot = snapshot;
        this.state = snapshot.state();
        this.limits = limits;
        state.catalog().having(TableTrait.PRE_SPLIT).forEach(entry -> add(entry.table()));
    }

    /// The next split that a partition needs.
    Optional<Split> of(PartitionId partition) {
        return Optional.ofNullable(missing.get(partition));
    }

    /// Whether no merge may remove the boundary at this key.
    boolean keeps(Bytes boundary) {
        return kept.contains(boundary);
    }

    private void add(Table table) {
        boolean isLargeFill =
                table.managed().fill().isPresent()
                        && snapshot.size(table.keyspace())
                                .filter(size -> size.bytes() >= FILLED_BYTES_MIN)
                                .isPresent();
        add(
                table.keyspace(),
                table.settings().throughput().warm(),
                isLargeFill,
                table.name().value());
        for (Index index : table.indexes()) {
            if (index.isGlobal() && index.state() != Index.State.DELETING) {
                add(index.keyspace(), index.throughput().warm(), isLargeFill, index.name());
            }
        }
    }

    private void add(KeyspaceId keyspace, WarmThroughput warm, boolean isLargeFill, String name) {
        double needed =
                Math.max(
                        warm.readUnits() / limits.splitReadUnits(),
                        warm.writeUnits() / limits.splitWriteUnits());
        int nodes = state.nodes().size();
        int parts = isLargeFill ? nodes : (int) Math.min(Math.ceil(needed), nodes);
        if (parts < 2) {
            return;
        }
        List<Bytes> cuts =
                IntStream.range(1, parts)
                        .mapToObj(part -> GlobalKey.segmentRange(keyspace, part, parts).start())
                        .toList();
        List<PartitionEntry> holders = state.overlapping(GlobalKey.keyspaceRange(keyspace));
        kept.addAll(cuts);
        if (holders.size() <= parts) {
            holders.stream().skip(1).forEach(holder -> kept.add(holder.range().start()));
        }
        // Only the number of partitions matters, so boundaries from earlier splits count even if
        // they are not at the ideal keys.
        int lacking = parts - holders.size();
        String reason =
                (isLargeFill ? "filling " : "the warm throughput of ")
                        + name
                        + " needs "
                        + parts
                        + " partitions";
        for (PartitionEntry holder : holders) {
            List<Bytes> inside =
                    cuts.stream()
                            .filter(holder.range()::contains)
                            .filter(cut -> !cut.equals(holder.range().start()))
                            .toList();
            if (!inside.isEmpty() && lacking-- > 0) {
                missing.putIfAbsent(holder.id(), new Split(inside.get(inside.size() / 2), reason));
            }
        }
    }
}
