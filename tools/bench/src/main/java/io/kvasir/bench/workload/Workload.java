package io.kvasir.bench.workload;

import java.util.Arrays;
import java.util.Locale;
import java.util.stream.Collectors;

/// The named operation mixes. YCSB A to F follow Cooper et al. ("Benchmarking cloud serving systems
/// with YCSB", 2010): keys are zipfian, and D favours the latest.
public enum Workload {
    /// Writes of whole items, uniform keys.
    WRITE,
    /// Linearizable reads, uniform keys.
    READ_STRONG,
    /// Reads from any replica, uniform keys.
    READ_EVENTUAL,
    /// 50% reads, 50% writes.
    YCSB_A,
    /// 95% reads, 5% writes.
    YCSB_B,
    /// Only reads.
    YCSB_C,
    /// 95% reads of recently written items, 5% inserts.
    YCSB_D,
    /// 95% short range reads, 5% inserts.
    YCSB_E,
    /// 50% reads, 50% read-modify-writes.
    YCSB_F,
    /// The 20 newest items of a collection.
    QUERY_NEWEST_20,
    /// A conditional counter, all callers on one item.
    COUNTER,
    /// Atomic writes of four items.
    TRANSACT_4,
    /// Transfers between two of the first 20 items, whose hashes spread them over the partitions.
    TRANSFER,
    /// Transfers between any two items.
    TRANSFER_UNCONTENDED,
    /// Like `WRITE`, on a table with a feature. The same holds for the next four.
    WRITE_GLOBAL_INDEX(Feature.GLOBAL_INDEX),
    WRITE_TWO_GLOBAL_INDEXES(Feature.TWO_GLOBAL_INDEXES),
    WRITE_LOCAL_INDEX(Feature.LOCAL_INDEX),
    WRITE_STREAM_OF_KEYS(Feature.STREAM_OF_KEYS),
    WRITE_STREAM_OF_IMAGES(Feature.STREAM_OF_IMAGES),
    /// Updates of one attribute, uniform keys.
    UPDATE,
    /// Like `UPDATE`, on a table whose index does not project that attribute.
    UPDATE_KEYS_ONLY_INDEX(Feature.KEYS_ONLY_INDEX),
    /// Inserts, each timed until it appears in a global index.
    INDEX_LAG(Feature.GLOBAL_INDEX),
    /// Inserts, each timed until a reader of the table's stream receives it.
    STREAM_LAG(Feature.STREAM_OF_KEYS),
    /// A read of a session, and an update on the condition that its version is unchanged.
    SESSION(Suite.APPLICATIONS),
    /// An update of one line in a document of 5 KB.
    CART(Suite.APPLICATIONS),
    /// A new post, and a query for the newest 20 of its feed.
    FEED(Suite.APPLICATIONS),
    /// A transaction that takes stock and adds an order, and an index query for the customer's
    /// orders.
    ORDER(Suite.APPLICATIONS),
    /// `ADD n 1` on one tiny item.
    ADD(Suite.SMALL_ITEMS, Shape.TINY),
    /// A transaction of two such updates, always in two partitions.
    ADD_TWO_PARTITIONS(Suite.SMALL_ITEMS, Shape.TINY),
    /// Puts, or `ADD n 1`, on items of one shape. The same holds for the rest.
    PUT_SMALL_DOCUMENT(Suite.SMALL_ITEMS, Shape.SMALL_DOCUMENT),
    PUT_SMALL_FLAT(Suite.SMALL_ITEMS, Shape.SMALL_FLAT),
    ADD_SMALL_DOCUMENT(Suite.SMALL_ITEMS, Shape.SMALL_DOCUMENT),
    ADD_SMALL_FLAT(Suite.SMALL_ITEMS, Shape.SMALL_FLAT),
    PUT_LARGE_DOCUMENT(Suite.LARGE_ITEMS, Shape.LARGE_DOCUMENT),
    PUT_LARGE_FLAT(Suite.LARGE_ITEMS, Shape.LARGE_FLAT),
    ADD_LARGE_DOCUMENT(Suite.LARGE_ITEMS, Shape.LARGE_DOCUMENT),
    ADD_LARGE_FLAT(Suite.LARGE_ITEMS, Shape.LARGE_FLAT);

    /// A group of workloads that can warm up together. Large items come last, because their
    /// compactions would slow whatever follows.
    public enum Suite {
        BASIC,
        APPLICATIONS,
        SMALL_ITEMS,
        LARGE_ITEMS
    }

    /// More would only queue, for longer than a round may last.
    private static final int LARGE_ITEM_CALLERS_MAX = 8;

    private final Feature feature;
    private final Suite suite;
    private final Shape shape;

    Workload() {
        this(Feature.NONE);
    }

    Workload(Feature feature) {
        this(feature, Suite.BASIC, Shape.TINY);
    }

    Workload(Suite suite) {
        this(suite, Shape.TINY);
    }

    Workload(Suite suite, Shape shape) {
        this(Feature.NONE, suite, shape);
    }

    Workload(Feature feature, Suite suite, Shape shape) {
        this.feature = feature;
        this.suite = suite;
        this.shape = shape;
    }

    public Suite suite() {
        return suite;
    }

    /// Meaningful only in the suites of small and large items.
    public Shape shape() {
        return shape;
    }

    public int callers(int wanted) {
        return suite == Suite.LARGE_ITEMS ? Math.min(wanted, LARGE_ITEM_CALLERS_MAX) : wanted;
    }

    /// The feature of the table that this workload uses.
    public Feature feature() {
        return feature;
    }

    /// Whether the workload uses the feature tables, which include a plain one.
    public boolean needsFeatures() {
        return this == UPDATE || feature != Feature.NONE;
    }

    public boolean isTransfer() {
        return this == TRANSFER || this == TRANSFER_UNCONTENDED;
    }

    /// The name used on the command line.
    public String word() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /// Whether the collections of the data set are needed.
    public boolean needsCollections() {
        return this == QUERY_NEWEST_20 || this == YCSB_E;
    }

    /// @throws IllegalArgumentException if the name is unknown; the message lists the valid names
    public static Workload of(String word) {
        return Arrays.stream(values())
                .filter(workload -> workload.word().equals(word))
                .findFirst()
                .orElseThrow(() ->
                        new IllegalArgumentException(
                                "unknown workload '" + word + "'; valid workloads: " + words()));
    }

    public static String words() {
        return Arrays.stream(values()).map(Workload::word).collect(Collectors.joining(", "));
    }
}
