package io.kvasir.model;

/// The limits of the data model. Most are DynamoDB's; docs/LIMITS.md says which are not.
public final class Limits {
    public static final int ITEM_BYTES_MAX = 400 * 1024;
    public static final int PARTITION_KEY_BYTES_MAX = 2048;
    public static final int SORT_KEY_BYTES_MAX = 1024;
    public static final int NESTING_LEVELS_MAX = 32;
    public static final int NUMBER_DIGITS_MAX = 38;

    /// Largest adjusted exponent: magnitudes end at 9.99…E+125.
    public static final int NUMBER_EXPONENT_MAX = 125;

    /// Smallest adjusted exponent: magnitudes begin at 1E-130.
    public static final int NUMBER_EXPONENT_MIN = -130;

    public static final int TABLE_NAME_CHARS_MIN = 3;
    public static final int TABLE_NAME_CHARS_MAX = 255;
    public static final int ATTRIBUTE_NAME_BYTES_MAX = 65_535;
    public static final int KEY_ATTRIBUTE_NAME_BYTES_MAX = 255;
    public static final int EXPRESSION_BYTES_MAX = 4096;
    public static final int PLACEHOLDER_BYTES_MAX = 255;
    public static final int SUBSTITUTIONS_BYTES_MAX = 2 * 1024 * 1024;
    public static final int EXPRESSION_OPERATORS_MAX = 300;
    public static final int IN_OPERANDS_MAX = 100;
    public static final int PAGE_BYTES_MAX = 1024 * 1024;

    /// The total size of the items behind one page of a local index. Kvasir's own limit: a local
    /// index stores pointers, so even a page of keys reads whole items.
    public static final int LOCAL_INDEX_PAGE_ITEM_BYTES_MAX = 32 * 1024 * 1024;

    public static final int SCAN_SEGMENTS_MAX = 1_000_000;
    public static final int BATCH_GET_KEYS_MAX = 100;
    public static final int BATCH_WRITE_OPERATIONS_MAX = 25;
    public static final int BATCH_BYTES_MAX = 16 * 1024 * 1024;

    /// The keys in one request that repairs a global index.
    public static final int INDEX_REPAIRS_MAX = 100;

    public static final int TRANSACTION_ACTIONS_MAX = 100;
    public static final int TRANSACTION_BYTES_MAX = 4 * 1024 * 1024;
    public static final int CLIENT_REQUEST_TOKEN_BYTES_MAX = 36;
    public static final int CLIENT_REQUEST_TOKEN_VALID_SECONDS = 600;
    public static final int READ_UNIT_BYTES = 4096;
    public static final int WRITE_UNIT_BYTES = 1024;
    public static final int REPLICAS_MAX = 7;

    public static final int TAGS_MAX = 50;
    public static final int LOCAL_INDEXES_MAX = 5;
    public static final int GLOBAL_INDEXES_MAX = 20;
    public static final int VECTOR_INDEXES_MAX = 5;
    public static final int VECTOR_DIMENSIONS_MAX = 4096;
    public static final int VECTOR_FILTERS_MAX = 18;
    public static final int SEARCH_CONDITIONS_MAX = 50;
    public static final int SEARCH_RESULTS_MAX = 100;
    public static final int SEARCH_BYTES_MAX = 16 * 1024 * 1024;

    /// The least number of bytes that a vector search or write reports as consumed.
    public static final int VECTOR_METERED_BYTES_MIN = 1024;

    /// The maximum number of attributes in a global index's partition key, and also in its sort
    /// key.
    public static final int INDEX_KEY_ATTRIBUTES_MAX = 4;

    /// The maximum number of non-key attributes that one index includes by name.
    public static final int INDEX_ATTRIBUTES_MAX = 20;

    /// The maximum number of included attributes across all indexes of a table.
    public static final int INDEXES_ATTRIBUTES_MAX = 100;

    /// A TTL value that is further in the past is not taken for an expiry time.
    public static final long TTL_PAST_SECONDS_MAX = 5 * 365 * 24 * 3600L;

    private Limits() {}
}
