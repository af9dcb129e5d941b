package io.kvasir.client;

import static io.kvasir.client.Blocking.await;

import io.grpc.MethodDescriptor;
import io.kvasir.client.transport.Connector;
import io.kvasir.client.transport.Credentials;
import io.kvasir.client.transport.Failover;
import io.kvasir.client.transport.Retries.Kind;
import io.kvasir.client.transport.Transport;
import io.kvasir.client.transport.WebIdentity;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.key.KeySchema;
import io.kvasir.model.table.StreamChange;
import io.kvasir.model.table.StreamSettings;
import io.kvasir.model.table.TableChange;
import io.kvasir.model.table.TableSize;
import io.kvasir.proto.v1.DescribeClusterResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/// A blocking, thread-safe client of a Kvasir cluster. Create one and reuse it.
///
/// ```java
/// try (KvasirClient client = KvasirClient.connect("127.0.0.1:7400")) {
///     client.createTable("Users", KeySchema.of("Id", KeyType.S));
///     Item key = Item.of("Id", AttributeValue.of("ada"));
///     client.put(PutItem.into("Users", key.with("Name", AttributeValue.of("Ada"))));
///     Optional<Item> user = client.get(GetItem.from("Users", key).strong()).item();
/// }
/// ```
///
/// A failed request throws [KvasirException] or a subclass, at the latest shortly after its
/// deadline (10 s by default). The client retries by itself. It retries a write only if that cannot
/// apply it twice: the attempt had no effect, or the write carries an idempotency token, as it does
/// by default.
public final class KvasirClient implements AutoCloseable {
    private static final long TABLE_POLL_MILLIS = 20;

    private final ClientConfig config;
    private final ClientRuntime runtime;
    private final KvasirAsyncClient async;

    private KvasirClient(ClientConfig config, Transport transport, RandomGenerator random) {
        this.config = config;
        this.runtime = new ClientRuntime(config, transport, random);
        this.async = runtime.async();
    }

    /// Creates a client with default settings.
    ///
    /// @param endpoints `host:port` of one or more routers, which need not be running yet
    /// @throws InvalidArgumentException if the endpoints are URLs
    public static KvasirClient connect(String... endpoints) {
        return builder().endpoints(List.of(endpoints)).build();
    }

    /// Returns a builder with default settings.
    public static Builder builder() {
        return new Builder(
                ClientConfig.DEFAULT, Connector.Settings.PLAIN, List.of(), Duration.ofSeconds(3));
    }

    /// Creates a client over a given transport, for tests.
    static KvasirClient over(ClientConfig config, Transport transport, RandomGenerator random) {
        return new KvasirClient(config, transport, random);
    }

    /// Returns the asynchronous API of this client.
    public KvasirAsyncClient async() {
        return async;
    }

    /// Returns the statistics of this client's [cache][Builder#cache]; all zero if it has none.
    public CacheStatistics cacheStatistics() {
        return runtime.cacheStatistics();
    }

    /// Returns the region that serves item requests: 0 for the client's own, or the position of a
    /// [failover region][Builder#failover], from 1.
    public int activeRegion() {
        return runtime.activeRegion();
    }

    /// Returns a view of a table whose items map to records of one type.
    public <T extends Record> RecordTable<T> table(String name, Class<T> type) {
        return new RecordTable<>(this, name, ItemMapper.of(type));
    }

    /// Reads one item by its key. A missing item is an empty result, not an error.
    public GetResult get(GetItem request) {
        return await(async.get(request));
    }

    /// Creates or replaces an item.
    ///
    /// @throws ConditionFailedException if the current item does not meet the condition
    public WriteResult put(PutItem request) {
        return await(async.put(request));
    }

    /// Updates an item in place, creating it if it does not exist.
    ///
    /// @throws ConditionFailedException if the current item does not meet the condition
    public WriteResult update(UpdateItem request) {
        return await(async.update(request));
    }

    /// Deletes an item, if it exists.
    ///
    /// @throws ConditionFailedException if the current item does not meet the condition
    public WriteResult delete(DeleteItem request) {
        return await(async.delete(request));
    }

    /// Reads one page of a query; [#pages(Query)] reads all.
    public PageResult query(Query request) {
        return await(async.query(request));
    }

    /// Reads one page of a scan; [#pages(Scan)] reads all.
    public PageResult scan(Scan request) {
        return await(async.scan(request));
    }

    /// Finds the items of a vector index that are nearest to a vector.
    public SearchResult search(SearchVectors request) {
        return await(async.search(request));
    }

    /// Writes atomically across any tables.
    ///
    /// @throws TransactionCanceledException with a reason for each action
    public TransactResult transactWrite(TransactWrite request) {
        return await(async.transactWrite(request));
    }

    /// Reads items from one consistent snapshot.
    public TransactResult transactGet(TransactGet request) {
        return await(async.transactGet(request));
    }

    /// Runs one PartiQL statement; a SELECT returns one page.
    public StatementPage execute(ExecuteStatement request) {
        return await(async.execute(request));
    }

    /// Runs single-item statements independently, either all reads or all writes, and returns a
    /// result for each.
    public List<StatementResult> executeBatch(List<Statement> statements) {
        return executeBatch(statements, ReadSettings.DEFAULT);
    }

    /// Like [#executeBatch(List)], with settings for the reads.
    public List<StatementResult> executeBatch(List<Statement> statements, ReadSettings read) {
        return await(async.executeBatch(statements, read));
    }

    /// Runs statements atomically: either only reads, or only writes and checks.
    ///
    /// @throws TransactionCanceledException with a reason for each statement
    public TransactResult executeTransaction(List<Statement> statements) {
        return await(async.executeTransaction(statements, Optional.empty()));
    }

    /// Returns all pages of a query, fetched lazily.
    public Pages pages(Query request) {
        return new Pages(
                cursor -> query(cursor.map(request::startingAt).orElse(request)),
                request.page().start());
    }

    /// Returns all pages of a scan, fetched lazily.
    public Pages pages(Scan request) {
        return new Pages(
                cursor -> scan(cursor.map(request::startingAt).orElse(request)),
                request.page().start());
    }

    /// Runs a parallel scan and returns when all segments are done.
    ///
    /// @param concurrency the maximum number of segments to scan at once
    /// @param pages called for each page, from several threads concurrently
    public void scan(Scan request, int segments, int concurrency, Consumer<PageResult> pages) {
        ParallelScan.run(request, segments, concurrency, segment -> pages(segment).forEach(pages));
    }

    /// Reads items by key. Keys that could not be read before the deadline are reported as
    /// unprocessed.
    public BatchGetResult batchGet(BatchGet request) {
        return await(async.batchGet(request));
    }

    /// Puts and deletes items, not atomically. Check the result for unprocessed writes.
    public BatchWriteResult batchWrite(BatchWrite request) {
        return await(async.batchWrite(request));
    }

    /// Creates a table and waits until it is active. If the client's timeout passes first, the
    /// returned description is still in state `CREATING`.
    ///
    /// @throws TableAlreadyExistsException if the name is taken
    public TableDescription createTable(String name, KeySchema schema) {
        return createTable(name, schema, List.of());
    }

    /// Creates a table with secondary indexes and waits until it is active.
    public TableDescription createTable(String name, KeySchema schema, List<TableIndex> indexes) {
        return createTable(name, schema, indexes, Optional.empty());
    }

    /// Creates a table with indexes and a change stream that records every write, and waits until
    /// it is active.
    public TableDescription createTable(
            String name,
            KeySchema schema,
            List<TableIndex> indexes,
            Optional<StreamSettings> stream) {
        TableDescription table = await(async.createTable(name, schema, indexes, stream));
        long start = System.nanoTime();
        while (table.state() == TableDescription.State.CREATING
                && System.nanoTime() - start < config.timeout().toNanos()) {
            Blocking.sleep(TABLE_POLL_MILLIS);
            table = describeTable(name);
        }
        return table;
    }

    /// Adds a global secondary index (GSI) and starts its backfill. The index is readable once
    /// [#describeTable] shows it as `ACTIVE`.
    public TableDescription createIndex(String table, TableIndex index) {
        return await(async.createIndex(table, index));
    }

    /// Deletes a global secondary index. It stops serving immediately, and its name can be reused
    /// once [#describeTable] no longer lists it.
    public TableDescription deleteIndex(String table, String index) {
        return await(async.deleteIndex(table, index));
    }

    /// Enables or disables a table's change stream. A table has one enabled stream at a time; a
    /// disabled one stays readable for its retention period.
    ///
    /// Returns once the change applies to all later writes. After an unknown outcome, the change
    /// may still complete: [#describeTable] shows its state.
    public TableDescription updateStream(String table, StreamChange change) {
        return await(async.updateStream(table, change));
    }

    /// Opens a reader of a table's stream (see [#updateStream]). It receives every change made
    /// after this method returns, and earlier ones if the request selects them. The caller must
    /// close it.
    public Changes changes(Watch request) {
        return runtime.changes(request, config.timeout());
    }

    /// Opens a reader of a table's future changes.
    public Changes changes(String table) {
        return changes(Watch.of(table));
    }

    /// Returns the schema and state of a table.
    ///
    /// @throws TableNotFoundException if it does not exist
    public TableDescription describeTable(String name) {
        return await(async.describeTable(name));
    }

    /// Returns a table's item count and size in bytes, as of a few seconds ago. Empty if the size
    /// is not yet known, for example after a control plane failover.
    public Optional<TableSize> tableSize(String table) {
        return await(async.tableSize(table));
    }

    /// Changes the table settings that `change` names and keeps the others.
    public TableDescription updateTable(String name, TableChange change) {
        return await(async.updateTable(name, change));
    }

    /// Deletes a table. It stops serving immediately and disappears once its items are removed.
    public TableDescription deleteTable(String name) {
        return await(async.deleteTable(name));
    }

    /// Returns a table's time to live (TTL) settings.
    public Expiry describeExpiry(String table) {
        return await(async.describeExpiry(table));
    }

    /// Enables or disables time to live (TTL). Reads stop returning an item as soon as it expires.
    ///
    /// @param attribute the attribute that holds the expiry time, in epoch seconds; items where it
    ///   is missing or not a number never expire. Empty disables TTL
    public Expiry updateExpiry(String table, Optional<String> attribute) {
        return updateExpiry(table, attribute, false);
    }

    /// Like [#updateExpiry(String, Optional)], with a choice of how reads treat expired items.
    ///
    /// @param returnsExpired whether reads return expired items until they are deleted
    public Expiry updateExpiry(String table, Optional<String> attribute, boolean returnsExpired) {
        return await(async.updateExpiry(table, attribute, returnsExpired));
    }

    /// Lists one page of table names.
    ///
    /// @param after the name to start after; empty to start at the first
    /// @param limit 1 to 100
    public TablePage listTables(Optional<String> after, int limit) {
        return await(async.listTables(after, limit));
    }

    /// Lists the names of all tables.
    public List<String> listTables() {
        List<String> names = new ArrayList<>();
        Optional<String> after = Optional.empty();
        do {
            TablePage page = listTables(after, 100);
            names.addAll(page.tables());
            after = page.lastEvaluatedTable();
        } while (after.isPresent());
        return names;
    }

    /// Describes the cluster's nodes and partitions, in the types of the gRPC protocol.
    public DescribeClusterResponse describeCluster() {
        return await(async.describeCluster());
    }

    /// Returns the cluster administration API.
    public ClusterAdmin admin() {
        return new ClusterAdmin(calls());
    }

    /// Returns the API for backups and point-in-time recovery.
    public Backups backups() {
        return new Backups(calls());
    }

    /// Returns the API for bulk deletes on the server.
    public BulkOperations bulk() {
        return new BulkOperations(calls());
    }

    /// Returns the API for a table's replicas in other regions.
    public TableReplicas replicas(String table) {
        return new TableReplicas(calls(), table);
    }

    /// Creates a member of a consumer group. The table must have a stream.
    ///
    /// @param name the group's name, 1 to 100 characters of `a-z A-Z 0-9 _ . -`
    public ChangeGroup group(String table, String name) {
        return new ChangeGroup(calls(), table, name, config.timeout());
    }

    /// Lists the consumer groups that have read a table's stream, by name, with their lag.
    public List<GroupDescription> listGroups(String table) {
        return GroupDescription.list(calls(), table);
    }

    private BlockingCalls calls() {
        return new BlockingCalls() {
            @Override
            public <Q, R> R call(MethodDescriptor<Q, R> method, Q request, Kind kind) {
                return await(async.send(method, request, kind));
            }
        };
    }

    /// Closes the connections and ends the requests in flight.
    @Override
    public void close() {
        runtime.close();
    }

    /// An immutable builder of clients: each method returns a modified copy.
    public static final class Builder {
        private final ClientConfig config;
        private final Connector.Settings security;
        private final List<Builder> otherRegions;
        private final Duration failoverAfter;

        private Builder(
                ClientConfig config,
                Connector.Settings security,
                List<Builder> otherRegions,
                Duration failoverAfter) {
            this.config = config;
            this.security = security;
            this.otherRegions = otherRegions;
            this.failoverAfter = failoverAfter;
        }

        private Builder with(ClientConfig newConfig, Connector.Settings newSecurity) {
            return new Builder(newConfig, newSecurity, otherRegions, failoverAfter);
        }

        /// Sets the `host:port` of one or more routers. Requests are distributed round-robin,
        /// skipping routers that do not respond.
        public Builder endpoints(List<String> endpoints) {
            return with(config.withEndpoints(endpoints), security);
        }

        /// Sets the timeout, including retries, of requests that have none of their own; 10 s by
        /// default.
        public Builder timeout(Duration timeout) {
            return with(config.withTimeout(timeout), security);
        }

        /// Sets the retry backoff, which doubles from `min` to `max`; 10 ms and 1 s by default.
        public Builder retryPauses(Duration min, Duration max) {
            return with(config.withPauses(min, max), security);
        }

        /// Disables automatic idempotency tokens. The cluster stores less, but a write whose
        /// response is lost fails with [OutcomeUnknownException], unless it has a token of its own.
        public Builder withoutTokens() {
            return with(config.withoutTokens(), security);
        }

        /// Enables direct mode: the client loads the partition map from the endpoints (routers or
        /// control planes) and calls storage nodes itself. This saves a network hop for programs
        /// inside the cluster's network. The API is the same.
        ///
        /// With TLS, the endpoints must be control planes, and the client needs a
        /// [certificate][#certificate]. Policies do not apply: it can access all data.
        public Builder direct() {
            return with(config.directly(), security);
        }

        /// Caches the results of eventually consistent gets, batch gets and queries in this
        /// process. The cache polls the cluster for changes, so it also sees the writes of other
        /// clients. [ReplyInfo#staleness()] states how old each hit can be.
        ///
        /// ```java
        /// KvasirClient.builder().endpoints(routers).cache(64 << 20, Duration.ofSeconds(1)).build();
        /// ```
        ///
        /// @param bytesMax the approximate memory limit, at least 64 KB
        /// @param stalenessMax the maximum age of a hit, from 100 ms to 5 s
        /// @throws IllegalArgumentException if an argument is out of range
        public Builder cache(long bytesMax, Duration stalenessMax) {
            return with(config.withCache(bytesMax, stalenessMax), security);
        }

        /// Enables TLS, and trusts the JVM's certificate authorities.
        public Builder tls() {
            return with(config, security.withAuthority(Optional.empty()));
        }

        /// Enables TLS, and trusts only the authorities in a PEM file, which is reloaded every 10
        /// s. A server's certificate must name the host of its endpoint.
        public Builder tls(Path authority) {
            return with(config, security.withAuthority(Optional.of(authority)));
        }

        /// Enables TLS with a client certificate, which [direct mode][#direct] requires. Both PEM
        /// files are reloaded every 10 s.
        public Builder certificate(Path certificate, Path key) {
            return with(config, security.withCertificate(certificate, key));
        }

        /// Authenticates to routers as a user. Requires TLS.
        ///
        /// ```java
        /// KvasirClient.builder().endpoints(routers).tls(authority).credentials(id, secret).build();
        /// ```
        ///
        /// @throws InvalidArgumentException if an argument is empty, or the ID contains a colon
        public Builder credentials(String accessKeyId, String secretAccessKey) {
            return with(
                    config,
                    security.withCredentials(new Credentials(accessKeyId, secretAccessKey)));
        }

        /// Authenticates to routers with the temporary credentials of a session, until it expires.
        /// Requires TLS.
        public Builder credentials(
                String accessKeyId, String secretAccessKey, String sessionToken) {
            return with(
                    config,
                    security.withCredentials(
                            Credentials.ofSession(accessKeyId, secretAccessKey, sessionToken)));
        }

        /// Authenticates to routers as a role, with sessions that the client obtains and renews.
        /// Requires TLS. If the role rejects the token, requests fail with
        /// [UnauthenticatedException].
        ///
        /// ```java
        /// KvasirClient.builder().endpoints(routers).tls(authority).webIdentity("shop", token).build();
        /// ```
        ///
        /// @param role its name or ARN
        /// @param tokenFile holds an OpenID Connect token, and is read again for each session
        public Builder webIdentity(String role, Path tokenFile) {
            return with(config, security.withWebIdentity(new WebIdentity(role, tokenFile)));
        }

        /// Adds a region that serves item requests while the earlier ones are down. All tables that
        /// the client uses must have a replica there, which may lack the latest writes.
        ///
        /// A write that may have had an effect is never repeated in another region. Writes with the
        /// application's own token, streams, consumer groups and administration never fail over.
        ///
        /// @param region its endpoints, TLS settings and credentials, of which it inherits none
        public Builder failover(Builder region) {
            List<Builder> others = new ArrayList<>(otherRegions);
            others.add(region);
            others.addAll(region.otherRegions);
            return new Builder(config, security, List.copyOf(others), failoverAfter);
        }

        /// Sets how long a region must serve no request before the client [fails over][#failover];
        /// 3 s by default, which outlasts a leader election.
        ///
        /// @throws IllegalArgumentException unless it is from 100 ms to 1 hour
        public Builder failoverAfter(Duration outage) {
            if (outage.compareTo(Duration.ofMillis(100)) < 0
                    || outage.compareTo(Duration.ofHours(1)) > 0) {
                throw new IllegalArgumentException(
                        "failoverAfter is " + outage + "; it must be from 100 ms to 1 hour");
            }
            return new Builder(config, security, otherRegions, outage);
        }

        /// Creates the client, which the caller must close.
        ///
        /// @throws InvalidArgumentException if a TLS file is invalid, or credentials are set
        ///   without TLS or in direct mode, or a cache is combined with failover
        public KvasirClient build() {
            if (!otherRegions.isEmpty() && config.cache().isPresent()) {
                throw new InvalidArgumentException(
                        "a cache cannot be combined with failover: its staleness bound holds within one region");
            }
            RandomGenerator random = () -> ThreadLocalRandom.current().nextLong();
            List<Transport> regions = new ArrayList<>();
            try {
                regions.add(Transports.open(config, security));
                otherRegions.forEach(
                        region -> regions.add(Transports.open(region.config, region.security)));
                Transport transport =
                        otherRegions.isEmpty()
                                ? regions.getFirst()
                                : new Failover(regions, failoverAfter, System::nanoTime);
                return new KvasirClient(config, transport, random);
            } catch (RuntimeException e) {
                regions.forEach(Transport::close);
                throw e;
            }
        }
    }
}
