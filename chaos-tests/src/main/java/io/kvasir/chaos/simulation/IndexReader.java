package io.kvasir.chaos.simulation;

import io.kvasir.chaos.simulation.cluster.SimulatedNodes;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.table.LocalIndexKeys;
import io.kvasir.proto.ItemCodec;
import io.kvasir.proto.internal.v1.LocalIndexRead;
import io.kvasir.proto.internal.v1.RangeRead;
import io.kvasir.proto.internal.v1.ReadResponse;
import io.kvasir.routing.execute.page.IndexParts;
import io.kvasir.routing.execute.page.IndexParts.Found;
import io.kvasir.routing.execute.page.IndexParts.Part;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// A client that repeatedly reads an item collection by its local secondary index, page by page,
/// through a router with a stale map.
final class IndexReader {
    private static final Duration PAUSE_MAX = Duration.ofMillis(60);
    private static final int PAGE_MAX = 40;

    private final SimulatedNodes nodes;
    private final RandomGenerator random;
    private final BooleanSupplier wanted;
    private final Consumer<Reading> record;
    private final LaggingRouter router;

    /// @param wanted whether to start another read now
    IndexReader(int id, SimulatedNodes nodes, BooleanSupplier wanted, Consumer<Reading> record) {
        this.nodes = nodes;
        this.wanted = wanted;
        this.random = nodes.simulation.random("index reader " + id);
        this.record = record;
        this.router = new LaggingRouter(nodes, random);
    }

    void start() {
        nodes.simulation.scheduleNanos(
                random.nextLong(PAUSE_MAX.toNanos()),
                () -> {
                    if (wanted.getAsBoolean()) {
                        new Reading().begin();
                    } else {
                        start();
                    }
                });
    }

    /// One read of the whole collection.
    final class Reading {
        private final long invoked = nodes.simulation.nanoTime();
        private final boolean backward = random.nextBoolean();
        private final List<String> found = new ArrayList<>();
        private KeyRange rest = LocalIndexRun.POINTERS;
        private IndexParts parts = parts();
        private int left;

        long invokedNanos() {
            return invoked;
        }

        /// Each item with its position, in index order.
        List<String> found() {
            return backward ? found.reversed() : found;
        }

        private IndexParts parts() {
            return new IndexParts(
                    LocalIndexRun.COLLECTION,
                    rest,
                    backward,
                    range -> Optional.of(router.first(range, backward)));
        }

        private void begin() {
            left = 1 + random.nextInt(PAGE_MAX);
            step();
        }

        private void step() {
            while (true) {
                List<Part> due = parts.due();
                if (!due.isEmpty()) {
                    request(due);
                    return;
                }
                Found next = parts.next();
                if (next == null) {
                    end();
                    return;
                }
                found.add(
                        LocalIndexRun.text(
                                LocalIndexKeys.itemKey(next.pointer()),
                                ItemCodec.fromBytes(Objects.requireNonNull(next.item()))));
                if (--left == 0 && !turnPage(next)) {
                    end();
                    return;
                }
            }
        }

        /// Continues like a client that requests the next page after this page's last key.
        private boolean turnPage(Found last) {
            @Nullable KeyRange behind = rest.behind(last.pointer(), backward);
            if (behind == null) {
                return false;
            }
            rest = behind;
            parts = parts();
            left = 1 + random.nextInt(PAGE_MAX);
            return true;
        }

        private void request(List<Part> due) {
            int[] open = {due.size()};
            for (Part part : due) {
                router.read(
                        part.keys(),
                        backward,
                        true,
                        keys -> read(part, keys),
                        (keys, response) -> {
                            parts.onResponse(part, keys, response, last(response));
                            if (--open[0] == 0) {
                                step();
                            }
                        },
                        () -> {
                            if (--open[0] >= 0) {
                                open[0] = 0;
                                start();
                            }
                        });
            }
        }

        private static io.kvasir.model.@Nullable Bytes last(ReadResponse response) {
            return response.getLastKey().isEmpty()
                    ? null
                    : ItemCodec.fromWire(response.getLastKey());
        }

        private RangeRead.Builder read(Part part, KeyRange keys) {
            KeyRange pointers = part.pointers();
            LocalIndexRead.Builder index =
                    LocalIndexRead.newBuilder()
                            .setNumber(LocalIndexRun.INDEX.number())
                            .setStart(ItemCodec.toWire(pointers.start()))
                            .setWithPointers(true);
            if (pointers.end() != null) {
                index.setEnd(ItemCodec.toWire(pointers.end()));
            }
            RangeRead.Builder read =
                    RangeRead.newBuilder()
                            .setStart(ItemCodec.toWire(keys.start()))
                            .setBackward(backward)
                            .setLimit(1 + random.nextInt(PAGE_MAX))
                            .setLocalIndex(index);
            return keys.end() == null ? read : read.setEnd(ItemCodec.toWire(keys.end()));
        }

        private void end() {
            nodes.simulation.trace("read by the index: " + found);
            record.accept(this);
            start();
        }
    }
}
