package io.kvasir.bench.counts;

/// A kind of request that both APIs have.
enum Operation {
    GET,
    GET_STRONG,
    PUT,
    /// Adds to a counter in the item, on the condition that the item exists.
    UPDATE,
    /// Two requests, because a delete needs an item.
    PUT_AND_DELETE,
    QUERY,
    SCAN,
    BATCH_GET,
    BATCH_WRITE,
    TRANSACT_GET,
    TRANSACT_WRITE,
    PARTIQL_SELECT,
    PARTIQL_UPDATE,
    /// A put that changes the entry of a GSI with all attributes.
    PUT_INDEXED,
    QUERY_INDEX,
    /// A put into a table whose stream has both images.
    PUT_STREAMED;

    /// The items in a page or a batch, and in each item collection.
    static final int PAGE_ITEMS = 10;

    static final int TRANSACTION_ITEMS = 4;

    /// The number of items that one request reads or writes.
    int items() {
        return switch (this) {
            case QUERY, SCAN, BATCH_GET, BATCH_WRITE, QUERY_INDEX -> PAGE_ITEMS;
            case TRANSACT_GET, TRANSACT_WRITE -> TRANSACTION_ITEMS;
            default -> 1;
        };
    }
}
