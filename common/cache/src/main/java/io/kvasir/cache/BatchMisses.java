package io.kvasir.cache;

import io.kvasir.model.Bytes;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.item.Item;
import io.kvasir.model.table.ItemKeys;
import io.kvasir.model.table.Table;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// The keys of one batch get that missed the cache. A batch's response does not say which key each
/// item belongs to, so this class matches them by their key attributes. It cannot be used with a
/// projection, which may omit those.
public final class BatchMisses {
    /// @param item null if the item does not exist
    public record Outcome(Object cacheKey, Token token, Item key, @Nullable Item item) {}

    private final Map<String, Table> tables = new HashMap<>();
    private final Map<Bytes, Outcome> outcomes = new LinkedHashMap<>();
    private boolean mismatched;

    public void add(Object cacheKey, Token token, Item key) {
        String table = token.table().name().value();
        tables.putIfAbsent(table, token.table());
        globalKey(table, key)
                .ifPresent(at -> outcomes.put(at, new Outcome(cacheKey, token, key, null)));
    }

    /// Records an item of the response.
    public void found(String table, Item item) {
        globalKey(table, item)
                .ifPresent(at ->
                        outcomes.computeIfPresent(
                                at,
                                (same, miss) ->
                                        new Outcome(
                                                miss.cacheKey(), miss.token(), miss.key(), item)));
    }

    /// Records a key that was not read.
    public void unprocessed(String table, Item key) {
        globalKey(table, key).ifPresent(outcomes::remove);
    }

    /// The results to store, once the whole response is recorded.
    public List<Outcome> outcomes() {
        return mismatched ? List.of() : List.copyOf(outcomes.values());
    }

    private Optional<Bytes> globalKey(String name, Item item) {
        try {
            return Optional.ofNullable(tables.get(name)).map(table -> ItemKeys.ofItem(table, item));
        } catch (InvalidArgumentException recreatedWithOtherKey) {
            mismatched = true;
            return Optional.empty();
        }
    }
}
