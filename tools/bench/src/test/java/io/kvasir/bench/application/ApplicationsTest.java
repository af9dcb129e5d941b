package io.kvasir.bench.application;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.kvasir.bench.application.ApplicationTables.Row;
import io.kvasir.bench.workload.Dataset;
import io.kvasir.bench.workload.StoreOperation;
import io.kvasir.bench.workload.Workload;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ApplicationsTest {
    private static final StoreOperation.UserAction SESSION = new StoreOperation.RenewSession(0);
    private static final StoreOperation.UserAction CART = new StoreOperation.ChangeCart(0, 7, true);
    private static final StoreOperation.UserAction POST = new StoreOperation.Post(0);
    private static final StoreOperation.UserAction ORDER =
            new StoreOperation.PlaceOrder(0, 0, false);

    private final MemoryTables tables = new MemoryTables();
    private final Applications applications = new Applications(tables);

    @BeforeEach
    void load() throws Exception {
        for (Workload workload :
                List.of(Workload.SESSION, Workload.CART, Workload.FEED, Workload.ORDER)) {
            applications.load(
                    workload,
                    new Dataset(2, 1, 2, 0),
                    (count, step) -> {
                        for (long i = 0; i < count; i++) {
                            step.run(i);
                        }
                    });
        }
        for (var action : List.of(SESSION, CART, POST, ORDER)) {
            applications.perform(action);
        }
    }

    @Test
    void noticesEmptyResults() {
        tables.sessions.clear();
        tables.carts.get(0L).clear();
        tables.queried = _ -> List.of();

        assertFails(SESSION, "missing");
        assertFails(CART, "missing");
        assertFails(POST, "0 rows instead of 20");
        assertFails(ORDER, "0 rows instead of 5");
    }

    @Test
    void noticesDataOfOtherKeys() {
        tables.sessions.put(0L, tables.sessions.get(1L));
        tables.orders.put(0L, tables.orders.get(1L));

        assertFails(SESSION, "wrong data");
        assertFails(ORDER, "wrong or unsorted");
    }

    @Test
    void noticesOldestRowsFirst() {
        tables.queried = List::reversed;

        assertFails(POST, "wrong or unsorted");
    }

    @Test
    void noticesLostWrites() {
        tables.losesWrites = true;

        assertFails(CART, "lost a change");
        assertFails(POST, "lacks its new post");
    }

    @Test
    void readBackWaitsForLaggingIndex() throws Exception {
        List<Row> before = tables.newestOrders(0, 5);
        AtomicInteger queries = new AtomicInteger();
        tables.queried = rows -> queries.incrementAndGet() < 3 ? before : rows;

        applications.perform(new StoreOperation.PlaceOrder(0, 0, true));

        assertThat(queries).hasValue(3);
    }

    @Test
    void repeatsAfterConflictsUpToLimit() throws Exception {
        for (var action : List.of(SESSION, ORDER)) {
            tables.conflicts = 99;
            applications.perform(action);
            tables.conflicts = 100;
            assertFails(action, "rejected 100 updates");
        }
    }

    private void assertFails(StoreOperation.UserAction action, String message) {
        assertThatIllegalStateException()
                .isThrownBy(() -> applications.perform(action))
                .withMessageContaining(message);
    }

    private static final class MemoryTables implements ApplicationTables {
        final Map<Long, Row> sessions = new HashMap<>();
        final Map<Long, List<CartLine>> carts = new HashMap<>();
        final Map<Long, List<Row>> posts = new HashMap<>();
        final Map<Long, List<Row>> orders = new HashMap<>();
        UnaryOperator<List<Row>> queried = rows -> rows;
        boolean losesWrites;
        int conflicts;

        @Override
        public void create() {}

        @Override
        public void putSession(long key, Row session) {
            sessions.put(key, session);
        }

        @Override
        public Optional<Row> session(long key) {
            return Optional.ofNullable(sessions.get(key));
        }

        @Override
        public boolean renewSession(long key, long version, long time) {
            return conflicts-- <= 0;
        }

        @Override
        public void putCart(long key, List<CartLine> lines) {
            carts.put(key, new ArrayList<>(lines));
        }

        @Override
        public List<CartLine> cart(long key) {
            return carts.get(key);
        }

        @Override
        public boolean setLine(long cart, int index, CartLine line) {
            if (!losesWrites) {
                carts.get(cart).set(index, line);
            }
            return true;
        }

        @Override
        public void post(long feed, Row post) {
            if (!losesWrites) {
                posts.computeIfAbsent(feed, _ -> new ArrayList<>()).addFirst(post);
            }
        }

        @Override
        public List<Row> newestPosts(long feed, int count) {
            return queried.apply(posts.get(feed).stream().limit(count).toList());
        }

        @Override
        public void putProduct(long key, long stock) {}

        @Override
        public boolean order(long product, long customer, Row order) {
            if (conflicts-- > 0) {
                return false;
            }
            orders.computeIfAbsent(customer, _ -> new ArrayList<>()).addFirst(order);
            return true;
        }

        @Override
        public List<Row> newestOrders(long customer, int count) {
            return queried.apply(orders.get(customer).stream().limit(count).toList());
        }
    }
}
