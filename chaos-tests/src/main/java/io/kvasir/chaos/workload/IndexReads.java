package io.kvasir.chaos.workload;

import io.kvasir.chaos.tls.Switchable;
import io.kvasir.client.KvasirClient;
import io.kvasir.client.Query;
import io.kvasir.client.Session;
import io.kvasir.client.TableIndex;
import io.kvasir.engines.index.IndexView;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Item;
import java.util.List;
import java.util.function.Predicate;

/// Index queries by a table's only writer, between its writes. A strong query must reflect exactly
/// those writes, and a session query the writes of that session.
final class IndexReads {
    static final String CHECKER = "index-reads";

    private final String table;
    private final Switchable<KvasirClient> client;
    private final KnownItems known;
    private final Session session;
    private final Recorder recorder;

    /// @param session the writer's session
    IndexReads(
            String table,
            Switchable<KvasirClient> client,
            KnownItems known,
            Session session,
            Recorder recorder) {
        this.table = table;
        this.client = client;
        this.known = known;
        this.session = session;
        this.recorder = recorder;
    }

    void strong(TableIndex index, AttributeValue value) {
        Query query = query(index, value);
        compare("a strong read", index, value, query.strong(), known::isSure);
    }

    void inSession(TableIndex index, AttributeValue value) {
        Query query = query(index, value);
        compare("a read in the session", index, value, query.in(session), known::isSureInSession);
    }

    private Query query(TableIndex index, AttributeValue value) {
        return Query.of(table, partitionKey(index), value).index(index.name());
    }

    private static String partitionKey(TableIndex index) {
        return index.scope() == TableIndex.Scope.LOCAL
                ? IndexClient.SCHEMA.partitionKey().name()
                : index.partitionKey().getFirst().name();
    }

    private void compare(
            String kind,
            TableIndex index,
            AttributeValue value,
            Query query,
            Predicate<Item> isSure) {
        IndexView view = new IndexView(IndexClient.SCHEMA, index);
        List<Item> shown = client.get().pages(query).items().toList();
        List<Item> items = known.with(partitionKey(index), value);
        List<String> wrong =
                IndexEquality.differences(
                        view,
                        items.stream().filter(item -> isSure.test(view.key(item))).toList(),
                        shown.stream().filter(item -> isSure.test(view.key(item))).toList());
        recorder.compared(
                CHECKER,
                1,
                wrong.stream().map(each -> kind + " of " + value + ": " + each).toList());
    }
}
