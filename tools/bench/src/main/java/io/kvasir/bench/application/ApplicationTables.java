package io.kvasir.bench.application;

import java.util.List;
import java.util.Optional;

/// One store's schema and requests for the application workloads. A write returns when two of three
/// replicas have synced it. Reads see all such writes, except in [#newestOrders].
public interface ApplicationTables {
    /// A session with its version, or a post or an order with its time.
    record Row(long number, String text) {}

    /// Creates the tables, unless they exist.
    void create() throws Exception;

    /// Does what the store's manual advises after a bulk load.
    default void afterLoad() throws Exception {}

    void putSession(long key, Row session) throws Exception;

    Optional<Row> session(long key) throws Exception;

    /// Increments the version and sets the time of the last use.
    ///
    /// @return false if the session does not have this version
    boolean renewSession(long key, long version, long time) throws Exception;

    void putCart(long key, List<CartLine> lines) throws Exception;

    List<CartLine> cart(long key) throws Exception;

    /// @return false if the store reports that there is no such cart
    boolean setLine(long cart, int index, CartLine line) throws Exception;

    void post(long feed, Row post) throws Exception;

    List<Row> newestPosts(long feed, int count) throws Exception;

    void putProduct(long key, long stock) throws Exception;

    /// Decrements the product's stock if it is positive, and adds the order.
    ///
    /// @return false if nothing changed, because of a conflict or for lack of stock
    boolean order(long product, long customer, Row order) throws Exception;

    /// Reads the index by customer, which may lag.
    List<Row> newestOrders(long customer, int count) throws Exception;
}
