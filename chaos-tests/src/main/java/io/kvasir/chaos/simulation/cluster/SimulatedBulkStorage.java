package io.kvasir.chaos.simulation.cluster;

import io.grpc.Deadline;
import io.kvasir.model.Bytes;
import io.kvasir.model.key.GlobalKey;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.node.partition.format.HybridTime;
import io.kvasir.proto.ItemCodec;
import io.kvasir.proto.internal.v1.ItemRecord;
import io.kvasir.proto.internal.v1.RewindFence;
import io.kvasir.routing.bulk.BulkStorage;
import io.kvasir.routing.bulk.Cut;
import io.kvasir.routing.bulk.LogPage;
import io.kvasir.routing.bulk.LogRead;
import io.kvasir.routing.bulk.Rewound;
import io.kvasir.routing.bulk.ScanPage;
import io.kvasir.routing.events.RoutingEvents;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/// The bulk reads of a real router, in virtual time. A call runs the simulation until it can
/// return. Pages end early at random.
public abstract class SimulatedBulkStorage implements BulkStorage {
    private final SimulatedRouter router;
    private final Duration timeout;

    /// @param timeout replaces the callers' deadlines, which are in real time
    protected SimulatedBulkStorage(ScriptedControlPlane controlPlane, Duration timeout) {
        this.router = controlPlane.router(RoutingEvents.NONE);
        this.timeout = timeout;
    }

    /// Whether to end a page early.
    protected abstract boolean faultOneIn(int odds);

    /// Runs before each call.
    protected void beforeCall(KeyRange range) {}

    private Deadline begin(KeyRange range) {
        beforeCall(range);
        return router.host.deadline(timeout);
    }

    @Override
    public List<Cut> cut(KeyRange range, long closedMin, long rulesVersionMin, Deadline deadline) {
        return router.core.bulk().cut(range, closedMin, rulesVersionMin, begin(range));
    }

    @Override
    public List<Cut> mark(KeyRange range, long version, long confirmed, Deadline deadline) {
        return router.core.bulk().mark(range, version, confirmed, begin(range));
    }

    @Override
    public Map<KeyspaceId, Long> cutIdle(
            Map<KeyspaceId, Long> positions, boolean areMarkers, Deadline deadline) {
        positions.keySet().forEach(table -> beforeCall(GlobalKey.keyspaceRange(table)));
        return router.core.bulk().cutIdle(positions, areMarkers, router.host.deadline(timeout));
    }

    @Override
    public Set<KeyspaceId> awaitChanges(
            Map<KeyspaceId, Long> positions, Duration waitMax, Deadline deadline) {
        return router.core
                .bulk()
                .awaitChanges(positions, Duration.ZERO, router.host.deadline(timeout));
    }

    @Override
    public LogPage readLog(LogRead read, Deadline deadline) {
        long until =
                faultOneIn(4)
                        ? Math.min(read.until(), read.after() + HybridTime.ofMillis(1000))
                        : read.until();
        LogPage page =
                router.core
                        .bulk()
                        .readLog(
                                new LogRead(
                                        read.range(),
                                        read.after(),
                                        until,
                                        read.localOnly(),
                                        Duration.ZERO),
                                begin(read.range()));
        boolean endedEarly = page.position() == until && until < read.until();
        return new LogPage(
                page.range(), page.records(), page.position(), page.more() || endedEarly);
    }

    @Override
    public ScanPage scan(KeyRange range, long above, boolean tombstones, Deadline deadline) {
        ScanPage page = router.core.bulk().scan(range, above, tombstones, begin(range));
        int half = page.records().size() / 2;
        if (half == 0 || !faultOneIn(2)) {
            return page;
        }
        Bytes next = ItemCodec.fromWire(page.records().get(half).getKey());
        return new ScanPage(
                page.records().subList(0, half), Optional.of(new KeyRange(next, range.end())));
    }

    @Override
    public Rewound rewind(RewindFence fence, List<ItemRecord> records, Deadline deadline) {
        throw new UnsupportedOperationException("no simulation rewinds a table");
    }

    @Override
    public int fill(List<ItemRecord> records, Deadline deadline) {
        throw new UnsupportedOperationException("no simulation fills a table");
    }
}
