package io.kvasir.partiql;

import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.expression.Condition;
import io.kvasir.model.expression.ExpressionWriter;
import io.kvasir.model.expression.Grammar;
import io.kvasir.model.expression.Path;
import io.kvasir.model.expression.partiql.AttributeNames;
import io.kvasir.model.expression.partiql.KeyedRead;
import io.kvasir.model.expression.partiql.SelectPlan;
import io.kvasir.model.expression.partiql.Statement;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Item;
import io.kvasir.model.table.Index;
import io.kvasir.model.table.ItemOrder;
import io.kvasir.model.table.Table;
import io.kvasir.routing.Caller;
import io.kvasir.routing.DataPlane;
import io.kvasir.routing.prepare.IndexReads;
import io.kvasir.routing.request.ByIndex;
import io.kvasir.routing.request.GetItem;
import io.kvasir.routing.request.GetReply;
import io.kvasir.routing.request.Page;
import io.kvasir.routing.request.PageOptions;
import io.kvasir.routing.request.Query;
import io.kvasir.routing.request.ReadOptions;
import io.kvasir.routing.request.Scan;
import io.kvasir.routing.request.Substitutions;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/// The execution of one page of a SELECT. It runs the plan's reads in order until the reply is
/// full.
public final class SelectRun {
    /// Single items are read concurrently. Those that do not fit in the reply are left for the next
    /// call.
    private static final int ITEMS_AT_ONCE = 10;

    private final Statement.Select select;
    private final Table table;
    private final ItemOrder order;
    private final SelectPlan plan;

    /// @throws InvalidArgumentException if the statement is invalid for the table
    public SelectRun(Statement.Select select, Table table) {
        this.select = select;
        this.table = table;
        requireIndex(select, table);
        this.order = ItemOrder.of(table, select.index());
        requireKeys(select.orders(), order);
        this.plan = select.plan(order);
        if (!select.orders().isEmpty() && plan.isScan()) {
            throw new InvalidArgumentException(
                    select.where().isEmpty()
                            ? "Must have WHERE clause in the statement when using ORDER BY clause."
                            : "Must have at least one non-optional hash key condition in WHERE"
                                    + " clause when using ORDER BY clause.");
        }
        select.where().ifPresent(this::requireFilterable);
    }

    /// As in DynamoDB, an attribute that the index lacks is an error only beside a key condition.
    /// In a scan, or in a branch of an OR, it is simply missing.
    private void requireFilterable(Condition where) {
        if (!plan.isScan() && !(where instanceof Condition.Or)) {
            IndexReads.requireFilterable(
                    order, AttributeNames.of(where).stream().map(Path::of).toList());
        }
    }

    /// @throws InvalidArgumentException if the table does not have the named index
    static void requireIndex(Statement.Select select, Table table) {
        if (select.index().isPresent() && table.index(select.index().get()).isEmpty()) {
            throw new InvalidArgumentException("The table does not have the specified index");
        }
    }

    private static void requireKeys(List<Statement.Order> orders, ItemOrder items) {
        for (Statement.Order order : orders) {
            if (!items.keyNames().contains(order.attribute())) {
                throw new InvalidArgumentException(
                        "Attribute "
                                + order.attribute()
                                + " in ORDER BY clause must be part of the primary key");
            }
        }
    }

    /// The index that is read; empty for the table.
    public Optional<Index> index() {
        return order.index();
    }

    /// Whether it reads a global index, which DynamoDB never reads strongly.
    public boolean isByGlobalIndex() {
        return order.index().filter(Index::isGlobal).isPresent();
    }

    /// The fingerprint that binds tokens to this SELECT.
    ///
    /// @param text the statement
    public int fingerprint(String text, List<AttributeValue> parameters) {
        return SelectCursor.fingerprint(text, parameters, plan.reads().size());
    }

    /// Reads one page. Blocks, so call it on a virtual thread.
    ///
    /// @param limit the maximum number of items to evaluate; 0 for as many as fit in one reply
    public SelectReply read(
            DataPlane items, SelectCursor from, int limit, ReadOptions options, Caller caller) {
        int reads = Math.max(1, plan.reads().size());
        if (from.read() >= reads) {
            throw new InvalidArgumentException("Invalid NextToken");
        }
        SelectReply.Builder reply = new SelectReply.Builder(select, order, limit);
        SelectCursor at = from;
        while (at.read() < reads && !reply.isFull()) {
            List<GetItem> keys = at.after().isPresent() ? List.of() : keysAt(at, reply, options);
            at =
                    keys.isEmpty()
                            ? page(items, at, reply, options, caller)
                            : items(items, keys, at, reply, caller);
        }
        return reply.build(at.read() < reads ? Optional.of(at) : Optional.empty());
    }

    /// The next single-item reads; empty if the next read is a range.
    private List<GetItem> keysAt(SelectCursor at, SelectReply.Builder reply, ReadOptions options) {
        List<GetItem> keys = new ArrayList<>();
        List<KeyedRead> reads = plan.reads();
        int most = Math.min(ITEMS_AT_ONCE, reply.itemsLeft());
        for (int i = at.read(); i < reads.size() && keys.size() < most; i++) {
            Optional<Item> key = reads.get(i).key(order);
            if (key.isEmpty()) {
                break;
            }
            keys.add(new GetItem(table.name(), key.get(), options));
        }
        return keys;
    }

    /// @return the start of the read after the last one added to the reply
    private SelectCursor items(
            DataPlane items,
            List<GetItem> keys,
            SelectCursor at,
            SelectReply.Builder reply,
            Caller caller) {
        List<CompletableFuture<GetReply>> requested =
                keys.stream().map(key -> items.get(key, caller)).toList();
        int done = 0;
        while (done < requested.size() && !reply.isFull()) {
            reply.add(
                    keys.get(done).key(),
                    DataPlane.await(requested.get(done)),
                    plan.reads().get(at.read() + done).filter());
            done++;
        }
        return new SelectCursor(at.read() + done, Optional.empty());
    }

    /// @return where the page ended, or the beginning of the next read
    private SelectCursor page(
            DataPlane items,
            SelectCursor at,
            SelectReply.Builder reply,
            ReadOptions options,
            Caller caller) {
        Optional<KeyedRead> read =
                plan.isScan() ? Optional.empty() : Optional.of(plan.reads().get(at.read()));
        Optional<Condition> filter = read.map(KeyedRead::filter).orElse(plan.filter());
        // A statement's condition is evaluated here if a filter could not express it: a query's
        // filter must not use key attributes, and a filter on a local index sees the whole item.
        boolean isTestedHere =
                read.filter(keyed -> keyed.filtersKeys(order)).isPresent()
                        || !order.projects(filter.map(AttributeNames::of).orElse(Set.of()));
        Optional<Condition> sent = isTestedHere ? Optional.empty() : filter;
        Optional<Condition> tested = isTestedHere ? filter : Optional.empty();
        ExpressionWriter writer = new ExpressionWriter();
        String keys = read.map(keyed -> writer.condition(keyed.condition())).orElse("");
        PageOptions wanted =
                new PageOptions(
                        sent.map(writer::condition).orElse(""),
                        writer.projection(attributes(tested)),
                        new Substitutions(writer.names(), writer.values(), Grammar.TRANSLATED),
                        reply.limit(),
                        at.after(),
                        false,
                        options,
                        reply.bytesLeft());
        Page page =
                DataPlane.await(
                        plan.isScan()
                                ? items.scan(
                                        new Scan(table.name(), byIndex(), 0, 1, wanted), caller)
                                : items.query(
                                        new Query(
                                                table.name(),
                                                byIndex(),
                                                keys,
                                                plan.descending(),
                                                wanted),
                                        caller));
        // The previous call stopped at this read's last item, which it could not know. DynamoDB
        // charges its minimum only for the reads that follow.
        boolean wasComplete =
                at.after().isPresent()
                        && page.scannedCount() == 0
                        && page.lastEvaluatedKey().isEmpty();
        if (wasComplete && at.read() + 1 < plan.reads().size()) {
            reply.addWithoutCharge(page.info());
        } else {
            reply.add(page, tested);
        }
        return page.lastEvaluatedKey().isPresent()
                ? new SelectCursor(at.read(), page.lastEvaluatedKey())
                : new SelectCursor(at.read() + 1, Optional.empty());
    }

    private Optional<ByIndex> byIndex() {
        return select.index().map(name -> new ByIndex(name, false));
    }

    /// The top-level attributes to read; empty for all that the table or index has.
    ///
    /// @param tested the condition that is evaluated on the result
    private List<Path> attributes(Optional<Condition> tested) {
        Set<String> names = new LinkedHashSet<>();
        select.columns().forEach(column -> names.add(column.path().head()));
        if (tested.isPresent()) {
            if (order.projects(names)) {
                return List.of();
            }
            AttributeNames.of(tested.get()).stream()
                    .filter(name -> order.projects(Set.of(name)))
                    .forEach(names::add);
        }
        return names.stream().map(Path::of).toList();
    }
}
