package io.kvasir.chaos.workload;

import io.kvasir.chaos.tls.Switchable;
import io.kvasir.chaos.workload.Recorder.Ending;
import io.kvasir.client.GetItem;
import io.kvasir.client.KvasirClient;
import io.kvasir.client.KvasirException;
import io.kvasir.client.PutItem;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Item;
import java.util.List;
import java.util.Optional;

/// A client that writes an item through one router, and at once reads it through the next with
/// eventual consistency. A miss breaks no guarantee, so the run only reports how many there were.
///
/// Each router writes its own item, because it would read one that it has written from the leader.
public final class VisibilityClient implements ClientStep {
    /// The kinds of its events.
    public static final String SEEN = "read after write, seen";

    public static final String MISSED = "read after write, missed";

    private final String table;
    private final List<Switchable<KvasirClient>> routers;
    private final Recorder recorder;
    private long round;

    /// @param routers a client of each router alone
    VisibilityClient(String table, List<Switchable<KvasirClient>> routers, Recorder recorder) {
        this.table = table;
        this.routers = List.copyOf(routers);
        this.recorder = recorder;
    }

    @Override
    public void run() {
        int writer = (int) (round % routers.size());
        Item key = new ItemPlace(table, "visibility-" + writer).keyItem();
        Item item = key.with("round", AttributeValue.of(round++));
        try {
            routers.get(writer).get().put(PutItem.into(table, item));
            long invoked = Recorder.now();
            KvasirClient reader = routers.get((writer + 1) % routers.size()).get();
            boolean seen = reader.get(GetItem.from(table, key)).item().equals(Optional.of(item));
            recorder.event("router", seen ? SEEN : MISSED, table, invoked, Ending.DONE);
        } catch (KvasirException e) {
            recorder.failed("router", e.code(), e.reason());
        }
    }

    void close() {
        routers.forEach(Switchable::close);
    }
}
