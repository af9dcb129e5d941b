package io.kvasir.bench.store;

import com.mongodb.ErrorCategory;
import com.mongodb.MongoClientSettings;
import com.mongodb.MongoWriteException;
import com.mongodb.ReadConcern;
import com.mongodb.ReadPreference;
import com.mongodb.ServerAddress;
import com.mongodb.WriteConcern;
import com.mongodb.client.ClientSession;
import com.mongodb.client.FindIterable;
import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoClients;
import com.mongodb.client.MongoCollection;
import com.mongodb.client.MongoDatabase;
import com.mongodb.client.model.Filters;
import com.mongodb.client.model.ReplaceOneModel;
import com.mongodb.client.model.ReplaceOptions;
import com.mongodb.client.model.Sorts;
import com.mongodb.client.model.UpdateOptions;
import com.mongodb.client.model.Updates;
import io.kvasir.bench.application.Applications;
import io.kvasir.bench.workload.StoreOperation;
import io.kvasir.bench.workload.StoreOperation.Freshness;
import io.kvasir.bench.workload.Workload;
import io.kvasir.model.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.bson.BsonBinary;
import org.bson.BsonDocument;
import org.bson.BsonInt64;
import org.bson.BsonMaxKey;
import org.bson.BsonString;
import org.bson.BsonValue;
import org.bson.RawBsonDocument;

/// A MongoDB client that uses the official driver, with one connection per call in flight. A write
/// is acknowledged when a majority has journaled it. Strong reads are linearizable; all others are
/// spread over the secondaries.
public final class MongoDbStore implements Store {
    private static final int TIMEOUT_SECONDS = 10;
    private static final int CONNECTIONS_MAX = 1200;
    private static final String ID = "_id";
    private static final String VALUE = "v";
    private static final String COUNTED = "n";
    private static final ReplaceOptions OR_INSERT = new ReplaceOptions().upsert(true);

    private final MongoClient client;
    private final Applications applications;
    private final MongoCollection<BsonDocument> items;
    private final MongoCollection<BsonDocument> collections;
    private final MongoCollection<BsonDocument> counters;
    private final MongoCollection<RawBsonDocument> strongItems;
    private final MongoCollection<RawBsonDocument> eventualItems;
    private final MongoCollection<RawBsonDocument> eventualCollections;

    private MongoDbStore(MongoClient client) {
        this.client = client;
        MongoDatabase database = client.getDatabase("bench");
        this.applications = new Applications(new MongoDbApplications(client, database));
        this.items = database.getCollection("items", BsonDocument.class);
        this.collections = database.getCollection("collections", BsonDocument.class);
        this.counters = database.getCollection("counters", BsonDocument.class);
        this.strongItems =
                items.withDocumentClass(RawBsonDocument.class)
                        .withReadConcern(ReadConcern.LINEARIZABLE);
        this.eventualItems = eventual(items);
        this.eventualCollections = eventual(collections);
    }

    private static MongoCollection<RawBsonDocument> eventual(MongoCollection<?> collection) {
        return collection
                .withDocumentClass(RawBsonDocument.class)
                .withReadPreference(ReadPreference.secondary());
    }

    /// @param members `host:port` of each member
    /// @param retryable whether the driver may retry writes, which the servers deduplicate
    public static MongoDbStore connect(String replicaSet, List<String> members, boolean retryable) {
        return new MongoDbStore(
                MongoClients.create(
                        MongoClientSettings.builder()
                                .applyToClusterSettings(cluster ->
                                        cluster.hosts(
                                                        members.stream()
                                                                .map(ServerAddress::new)
                                                                .toList())
                                                .requiredReplicaSetName(replicaSet)
                                                .serverSelectionTimeout(
                                                        TIMEOUT_SECONDS, TimeUnit.SECONDS)
                                                // Otherwise a secondary that was slow once gets no
                                                // reads.
                                                .localThreshold(TIMEOUT_SECONDS, TimeUnit.SECONDS))
                                .applyToConnectionPoolSettings(pool ->
                                        pool.maxSize(CONNECTIONS_MAX)
                                                .maxWaitTime(TIMEOUT_SECONDS, TimeUnit.SECONDS))
                                .applyToSocketSettings(socket ->
                                        socket.connectTimeout(TIMEOUT_SECONDS, TimeUnit.SECONDS)
                                                .readTimeout(TIMEOUT_SECONDS, TimeUnit.SECONDS))
                                .writeConcern(WriteConcern.MAJORITY.withJournal(true))
                                .retryWrites(retryable)
                                .build()));
    }

    @Override
    public String whyNot(Workload workload) {
        return Store.withApplications(workload);
    }

    @Override
    public void prepare() {
        // MongoDB creates a collection on its first write.
    }

    @Override
    public Optional<Applications> applications() {
        return Optional.of(applications);
    }

    @Override
    public void perform(StoreOperation operation) throws Exception {
        switch (operation) {
            case StoreOperation.Put(long key, Bytes value) -> put(items, key(key), value);
            case StoreOperation.Get(long key, Freshness freshness) -> get(key, freshness);
            case StoreOperation.ReadThenPut(long key, Bytes value, Freshness freshness) -> {
                get(key, freshness);
                put(items, key(key), value);
            }
            case StoreOperation.PutIn(long collection, long place, Bytes value) ->
                    put(collections, member(collection, new BsonInt64(place)), value);
            case StoreOperation.ItemsFrom(long collection, long place, int count) ->
                    readAll(membersFrom(collection, place).sort(Sorts.ascending(ID)), count);
            case StoreOperation.Newest(long collection, int count) ->
                    readAll(membersFrom(collection, 0).sort(Sorts.descending(ID)), count);
            case StoreOperation.Count(long counter) -> count("counter-" + counter);
            case StoreOperation.UserAction action -> applications.perform(action);
            case StoreOperation.Featured _, StoreOperation.Transfer _, StoreOperation.Shaped _ ->
                    throw new IllegalArgumentException("" + operation);
            case StoreOperation.PutAll(List<Long> keys, Bytes value) -> putAll(keys, value);
        }
    }

    private static void put(MongoCollection<BsonDocument> into, BsonValue id, Bytes value) {
        into.replaceOne(withId(id), document(value), OR_INSERT);
    }

    private void get(long key, Freshness freshness) {
        MongoCollection<RawBsonDocument> from =
                switch (freshness) {
                    case STRONG -> strongItems;
                    case EVENTUAL -> eventualItems;
                };
        from.find(withId(key(key))).first();
    }

    private FindIterable<RawBsonDocument> membersFrom(long collection, long place) {
        return eventualCollections.find(
                Filters.and(
                        Filters.gte(ID, member(collection, new BsonInt64(place))),
                        Filters.lt(ID, member(collection, new BsonMaxKey()))));
    }

    private static void readAll(FindIterable<RawBsonDocument> found, int count) {
        found.limit(count).into(new ArrayList<>(count));
    }

    private void count(String counter) {
        try {
            countOnce(counter);
        } catch (MongoWriteException e) {
            if (e.getError().getCategory() != ErrorCategory.DUPLICATE_KEY) {
                throw e;
            }
            // Another caller created the counter first.
            countOnce(counter);
        }
    }

    private void countOnce(String counter) {
        counters.updateOne(
                Filters.and(Filters.eq(counter), Filters.lt(COUNTED, Long.MAX_VALUE)),
                Updates.inc(COUNTED, 1L),
                new UpdateOptions().upsert(true));
    }

    /// Retries if another transaction has changed one of the items concurrently.
    private void putAll(List<Long> keys, Bytes value) {
        List<ReplaceOneModel<BsonDocument>> puts =
                keys.stream()
                        .map(key ->
                                new ReplaceOneModel<>(withId(key(key)), document(value), OR_INSERT))
                        .toList();
        try (ClientSession session = client.startSession()) {
            session.withTransaction(() -> items.bulkWrite(session, puts));
        }
    }

    @Override
    public void close() {
        client.close();
    }

    private static BsonDocument withId(BsonValue id) {
        return new BsonDocument(ID, id);
    }

    private static BsonString key(long key) {
        return new BsonString(Keys.text(key));
    }

    /// Returns the id of an item in a collection. Ids sort by their fields, in order.
    private static BsonDocument member(long collection, BsonValue place) {
        return new BsonDocument("k", key(collection)).append("p", place);
    }

    private static BsonDocument document(Bytes value) {
        return new BsonDocument(VALUE, new BsonBinary(value.array()));
    }
}
