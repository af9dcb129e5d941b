package io.kvasir.bench.load;

import io.kvasir.bench.store.DynamoDbHttpStore;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/// A flood of the DynamoDB endpoint, with one HTTP/1.1 connection for each put in flight.
public final class HttpFlood extends Flood {
    private final DynamoDbHttpStore client;
    private final int connections;
    private final List<byte[]> puts;
    private final AtomicInteger inFlight = new AtomicInteger();
    private int next;

    /// @param client is closed with the flood
    /// @param puts the bodies of `PutItem` requests, which are sent in rotation
    public HttpFlood(DynamoDbHttpStore client, int connections, List<byte[]> puts) {
        this.client = client;
        this.connections = Math.max(BURST, connections);
        this.puts = List.copyOf(puts);
    }

    @Override
    boolean send() {
        if (inFlight.get() + BURST > connections) {
            return false;
        }
        inFlight.addAndGet(BURST);
        long sent = System.nanoTime();
        for (int i = 0; i < BURST; i++) {
            next = (next + 1) % puts.size();
            var _ =
                    client.post("PutItem", puts.get(next))
                            .whenComplete((error, thrown) -> {
                                ended(thrown == null ? error : thrown.toString(), sent);
                                inFlight.decrementAndGet();
                            });
        }
        return true;
    }

    private void ended(String error, long sentNanos) {
        if (error.isEmpty()) {
            succeeded(System.nanoTime() - sentNanos);
        } else if (error.contains("#Throttling") || error.contains("#ProvisionedThroughput")) {
            throttled();
        } else {
            failed(error);
        }
    }

    @Override
    int inFlight() {
        return inFlight.get();
    }

    @Override
    public void close() {
        client.close();
    }
}
