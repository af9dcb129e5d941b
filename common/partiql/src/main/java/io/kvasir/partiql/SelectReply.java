package io.kvasir.partiql;

import io.kvasir.model.Limits;
import io.kvasir.model.expression.BoundCondition;
import io.kvasir.model.expression.Condition;
import io.kvasir.model.expression.partiql.Statement;
import io.kvasir.model.item.Item;
import io.kvasir.model.table.ItemOrder;
import io.kvasir.proto.BackingArray;
import io.kvasir.proto.EncodedSize;
import io.kvasir.routing.request.EncodedItem;
import io.kvasir.routing.request.GetReply;
import io.kvasir.routing.request.Page;
import io.kvasir.routing.request.ReplyInfo;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// One page of a SELECT's result.
///
/// @param next where the next call resumes; empty if nothing is left
/// @param lastEvaluatedKey the key of the last item read, if there is a next page
/// @param fetchUnits the part of the consumed units for items that a local index read fetched from
///   the table
public record SelectReply(
        List<EncodedItem> items,
        Optional<SelectCursor> next,
        Optional<Item> lastEvaluatedKey,
        ReplyInfo info,
        double fetchUnits) {
    public SelectReply {
        items = List.copyOf(items);
    }

    /// An accumulator for a reply. As in DynamoDB, it is full once the evaluated items reach the
    /// limit or 1 MB.
    static final class Builder {
        private final Statement.Select select;
        private final Optional<Set<String>> projected;
        private final int limit;
        private final List<EncodedItem> items = new ArrayList<>();
        private Optional<Item> lastKey = Optional.empty();
        private ReplyInfo info = ReplyInfo.NONE;
        private int evaluated;
        private long bytes;
        private double fetchUnits;
        private boolean endedInRange;

        /// @param limit the maximum number of items to evaluate; 0 for as many as fit
        Builder(Statement.Select select, ItemOrder order, int limit) {
            this.select = select;
            this.projected = order.projectedNames();
            this.limit = limit;
        }

        boolean isFull() {
            return endedInRange || itemsLeft() <= 0 || bytesLeft() <= 0;
        }

        /// The item limit for the next page; 0 for as many as fit.
        int limit() {
            return limit == 0 ? 0 : itemsLeft();
        }

        int itemsLeft() {
            return limit == 0 ? Integer.MAX_VALUE : limit - evaluated;
        }

        long bytesLeft() {
            return Limits.PAGE_BYTES_MAX - bytes;
        }

        /// @param filter the condition that the items must still pass
        void add(Page page, Optional<Condition> filter) {
            evaluated += page.scannedCount();
            bytes += page.scannedBytes();
            info = info.and(page.info());
            fetchUnits += page.fetchUnits();
            lastKey = page.lastEvaluatedKey();
            endedInRange = lastKey.isPresent();
            page.items().forEach(item -> add(item, filter));
        }

        void addWithoutCharge(ReplyInfo read) {
            info =
                    info.and(
                            new ReplyInfo(
                                    read.session(), read.stalenessMillis(), 0, read.cached()));
        }

        void add(Item key, GetReply reply, Optional<Condition> filter) {
            info = info.and(reply.info());
            if (reply.item().isPresent()) {
                evaluated++;
                bytes += EncodedSize.of(BackingArray.of(reply.item().get().bytes()));
                lastKey = Optional.of(key);
                add(reply.item().get(), filter);
            }
        }

        private void add(EncodedItem encoded, Optional<Condition> filter) {
            if (filter.isEmpty()
                    || new BoundCondition(filter.get(), List.of()).test(entry(encoded.item()))) {
                items.add(
                        select.columns().isEmpty()
                                ? encoded
                                : EncodedItem.of(select.project(encoded.item())));
            }
        }

        /// A condition sees only what the index projects, even if more was fetched.
        private Item entry(Item item) {
            if (projected.isEmpty()) {
                return item;
            }
            var attributes = new LinkedHashMap<>(item.attributes());
            attributes.keySet().retainAll(projected.get());
            return new Item(attributes);
        }

        SelectReply build(Optional<SelectCursor> next) {
            return new SelectReply(items, next, next.flatMap(more -> lastKey), info, fetchUnits);
        }
    }
}
