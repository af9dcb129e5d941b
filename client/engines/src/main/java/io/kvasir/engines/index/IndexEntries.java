package io.kvasir.engines.index;

import io.kvasir.client.Cursor;
import io.kvasir.client.KvasirClient;
import io.kvasir.client.Query;
import io.kvasir.client.TableDescription;
import io.kvasir.client.TableIndex;
import io.kvasir.model.Bytes;
import io.kvasir.model.Limits;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Decimal;
import io.kvasir.model.item.Item;
import io.kvasir.model.key.KeySchema.KeyAttribute;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/// A point lookup of secondary index entries that stays cheap when many items share an index key.
/// It queries backward from just after the entry's position.
final class IndexEntries {
    /// Up to nine numbers of the same length can lie between a number and its computed successor.
    private static final int NEIGHBOURS_MAX = 10;

    private static final BigDecimal SMALLEST = BigDecimal.ONE.scaleByPowerOfTen(-130);
    private static final BigDecimal TOO_LARGE = BigDecimal.ONE.scaleByPowerOfTen(126);

    private final KvasirClient client;
    private final TableDescription table;
    private final IndexView view;
    private final List<KeyAttribute> keys = new ArrayList<>();

    IndexEntries(KvasirClient client, TableDescription table, IndexView view) {
        this.client = client;
        this.table = table;
        this.view = view;
        keys.addAll(view.index().partitionKey());
        keys.addAll(view.index().sortKey());
    }

    /// The index entry with this entry's index key and table key, whatever its other attributes.
    ///
    /// @param isStrong whether the read must see all acknowledged writes
    Optional<Item> at(Item entry, boolean isStrong) {
        KeyAttribute first = keys.getFirst();
        Query query = Query.of(table.name(), first.name(), value(entry, first));
        for (KeyAttribute key : keys.subList(1, keys.size())) {
            query = query.sortKey(key.name(), "=", value(entry, key));
        }
        query = query.index(view.index().name()).descending();
        if (isStrong || view.index().scope() == TableIndex.Scope.LOCAL) {
            query = query.strongWithExpired();
        }
        Item wanted = view.key(entry);
        Optional<Item> behind = behind(entry);
        return (behind.isPresent()
                        ? client
                                .query(
                                        query.startingAt(Cursor.after(behind.get()))
                                                .limit(NEIGHBOURS_MAX))
                                .items()
                                .stream()
                        : client.pages(query).items())
                .filter(found -> view.key(found).equals(wanted))
                .findFirst();
    }

    /// The key just after the entry among those with the same index key; empty if no such key can
    /// be expressed.
    private Optional<Item> behind(Item entry) {
        KeyAttribute partition = table.keySchema().partitionKey();
        KeyAttribute last = table.keySchema().sortKey().filter(this::isFree).orElse(partition);
        if (!isFree(last)) {
            return Optional.empty();
        }
        Item key = view.key(entry);
        for (KeyAttribute each : keys) {
            key = key.with(each.name(), value(entry, each));
        }
        int bytesMax =
                last.equals(partition) ? Limits.PARTITION_KEY_BYTES_MAX : Limits.SORT_KEY_BYTES_MAX;
        Item found = key;
        return next(value(entry, last), bytesMax).map(value -> found.with(last.name(), value));
    }

    private static AttributeValue value(Item entry, KeyAttribute key) {
        return Objects.requireNonNull(entry.get(key.name()));
    }

    private boolean isFree(KeyAttribute key) {
        return keys.stream().noneMatch(each -> each.name().equals(key.name()));
    }

    private static Optional<AttributeValue> next(AttributeValue value, int bytesMax) {
        return switch (value) {
            case AttributeValue.StringValue(String text)
                    when Bytes.utf8(text).length() < bytesMax ->
                    Optional.of(AttributeValue.of(text + "\0"));
            case AttributeValue.BinaryValue(Bytes bytes) when bytes.length() < bytesMax ->
                    Optional.of(new AttributeValue.BinaryValue(bytes.successor()));
            case AttributeValue.NumberValue(Decimal number) -> next(number.value());
            default -> Optional.empty();
        };
    }

    private static Optional<AttributeValue> next(BigDecimal number) {
        int digits = Limits.NUMBER_DIGITS_MAX - number.precision();
        BigDecimal step = BigDecimal.ONE.scaleByPowerOfTen(-number.scale() - digits);
        BigDecimal next = number.signum() == 0 ? SMALLEST : number.add(step);
        return next.compareTo(TOO_LARGE) < 0
                ? Optional.of(AttributeValue.of(new Decimal(next)))
                : Optional.empty();
    }
}
