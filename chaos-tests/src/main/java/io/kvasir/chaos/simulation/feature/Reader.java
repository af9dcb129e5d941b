package io.kvasir.chaos.simulation.feature;

import io.kvasir.chaos.simulation.cluster.SimulatedRouter;
import io.kvasir.chaos.simulation.feature.ItemHistory.State;
import io.kvasir.model.Bytes;
import io.kvasir.model.Limits;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Item;
import io.kvasir.model.table.Index;
import io.kvasir.model.table.IndexProjection;
import io.kvasir.model.table.Table;
import io.kvasir.routing.request.BatchGet;
import io.kvasir.routing.request.DataRequest;
import io.kvasir.routing.request.EncodedItem;
import io.kvasir.routing.request.GetItem;
import io.kvasir.routing.request.Page;
import io.kvasir.routing.request.PageOptions;
import io.kvasir.routing.request.ReadOptions;
import io.kvasir.routing.request.ReplyInfo;
import io.kvasir.routing.request.TransactGet;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// One random read of a client: a get, a batch, a read transaction, a vector search, or all pages
/// of a query or a scan. Each response is checked at the end of the run, when the history is
/// complete.
final class Reader {
    private static final int KEYS_MAX = 8;
    private static final int PAGE_ITEMS_MAX = 40;
    private static final int SMALL_PAGE_BYTES_MAX = 600;
    private static final int PAGES_MAX = 6;

    private final FeatureRun run;
    private final Session session;
    private final SimulatedRouter router;
    private final SimulatedTable table;

    /// The table as the router knows it. It can only get more features.
    private final Table known;

    private final boolean withExpired;
    private final boolean isStrong;
    private final boolean hasToken;
    private final Consumer<Boolean> done;
    private Moment begun;

    /// @param done learns whether the read has succeeded
    Reader(
            FeatureRun run,
            Session session,
            SimulatedTable table,
            boolean isStrong,
            Consumer<Boolean> done) {
        this(run, session, run.clients.router(), table, isStrong, false, done);
    }

    /// @param needsToken whether an eventual read always sends the session's token
    Reader(
            FeatureRun run,
            Session session,
            SimulatedRouter router,
            SimulatedTable table,
            boolean isStrong,
            boolean needsToken,
            Consumer<Boolean> done) {
        this.run = run;
        this.session = session;
        this.router = router;
        this.table = table;
        this.known = router.core.map().table(table.name).orElseThrow();
        this.withExpired = run.chance(0.2);
        this.isStrong = isStrong;
        this.hasToken = !isStrong && (needsToken || run.chance(0.6));
        this.done = done;
        this.begun = run.now();
    }

    /// @param name an item that the read is likely to include
    void start(String name) {
        if (run.chance(table.has(Feature.PAGES) ? 0.8 : 0.5)) {
            Optional<Index> index =
                    known.indexes().isEmpty() || run.chance(0.35)
                            ? Optional.empty()
                            : Optional.of(run.any(known.indexes()));
            Item near =
                    run.history
                            .of(table.key(name))
                            .getLast()
                            .item()
                            .orElse(table.keyAttributes(name));
            read(index, () -> RangeRead.random(table, index, near, run.random()), PAGES_MAX);
        } else if (run.chance(0.4)) {
            get(name);
        } else if (isStrong && run.chance(0.6)) {
            getTogether(names(name));
        } else {
            getBatch(names(name));
        }
    }

    /// Reads one of the indexes that the router knows, or else the table.
    void readAnyIndex() {
        readAll(
                known.indexes().isEmpty()
                        ? Optional.empty()
                        : Optional.of(run.any(known.indexes())));
    }

    /// Reads the whole table, or a whole index.
    void readAll(Optional<Index> index) {
        read(index, () -> RangeRead.whole(table, index), Integer.MAX_VALUE);
    }

    private void read(Optional<Index> index, Supplier<RangeRead> range, int pagesMax) {
        if (index.filter(Index::isVector).isPresent()) {
            search();
        } else {
            readPage(range.get(), Optional.empty(), pagesMax);
        }
    }

    private List<String> names(String first) {
        return Stream.iterate(first, _ -> table.anyItem(run.random()))
                .limit(run.random().nextInt(2, KEYS_MAX + 1))
                .distinct()
                .toList();
    }

    private ReadOptions options() {
        return isStrong
                ? ReadOptions.STRONG
                : hasToken
                        ? ReadOptions.EVENTUAL.withSession(session.token())
                        : ReadOptions.EVENTUAL;
    }

    private <R> void send(DataRequest<R> request, Consumer<R> then) {
        begun = run.now();
        session.send(router, request, withExpired, then, _ -> done.accept(false));
    }

    /// The window of the request that has just ended.
    private Window window(ReplyInfo reply) {
        session.advance(reply);
        return (isStrong
                        ? Window.strong(run, table, begun, run.now())
                        : Window.eventual(run, table, begun, run.now(), reply.stalenessMillis()))
                .showingExpired(withExpired);
    }

    private GetItem getItem(String name) {
        return new GetItem(table.name, table.keyAttributes(name), options());
    }

    void get(String name) {
        send(
                getItem(name),
                reply -> {
                    checkItem(name, reply.item().map(EncodedItem::item), window(reply.info()));
                    done.accept(true);
                });
    }

    private void getBatch(List<String> names) {
        List<Item> keys = names.stream().map(table::keyAttributes).toList();
        send(
                new BatchGet(List.of(new BatchGet.KeysOfTable(table.name, keys, options()))),
                reply -> {
                    Window window = window(reply.info());
                    for (String name : names) {
                        if (reply.unprocessed().stream()
                                .noneMatch(
                                        part -> part.keys().contains(table.keyAttributes(name)))) {
                            checkItem(
                                    name,
                                    reply.tables().getFirst().items().stream()
                                            .map(EncodedItem::item)
                                            .filter(item ->
                                                    AttributeValue.of(name)
                                                            .equals(item.get(SimulatedTable.NAME)))
                                            .findFirst(),
                                    window);
                        }
                    }
                    done.accept(true);
                });
    }

    private void checkItem(String name, Optional<Item> found, Window window) {
        run.simulation().trace(name + " is " + found.hashCode());
        Bytes key = table.key(name);
        Observation observation = new Observation(run.history, window, session, hasToken);
        run.clients.later(() -> {
            Optional<State> state = observation.first(key, found::equals);
            state.ifPresent(shown -> session.saw(key, shown));
            run.findings.require(
                    "gets",
                    state.isPresent(),
                    "a read returns a state that the item did not have",
                    () -> List.of(name + " is " + found, observation, observation.states(key)));
        });
    }

    private void getTogether(List<String> names) {
        send(
                new TransactGet(names.stream().map(this::getItem).toList()),
                reply -> {
                    Window window = window(ReplyInfo.NONE);
                    List<Bytes> keys = names.stream().map(table::key).toList();
                    List<Optional<Item>> found =
                            reply.items().stream()
                                    .map(each -> each.item().map(EncodedItem::item))
                                    .toList();
                    run.clients.later(() ->
                            run.findings.require(
                                    "snapshots",
                                    isSnapshot(keys, found, window),
                                    "a read transaction returns states that never held together",
                                    () ->
                                            List.of(
                                                    found,
                                                    window,
                                                    keys.stream()
                                                            .map(key ->
                                                                    run.history.during(key, window))
                                                            .toList())));
                    done.accept(true);
                });
    }

    /// Tries the start of the window, and the time just after each change in it.
    private boolean isSnapshot(List<Bytes> keys, List<Optional<Item>> found, Window window) {
        return keys.stream()
                .flatMap(key -> run.history.during(key, window).stream())
                .map(state -> window.at(Math.max(window.fromNanos(), state.committedNanos() + 1)))
                .anyMatch(instant ->
                        IntStream.range(0, keys.size())
                                .allMatch(i ->
                                        run.history
                                                .views(keys.get(i), instant)
                                                .contains(found.get(i))));
    }

    private void readPage(RangeRead read, Optional<Item> start, int pagesLeft) {
        PageOptions asked =
                PageOptions.DEFAULT
                        .startingAfter(start)
                        .withRead(options())
                        .withLimit(1 + run.random().nextInt(PAGE_ITEMS_MAX))
                        .withBytesMax(
                                run.chance(0.2)
                                        ? 1 + run.random().nextInt(SMALL_PAGE_BYTES_MAX)
                                        : Limits.PAGE_BYTES_MAX);
        DataRequest<Page> request = read.request(asked);
        send(
                request,
                page -> {
                    run.simulation().trace("a page has " + page.items().hashCode());
                    Observation observation =
                            new Observation(run.history, window(read, page), session, hasToken);
                    run.clients.later(() -> {
                        List<String> wrong = read.differences(asked, page, observation);
                        run.findings.require(
                                read.index().isEmpty()
                                        ? "pages"
                                        : read.isGlobal() ? "index-reads" : "local-index",
                                wrong.isEmpty(),
                                read + " returns a wrong page",
                                () -> List.of(wrong, observation, request, page));
                    });
                    if (page.lastEvaluatedKey().isPresent() && pagesLeft > 1) {
                        readPage(read, page.lastEvaluatedKey(), pagesLeft - 1);
                    } else {
                        done.accept(true);
                    }
                });
    }

    /// A global index may lag by any time. It hides expired items only if the router knows of the
    /// table's TTL, and the index has the attribute.
    private Window window(RangeRead read, Page page) {
        Window window = window(page.info());
        if (!read.isGlobal()) {
            return window;
        }
        boolean hides =
                known.expiry().isOn()
                        && read.index().orElseThrow().projection().equals(IndexProjection.ALL);
        window = hides ? window : window.hidingOptional();
        return isStrong ? window : window.unbounded();
    }

    private void search() {
        VectorProbe probe = new VectorProbe(table, run.random());
        router.call(
                deadline -> probe.search(router, deadline),
                found -> {
                    Window window = Window.strong(run, table, begun, run.now()).hidingOptional();
                    run.clients.later(() ->
                            run.findings.add(
                                    "vector-search",
                                    "a search differs from the reference",
                                    probe.differences(run.history, window, found)));
                    done.accept(true);
                },
                () -> done.accept(false));
    }
}
