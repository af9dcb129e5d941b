package io.kvasir.bench.servers;

import io.kvasir.bench.store.DynamoDbHttpStore;
import io.kvasir.bench.store.DynamoDbStore;
import io.kvasir.bench.store.HttpEndpoint;
import io.kvasir.bench.store.Store;
import io.kvasir.launcher.ServerProcess;
import io.kvasir.launcher.ServerProcess.Role;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/// Kvasir's DynamoDB endpoint on each router.
///
/// @param client creates a client for the endpoints
record DynamoDbTarget(
        String name, KvasirServers servers, Function<List<HttpEndpoint>, Store> client)
        implements Target {
    static DynamoDbTarget sdk(KvasirServers servers) {
        return new DynamoDbTarget(
                servers.variant().of("kvasir-dynamodb"), servers, DynamoDbStore::connect);
    }

    static DynamoDbTarget http(KvasirServers servers) {
        return new DynamoDbTarget(
                servers.variant().of("kvasir-dynamodb-http"), servers, DynamoDbHttpStore::connect);
    }

    static DynamoDbTarget http2(KvasirServers servers) {
        return new DynamoDbTarget(
                servers.variant().of("kvasir-dynamodb-http2"),
                servers,
                DynamoDbHttpStore::connectHttp2);
    }

    @Override
    public Optional<KvasirServers> cluster() {
        return Optional.of(servers);
    }

    @Override
    public void start() {
        servers.start();
    }

    @Override
    public List<Long> pids() {
        return servers.pids(Role.values());
    }

    @Override
    public void checkRunning() {
        servers.checkRunning();
    }

    @Override
    public Store connect() {
        return client.apply(servers.dynamoDb());
    }

    @Override
    public Store connect(List<ServerProcess> machines) {
        return client.apply(servers.dynamoDb(machines));
    }

    @Override
    public boolean sharesDataWith(Target other) {
        return other instanceof DynamoDbTarget endpoint && endpoint.servers == servers;
    }

    @Override
    public boolean split(int partitions) throws InterruptedException {
        Partitions.splitAll(
                servers, table -> DynamoDbStore.SPLIT_TABLES.contains(table) ? partitions : 1);
        return true;
    }

    @Override
    public void stop() {
        servers.stop();
    }
}
