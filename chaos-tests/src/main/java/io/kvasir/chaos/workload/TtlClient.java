package io.kvasir.chaos.workload;

import io.kvasir.chaos.tls.Switchable;
import io.kvasir.chaos.workload.Recorder.Ending;
import io.kvasir.chaos.workload.Recorder.TtlRead;
import io.kvasir.client.Expiry;
import io.kvasir.client.GetItem;
import io.kvasir.client.KvasirClient;
import io.kvasir.client.KvasirException;
import io.kvasir.client.PageResult;
import io.kvasir.client.PutItem;
import io.kvasir.client.Scan;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Decimal;
import io.kvasir.model.item.Item;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;

/// A client that writes items with a short TTL, extends some of them, and reads them before and
/// after they expire.
final class TtlClient implements ClientStep {
    private static final String ATTRIBUTE = "until";
    private static final int KNOWN_MAX = 100;
    private static final int SECONDS_MIN = 3;
    private static final int SECONDS_MAX = 20;
    private static final int PAGE_ITEMS = 1_000;

    /// The time allowed for partitions to learn of a change and for deletions delayed by a fault.
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private static final Duration PAUSE = Duration.ofMillis(200);

    private final String table;
    private final Switchable<KvasirClient> client;
    private final RandomGenerator random;
    private final Recorder recorder;
    private final List<Due> known = new ArrayList<>();
    private long written;

    /// An item and its expiry time in epoch seconds.
    private record Due(long number, long seconds) {}

    TtlClient(
            String table,
            Switchable<KvasirClient> client,
            RandomGenerator random,
            Recorder recorder) {
        this.table = table;
        this.client = client;
        this.random = random;
        this.recorder = recorder;
    }

    /// Enables TTL on the table.
    void open() throws InterruptedException {
        update(false);
    }

    private void update(boolean returnsExpired) throws InterruptedException {
        client.get().updateExpiry(table, Optional.of(ATTRIBUTE), returnsExpired);
        long end = Recorder.now() + TIMEOUT.toNanos();
        while (client.get().describeExpiry(table).status() != Expiry.Status.ENABLED) {
            if (Recorder.now() - end > 0) {
                throw new IllegalStateException("TTL did not become active on " + table);
            }
            Thread.sleep(PAUSE);
        }
    }

    @Override
    public void run() {
        known.removeIf(due -> dueNanos(due.seconds()) + TIMEOUT.toNanos() < Recorder.now());
        if (known.isEmpty() || (known.size() < KNOWN_MAX && random.nextInt(3) == 0)) {
            write(written++);
        } else if (random.nextInt(4) == 0) {
            // The item's expiry time is unknown until the write is acknowledged.
            write(known.remove(random.nextInt(known.size())).number());
        } else {
            read(known.get(random.nextInt(known.size())));
        }
    }

    private void write(long number) {
        long seconds =
                TimeUnit.MILLISECONDS.toSeconds(System.currentTimeMillis())
                        + random.nextInt(SECONDS_MIN, SECONDS_MAX);
        Item item = key(number).with(ATTRIBUTE, AttributeValue.of(seconds));
        attempt(
                "put of an item that expires",
                () -> {
                    client.get().put(PutItem.into(table, item));
                    known.add(new Due(number, seconds));
                });
    }

    private void read(Due due) {
        long invoked = Recorder.now();
        attempt(
                "read of an item that expires",
                () -> {
                    boolean found =
                            client.get()
                                    .get(GetItem.from(table, key(due.number())).strong())
                                    .item()
                                    .isPresent();
                    reported(due.number(), due.seconds(), invoked, found, false);
                });
    }

    private void reported(
            long number, long seconds, long invoked, boolean found, boolean withExpired) {
        recorder.ttlRead(
                new TtlRead(
                        "item " + number,
                        dueNanos(seconds),
                        invoked,
                        Recorder.now(),
                        found,
                        withExpired));
    }

    private void attempt(String kind, Runnable call) {
        long invoked = Recorder.now();
        try {
            call.run();
            recorder.event("router", kind, table, invoked, Ending.DONE);
        } catch (KvasirException e) {
            recorder.failed("router", e.code(), e.reason());
            recorder.event("router", kind, table, invoked, Ending.UNKNOWN);
        }
    }

    /// Converts epoch seconds to the clock of `Recorder.now`.
    private static long dueNanos(long seconds) {
        long leftMillis = TimeUnit.SECONDS.toMillis(seconds) - System.currentTimeMillis();
        return Recorder.now() + TimeUnit.MILLISECONDS.toNanos(leftMillis);
    }

    private static Item key(long number) {
        return Item.of(ItemPlace.KEY, AttributeValue.of("due-" + number));
    }

    /// Checks that long-expired items are deleted, not only hidden.
    ///
    /// @return whether all reads succeeded
    boolean readAll() throws InterruptedException {
        long end = Recorder.now() + TIMEOUT.toNanos();
        try {
            update(true);
            while (true) {
                long invoked = Recorder.now();
                List<Item> found = new ArrayList<>();
                for (PageResult page :
                        client.get().pages(Scan.of(table).strong().limit(PAGE_ITEMS))) {
                    found.addAll(page.items());
                }
                boolean isLate =
                        found.stream()
                                .anyMatch(item ->
                                        dueNanos(seconds(item)) + TtlRead.DELETED_NANOS_MAX
                                                < invoked);
                if (!isLate || invoked - end > 0) {
                    found.forEach(
                            item -> reported(number(item), seconds(item), invoked, true, true));
                    return true;
                }
                Thread.sleep(PAUSE);
            }
        } catch (KvasirException | IllegalStateException e) {
            return false;
        }
    }

    private static long seconds(Item item) {
        return item.get(ATTRIBUTE) instanceof AttributeValue.NumberValue(Decimal number)
                ? number.value().longValue()
                : Long.MAX_VALUE;
    }

    private static long number(Item item) {
        return item.get(ItemPlace.KEY) instanceof AttributeValue.StringValue(String text)
                ? Long.parseLong(text.substring(text.indexOf('-') + 1))
                : -1;
    }

    void close() {
        client.close();
    }
}
