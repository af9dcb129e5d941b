package io.kvasir.cache;

import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Item;
import io.kvasir.model.table.ItemOrder;
import io.kvasir.model.table.Table;
import io.kvasir.model.table.TtlStatus;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The version of an item or item collection before a read. The read's result is valid while that
/// version is current.
public final class Token {
    /// The expiry time of a result that TTL does not affect.
    public static final long NEVER = Long.MAX_VALUE;

    /// The expiry time of a result that must not be stored.
    private static final long UNKNOWN = 0;

    /// Times before this, in seconds since 1970, count as no expiry. TTL ignores times more than
    /// five years ago, such as the 0 that often stands for "never".
    private static final long LONG_AGO_SECONDS = 1_000_000_000;

    private final InvalidationFeed feed;
    private final long generation;
    private final ItemOrder order;
    private final long hash;
    private final int version;

    Token(InvalidationFeed feed, long generation, ItemOrder order, long hash, int version) {
        this.feed = feed;
        this.generation = generation;
        this.order = order;
        this.hash = hash;
        this.version = version;
    }

    InvalidationFeed feed() {
        return feed;
    }

    long generation() {
        return generation;
    }

    Table table() {
        return order.table();
    }

    long hash() {
        return hash;
    }

    int version() {
        return version;
    }

    Token at(int otherVersion) {
        return new Token(feed, generation, order, hash, otherVersion);
    }

    /// Returns when TTL first hides one of a result's items, in seconds since 1970.
    ///
    /// @param items not consumed unless the table hides expired items
    /// @param count the number of items, which a count-only query does not return
    /// @param projected whether the request has a projection, which may omit the TTL attribute
    public long expiresAt(Stream<Item> items, int count, boolean projected) {
        Table table = order.table();
        if (table.expiry() == TtlStatus.DISABLED || table.settings().returnsExpired()) {
            return NEVER;
        }
        List<Item> all = items.toList();
        Optional<String> attribute = table.settings().timeToLiveAttribute();
        if (all.size() < count || attribute.isEmpty() || !table.expiry().isOn()) {
            return UNKNOWN;
        }
        // An item without the TTL attribute may still expire if the result is partial. That
        // includes an index that does not project the attribute, because it hides expired items
        // regardless.
        boolean partial = projected || !order.projects(List.of(attribute.get()));
        return all.stream()
                .mapToLong(item -> seconds(item.get(attribute.get()), partial))
                .min()
                .orElse(NEVER);
    }

    private static long seconds(@Nullable AttributeValue value, boolean partial) {
        if (value instanceof AttributeValue.NumberValue number) {
            // The conversion saturates.
            long seconds = (long) number.value().value().doubleValue();
            return seconds < LONG_AGO_SECONDS ? NEVER : seconds;
        }
        return value == null && partial ? UNKNOWN : NEVER;
    }
}
