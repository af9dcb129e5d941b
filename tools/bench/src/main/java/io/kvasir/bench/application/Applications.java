package io.kvasir.bench.application;

import static com.google.common.base.Preconditions.checkState;

import io.kvasir.bench.application.ApplicationTables.Row;
import io.kvasir.bench.workload.Dataset;
import io.kvasir.bench.workload.StoreOperation;
import io.kvasir.bench.workload.Workload;
import io.kvasir.engines.fill.Writers.Step;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicLong;

/// The application workloads. Their data, retries and checks are the same for every store: a wrong
/// or empty result fails the operation, and a conflict repeats it.
public final class Applications {
    private static final int SESSION_CHARS = 500;
    private static final int ROW_CHARS = 200;
    private static final int NEWEST_POSTS = 20;
    private static final int NEWEST_ORDERS = 5;
    private static final int LINES = StoreOperation.ChangeCart.LINES;
    private static final long STOCK = 1_000_000_000;
    private static final int ATTEMPTS_MAX = 100;
    private static final long INDEX_PAUSE_MILLIS_MIN = 10;
    private static final long INDEX_PAUSE_MILLIS_MAX = 6000;

    private final ApplicationTables tables;

    /// Unique times in microseconds, later than those of earlier clients.
    private final AtomicLong times = new AtomicLong(System.currentTimeMillis() * 1000);

    public Applications(ApplicationTables tables) {
        this.tables = tables;
    }

    /// A runner of a step for each number from 0 up to `count`.
    public interface Loader {
        void each(long count, Step step) throws Exception;
    }

    public void load(Workload workload, Dataset data, Loader loader) throws Exception {
        loader.each(1, _ -> tables.create());
        long owners = data.collections();
        switch (workload) {
            case SESSION ->
                    loader.each(
                            data.items(),
                            i -> tables.putSession(i, new Row(1, text(i, SESSION_CHARS))));
            case CART -> loader.each(data.carts(), i -> tables.putCart(i, CartLine.of(i, LINES)));
            case FEED ->
                    loader.each(
                            owners * NEWEST_POSTS,
                            i -> tables.post(i % owners, newRow(i % owners)));
            case ORDER -> {
                loader.each(data.items(), i -> tables.putProduct(i, STOCK));
                loader.each(owners * NEWEST_ORDERS, i -> order(i % data.items(), i % owners));
                loader.each(owners, customer -> awaitIndexed(customer, 0));
            }
            default -> throw new IllegalArgumentException(workload.word() + " is no application");
        }
        tables.afterLoad();
    }

    /// @throws IllegalStateException if the store returns a wrong result
    public void perform(StoreOperation.UserAction action) throws Exception {
        switch (action) {
            case StoreOperation.RenewSession(long key) -> repeat("session", key, () -> renew(key));
            case StoreOperation.ChangeCart(long cart, int line, boolean readsBack) -> {
                if (readsBack) {
                    CartLine before = line(cart, line);
                    setLine(cart, line);
                    checkState(!line(cart, line).equals(before), "cart %s lost a change", cart);
                } else {
                    setLine(cart, line);
                }
            }
            case StoreOperation.Post(long feed) -> post(feed);
            case StoreOperation.PlaceOrder(long product, long customer, boolean readsBack) -> {
                long time = order(product, customer);
                if (readsBack) {
                    awaitIndexed(customer, time);
                } else {
                    checkNewest(
                            tables.newestOrders(customer, NEWEST_ORDERS), customer, NEWEST_ORDERS);
                }
            }
        }
    }

    private boolean renew(long key) throws Exception {
        Optional<Row> session =
                tables.session(key).filter(row -> row.text().equals(text(key, SESSION_CHARS)));
        checkState(session.isPresent(), "session %s is missing or has wrong data", key);
        return tables.renewSession(key, session.orElseThrow().number(), times.incrementAndGet());
    }

    private void setLine(long cart, int index) throws Exception {
        CartLine line = CartLine.addedAt(times.incrementAndGet());
        checkState(tables.setLine(cart, index, line), "cart %s is missing", cart);
    }

    private CartLine line(long cart, int index) throws Exception {
        List<CartLine> lines = tables.cart(cart);
        checkState(
                lines.size() == LINES
                        && lines.stream()
                                .allMatch(line -> line.equals(CartLine.addedAt(line.added()))),
                "cart %s has missing or wrong lines",
                cart);
        return lines.get(index);
    }

    private void post(long feed) throws Exception {
        Row post = newRow(feed);
        tables.post(feed, post);
        List<Row> newest = tables.newestPosts(feed, NEWEST_POSTS);
        checkNewest(newest, feed, NEWEST_POSTS);
        checkState(reaches(newest, post.number()), "feed %s lacks its new post", feed);
    }

    /// @return the order's time
    private long order(long product, long customer) throws Exception {
        Row order = newRow(customer);
        repeat("product", product, () -> tables.order(product, customer, order));
        return order.number();
    }

    /// Also keeps a store from postponing its index's work without limit.
    private void awaitIndexed(long customer, long time) throws Exception {
        for (long pause = INDEX_PAUSE_MILLIS_MIN; ; pause *= 2) {
            List<Row> newest = tables.newestOrders(customer, NEWEST_ORDERS);
            if (newest.size() >= NEWEST_ORDERS && reaches(newest, time)) {
                checkNewest(newest, customer, NEWEST_ORDERS);
                return;
            }
            checkState(
                    pause <= INDEX_PAUSE_MILLIS_MAX,
                    "the index lacks an order of customer %s",
                    customer);
            Thread.sleep(pause);
        }
    }

    /// Whether the rows include the one of this time, or newer ones have displaced it.
    private static boolean reaches(List<Row> newest, long time) {
        return newest.getLast().number() > time
                || newest.stream().anyMatch(row -> row.number() == time);
    }

    private static void checkNewest(List<Row> rows, long owner, int count) {
        checkState(
                rows.size() == count, "a query returned %s rows instead of %s", rows.size(), count);
        long later = Long.MAX_VALUE;
        for (Row row : rows) {
            checkState(
                    row.number() < later && row.equals(row(owner, row.number())),
                    "a query for key %s returned wrong or unsorted rows",
                    owner);
            later = row.number();
        }
    }

    private static void repeat(String kind, long key, Callable<Boolean> attempt) throws Exception {
        for (int attempts = 1; !attempt.call(); attempts++) {
            checkState(
                    attempts < ATTEMPTS_MAX,
                    "%s %s rejected %s updates in a row",
                    kind,
                    key,
                    attempts);
        }
    }

    private Row newRow(long owner) {
        return row(owner, times.incrementAndGet());
    }

    private static Row row(long owner, long time) {
        return new Row(time, text(Long.reverse(owner) ^ time, ROW_CHARS));
    }

    /// Returns random text that needs no escaping in JSON.
    static String text(long seed, int chars) {
        byte[] bytes = new byte[chars / 4 * 3];
        new SplittableRandom(seed).nextBytes(bytes);
        return Base64.getUrlEncoder().encodeToString(bytes);
    }
}
