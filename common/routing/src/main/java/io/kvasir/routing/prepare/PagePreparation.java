package io.kvasir.routing.prepare;

import io.kvasir.model.Bytes;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.expression.BoundCondition;
import io.kvasir.model.expression.ExpressionKind;
import io.kvasir.model.expression.KeyCondition;
import io.kvasir.model.expression.KeyConditionExpression;
import io.kvasir.model.expression.SearchCondition;
import io.kvasir.model.expression.Substitutions;
import io.kvasir.model.item.Item;
import io.kvasir.model.key.GlobalKey;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.table.Index;
import io.kvasir.model.table.ItemOrder;
import io.kvasir.model.table.Table;
import io.kvasir.proto.internal.v1.Expression;
import io.kvasir.proto.internal.v1.Projection;
import io.kvasir.routing.execute.page.LocalIndexRange;
import io.kvasir.routing.execute.page.RangeScan;
import io.kvasir.routing.request.ByIndex;
import io.kvasir.routing.request.PageOptions;
import io.kvasir.routing.request.Query;
import io.kvasir.routing.request.ReadOptions;
import io.kvasir.routing.request.Scan;
import io.kvasir.routing.request.SearchVectors;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// A validator that turns queries and scans into range scans, or into empty if nothing is left to
/// read. Every method throws `InvalidArgumentException` for an invalid request.
public final class PagePreparation {
    private final Preparation preparation;

    public PagePreparation(Preparation preparation) {
        this.preparation = preparation;
    }

    public Optional<RangeScan> query(ItemOrder order, Query request) {
        if (request.keyCondition().isEmpty()) {
            throw new InvalidArgumentException(
                    "Either the KeyConditions or KeyConditionExpression parameter must be specified"
                            + " in the request.");
        }
        PageOptions page = request.page();
        Substitutions substitutions = Preparation.substitutions(page.substitutions());
        KeyConditionExpression.Bound bound =
                preparation.expressions().keyCondition(request.keyCondition()).bind(substitutions);
        Optional<BoundCondition> filter = filter(page, substitutions);
        Selection selection = selection(order, request.index(), page, substitutions);
        substitutions.requireAllUsed();
        KeyCondition condition = bound.keyCondition();
        KeyRange range = condition.range(order);
        filter.ifPresent(expression -> {
            expression.requireNoKeys(order);
            IndexReads.requireFilterable(order, expression.paths());
            expression.requireScalarKeys(order.table());
        });
        @Nullable KeyRange rest = range;
        if (page.exclusiveStartKey().isPresent()) {
            Item start = page.exclusiveStartKey().get();
            Bytes key = startKey(order, start);
            if (!condition.matches(start.attributes())) {
                throw new InvalidArgumentException(
                        "The provided starting key is outside query boundaries based on provided"
                                + " conditions");
            }
            rest = after(range, key, request.backward());
        }
        return scan(order, rest, collection(order, range), request.backward(), page, selection);
    }

    /// The key range of the items that a pointer range can refer to.
    private static KeyRange collection(ItemOrder order, KeyRange range) {
        return order.isLocal()
                ? KeyRange.ofPrefix(range.start().first(GlobalKey.sortKeyOffset(range.start())))
                : range;
    }

    public Optional<RangeScan> scan(ItemOrder order, Scan request) {
        PageOptions page = request.page();
        Substitutions substitutions = Preparation.substitutions(page.substitutions());
        Optional<BoundCondition> filter = filter(page, substitutions);
        Selection selection = selection(order, request.index(), page, substitutions);
        substitutions.requireAllUsed();
        KeyRange range = order.segment(request.segment(), request.totalSegments());
        @Nullable KeyRange rest = range;
        if (page.exclusiveStartKey().isPresent()) {
            Bytes key = startKey(order, page.exclusiveStartKey().get());
            if (!range.contains(key)) {
                throw new InvalidArgumentException(
                        "The provided starting key is invalid: Invalid ExclusiveStartKey. Please"
                                + " use ExclusiveStartKey with correct Segment. TotalSegments: "
                                + request.totalSegments()
                                + " Segment: "
                                + request.segment());
            }
            rest = after(range, key, false);
        }
        filter.ifPresent(expression -> expression.requireScalarKeys(order.table()));
        // Unlike a query's filter, a scan's may use attributes that the index lacks.
        boolean fetchesItems =
                selection.fetchesItems()
                        || (filter.isPresent() && IndexReads.lacksAny(order, filter.get().paths()));
        return scan(
                order,
                rest,
                range,
                false,
                page,
                new Selection(selection.projection(), fetchesItems));
    }

    /// Returns the entries that a vector search covers, with its condition and projection.
    public RangeScan search(ItemOrder order, SearchVectors request) {
        Index index = order.index().orElseThrow();
        int dimensions = index.vector().orElseThrow().dimensions();
        if (request.vector().dimensions() != dimensions) {
            throw new InvalidArgumentException(
                    "Input search vector dimension %d does not match vector index dimension %d"
                            .formatted(request.vector().dimensions(), dimensions));
        }
        Substitutions substitutions = Preparation.substitutions(request.substitutions());
        Optional<BoundCondition> condition =
                Optional.of(request.condition())
                        .filter(text -> !text.isEmpty())
                        .map(text ->
                                preparation
                                        .expressions()
                                        .condition(ExpressionKind.SEARCH_CONDITION, text)
                                        .bind(substitutions));
        PageOptions page =
                new PageOptions(
                        request.condition(),
                        request.projection(),
                        request.substitutions(),
                        0,
                        Optional.empty(),
                        false,
                        request.options());
        Selection selection = selection(order, Optional.empty(), page, substitutions);
        substitutions.requireAllUsed();
        KeyRange range =
                SearchCondition.partitionKey(index, condition)
                        .map(value -> KeyRange.ofPrefix(order.collection(List.of(value))))
                        .orElseGet(() -> GlobalKey.keyspaceRange(index.keyspace()));
        return scan(order, range, range, false, page, selection).orElseThrow();
    }

    private Optional<BoundCondition> filter(PageOptions page, Substitutions substitutions) {
        if (page.filter().isEmpty()) {
            return Optional.empty();
        }
        BoundCondition bound =
                preparation
                        .expressions()
                        .in(page.substitutions().grammar())
                        .condition(ExpressionKind.FILTER, page.filter())
                        .bind(substitutions);
        return Optional.of(bound);
    }

    /// The attributes that a read returns.
    ///
    /// @param projection empty for all stored attributes
    /// @param fetchesItems whether a local index lacks some of them
    private record Selection(Optional<Projection> projection, boolean fetchesItems) {}

    private Selection selection(
            ItemOrder order,
            Optional<ByIndex> index,
            PageOptions page,
            Substitutions substitutions) {
        if (index.isPresent()) {
            IndexReads.check(order, index.get());
        }
        if (!page.projection().isEmpty()) {
            var bound =
                    preparation
                            .expressions()
                            .in(page.substitutions().grammar())
                            .projection(page.projection())
                            .bind(substitutions);
            bound.requireScalarKeys(order.table());
            IndexReads.requireProjected(order, bound.paths());
            return new Selection(
                    Optional.of(
                            ExpressionEncoder.projection(page.projection(), page.substitutions())),
                    IndexReads.lacksAny(order, bound.paths()));
        }
        return index.isPresent() && !index.get().wholeItems()
                ? new Selection(IndexReads.projection(order), false)
                : new Selection(
                        Optional.empty(), !page.countOnly() && order.projectedNames().isPresent());
    }

    private static Bytes startKey(ItemOrder order, Item start) {
        try {
            return order.key(start);
        } catch (InvalidArgumentException e) {
            throw new InvalidArgumentException(
                    "The provided starting key is invalid: " + e.getMessage());
        }
    }

    /// The part of a range after a key; null if it is empty.
    private static @Nullable KeyRange after(KeyRange range, Bytes key, boolean backward) {
        if (backward) {
            return key.compareTo(range.start()) <= 0 ? null : new KeyRange(range.start(), key);
        }
        Bytes from = key.successor();
        Bytes end = range.end();
        return end != null && from.compareTo(end) >= 0 ? null : new KeyRange(from, end);
    }

    /// @param rest the range left to read; null if it is empty
    /// @param items the key range of the items
    private Optional<RangeScan> scan(
            ItemOrder order,
            @Nullable KeyRange rest,
            KeyRange items,
            boolean backward,
            PageOptions page,
            Selection selection) {
        if (rest == null) {
            return Optional.empty();
        }
        Optional<Expression> filter =
                page.filter().isEmpty()
                        ? Optional.empty()
                        : Optional.of(
                                ExpressionEncoder.expression(page.filter(), page.substitutions()));
        return Optional.of(
                new RangeScan(
                        order.isLocal() ? items : rest,
                        backward,
                        page.limit(),
                        page.bytesMax(),
                        filter,
                        selection.projection(),
                        page.countOnly(),
                        options(order, page),
                        order.isLocal()
                                ? Optional.of(
                                        new LocalIndexRange(
                                                order.index().orElseThrow().number(),
                                                rest,
                                                List.copyOf(
                                                        order.projectedNames().orElse(Set.of())),
                                                selection.fetchesItems()))
                                : Optional.empty()));
    }

    /// Passes the TTL attribute along, because global index partitions lack the table's settings.
    private ReadOptions options(ItemOrder order, PageOptions page) {
        ReadOptions options = preparation.options(page.read());
        Table table = order.table();
        boolean hidesExpired =
                order.index().filter(Index::isGlobal).isPresent()
                        && table.expiry().isOn()
                        && !table.settings().returnsExpired();
        return hidesExpired
                ? options.withExpiryAttribute(table.settings().timeToLiveAttribute().orElse(""))
                : options;
    }
}
